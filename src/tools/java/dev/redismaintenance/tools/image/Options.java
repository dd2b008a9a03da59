package dev.redismaintenance.tools.image;

import java.util.List;
import java.util.Map;

/** How is Java told to run the operator in its container? */
public final class Options {
    /**
     * In the image's environment, where whoever runs it can put others. The operator is small and mostly waits: it needs neither a
     * collector with threads of its own nor the second compiler. The heap may take half of the container's limit; the rest is for classes,
     * threads and the C library. These need about 125 MiB, so under a small limit such as the chart's the heap gets only 40 %.
     * The whole heap becomes resident, even if little of it is live (measured on Java 25: 103 MiB for 21). A third would be too little:
     * 65 MiB are live during a start with 1,000 resources, which then spent 10 s in full collections.
     */
    public static final String JAVA = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:MaxRAMPercentage=50 -XX:MinRAMPercentage=40";
    static final Map<String, String> ENVIRONMENT = Map.of("JDK_JAVA_OPTIONS", JAVA);

    /** Where no container's limit holds: Java is told the one that the chart sets. */
    public static final String WITHIN_THE_CHARTS_LIMIT = JAVA + " -XX:MaxRAM=256m";

    private Options() {
    }

    static List<String> command(String java) {
        return List.of(java, "-jar", "quarkus-run.jar");
    }
}
