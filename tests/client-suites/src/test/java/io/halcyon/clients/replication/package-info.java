/// The clients of logical replication, unchanged: PostgreSQL's subscriber, `pg_recvlogical` and
/// Debezium.
@NullMarked
package io.halcyon.clients.replication;

import org.jspecify.annotations.NullMarked;
