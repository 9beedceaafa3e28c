/// The system views of statistics, locks, jobs and sessions. They get their data from the session's
/// services and collect none. Start with {@link
/// io.halcyon.sql.pgcatalog.monitoring.MonitoringTables}.
@NullMarked
package io.halcyon.sql.pgcatalog.monitoring;

import org.jspecify.annotations.NullMarked;
