package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.core.runtime.Lists;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The version of each table on both sides. DDL can change rows without passing through the stream,
/// so a comparison of a table's rows holds only while its version stays.
///
/// @param versions by label
record TableVersions(Map<String, String> versions) {
  static final TableVersions NONE = new TableVersions(Map.of());

  private static final String OF_TARGET =
      "select oid, relfilenode from pg_class where relkind = 'r'";

  /// A field that is dropped and added again empties the stored values, and gets a new number.
  private static final String FIELDS =
      """
      select md5(coalesce(string_agg(attrelid || ' ' || attnum, ' ' order by attrelid, attnum), ''))
      from pg_attribute join pg_class c on c.oid = attrelid where relkind = 'c' and not attisdropped
      """;

  static TableVersions read(Migration migration, Side writer) {
    String publication = writer == Side.SOURCE ? migration.name() : "";
    Map<String, String> versions = new TreeMap<>();
    for (Side side : Side.values()) {
      Database database = migration.database(side);
      Map<Long, String> stored = new HashMap<>();
      database
          .query(side == Side.SOURCE ? ofSource(publication) : OF_TARGET)
          .forEach(row -> stored.put(row.number(0), row.text(1)));
      String fields = database.row(FIELDS).text(0);
      for (Table table : Table.withRows(migration.tables(side))) {
        String version =
            "%d %s %s %s"
                .formatted(
                    table.oid(),
                    stored.getOrDefault(table.oid(), ""),
                    fields,
                    Lists.map(table.columns(), column -> column.number() + " " + column.type()));
        versions.merge(table.label(), version, (a, b) -> a + "; " + b);
      }
    }
    return new TableVersions(versions);
  }

  /// `xmin` changes even if a rewrite keeps the column's type. A table that has left the
  /// publication and joined it again may have missed changes.
  private static String ofSource(String publication) {
    return """
    select c.oid, md5(concat_ws(' ',
      (select string_agg(a.xmin::text, ' ' order by attnum) from pg_attribute a
       where attrelid = c.oid and attnum > 0),
      (select r.oid || ' ' || p.xmin::text
       from pg_publication_rel r join pg_publication p on p.oid = r.prpubid
       where prrelid = c.oid and pubname = %s)))
    from pg_class c where relkind = 'r'
    """
        .formatted(Sql.literal(publication));
  }

  /// Returns the labels of the tables that had another version, or none, in an earlier reading.
  List<String> changedSince(TableVersions earlier) {
    return versions.entrySet().stream()
        .filter(table -> !table.getValue().equals(earlier.versions.get(table.getKey())))
        .map(Map.Entry::getKey)
        .toList();
  }
}
