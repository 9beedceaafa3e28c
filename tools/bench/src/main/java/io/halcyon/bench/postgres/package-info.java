/// Targets of the load generator that speak PostgreSQL's protocol, through JDBC: {@link
/// io.halcyon.bench.postgres.PostgresTransfers}, and {@link
/// io.halcyon.bench.postgres.ScriptSessions} for pgbench's scripts.
@NullMarked
package io.halcyon.bench.postgres;

import org.jspecify.annotations.NullMarked;
