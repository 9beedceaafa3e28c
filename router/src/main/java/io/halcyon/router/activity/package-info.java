/// What goes on at this router, and went on lately: statements, conflicts, changes of the cluster.
/// Bounded, in memory, and without the values of statements. It knows nothing of who shows it.
/// Start at {@link io.halcyon.router.activity.StatementLog}.
@NullMarked
package io.halcyon.router.activity;

import org.jspecify.annotations.NullMarked;
