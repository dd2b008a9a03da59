package dev.redismaintenance.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.https.ServerCertificate;
import dev.redismaintenance.tier.Seeds;
import dev.redismaintenance.webhook.CredentialPlanner.Issue;
import dev.redismaintenance.webhook.CredentialPlanner.Register;
import dev.redismaintenance.webhook.CredentialPlanner.Step;
import dev.redismaintenance.webhook.CredentialPlanner.Store;
import dev.redismaintenance.webhook.WebhookSettings.Timing;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Simulates three operator pods with different clocks, which read and write the webhook's credentials in any order. */
class CredentialPlannerTest {
    private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");
    private static final Timing TIMING = new Timing(
            Timing.DEFAULT.poll(), Timing.DEFAULT.settle(), Timing.DEFAULT.tokenPeriod(), Duration.ofMinutes(30));
    private static final WebhookSettings SETTINGS =
            new WebhookSettings("home", "configuration", "service", "secret", Optional.empty(), "127.0.0.1", 0, TIMING);
    private static final CredentialPlanner PLANNER = new CredentialPlanner(SETTINGS);
    private static final WebhookRegistration BLANK = new WebhookRegistration("", "");
    private static final int API_SERVER_LAG_SECONDS = 10;

    private static final class Cluster {
        final Random random;
        final List<Pod> pods = List.of(new Pod(-15), new Pod(0), new Pod(15));
        final Deque<WebhookRegistration> recent = new ArrayDeque<>();
        Instant now = BEGIN;
        WebhookCredentials secret = WebhookCredentials.NONE;
        WebhookRegistration configuration = BLANK;
        int issued;
        int writes;

        Cluster(long seed) {
            random = new Random(seed);
            pass(Duration.ofMinutes(1), false);
        }

        /**
         * A simulated operator pod. Each call of {@link #advance} is one request to the API server. The identity of a
         * Java object stands for its resourceVersion.
         */
        final class Pod {
            final int skewSeconds;
            WebhookCredentials served = WebhookCredentials.NONE;
            Optional<WebhookRegistration> readConfiguration = Optional.empty();
            WebhookCredentials readSecret;
            Optional<Step> step = Optional.empty();

            Pod(int skewSeconds) {
                this.skewSeconds = skewSeconds;
            }

            Instant clock() {
                return now.plusSeconds(skewSeconds);
            }

            void advance() {
                if (readConfiguration.isEmpty()) {
                    readConfiguration = Optional.of(configuration);
                    return;
                }
                if (step.isPresent()) {
                    write(step.get());
                    step = Optional.empty();
                } else {
                    readSecret = secret;
                    served = PLANNER.usable(secret.current(), clock()) ? secret : served;
                    step = PLANNER.next(secret, served, List.of(readConfiguration.get()), clock());
                }
                readConfiguration = readConfiguration.filter(read -> step.isPresent());
            }

            @SuppressWarnings("ReferenceEquality") // The identity stands for the resourceVersion.
            void write(Step write) {
                if (write instanceof Register register && readConfiguration.orElseThrow() == configuration) {
                    configuration = new WebhookRegistration(register.bundle().orElseThrow(), register.path());
                    writes++;
                } else if (write instanceof Store store && readSecret == secret) {
                    secret = store.credentials();
                    writes++;
                } else if (write instanceof Issue issue && readSecret == secret) {
                    secret = issue.with(credential("certificate " + ++issued + "\n", SETTINGS.dnsName(), clock()));
                    writes++;
                }
            }

            boolean answers(WebhookRegistration call) {
                ServerCertificate certificate =
                        served.current().flatMap(WebhookCredential::certificate).orElseThrow();
                return call.bundle().contains(certificate.pem())
                        && certificate.defect(SETTINGS.dnsName(), now).isEmpty()
                        && served.accepts(TokenScope.FULL, call.path(), clock(), TIMING.tokenPeriod());
            }
        }

        /**
         * Lets the simulated operator pods run for the given time.
         *
         * @param withoutGap whether to require that no webhook call would fail at any second, even if the API server
         *     uses a webhook configuration that is ten seconds old
         */
        void pass(Duration time, boolean withoutGap) {
            for (int second = 0; second < time.toSeconds(); second++) {
                now = now.plusSeconds(1);
                for (int request = 0; request < 2 * pods.size(); request++) {
                    pods.get(random.nextInt(pods.size())).advance();
                }
                recent.addLast(configuration);
                if (recent.size() > API_SERVER_LAG_SECONDS) {
                    recent.removeFirst();
                }
                assertTrue(!withoutGap || answers(), () -> "a call fails at " + now);
            }
        }

        boolean answers() {
            return recent.stream().distinct().allMatch(call -> pods.stream().allMatch(pod -> pod.answers(call)));
        }
    }

    private static WebhookCredential credential(String pem, String dnsName, Instant now) {
        ServerCertificate certificate = new ServerCertificate(
                pem, "key", Set.of(dnsName), now.minus(Duration.ofHours(1)), now.plus(TIMING.lifetime()));
        return new WebhookCredential(TokenKey.random(), Optional.of(certificate));
    }

    @Test
    void certificates_and_tokens_are_renewed_without_a_gap_and_with_few_writes() {
        Seeds.from(1, 40, 77002L).forAll(seed -> {
            Cluster cluster = new Cluster(seed);
            assertEquals(1, cluster.issued);

            cluster.pass(Duration.ofMinutes(45), true);

            assertEquals(3, cluster.issued);
            // The pods must not keep overwriting each other. Expected writes: 2 at the start, 8 for each of two
            // certificate renewals, and 1 for each of four token changes. Each new key can cost one more write, because
            // a pod with a slow clock writes the token of the previous period.
            assertTrue(cluster.writes <= 2 + 2 * 8 + 4 + cluster.issued, cluster.writes + " writes");
        });
    }

    @Test
    void an_emptied_secret_revokes_the_keys_without_a_gap() {
        Seeds.from(1, 100).forAll(seed -> {
            Cluster cluster = new Cluster(seed);
            WebhookCredential old = cluster.secret.current().orElseThrow();

            cluster.secret = WebhookCredentials.NONE;
            cluster.pass(Duration.ofMinutes(3), true);

            WebhookRegistration stolen = new WebhookRegistration(
                    cluster.configuration.bundle(), old.tokenKey().path(cluster.now, TIMING.tokenPeriod()));
            assertTrue(cluster.pods.stream().noneMatch(pod -> pod.answers(stolen)));
            assertFalse(cluster.configuration
                    .bundle()
                    .contains(old.certificate().orElseThrow().pem()));
        });
    }

    @Test
    void both_objects_are_repaired_after_a_replacement_at_any_stage_of_a_renewal() {
        Seeds.from(1, 100).forAll(seed -> {
            Cluster cluster = new Cluster(seed);
            cluster.pass(Duration.ofMinutes(18).plusSeconds(cluster.random.nextInt(240)), false);

            cluster.configuration = BLANK;
            cluster.secret = cluster.random.nextBoolean() ? WebhookCredentials.NONE : cluster.secret;

            cluster.pass(Duration.ofSeconds(30), false);
            cluster.pass(Duration.ofMinutes(4), true);
            assertFalse(cluster.secret.renewing());
        });
    }

    @Test
    void a_certificate_that_expired_while_no_operator_ran_is_replaced_at_once() {
        Cluster cluster = new Cluster(1);
        WebhookCredentials before = cluster.secret;
        cluster.now = cluster.now.plus(Duration.ofDays(400));

        cluster.pass(Duration.ofSeconds(30), false);

        assertTrue(cluster.answers());
        assertNotEquals(before, cluster.secret);
    }

    @Test
    void a_certificate_for_another_service_is_replaced_as_the_current_and_as_the_next_one() {
        WebhookCredential foreign = credential("foreign", "other.home.svc", BEGIN);
        WebhookCredentials waiting = WebhookCredentials.of(credential("own", SETTINGS.dnsName(), BEGIN))
                .withNext(foreign);

        assertEquals(
                Optional.of(new Issue(WebhookCredentials.NONE)),
                PLANNER.next(WebhookCredentials.of(foreign), WebhookCredentials.NONE, List.of(BLANK), BEGIN));
        assertEquals(Optional.of(new Issue(waiting)), PLANNER.next(waiting, waiting, List.of(BLANK), BEGIN));
    }

    @Test
    void a_new_bundle_keeps_the_token_that_a_pod_with_a_faster_clock_has_written() {
        WebhookCredentials own = WebhookCredentials.of(credential("own", SETTINGS.dnsName(), BEGIN));
        String ahead =
                own.current().orElseThrow().tokenKey().path(BEGIN.plus(TIMING.tokenPeriod()), TIMING.tokenPeriod());

        assertEquals(
                Optional.of(new Register(Optional.of("own"), ahead)),
                PLANNER.next(own, own, List.of(new WebhookRegistration("other", ahead)), BEGIN));
    }

    @Test
    void a_renewal_does_not_go_on_while_the_configuration_cannot_be_written() {
        WebhookCredentials waiting = WebhookCredentials.of(credential("old", SETTINGS.dnsName(), BEGIN))
                .withNext(credential("new", SETTINGS.dnsName(), BEGIN));
        Instant later = BEGIN.plus(Duration.ofMinutes(20));
        String path = waiting.current().orElseThrow().tokenKey().path(later, TIMING.tokenPeriod());

        assertEquals(
                Optional.of(new Register(Optional.of("oldnew"), path)),
                PLANNER.next(waiting, waiting, List.of(new WebhookRegistration("old", path)), later));
    }
}
