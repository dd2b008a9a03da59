import java.util.function.Consumer;

/** The settings and the loop that the Java programs share. README.md describes the output. */
final class Workload {
    static final String[] SEEDS = System.getenv("SEEDS").split(",");
    static final String KEY = System.getenv("KEY");
    static final String CHANNEL = System.getenv("CHANNEL");
    static final String SCRIPT = System.getenv("SCRIPT");
    static final boolean RECOMMENDED = Boolean.parseBoolean(System.getenv("RECOMMENDED"));

    private Workload() {}

    static void report(String workload, String result, String detail) {
        System.out.println(System.currentTimeMillis() + " " + workload + " " + result + " " + detail.replace('\n', ' '));
    }

    static void repeat(String workload, Consumer<String> request) {
        new Thread(() -> {
            for (long n = 0; pause(); n++) {
                try {
                    request.accept(String.valueOf(n));
                    report(workload, "ok", String.valueOf(n));
                } catch (RuntimeException e) {
                    report(workload, "error", e + (e.getCause() == null ? "" : ": " + e.getCause()));
                }
            }
        }).start();
    }

    private static boolean pause() {
        try {
            Thread.sleep(100);
            return true;
        } catch (InterruptedException e) {
            return false;
        }
    }
}
