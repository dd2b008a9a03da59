/** Decides how much of the tests a run executes. CONTRIBUTING.md describes the tiers. */
package dev.redismaintenance.tier;
