package dev.redismaintenance.cluster.pod;

/** The port at which a server's configuration file lets the nodes of its cluster speak with it, and its TLS files. */
public record Listener(int port, boolean tls, TlsFiles files) {}
