/** The commands that read a server, and the parsers of their replies. */
package dev.redismaintenance.server.reply;
