package io.halcyon.router.subscription;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.subscription.Source;
import java.util.List;
import java.util.function.Function;

/// Checks that PostgreSQL can still read a table at the transaction's snapshot. It plans queries
/// with its newest catalog: a table that was rewritten since looks empty, and a name may mean
/// another table or column (its manual, "Concurrency Control", "Caveats").
///
/// A query of a catalog table sees the snapshot, while catalog functions see the present. The check
/// compares the two.
///
/// @param source runs a query in the snapshot's transaction
record SnapshotCheck(Function<String, List<List<String>>> source) {
  /// Locks a table against DDL until the transaction ends, and checks it. Locking all tables at the
  /// start instead would block the source's DDL, and the queries behind it, for the whole copy.
  ///
  /// @throws SqlError 40001 if the copy needs a new snapshot
  void lockUnchanged(Source.Table table) {
    String name = QuotedName.always(table.schema()) + "." + QuotedName.always(table.name());
    // LOCK TABLE would refuse a role that may read only the published columns.
    var _ =
        source.apply(
            "SELECT FROM %s%s LIMIT 0".formatted(table.partitioned() ? "" : "ONLY ", name));
    String oid = PostgresSource.literal(name) + "::regclass::oid";
    String present =
        table.partitioned()
            ? "SELECT relid::oid FROM pg_partition_tree(%s)".formatted(oid)
            : "SELECT " + oid;
    String changed =
        """
        WITH RECURSIVE tree (oid) AS (
          SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
          WHERE n.nspname = %1$s AND c.relname = %2$s
          UNION ALL
          SELECT c.oid FROM tree t JOIN pg_inherits i ON i.inhparent = t.oid
          JOIN pg_class c ON c.oid = i.inhrelid WHERE c.relispartition)
        SELECT 1 WHERE ARRAY(SELECT oid FROM tree ORDER BY 1) <> ARRAY(%3$s ORDER BY 1)
          OR EXISTS (SELECT FROM tree JOIN pg_class c USING (oid)
            WHERE c.relfilenode <> coalesce(pg_relation_filenode(c.oid), 0))
          OR EXISTS (SELECT FROM pg_attribute
            WHERE attrelid = %4$s AND attnum > 0 AND NOT attisdropped AND attname::text <>
              (pg_identify_object_as_address('pg_class'::regclass, attrelid, attnum)).object_names[3])\
        """
            .formatted(
                PostgresSource.literal(table.schema()),
                PostgresSource.literal(table.name()),
                present,
                oid);
    if (!source.apply(changed).isEmpty()) {
      throw new SqlError(
              SqlState.SERIALIZATION_FAILURE,
              "table \"%s.%s\" has changed on the publisher since the copy's snapshot"
                  .formatted(table.schema(), table.name()))
          .withDetail("It was rewritten or replaced, or its columns or partitions have changed.")
          .withHint("The remaining tables are copied from a new snapshot.");
    }
  }
}
