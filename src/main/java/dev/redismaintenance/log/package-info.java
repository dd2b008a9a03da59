/** Makes every line of the log UTF-8, without control characters. */
package dev.redismaintenance.log;
