/// Current and recent activity of this router: statements, conflicts and cluster changes. The data
/// is bounded, in memory, and free of statement values. It does not depend on the code that
/// displays it. Start at {@link io.halcyon.router.activity.StatementLog}.
@NullMarked
package io.halcyon.router.activity;

import org.jspecify.annotations.NullMarked;
