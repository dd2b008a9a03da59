package dev.redismaintenance.operator.underway;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.LeaseState;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * May this process change anything in a namespace? Only while it holds the Lease {@value #NAME} there, so that of two operators (two
 * replicas without leader election, an old process that does not end, another tool that honours the Lease) one acts at a time.
 *
 * <ol>
 * <li>One Lease a namespace, and not one a cluster: a cluster never spans two namespaces, and
 *     a cluster has no name on which two processes would agree before both have seen all of it.</li>
 * <li>It is taken before the first step, renewed at the turns while something is under way, and given up when nothing is: an operator
 *     that only watches writes nothing.</li>
 * <li>Somebody else's is taken over once it has not changed for as long as it says it is held, on this process's own clock from when the
 *     last change was seen here: the times in it come from another clock and are not trusted. The write names the version that was read, so of two
 *     that try one succeeds.</li>
 * <li>After two thirds of the duration without a renewal the process counts itself out: what it does in the background has a third to stop.</li>
 * </ol>
 *
 * <p>In a namespace that is being deleted no Lease can be made: then this process acts without. Nobody else can take it either, and of two
 * that act at once there, the worst that comes is that both let go of the same.
 *
 * <p>Reconciliations and automatic drains call this from different threads. {@link #holds} and {@link #keep} never wait for the API server.
 */
public final class NamespaceLease {
    public static final String NAME = "redis-maintenance";
    /** Automatic drains claim the Lease under this name, which no resource can have. */
    public static final String DRAINS = "automatic drains";
    private static final Duration RECENT = Duration.ofMillis(500);
    private static final String OURS = "redis-maintenance-operator_";
    /** Another operator's Lease lasts at most this long without a renewal, or as long as that of this process. */
    private static final Duration LONGEST_OF_OPERATOR = Duration.ofMinutes(10);
    /** An operator gives the Lease up when its maintenances have stood still for half of this. */
    private static final Duration LONGEST_SILENCE = Duration.ofMinutes(2);

    private final Kubernetes kubernetes;
    private final String namespace;
    private final Candidate self;
    private final Set<String> users = ConcurrentHashMap.newKeySet();
    private volatile Optional<Long> renewed = Optional.empty();
    private Optional<Sighting> sighting = Optional.empty();
    private Optional<Silence> silence = Optional.empty();
    private Set<String> maintenanceVersions = Set.of();
    private Optional<Holder> recentOther = Optional.empty();
    private long recentOtherAt;
    private volatile boolean ended;

    /**
     * The process that competes for Leases.
     *
     * @param nanos a clock that nobody sets
     */
    public record Candidate(String identity, Duration duration, LongSupplier nanos) {
        /** @param process name of this process, where it has one that tells something, such as its pod's */
        public static Candidate named(String process, Duration duration, LongSupplier nanos) {
            if (duration.compareTo(Duration.ofSeconds(1)) < 0) {
                throw new IllegalArgumentException("operator.leaseDuration (REDIS_MAINTENANCE_LEASE_DURATION) is " + duration
                        + ": at least 1s is needed, 15s is usual");
            }
            return new Candidate(OURS + process + "_" + UUID.randomUUID().toString().substring(0, 8), duration, nanos);
        }
    }

    /** Since when this version of somebody else's Lease has been known here. */
    private record Sighting(String version, long since) {
    }

    /** A time in which others have held the Lease, under whatever names, and no maintenance has changed. */
    private record Silence(long since, long until) {
        /** After a long gap between two looks, nobody knows whether the Lease was free in between. */
        Silence extendedTo(long now) {
            return new Silence(now - until < LONGEST_SILENCE.toNanos() ? since : now, now);
        }

        boolean isTooLong() {
            return until - since >= LONGEST_SILENCE.toNanos();
        }
    }

    /**
     * Who holds it instead.
     *
     * @param operator whether it acts and reports in our place, as a process of this operator does. Its name alone does not show
     *                 that, because any writer of the Lease can choose it
     * @param left     after which it is free, unless it is renewed
     */
    public record Holder(String name, boolean operator, String since, Duration duration, Duration left) {
        public String message() {
            return "the Lease " + NAME + " of this namespace is held by " + name + ", since " + since + ", for " + duration.toSeconds()
                    + " s after each renewal. The maintenance waits until it is released or that time has passed. If its holder no longer "
                    + "exists, delete the Lease";
        }
    }

    public NamespaceLease(Kubernetes kubernetes, String namespace, Candidate self) {
        this.kubernetes = kubernetes;
        this.namespace = namespace;
        this.self = self;
    }

    /** Before a change: takes or keeps the Lease for this maintenance. Gives who else has it; then nothing may be changed. */
    public synchronized Optional<Holder> take(String maintenance) throws KubernetesException {
        if (ended) {
            return Optional.of(new Holder(self.identity(), true, "", self.duration(), self.duration()));
        }
        if (!holds()) {
            // another process may have acted since the Lease lapsed, so earlier claims must not become valid again
            forget();
        }
        Optional<Holder> other = fresh() ? Optional.empty() : ask(true);
        if (other.isEmpty()) {
            users.add(maintenance);
        }
        return other;
    }

    /** Keeps it while it is held and needed. */
    public synchronized void renew() throws KubernetesException {
        if (!ended && renewed.isPresent() && !users.isEmpty() && !fresh()) {
            ask(true);
        }
    }

    /** There are only these maintenances; who is gone without having left needs it no more. */
    public void keep(Set<String> maintenances) {
        users.removeIf(user -> !maintenances.contains(user) && !user.equals(DRAINS));
    }

    /** Nothing is under way for this maintenance; after the last one the Lease is given up. */
    public synchronized void leave(String maintenance) throws KubernetesException {
        users.remove(maintenance);
        if (users.isEmpty()) {
            release();
        }
    }

    /** From any thread: whether what was begun may go on. */
    public boolean holds() {
        return age().filter(age -> age.compareTo(self.duration().multipliedBy(2).dividedBy(3)) < 0).isPresent();
    }

    /** Returns whether the claim that this maintenance made with {@link #take} still stands. */
    public boolean holdsFor(String maintenance) {
        return holds() && users.contains(maintenance);
    }

    /** Another process of this operator is at work. Who may not even ask cannot act either, and at least says so. */
    public synchronized Optional<Holder> otherOperator() throws KubernetesException {
        if (holds()) {
            return Optional.empty();
        }
        try {
            return ask(false).filter(Holder::operator);
        } catch (KubernetesException e) {
            if (e.forbidden()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** The same, from an answer of the last half second: every maintenance that stands by asks this. */
    public synchronized Optional<Holder> recentOtherOperator() throws KubernetesException {
        long now = self.nanos().getAsLong();
        if (holds() || recentOther.isEmpty() || now - recentOtherAt >= RECENT.toNanos()) {
            recentOther = otherOperator();
            recentOtherAt = now;
        }
        return recentOther;
    }

    /** Notes the resource versions of the namespace's maintenances. A holder that is at work changes them. */
    public synchronized void noteMaintenances(Set<String> versions) {
        if (!versions.equals(maintenanceVersions)) {
            maintenanceVersions = Set.copyOf(versions);
            silence = Optional.empty();
        }
    }

    /** Takes none any more. */
    public void end() {
        ended = true;
    }

    public synchronized void release() throws KubernetesException {
        if (renewed.isEmpty()) {
            return;
        }
        try {
            Optional<LeaseState> own = kubernetes.lease(namespace, NAME).filter(l -> l.holder().equals(self.identity()));
            if (own.isPresent()) {
                // false when somebody has written it since: then it is not ours any more either
                kubernetes.writeLease(namespace, NAME, new LeaseState("", self.duration(), "", own.get().version()));
            }
        } catch (KubernetesException e) {
            e.unlessForbidden();
            // the permission was taken away: it runs out by itself
        }
        forget();
    }

    private Optional<Holder> ask(boolean take) throws KubernetesException {
        long now = self.nanos().getAsLong();
        Optional<LeaseState> seen = kubernetes.lease(namespace, NAME);
        Optional<Holder> other = seen.flatMap(l -> other(l, now));
        if (other.isPresent()) {
            forget();
        } else {
            silence = Optional.empty();
        }
        if (other.isPresent() || !take) {
            return other;
        }
        String since = seen.filter(l -> l.holder().equals(self.identity())).map(LeaseState::since).orElse("");
        if (!write(new LeaseState(self.identity(), self.duration(), since, seen.map(LeaseState::version).orElse("")))) {
            forget();
            // who it was shows at the next look
            return Optional.of(new Holder("someone who was faster", true, "", self.duration(), Duration.ZERO));
        }
        renewed = Optional.of(now);
        return Optional.empty();
    }

    private boolean write(LeaseState state) throws KubernetesException {
        try {
            return kubernetes.writeLease(namespace, NAME, state);
        } catch (KubernetesException e) {
            if (!e.namespaceEnds()) {
                throw e;
            }
            return true;
        }
    }

    private Optional<Holder> other(LeaseState lease, long now) {
        if (lease.holder().isEmpty() || lease.holder().equals(self.identity())) {
            sighting = Optional.empty();
            return Optional.empty();
        }
        sighting = sighting.filter(s -> s.version().equals(lease.version())).or(() -> Optional.of(new Sighting(lease.version(), now)));
        silence = Optional.of(silence.map(s -> s.extendedTo(now)).orElse(new Silence(now, now)));
        boolean named = lease.holder().startsWith(OURS);
        Duration longest = Collections.max(List.of(LONGEST_OF_OPERATOR, self.duration()));
        boolean overlong = named && lease.duration().compareTo(longest) > 0;
        Duration duration = overlong ? longest : lease.duration();
        Duration left = duration.minusNanos(now - sighting.get().since());
        boolean operator = named && !overlong && !silence.get().isTooLong();
        return left.isPositive() ? Optional.of(new Holder(lease.holder(), operator, lease.since(), duration, left)) : Optional.empty();
    }

    private boolean fresh() {
        return age().filter(age -> age.compareTo(self.duration().dividedBy(4)) < 0).isPresent();
    }

    private Optional<Duration> age() {
        return renewed.map(at -> Duration.ofNanos(self.nanos().getAsLong() - at));
    }

    private void forget() {
        renewed = Optional.empty();
        users.clear();
    }
}
