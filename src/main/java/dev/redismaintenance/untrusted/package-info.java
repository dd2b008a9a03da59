/** Reads JSON and YAML that the users of a namespace can write, within limits. */
package dev.redismaintenance.untrusted;
