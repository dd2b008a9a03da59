package dev.redismaintenance.cluster.text;

/** The advice for servers that still have an old password. */
public final class PasswordText {
    /** The first command keeps the old password valid for clients and replicas. All servers accept the setting's old name. */
    public static final String ACCEPT_NEW =
            "Run ACL SETUSER default >NEW-PASSWORD on every server with the old password, and then "
                    + "CONFIG SET masterauth NEW-PASSWORD on all of them";

    private PasswordText() {}
}
