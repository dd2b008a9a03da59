package dev.redismaintenance;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import dev.redismaintenance.kubernetes.Kubernetes.Event;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What may use what? Above all, what decides knows nothing but values. */
class ArchitectureTest {
    private static final String HOUSE = "dev.redismaintenance..";
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS).importPackages("dev.redismaintenance");

    /** The packages that each package may use. A name that ends in ".." includes the packages below it. */
    private static final Map<String, List<String>> MAY_USE = Map.ofEntries(
            entry("api"), entry("cluster"), entry("threads"), entry("log"), entry("metrics", "api"), entry("untrusted"),
            entry("snapshot", "cluster..", "untrusted"),
            entry("https"), entry("cluster.text"), entry("cluster.slots", "cluster"), entry("cluster.client"),
            entry("cluster.node", "cluster", "cluster.slots", "cluster.client"),
            entry("cluster.pod", "cluster.text"), entry("cluster.view", "cluster", "cluster.slots", "cluster.node", "cluster.pod"),
            entry("kubernetes", "api", "cluster..", "snapshot"),
            entry("kubernetes.node", "cluster..", "kubernetes"),
            entry("kubernetes.pod", "cluster..", "kubernetes", "kubernetes.node", "untrusted"),
            entry("kubernetes.scheduling", "cluster..", "kubernetes", "kubernetes.node", "kubernetes.pod"),
            entry("kubernetes.watch", "api", "cluster..", "snapshot", "threads", "kubernetes", "kubernetes.node", "kubernetes.pod",
                    "kubernetes.scheduling"),
            entry("kubernetes.client", "api", "cluster..", "snapshot", "kubernetes.."),
            entry("gate", "cluster.."),
            entry("plan", "cluster..", "gate"),
            entry("plan.client", "cluster..", "gate", "plan"),
            entry("plan.settings", "cluster..", "gate", "plan"),
            entry("plan.replica", "cluster..", "gate", "plan", "plan.settings", "plan.member"),
            entry("plan.member", "cluster..", "gate", "plan", "plan.settings"),
            entry("plan.slots", "cluster..", "gate", "plan", "plan.settings", "plan.replica"),
            entry("plan.pod", "cluster..", "gate", "plan", "plan.settings", "plan.replica", "plan.member", "plan.slots"),
            entry("plan.repair", "cluster..", "gate", "plan", "plan.replica", "plan.member", "plan.pod"),
            entry("plan.rehearsal", "cluster..", "gate", "plan", "plan.pod"),
            entry("plan.machine", "cluster..", "gate", "plan", "plan.rehearsal"),
            entry("server", "cluster.."),
            entry("server.reply", "cluster..", "server"),
            entry("server.wire", "cluster..", "server", "server.reply"),
            entry("server.slots", "cluster..", "server", "server.reply", "server.wire"),
            entry("server.atomic", "cluster..", "server", "server.reply", "server.wire", "server.slots"),
            entry("server.keybykey", "cluster..", "server", "server.reply", "server.wire", "server.slots"),
            entry("server.client", "cluster..", "server", "server.reply", "server.wire", "server.slots", "server.atomic",
                    "server.keybykey"),
            entry("operator.resource", "api", "cluster..", "gate", "plan", "plan.client", "untrusted"),
            entry("operator.connect", "api", "cluster..", "kubernetes", "kubernetes.pod", "plan", "server"),
            entry("operator.underway", "cluster..", "gate", "kubernetes", "plan", "server"),
            entry("operator.memory", "api", "cluster..", "kubernetes", "plan", "plan.client", "server", "operator.resource",
                    "operator.underway"),
            entry("operator.observe", "api", "cluster..", "gate", "kubernetes", "snapshot", "plan", "plan.pod", "plan.machine", "server",
                    "plan.client", "plan.replica", "plan.repair", "operator.resource", "operator.connect",
                    "operator.underway", "operator.memory", "threads"),
            entry("operator.report", "api", "cluster..", "gate", "kubernetes", "plan", "plan.pod", "plan.slots", "plan.rehearsal",
                    "plan.machine", "plan.replica", "plan.client", "operator.resource", "operator.memory", "operator.observe"),
            entry("operator.idle", "cluster..", "kubernetes", "plan", "server", "operator.memory", "operator.observe"),
            entry("operator.loop", "api", "cluster..", "gate", "kubernetes", "snapshot", "plan", "plan.pod", "plan.member",
                    "plan.rehearsal", "plan.machine", "server", "operator.resource", "operator.underway", "operator.memory",
                    "operator.observe", "operator.report", "operator.idle", "plan.client", "plan.repair", "threads"),
            entry("operator.drains", "api", "cluster..", "kubernetes", "kubernetes.client", "plan", "plan.machine", "plan.pod",
                    "operator.resource",
                    "operator.underway", "operator.memory", "operator.observe", "operator.report", "snapshot", "threads"),
            entry("operator.protection", "api", "cluster..", "kubernetes", "metrics", "plan", "plan.machine", "plan.replica",
                    "operator.resource",
                    "operator.memory", "operator.observe", "operator.report", "operator.loop", "operator.drains",
                    "plan.repair", "server"),
            entry("operator.sdk", "api", "cluster..", "gate", "kubernetes..", "metrics", "snapshot", "plan", "plan.pod",
                    "operator.resource", "operator.memory", "operator.report", "operator.loop", "operator.drains", "operator.idle", "threads"),
            entry("rest", "api", "cluster..", "kubernetes", "kubernetes.pod", "snapshot", "plan", "operator.resource",
                    "operator.observe", "https", "log", "threads"),
            entry("webhook", "https", "log", "kubernetes.pod", "metrics", "operator.drains", "threads"),
            entry("app", "kubernetes..", "server.client", "operator..", "rest", "webhook", "threads"));

    private static Map.Entry<String, List<String>> entry(String room, String... others) {
        return Map.entry(room, List.of(others));
    }

    private static String room(String name) {
        return "dev.redismaintenance." + name + "..";
    }

    private static String only(String name) {
        return "dev.redismaintenance." + name;
    }

    @ParameterizedTest
    @MethodSource("rooms")
    void a_package_uses_only_those_below_it(String name) {
        String[] allowed = Stream.concat(Stream.of(name), MAY_USE.get(name).stream()).map(ArchitectureTest::only).toArray(String[]::new);
        noClasses().that().resideInAPackage(only(name))
                .should().dependOnClassesThat(resideInAPackage(HOUSE).and(not(resideInAnyPackage(allowed)))).check(CLASSES);
    }

    static Stream<String> rooms() {
        return MAY_USE.keySet().stream().sorted();
    }

    @Test
    void every_package_has_its_place() {
        assertEquals(new TreeSet<>(MAY_USE.keySet()), CLASSES.stream().map(c -> c.getPackageName()
                .substring("dev.redismaintenance.".length()))
                .collect(Collectors.toCollection(TreeSet::new)));
    }

    /** Classes that need each other can only be understood together. */
    @Test
    void no_classes_go_round_in_a_circle() {
        slices().assignedFrom(new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass javaClass) {
                JavaClass outer = javaClass;
                while (outer.getEnclosingClass().isPresent()) {
                    outer = outer.getEnclosingClass().get();
                }
                return SliceIdentifier.of(outer.getName());
            }

            @Override
            public String getDescription() {
                return "top-level classes";
            }
        }).should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void what_decides_knows_neither_kubernetes_nor_a_client_nor_a_socket() {
        noClasses().that().resideInAnyPackage(room("cluster"), room("gate"), room("plan"))
                .should().dependOnClassesThat().resideInAnyPackage("io.fabric8..", "io.javaoperatorsdk..", "io.quarkus..", "io.quarkiverse..",
                        "jakarta..", "redis.clients..", "java.net..", "java.nio.channels..", "java.io..", "java.util.concurrent..")
                .allowEmptyShould(true).check(CLASSES);
    }

    @Test
    void the_deciders_of_the_loop_make_no_call_and_change_no_memory() {
        noClasses().that(simpleName("ClusterPlanner").or(simpleName("PodDecider")).or(simpleName("PodReleaseDecider"))
                .or(simpleName("StepImpact"))
                        .or(simpleName("ProgressRecordCalculator")).or(simpleName("GiveUpPolicy")).or(simpleName("Supported"))
                        .or(simpleName("MaintenanceOrder")))
                .should().dependOnClassesThat(resideInAnyPackage(room("operator.memory"), room("operator.underway"), room("server"))
                        .or(simpleName("Kubernetes")).or(simpleName("Observer")).or(simpleName("MaintenanceInPass")))
                .check(CLASSES);
    }

    /** The status is output. What a decision needs of the past is in the snapshot and in the record of the progress. */
    @Test
    void only_reports_the_rest_api_and_the_adapter_for_earlier_versions_read_a_status() {
        Set<String> reports = Set.of("ReportedStatus", "ConditionList", "StatusQuote", "PodFindingsAnnotation", "PodHoldMessage",
                "MaintenanceLog",
                "ReconciliationListener",
                "PodStatusReporter", "WorkerStatusReporter", "ErrorReporter", "StatusWriteThrottle", "ClusterReportLoop", "DryRunWrites");
        List<String> readers = CLASSES.that(not(resideInAnyPackage(room("api"), room("rest"), room("operator.report")))).stream()
                .filter(type -> type.getCodeUnitAccessesFromSelf().stream().anyMatch(ArchitectureTest::readsStatus))
                .map(JavaClass::getSimpleName).filter(name -> !reports.contains(name)).toList();
        assertEquals(List.of("LegacyStatusReader"), readers);
    }

    @Test
    void hold_release_and_failing_closed_do_not_depend_on_who_has_asked_for_a_maintenance() {
        Set<String> deciders = Set.of("ReleasePlanner", "DeletionCost", "ReadyConditionGuard", "PodReleaseDecider",
                "DrainablePodVerifier", "PodReleaseObserver",
                "StoppedPodFinder", "PodsWithoutMaintenance", "DrainableLabeler", "EvictionAndUpdatePolicy", "FailClosedMode",
                "FailClosedWorkloadFinder");
        List<JavaClass> found = CLASSES.stream().filter(type -> deciders.contains(type.getSimpleName())).toList();
        assertEquals(deciders.size(), found.size());
        assertEquals(List.of(), found.stream().flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(ArchitectureTest::readsOrigin).map(JavaAccess::getDescription).toList());
    }

    private static boolean readsOrigin(JavaAccess<?> access) {
        String owner = access.getTargetOwner().getSimpleName();
        return owner.startsWith("Automatic") || owner.equals("AbsentServerObserver")
                || !owner.equals(access.getOriginOwner().getSimpleName())
                && Set.of("automatic", "isAutomaticRoot", "origin", "requestedBy", "forUpdate").contains(access.getName());
    }

    private static boolean readsStatus(JavaAccess<?> access) {
        String owner = access.getTargetOwner().getSimpleName();
        return owner.equals("ReportedStatus") || owner.equals("ConditionList") && access.getName().equals("find")
                || owner.equals("NodeMaintenance") && access.getName().equals("getStatus");
    }

    @Test
    void no_static_field_can_change() throws ReflectiveOperationException {
        List<String> mutable = new ArrayList<>();
        for (JavaClass type : CLASSES) {
            for (Field field : type.reflect().getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers()) && !field.isSynthetic() && canChange(field)) {
                    mutable.add(type.getSimpleName() + "." + field.getName());
                }
            }
        }
        assertEquals(List.of(), mutable);
    }

    private static boolean canChange(Field field) throws IllegalAccessException {
        field.setAccessible(true);
        Object value = field.get(null);
        if (!Modifier.isFinal(field.getModifiers())) {
            return true;
        }
        String type = value.getClass().getName();
        boolean container = value instanceof Collection || value instanceof Map || value instanceof ThreadLocal || type.contains("Atomic");
        return container && !type.contains("Immutable") && !type.contains("Unmodifiable");
    }

    @Test
    void what_decides_has_no_clock() {
        noClasses().that().resideInAnyPackage(room("cluster"), room("gate"), room("plan"))
                .should().callMethod(System.class, "currentTimeMillis")
                .orShould().callMethod(System.class, "nanoTime")
                .orShould().dependOnClassesThat().haveFullyQualifiedName("java.time.Clock")
                .allowEmptyShould(true).check(CLASSES);
    }

    @Test
    void servers_are_talked_to_in_values_of_the_view() {
        noClasses().that().resideInAPackage(room("server")).should().dependOnClassesThat().resideInAnyPackage("io.fabric8..", "io.javaoperatorsdk..")
                .allowEmptyShould(true).check(CLASSES);
    }

    @Test
    void snapshots_hold_values_of_the_view_and_know_texts_but_no_api_server() {
        noClasses().that().resideInAPackage(room("snapshot"))
                .should().dependOnClassesThat(resideInAPackage("io.fabric8..").and(not(resideInAnyPackage("io.fabric8.kubernetes.api.model..",
                        "io.fabric8.kubernetes.client.utils.."))).and(not(simpleName("KubernetesClientException"))))
                .orShould().dependOnClassesThat().resideInAnyPackage("redis.clients..", "io.javaoperatorsdk..")
                .allowEmptyShould(true).check(CLASSES);
    }

    @Test
    void only_the_client_of_the_servers_knows_the_servers_client() {
        classes().that(resideInAPackage(HOUSE).and(not(resideInAPackage(room("server")))))
                .should().onlyDependOnClassesThat(not(resideInAPackage("redis.clients..")))
                .allowEmptyShould(true).check(CLASSES);
    }

    @Test
    void numbers_are_made_of_what_the_custom_resource_says() {
        noClasses().that().resideInAPackage(room("metrics")).should().dependOnClassesThat().resideInAnyPackage("io.micrometer..", "io.fabric8..")
                .allowEmptyShould(true).check(CLASSES);
    }

    /** Beside those of {@code EventReason} only the phase, whose reasons are listed as well. */
    @Test
    void no_event_is_made_that_the_documentation_does_not_list() {
        noClasses().that(not(simpleName("EventReason").or(simpleName("Transitions"))))
                .should().callConstructor(Event.class, boolean.class, String.class, String.class, String.class).check(CLASSES);
    }

    /** Java reads it once, at the first name that anybody looks up. */
    @Test
    void the_process_begins_by_having_java_forget_names_soon() {
        List<String> calls = CLASSES.get("dev.redismaintenance.app.OperatorMain").getMethod("main", String[].class).getMethodCallsFromSelf().stream()
                .sorted(Comparator.comparing(JavaMethodCall::getLineNumber)).map(call -> call.getTargetOwner().getSimpleName() + "." + call.getName()).toList();
        assertEquals(List.of("NameCache.isShort", "Quarkus.run"), calls);
    }
}
