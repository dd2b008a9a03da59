/** The cheap checks that keep {@code Ready} current while nothing happens. */
package dev.redismaintenance.operator.idle;
