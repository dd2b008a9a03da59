package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PagedList;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.threads.DaemonThreads;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers a {@link PodQuery} from the {@link PodCache}, so that the number of requests does not grow with the cluster.
 * A pod is read from the API server if the query demands that, if the cache lacks the pod, or if the cached pod is
 * known to be outdated. Pods are read by name, because a label selector could miss a member and makes the API server
 * scan the namespace. While pods are not watched, or may not be read by name, the namespace is listed instead.
 */
public final class PodQueryRunner {
    private static final Logger LOG = LoggerFactory.getLogger(PodQueryRunner.class);
    /** Pod names and addresses are validated, because they can come from a Redis server and become part of a URL. */
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?");

    private static final Pattern IP = Pattern.compile("[0-9.]{7,15}|[0-9a-fA-F]*:[0-9a-fA-F:.]+");
    /**
     * The result of a list is reused only this long, because it can contain pods whose changes the {@link PodCache}
     * does not report.
     */
    private static final Duration LIST_KEPT = Duration.ofMinutes(1);

    private static final int PARALLEL_GETS = 8;

    private final KubernetesClient client;
    private final Optional<Informers> informers;
    private final ApiReadCache reads;
    private final Executor getters = getters();

    public PodQueryRunner(KubernetesClient client, Optional<Informers> informers, ApiReadCache reads) {
        this.client = client;
        this.informers = informers;
        this.reads = reads;
    }

    /** Returns a pool whose idle threads end, so that it need not be closed. */
    private static Executor getters() {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                PARALLEL_GETS,
                PARALLEL_GETS,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                DaemonThreads.named("pod-reader"));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Returns the pods in the order of their names. */
    public List<PodFacts> read(String namespace, PodQuery query) throws KubernetesException {
        if (informers.isEmpty()) {
            return list(namespace, pod -> true);
        }
        PodCache cache = informers.get().pods();
        if (query.all()) {
            return reads.of(Informers.Kind.PODS, "all pods", namespace, LIST_KEPT, () -> list(namespace, pod -> true));
        }
        try {
            if (informers.get().watching(Informers.Kind.PODS, namespace)) {
                return readWatched(namespace, query, cache);
            }
        } catch (KubernetesException e) {
            e.unlessForbidden();
            LOG.debug("the namespace is listed instead: {}", e.getMessage());
        }
        return list(namespace, pod -> cache.matters(pod) || query.matches(PodReader.read(pod)));
    }

    private List<PodFacts> readWatched(String namespace, PodQuery query, PodCache cache) throws KubernetesException {
        followControllers(namespace, query.controllers(), cache);
        Map<String, PodFacts> selected = new HashMap<>();
        for (String machine : query.machines()) {
            select(namespace, "spec.nodeName", machine, query).forEach(pod -> selected.put(pod.name(), pod));
        }
        for (String address :
                query.addresses().stream().filter(IP.asMatchPredicate()).toList()) {
            select(namespace, "status.podIP", address, query).forEach(pod -> selected.put(pod.name(), pod));
        }
        Set<String> lagging = cache.lagging(namespace);
        Map<String, PodFacts> pods = new TreeMap<>();
        cache.in(namespace).forEach(pod -> pods.put(pod.name(), pod));
        query.names().stream().filter(NAME.asMatchPredicate()).forEach(name -> cache.follow(namespace, name));
        Set<String> names = new HashSet<>(query.fresh());
        query.names().stream().filter(name -> !pods.containsKey(name)).forEach(names::add);
        pods.values().stream()
                .filter(pod -> query.matches(pod) && lagging.contains(pod.name()) && !selected.containsKey(pod.name()))
                .forEach(pod -> names.add(pod.name()));
        pods.putAll(selected);
        get(namespace, names, cache).forEach((name, pod) -> pods.compute(name, (key, cached) -> pod.orElse(null)));
        return List.copyOf(pods.values());
    }

    /**
     * Makes the cache keep the pods of these controllers, even if they do not look like Redis servers. The informer
     * delivers such a pod again only when it changes. So if the cache has no Redis pod of a controller, the namespace
     * is listed once to find the existing pods.
     */
    private void followControllers(String namespace, Set<Reach.Controller> controllers, PodCache cache)
            throws KubernetesException {
        Map<Reach.Controller, AtomicBoolean> added = new HashMap<>();
        controllers.forEach(controller -> added.put(controller, cache.follow(namespace, controller)));
        added.values().removeIf(AtomicBoolean::get);
        if (added.isEmpty()) {
            return;
        }
        Set<Reach.Controller> recognised = cache.cache().in(namespace).values().stream()
                .filter(PodCache.Entry::recognised)
                .flatMap(entry -> entry.facts().reach().controller().stream())
                .collect(Collectors.toSet());
        if (!recognised.containsAll(added.keySet())) {
            List<PodFacts> unknown = list(namespace, pod -> cache.matters(pod) && !RedisPodDetector.recognised(pod));
            unknown.forEach(pod -> cache.follow(namespace, pod.name()));
            // The pods are read again by name, because the result of a slow list could contain a pod whose deletion the
            // informer has reported meanwhile.
            getAll(namespace, unknown.stream().map(PodFacts::name).toList(), cache);
        }
        added.values().forEach(complete -> complete.set(true));
    }

    /** This method is synchronized to limit the memory use, because each running list holds one page of pods. */
    private synchronized List<PodFacts> list(String namespace, Predicate<Pod> which) throws KubernetesException {
        var pods = client.pods().inNamespace(namespace);
        return PagedList.list("pods", pods, pod -> PodReader.readIfComplete(pod).filter(facts -> which.test(pod)));
    }

    private List<PodFacts> select(String namespace, String field, String value, PodQuery query)
            throws KubernetesException {
        var pods = client.pods().inNamespace(namespace).withField(field, value);
        ApiRequest<List<PodFacts>> reader = () -> PagedList.list("pods", pods, PodReader::readIfComplete);
        List<PodFacts> listed = reads.of(Informers.Kind.PODS, field + "=" + value, namespace, LIST_KEPT, reader);
        // The result is filtered again, because an API server that ignores the field selector returns all pods.
        return listed.stream().filter(query::matches).toList();
    }

    private Map<String, Optional<PodFacts>> get(String namespace, Set<String> names, PodCache cache)
            throws KubernetesException {
        // the value is empty for a name that no pod has
        Map<String, Optional<PodFacts>> known =
                reads.of(Informers.Kind.PODS, "pods by name", namespace, ConcurrentHashMap::new);
        List<String> valid = names.stream().filter(NAME.asMatchPredicate()).toList();
        List<String> unread =
                valid.stream().filter(name -> !known.containsKey(name)).toList();
        // The cache is told to keep each pod before the pod is read, so that it misses no change after the read.
        unread.forEach(name -> cache.follow(namespace, name));
        known.putAll(getAll(namespace, unread, cache));
        return valid.stream().collect(Collectors.toMap(name -> name, known::get));
    }

    private Map<String, Optional<PodFacts>> getAll(String namespace, List<String> names, PodCache cache)
            throws KubernetesException {
        Map<String, CompletableFuture<Optional<PodFacts>>> answers = new HashMap<>();
        names.forEach(name ->
                answers.put(name, CompletableFuture.supplyAsync(() -> getOne(namespace, name, cache), getters)));
        try {
            return answers.entrySet().stream()
                    .collect(Collectors.toMap(
                            Map.Entry::getKey, answer -> answer.getValue().join()));
        } catch (CompletionException e) {
            answers.values().forEach(answer -> answer.cancel(false));
            if (e.getCause() instanceof KubernetesClientException refusal) {
                throw ApiCalls.failure("get", "pods", refusal);
            }
            throw e;
        }
    }

    private Optional<PodFacts> getOne(String namespace, String name, PodCache cache) {
        return cache.read(
                namespace,
                name,
                () -> Optional.ofNullable(
                        client.pods().inNamespace(namespace).withName(name).get()));
    }
}
