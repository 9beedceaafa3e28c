package io.halcyon.cli.migrate.check;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.cli.output.ByteCount;
import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Checks whether a table of the source can be replicated, and will spread over shards. Stateless.
final class TableChecks {
  private static final long ROW_BYTES_MAX = 64 << 20;
  private static final long LARGE_ROW_BYTES = 8 << 20;
  private static final int HEAP_PER_ROW = 32;
  private static final int SAMPLE_ROWS = 30_000;
  private static final int SMALL_TABLE_ROWS = 1_000;
  private static final int FEW_VALUES = 100;
  private static final Set<String> WITHOUT_EQUALITY = Set.of("json", "xml", "point");

  private TableChecks() {}

  static List<Finding> run(Database source, Table table, boolean hasChosenShardKey) {
    List<Finding> findings = new ArrayList<>();
    if (!table.logged()) {
      findings.add(
          Finding.error(
              table.label(),
              "an unlogged table cannot be replicated",
              "Run ALTER TABLE %s SET LOGGED, or leave it out with --exclude."
                  .formatted(table.sql())));
    }
    if (!table.hasReplicaIdentity()) {
      findings.add(
          Finding.error(
              table.label(),
              "it has no replica identity, so publishing it would make its updates and deletes fail",
              "Add a primary key, or run ALTER TABLE %s REPLICA IDENTITY FULL."
                  .formatted(table.sql())));
    } else if (table.key().isEmpty()
        && Lists.any(table.columns(), c -> WITHOUT_EQUALITY.contains(c.type().replace("[]", "")))) {
      findings.add(
          Finding.warning(
              table.label(),
              "it has no key and a column without equality, so an update or delete stops the stream back",
              "Add a primary key, unless rows are only inserted."));
    }
    checkRowSize(source, table, findings);
    if (!hasChosenShardKey) {
      checkShardKey(source, table, findings);
    }
    return findings;
  }

  /// Only a table with TOAST data can have large rows.
  private static void checkRowSize(Database source, Table table, List<Finding> findings) {
    if (table.columns().isEmpty()
        || !source.hasRows(
            "select 1 from pg_class where oid = %d and pg_relation_size(nullif(reltoastrelid, 0)) > 0"
                .formatted(table.oid()))) {
      return;
    }
    List<String> sizes =
        Lists.map(
            table.columns(),
            column ->
                (column.type().equals("bytea")
                        ? "2 * coalesce(octet_length(%s), 0)::bigint"
                        : "coalesce(octet_length(%s::text), 0)::bigint")
                    .formatted(Sql.name(column.name())));
    long bytes =
        source
            .row("select max(%s) from only %s".formatted(String.join(" + ", sizes), table.sql()))
            .number(0);
    if (bytes > LARGE_ROW_BYTES) {
      String problem = "its largest row has %s as text".formatted(ByteCount.show(bytes));
      findings.add(
          bytes > ROW_BYTES_MAX
              ? Finding.error(
                  table.label(), problem + ", and the limit is 64 MiB", "Split its largest values.")
              : Finding.warning(
                  table.label(),
                  problem,
                  "Give each router a heap of more than %s."
                      .formatted(ByteCount.show(bytes * HEAP_PER_ROW))));
    }
  }

  /// Samples the first column of a primary key that has several. A single column is unique.
  private static void checkShardKey(Database source, Table table, List<Finding> findings) {
    List<Fields> keys =
        source.query(
            """
            select a.attname,
              least(100, %d * 100.0 / greatest(c.reltuples, pg_relation_size(c.oid) / 200, 1))
            from pg_index i join pg_class c on c.oid = i.indrelid
              join pg_attribute a on a.attrelid = c.oid and a.attnum = i.indkey[0]
            where c.oid = %d and i.indisprimary and i.indnkeyatts > 1
            """
                .formatted(SAMPLE_ROWS, table.oid()));
    for (Fields key : keys) {
      Fields sample =
          source.row(
              """
              select sum(n), count(*), max(n)
              from (select count(*) as n from only %s tablesample system (%s) group by %s) counts
              """
                  .formatted(table.sql(), key.text(1), Sql.name(key.text(0))));
      long rows = sample.number(0);
      if (rows >= SMALL_TABLE_ROWS
          && (sample.number(1) < FEW_VALUES || sample.number(2) > rows / 4)) {
        findings.add(
            Finding.warning(
                table.label(),
                "its shard key %s has %d values in a sample, and %d%% of the rows share one"
                    .formatted(key.text(0), sample.number(1), 100 * sample.number(2) / rows),
                "Spread it over more of the primary key, for instance with --shard-key %s=%s."
                    .formatted(table.label(), String.join(",", table.key()))));
      }
    }
  }
}
