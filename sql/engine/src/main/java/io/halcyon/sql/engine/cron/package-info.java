/// Runs the schedules of `pg_cron` (docs/internals/scheduled-sql.md). It knows no router, which
/// supplies the sessions of runs through `RunSessions`. Start with `CronScheduler`.
@NullMarked
package io.halcyon.sql.engine.cron;

import org.jspecify.annotations.NullMarked;
