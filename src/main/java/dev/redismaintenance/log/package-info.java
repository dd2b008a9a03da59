/** What holds for every line of the log, whoever writes it: no control characters, and UTF-8. */
package dev.redismaintenance.log;
