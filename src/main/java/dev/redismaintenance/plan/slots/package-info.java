/** Steps that migrate slots away and back, and complete interrupted migrations. */
package dev.redismaintenance.plan.slots;
