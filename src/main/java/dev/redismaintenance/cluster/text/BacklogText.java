package dev.redismaintenance.cluster.text;

/** Writes the remark that a memory figure in a message includes the future growth of the replication backlog. */
public final class BacklogText {
    private BacklogText() {}

    /** Returns the words that follow the figure, or an empty text if the backlog will not grow. */
    public static String growth(long bytes) {
        return bytes == 0 ? "" : " once the replication backlog has grown by " + Bytes.text(bytes);
    }
}
