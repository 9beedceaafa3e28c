/// The target of `bench transfer` that speaks PostgreSQL's protocol, through JDBC: {@link
/// io.halcyon.bench.postgres.PostgresTransfers}.
@NullMarked
package io.halcyon.bench.postgres;

import org.jspecify.annotations.NullMarked;
