/// Jobs of any kind: their leases, and the runners that do their work. Knows no
/// kind's work and no client session. Start with `JobRunner`.
@NullMarked
package io.halcyon.sql.engine.job;

import org.jspecify.annotations.NullMarked;
