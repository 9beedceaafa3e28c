package io.halcyon.cli.migrate.check;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.ShellWord;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.cli.migrate.schema.SchemaChoices;
import io.halcyon.cli.output.ByteCount;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks whether a table of the source can be replicated, and will spread over shards. Stateless.
final class TableChecks {
  private static final long ROW_BYTES_MAX = 64 << 20;
  private static final long LARGE_ROW_BYTES = 8 << 20;
  private static final int KEY_BYTES_MAX = 8 << 10;
  private static final int HEAP_PER_ROW = 32;
  private static final int SAMPLE_ROWS = 30_000;
  private static final int SMALL_TABLE_ROWS = 1_000;
  private static final int FEW_VALUES = 100;

  private TableChecks() {}

  /// Reports a problem that the partitions of a table share only once.
  static List<Finding> run(Database source, List<Table> tables, SchemaChoices choices) {
    Map<Long, String> roots = new HashMap<>();
    source
        .query(
            """
            select c.oid, n.nspname || '.' || root.relname
            from pg_class c join pg_class root on root.oid = pg_partition_root(c.oid)
              join pg_namespace n on n.oid = root.relnamespace
            where c.relispartition and c.relkind = 'r'
            """)
        .forEach(row -> roots.put(row.number(0), row.text(1)));
    Map<Cause, List<Finding>> causes = new LinkedHashMap<>();
    for (Table table : Table.withRows(tables)) {
      for (Finding finding : run(source, table, choices)) {
        String root = roots.get(table.oid());
        String column =
            finding.object().startsWith(table.label() + ".")
                ? finding.object().substring(table.label().length())
                : "";
        Cause cause =
            root == null
                ? new Cause(finding.object(), "", finding.problem())
                : new Cause(root, column, finding.problem().replaceAll("\\d+", ""));
        causes.computeIfAbsent(cause, _ -> new ArrayList<>()).add(finding);
      }
    }
    return causes.entrySet().stream().map(e -> merge(e.getKey().root(), e.getValue())).toList();
  }

  /// Returns the errors that the user may accept.
  static List<Finding> acceptable(List<Table> tables) {
    return Table.withRows(tables).stream()
        .filter(table -> !table.logged())
        .map(table ->
            Finding.acceptable(
                "rows of " + table.label(),
                "the table is unlogged, so it would be created empty, and not replicated",
                "Run ALTER TABLE %s SET LOGGED".formatted(table.sql())))
        .toList();
  }

  /// A problem, without its figures, that the partitions of a table may share.
  private record Cause(String root, String column, String problem) {}

  private static Finding merge(String root, List<Finding> alike) {
    Finding first = alike.getFirst();
    if (alike.size() == 1) {
      return first;
    }
    List<String> others = Lists.map(alike.subList(1, alike.size()), Finding::object);
    return new Finding(
        first.blocking(),
        first.object(),
        "%s; likewise other partitions of %s: %s"
            .formatted(first.problem(), root, Finding.list(others)),
        first.remedy());
  }

  private static List<Finding> run(Database source, Table table, SchemaChoices choices) {
    List<Finding> findings = new ArrayList<>();
    if (!table.logged()) {
      return findings;
    }
    if (!table.hasReplicaIdentity()) {
      findings.add(
          Finding.error(
              table.label(),
              "it has no usable replica identity, so publishing it would make its updates and deletes fail",
              table.identityRemedy()));
    } else if (table.key().isEmpty() && !hasEquality(source, table)) {
      findings.add(
          Finding.warning(
              table.label(),
              "it has no key and a column without equality, so an update or delete stops the stream back",
              "Add a primary key, unless rows are only inserted."));
    }
    findings.addAll(EncodingChecks.invalidText(source, table));
    checkRowSize(source, table, findings);
    checkUnboundedIndexes(source, table, choices.excluded(), findings);
    checkShardKey(source, table, choices.shardKeys().keySet(), findings);
    return findings;
  }

  /// `DISTINCT` needs the equality that a subscriber uses, also within domains, arrays and rows.
  private static boolean hasEquality(Database source, Table table) {
    try {
      source.execute("select distinct 1, t.* from only %s t where false".formatted(table.sql()));
      return true;
    } catch (MigrationException e) {
      if (e.is(SqlState.UNDEFINED_FUNCTION)) {
        return false;
      }
      throw e;
    }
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

  /// These index methods take values of any length. Except for hashed text and `bytea`, Halcyon
  /// stores them as B-trees, whose keys are limited. A `varchar(n)` or `char(n)` has up to four
  /// bytes for each character.
  private static void checkUnboundedIndexes(
      Database source, Table table, Set<String> excluded, List<Finding> findings) {
    List<Fields> keys =
        source.query(
            """
            select x.relname, m.amname, a.attname, a.atttypid = 'bytea'::regtype
            from pg_index i join pg_class x on x.oid = i.indexrelid join pg_am m on m.oid = x.relam
              cross join generate_series(0, i.indnkeyatts - 1) k
              left join pg_attribute a on a.attrelid = i.indrelid and a.attnum = i.indkey[k]
              join pg_opclass o on o.oid = i.indclass[k] join pg_type t on t.oid = o.opcintype
            where i.indrelid = %d and m.amname in ('hash', 'brin') and t.typlen = -1
              and t.typcategory not in ('N', 'I') and t.typname !~ 'range$'
              and not (m.amname = 'hash' and t.typname in ('text', 'bytea') and not exists (
                select from pg_collation where oid = i.indcollation[k] and not collisdeterministic))
              and not (t.typcategory = 'S' and coalesce(a.atttypmod, -1) between 0 and %d)
            order by 1, k
            """
                .formatted(table.oid(), KEY_BYTES_MAX / 4));
    for (Fields key : keys) {
      String index = table.schema() + "." + key.text(0);
      if (excluded.contains(index)) {
        continue;
      }
      String problem =
          "Halcyon stores this %s index as a B-tree, with keys of up to 8 KiB"
              .formatted(key.text(1));
      String remedy =
          "Index a digest such as md5() instead, or leave it out with --exclude %s."
              .formatted(ShellWord.of(index));
      boolean exceeded =
          !key.text(2).isEmpty()
              && source.hasRows(
                  "select 1 from only %s where octet_length(%s) > %d limit 1"
                      .formatted(
                          table.sql(),
                          (key.flag(3) ? "%s" : "concat(%s)").formatted(Sql.name(key.text(2))),
                          KEY_BYTES_MAX));
      findings.add(
          exceeded
              ? Finding.error(index, problem + ", and the table has a longer value", remedy)
              : Finding.warning(index, problem + "; a longer value would stop the stream", remedy));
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
