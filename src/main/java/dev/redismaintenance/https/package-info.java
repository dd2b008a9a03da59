/** The HTTPS setup that the webhook and the REST API share: a certificate with its key, replaced without dropping a connection. */
package dev.redismaintenance.https;
