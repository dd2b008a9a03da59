/** Steps that bring nodes back into their cluster after a reset, a new address or a lost disk. */
package dev.redismaintenance.plan.member;
