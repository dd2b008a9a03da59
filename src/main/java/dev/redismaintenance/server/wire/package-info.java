/** Connections, logins and TLS, and the diagnosis of their failures. */
package dev.redismaintenance.server.wire;
