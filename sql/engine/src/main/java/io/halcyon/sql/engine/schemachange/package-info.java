/// Applies DDL to a table's rows: in the transaction, by an online backfill, or as a job that
/// outlasts its session. Knows no client session. Start with `SchemaChangeRunner` and `Jobs`.
@NullMarked
package io.halcyon.sql.engine.schemachange;

import org.jspecify.annotations.NullMarked;
