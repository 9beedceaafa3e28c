package io.halcyon.cli.migrate.check;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.ShellWord;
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

  /// @param distributed the labels of the tables whose shard keys the user has chosen
  static List<Finding> run(Database source, Table table, Set<String> distributed) {
    List<Finding> findings = new ArrayList<>();
    if (!table.logged()) {
      findings.add(
          Finding.error(
              table.label(),
              "an unlogged table cannot be replicated",
              "Run ALTER TABLE %s SET LOGGED, or leave it out with --exclude %s."
                  .formatted(table.sql(), ShellWord.of(table.label()))));
    }
    if (!table.hasReplicaIdentity()) {
      findings.add(
          Finding.error(
              table.label(),
              "it has no usable replica identity, so publishing it would make its updates and deletes fail",
              table.identityRemedy()));
    } else if (table.key().isEmpty()
        && Lists.any(table.columns(), c -> WITHOUT_EQUALITY.contains(c.type().replace("[]", "")))) {
      findings.add(
          Finding.warning(
              table.label(),
              "it has no key and a column without equality, so an update or delete stops the stream back",
              "Add a primary key, unless rows are only inserted."));
    }
    checkRowSize(source, table, findings);
    checkShardKey(source, table, distributed, findings);
    return findings;
  }

  /// Only a table with TOAST data can have large rows. Unlike a cast to text, `concat` runs no
  /// function of the table's owner.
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
                        : "octet_length(concat(%s))::bigint")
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

  /// Samples the first column of a primary key that has several. A single column is unique. A
  /// partition has the shard key of its root.
  private static void checkShardKey(
      Database source, Table table, Set<String> distributed, List<Finding> findings) {
    List<Fields> keys =
        source.query(
            """
            select a.attname,
              least(100, %d * 100.0 / greatest(c.reltuples, pg_relation_size(c.oid) / 200, 1)),
              n.nspname || '.' || root.relname, t.typcategory in ('B', 'E')
            from pg_index i join pg_class c on c.oid = i.indrelid
              join pg_attribute a on a.attrelid = c.oid and a.attnum = i.indkey[0]
              join pg_type t on t.oid = a.atttypid
              join pg_class root on root.oid = coalesce(pg_partition_root(c.oid), c.oid)
              join pg_namespace n on n.oid = root.relnamespace
            where c.oid = %d and i.indisprimary and i.indnkeyatts > 1
            """
                .formatted(SAMPLE_ROWS, table.oid()));
    for (Fields key : Lists.filter(keys, each -> !distributed.contains(each.text(2)))) {
      Fields sample =
          source.row(
              """
              select sum(n), count(*), max(n)
              from (select count(*) as n from only %s t tablesample system (%s) group by t.%s) counts
              """
                  .formatted(table.sql(), key.text(1), Sql.name(key.text(0))));
      long rows = sample.number(0);
      long values = sample.number(1);
      boolean skewed =
          rows >= SMALL_TABLE_ROWS && (values < FEW_VALUES || sample.number(2) > rows / 4);
      if (skewed || key.flag(3)) {
        String problem =
            skewed
                ? "has %d %s in a sample, and %d%% of the rows share one"
                    .formatted(
                        values, values == 1 ? "value" : "values", 100 * sample.number(2) / rows)
                : "has a type with few values";
        findings.add(
            Finding.warning(
                table.label(),
                "its shard key %s %s".formatted(key.text(0), problem),
                "Spread it over more of the primary key, for instance with --shard-key %s."
                    .formatted(ShellWord.of(key.text(2) + "=" + String.join(",", table.key())))));
      }
    }
  }
}
