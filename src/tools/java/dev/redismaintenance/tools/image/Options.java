package dev.redismaintenance.tools.image;

import java.util.List;
import java.util.Map;

/** How is Java told to run the operator in its container? */
public final class Options {
    /**
     * In the image's environment, where whoever runs it can put others. The operator is small and mostly waits: it needs neither a
     * collector with threads of its own nor the second compiler. The whole heap becomes resident, even if little of it is live (measured
     * on Java 25: 103 MiB for 21). Classes, threads and the C library need about 150 MiB more. So the heap gets 30 % of the container's
     * limit, which leaves a third of the chart's limit free. Under a limit of 256 MiB it gets 40 %: 65 MiB are live during a start with
     * 1,000 resources, which spent 10 s in full collections with a third.
     */
    public static final String JAVA = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:MaxRAMPercentage=30 -XX:MinRAMPercentage=40";
    static final Map<String, String> ENVIRONMENT = Map.of("JDK_JAVA_OPTIONS", JAVA);

    /** Where no container's limit holds: Java is told the one that the chart sets. */
    public static final String WITHIN_THE_CHARTS_LIMIT = JAVA + " -XX:MaxRAM=512m";

    private Options() {
    }

    static List<String> command(String java) {
        return List.of(java, "-jar", "quarkus-run.jar");
    }
}
