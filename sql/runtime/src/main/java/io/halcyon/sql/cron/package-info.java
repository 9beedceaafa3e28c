/// The schedule syntax of `pg_cron`, and the times that a schedule names. It knows nothing of jobs
/// or sessions. Start with `Schedule`.
@NullMarked
package io.halcyon.sql.cron;

import org.jspecify.annotations.NullMarked;
