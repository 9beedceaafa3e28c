package io.halcyon.cli.migrate.database;

import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A user's table, on either side.
///
/// @param partitioned whether it only has partitions, and no rows of its own
/// @param identity `pg_class.relreplident`
/// @param key the columns that identify a row in the stream: those of the identity's index, or else
///   of the primary key. Empty if it has neither, or if the primary key is deferrable.
/// @param allowsFullIdentity false from PostgreSQL 18 if it has a generated column
public record Table(
    long oid,
    String schema,
    String name,
    boolean partitioned,
    boolean logged,
    String identity,
    List<Column> columns,
    List<String> key,
    boolean allowsFullIdentity) {
  private static final String TABLES =
      """
      select c.oid, n.nspname, c.relname, c.relkind = 'p', c.relpersistence = 'p', c.relreplident,
             current_setting('server_version_num')::int < 180000
      from pg_class c join pg_namespace n on n.oid = c.relnamespace
      where c.relkind in ('r', 'p') and %s and c.oid not in (
        select objid from pg_depend where classid = 'pg_class'::regclass and deptype = 'e')
      order by n.nspname, c.relname
      """
          .formatted(Sql.USER_SCHEMA);
  private static final String COLUMNS =
      """
      select a.attrelid, a.attnum, a.attname, format_type(a.atttypid, a.atttypmod),
             a.attgenerated <> ''
      from pg_attribute a join pg_class c on c.oid = a.attrelid
        join pg_namespace n on n.oid = c.relnamespace
      where c.relkind in ('r', 'p') and %s and a.attnum > 0 and not a.attisdropped
      order by a.attrelid, a.attnum
      """
          .formatted(Sql.USER_SCHEMA);
  private static final String KEYS =
      """
      select i.indrelid, i.indkey, i.indnkeyatts
      from pg_index i join pg_class c on c.oid = i.indrelid
        join pg_namespace n on n.oid = c.relnamespace
      where %s and i.indimmediate
        and case when c.relreplident = 'i' then i.indisreplident else i.indisprimary end
      """
          .formatted(Sql.USER_SCHEMA);

  /// @param number `pg_attribute.attnum`, which differs between the sides after a dropped column
  public record Column(long number, String name, String type, boolean generated) {}

  /// Returns the labels of the tables that have an excluded name or schema, and of their
  /// partitions.
  public static Set<String> excludedLabels(Database database, Set<String> excluded) {
    if (excluded.isEmpty()) {
      return Set.of();
    }
    return Set.copyOf(
        database.texts(
            """
            with recursive tables (oid, schema, label, partition) as (
              select c.oid, n.nspname::text, n.nspname || '.' || c.relname, c.relispartition
              from pg_class c join pg_namespace n on n.oid = c.relnamespace
              where c.relkind in ('r', 'p', 'f')),
            excluded (oid, label) as (
              select oid, label from tables where label = any (%1$s) or schema = any (%1$s)
              union
              select t.oid, t.label from excluded e join pg_inherits i on i.inhparent = e.oid
                join tables t on t.oid = i.inhrelid and t.partition)
            select label from excluded
            """
                .formatted(Sql.array(excluded))));
  }

  /// Returns the tables of a database, except the excluded ones.
  public static List<Table> all(Database database, Set<String> excluded) {
    Set<String> omitted = excludedLabels(database, excluded);
    Map<Long, List<Column>> columns = new HashMap<>();
    for (Fields row : database.query(COLUMNS)) {
      columns
          .computeIfAbsent(row.number(0), _ -> new ArrayList<>())
          .add(new Column(row.number(1), row.text(2), row.text(3), row.flag(4)));
    }
    Map<Long, List<String>> keys = new HashMap<>();
    for (Fields row : database.query(KEYS)) {
      List<Column> own = columns.getOrDefault(row.number(0), List.of());
      List<String> key = new ArrayList<>();
      for (String number : List.of(row.text(1).split(" ")).subList(0, (int) row.number(2))) {
        own.stream()
            .filter(column -> column.number() == Long.parseLong(number))
            .forEach(column -> key.add(column.name()));
      }
      keys.put(row.number(0), key);
    }
    return database.query(TABLES).stream()
        .map(row ->
            new Table(
                row.number(0),
                row.text(1),
                row.text(2),
                row.flag(3),
                row.flag(4),
                row.text(5),
                columns.getOrDefault(row.number(0), List.of()),
                keys.getOrDefault(row.number(0), List.of()),
                row.flag(6)
                    || !Lists.any(
                        columns.getOrDefault(row.number(0), List.of()), Column::generated)))
        .filter(table -> !omitted.contains(table.label()))
        .toList();
  }

  /// Returns the tables that hold rows.
  public static List<Table> withRows(List<Table> tables) {
    return Lists.filter(tables, table -> !table.partitioned());
  }

  /// Returns the name for messages and `--exclude`.
  public String label() {
    return schema + "." + name;
  }

  /// Returns the name for statements.
  public String sql() {
    return Sql.name(schema, name);
  }

  /// Returns whether the table still accepts `UPDATE` and `DELETE` once it is published.
  public boolean hasReplicaIdentity() {
    return identity.equals("f") ? allowsFullIdentity : !identity.equals("n") && hasStoredKey();
  }

  private boolean hasStoredKey() {
    return !key.isEmpty()
        && !Lists.any(columns, column -> column.generated() && key.contains(column.name()));
  }

  /// Returns the sentence that tells a user how to give it a replica identity.
  public String identityRemedy() {
    String alter = "ALTER TABLE " + sql() + " REPLICA IDENTITY ";
    if (hasStoredKey()) {
      return "Run " + alter + "DEFAULT.";
    }
    return allowsFullIdentity
        ? "Add a primary key, or run " + alter + "FULL."
        : "Add a primary key without generated columns, and run " + alter + "DEFAULT.";
  }
}
