package dev.redismaintenance.ground;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.DefaultRedisCredentials;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;

/** A cluster of pods that a test can look at, load with data and do to what a person or a machine would do. */
public final class RedisCluster implements AutoCloseable {

    private static final Duration BOUND = Duration.ofSeconds(60);

    private final ClusterSpec spec;
    private final KubernetesClient client;
    private final JedisClientConfig access;
    /** Never changed, but replaced as a whole: others look at the same time. */
    private volatile Map<String, Pod> manifests;

    private RedisCluster(ClusterSpec spec) {
        this.spec = spec;
        this.client = spec.client();
        this.access = spec.access();
        List<String> names = spec.podNames();
        Map<String, Pod> pods = new LinkedHashMap<>();
        for (int i = 0; i < names.size(); i++) {
            pods.put(names.get(i), spec.pod(i));
        }
        this.manifests = pods;
    }

    /** A description to be filled in and created. */
    public static ClusterSpec on(KubernetesClient client, TestKubelet kubelet) {
        return new ClusterSpec(client, kubelet);
    }

    static RedisCluster create(ClusterSpec spec) {
        Servers.installed(spec.image());
        RedisCluster cluster = new RedisCluster(spec);
        if (cluster.client.namespaces().withName(spec.namespace()).get() == null) {
            cluster.client.resource(new NamespaceBuilder().withNewMetadata().withName(spec.namespace()).endMetadata().build()).create();
        }
        spec.secrets().forEach(cluster::createIfAbsent);
        spec.claims().forEach(cluster::createIfAbsent);
        cluster.manifests.values().forEach(pod -> cluster.client.resource(pod).create());
        cluster.pods().forEach(cluster::awaitAnswer);
        new ClusterForming(spec, cluster).form();
        return cluster;
    }

    public String namespace() {
        return spec.namespace();
    }

    /** At which the pod's server listens, as its container declares it; that of the cluster's bus is declared after it. */
    public int port(String pod) {
        return declared(pod, 0).orElse(spec.port());
    }

    int busPort(String pod) {
        return declared(pod, 1).orElse(spec.busPort());
    }

    /** Empty of one that has just been replaced. */
    private Optional<Integer> declared(String pod, int index) {
        return Optional.ofNullable(manifests.get(pod))
                .map(p -> p.getSpec().getContainers().get(0).getPorts().get(index).getContainerPort());
    }

    /** The names of its pods: primaries, replicas, spares, each in order. */
    public List<String> pods() {
        return List.copyOf(manifests.keySet());
    }

    public String ip(String pod) {
        return knownIp(pod).or(() -> pod(pod).map(p -> p.getStatus().getPodIP()).filter(ip -> !ip.isEmpty()))
                .orElseThrow(() -> new IllegalStateException(pod + " has no address"));
    }

    /** As the kubelet knows it. */
    Optional<String> knownIp(String pod) {
        return spec.kubelet().address(namespace(), pod);
    }

    public HostAndPort address(String pod) {
        return new HostAndPort(ip(pod), port(pod));
    }

    /** Returns its pods as the kubelet's watch shows them. This is for loops: requests are the largest cost of a scenario (measured). */
    public List<Pod> watchedPods() {
        return pods().stream().flatMap(pod -> spec.kubelet().watched(namespace(), pod).stream()).toList();
    }

    /** Of the pods that have one now. */
    List<HostAndPort> addresses() {
        return watchedPods().stream()
                .filter(p -> !Optional.ofNullable(p.getStatus().getPodIP()).orElse("").isEmpty())
                .map(p -> new HostAndPort(p.getStatus().getPodIP(), port(p.getMetadata().getName()))).toList();
    }

    public String nodeId(String pod) {
        try (Jedis jedis = jedis(pod)) {
            return jedis.clusterMyId();
        }
    }

    /** The pod whose server has this node id. */
    public String podOf(String nodeId) {
        return pods().stream().filter(pod -> nodeId(pod).equals(nodeId)).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no pod has " + nodeId));
    }

    /** A connection to the pod's server as the default user; the caller closes it. */
    public Jedis jedis(String pod) {
        return new Jedis(address(pod), access);
    }

    /** How clients of the default user connect: password and TLS. */
    public JedisClientConfig access() {
        return access;
    }

    /** How another user connects. */
    public JedisClientConfig access(String user, String password) {
        return DefaultJedisClientConfig.builder().from(access).credentials(new DefaultRedisCredentials(user, password)).build();
    }

    public Optional<TestCertificates> certificates() {
        return spec.certificates();
    }

    /** What the pod's server says in {@code CLUSTER NODES}. */
    List<NodeLine> view(String pod) {
        try (Jedis jedis = jedis(pod)) {
            return NodeLine.parse(jedis.clusterNodes());
        }
    }

    /** Who holds what, once all pods that run say the same; waits for that within a bound. */
    public Placement placement() {
        AtomicReference<Placement> agreed = new AtomicReference<>();
        Waiting.untilNothing("agreement", BOUND, () -> {
            List<Placement> said = pods().stream().filter(this::running).map(pod -> Placement.of(view(pod))).distinct().toList();
            agreed.set(said.get(0));
            return said.size() == 1 ? Optional.empty() : Optional.of(said.size() + " different views: " + said);
        });
        return agreed.get();
    }

    /** Returns once all nodes agree that the cluster is whole and every replica is in sync. */
    public void awaitHealthy(Duration bound) {
        ClusterHealth health = new ClusterHealth(this);
        Waiting.untilNothing("healthy cluster", bound, health::trouble);
    }

    /**
     * Returns once all other nodes mark this silent replica as failed. Their node timeout is short meanwhile: gossip takes up to twice the
     * timeout, and tests that must not have a failover use a long one.
     */
    public void awaitFailed(String replica) {
        List<String> others = pods().stream().filter(pod -> !pod.equals(replica)).toList();
        Map<String, String> before = settings(others.get(0), "cluster-node-timeout");
        others.forEach(pod -> configure(pod, Map.of("cluster-node-timeout", "5000")));
        try {
            Waiting.until(replica + " to be marked as failed", Duration.ofSeconds(60), () -> others.stream()
                    .allMatch(pod -> view(pod).stream().anyMatch(line -> line.hasAny("fail"))));
        } finally {
            others.forEach(pod -> configure(pod, before));
        }
    }

    void configure(String pod, Map<String, String> settings) {
        try (Jedis jedis = jedis(pod)) {
            jedis.configSet(settings);
        }
    }

    public Map<String, String> settings(String pod, String... names) {
        try (Jedis jedis = jedis(pod)) {
            return jedis.configGet(names);
        }
    }

    /** Writes about this many bytes over all slots. */
    public void loadData(long bytes) {
        new DataLoad(this, 1024).load((int) (bytes / 1024));
    }

    /** Writes enough data for a test to interrupt a move. Key by key, the number of slots alone makes a move last seconds. */
    public void loadDataForLongMove() {
        loadData(List.of("redis:7.0", "redis:8.0", "valkey:8.1").contains(spec.image()) ? 10_000_000 : 120_000_000);
    }

    /** How many keys all primaries hold together. */
    public long keys() {
        return pods().stream().filter(this::running).mapToLong(pod -> {
            try (Jedis jedis = jedis(pod)) {
                return jedis.role().get(0).equals("master") ? jedis.dbSize() : 0;
            }
        }).sum();
    }

    /** Deletes the pod as a person or a drain would and waits until it is gone. */
    public void deletePod(String pod) {
        client.pods().inNamespace(namespace()).withName(pod).delete();
        Waiting.until(pod + " to be gone", BOUND, () -> pod(pod).isEmpty());
    }

    /** The same pod again as its StatefulSet would make it: same name and volume, new uid and address. */
    public void recreatePod(String pod) {
        if (pod(pod).isPresent()) {
            deletePod(pod);
        }
        client.resource(new PodBuilder(manifests.get(pod)).build()).create();
        awaitAnswer(pod);
    }

    /** The same pod again as a Deployment would make it: same volume, another name. */
    public void replacePod(String pod, String name) {
        deletePod(pod);
        Map<String, Pod> pods = new LinkedHashMap<>();
        manifests.forEach((old, manifest) -> pods.put(old.equals(pod) ? name : old, !old.equals(pod) ? manifest
                : new PodBuilder(manifest).editMetadata().withName(name).endMetadata().build()));
        manifests = pods;
        client.resource(new PodBuilder(pods.get(name)).build()).create();
        awaitAnswer(name);
    }

    /** Deletes the pods, claims and Secrets; the namespace stays. */
    public void deleteAll() {
        List<HasMetadata> all = new ArrayList<>(manifests.values());
        all.addAll(spec.claims());
        all.addAll(spec.secrets());
        for (HasMetadata item : all) {
            try {
                client.resource(item).withGracePeriod(0).delete();
            } catch (KubernetesClientException alreadyGone) {
                // nothing left to delete
            }
        }
    }

    @Override
    public void close() {
        deleteAll();
    }

    private Optional<Pod> pod(String name) {
        return Optional.ofNullable(client.pods().inNamespace(namespace()).withName(name).get());
    }

    private boolean running(String pod) {
        return hasReadyServer(pod(pod));
    }

    private static boolean hasReadyServer(Optional<Pod> pod) {
        return pod.filter(p -> p.getMetadata().getDeletionTimestamp() == null)
                .map(p -> p.getStatus().getContainerStatuses().stream()
                        .anyMatch(c -> Servers.program(c.getImage()).isPresent() && Boolean.TRUE.equals(c.getReady())))
                .orElse(false);
    }

    private void awaitAnswer(String pod) {
        try {
            Waiting.until(pod + " to answer", BOUND, () -> hasReadyServer(spec.kubelet().watched(namespace(), pod)) && running(pod));
        } catch (IllegalStateException e) {
            throw new IllegalStateException(e.getMessage() + "\n" + spec.kubelet().log(namespace() + "/" + pod), e);
        }
    }

    private void createIfAbsent(HasMetadata item) {
        if (client.resource(item).get() == null) {
            client.resource(item).create();
        }
    }

    /** Is the pod Ready, its readiness gates included? */
    public boolean isReady(String pod) {
        return pod(pod).map(Readiness::isPodReady).orElse(false);
    }

    /** The kubelet marks a pod as ready at its next probe, which may come after the servers are healthy again. */
    public void awaitPodsReady(Duration bound) {
        Waiting.until("ready pods", bound, () -> pods().stream().allMatch(this::isReady));
    }
}
