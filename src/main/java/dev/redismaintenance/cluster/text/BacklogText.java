package dev.redismaintenance.cluster.text;

/** Explains a figure of memory that counts the replication backlog as full. */
public final class BacklogText {
    private BacklogText() {}

    /** Returns the words that follow the figure, or none if the backlog will not grow. */
    public static String growth(long bytes) {
        return bytes == 0 ? "" : " once the replication backlog has grown by " + Bytes.text(bytes);
    }
}
