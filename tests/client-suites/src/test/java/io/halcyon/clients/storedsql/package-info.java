/// A property test of stored SQL: random schemas and DDL, with PostgreSQL as the oracle. Start at
/// `StoredSqlIT`.
@NullMarked
package io.halcyon.clients.storedsql;

import org.jspecify.annotations.NullMarked;
