/** Tests of the webhook's server and credentials, and the fixture that installs it at a real API server. */
package dev.redismaintenance.webhook;
