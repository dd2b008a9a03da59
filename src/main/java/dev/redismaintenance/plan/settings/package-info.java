/** Steps that change server settings and restore them. */
package dev.redismaintenance.plan.settings;
