package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.core.runtime.Lists;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Copies the positions of sequences, which logical replication does not carry. Stateless.
final class Sequences {
  private static final int AT_A_TIME = 100;
  private static final String ALL =
      "select n.nspname, c.relname from pg_class c join pg_namespace n on n.oid = c.relnamespace"
          + " where c.relkind = 'S' and c.oid not in (select objid from pg_depend"
          + " where classid = 'pg_class'::regclass and deptype = 'e') and "
          + Sql.USER_SCHEMA;

  /// Each sequence with the table that owns it, whether it cycles, and whether it descends.
  private static final String DIRECTIONS =
      """
      select n.nspname, c.relname, d.refobjid, s.seqcycle, s.seqincrement < 0
      from pg_sequence s join pg_class c on c.oid = s.seqrelid
        join pg_namespace n on n.oid = c.relnamespace
        left join pg_depend d on d.objid = c.oid and d.classid = 'pg_class'::regclass
          and d.refclassid = d.classid and d.deptype in ('a', 'i')
      """;

  /// The integer columns that own a sequence or have it in their default.
  private static final String COLUMNS =
      """
      select s.seqrelid::regclass, a.attrelid::regclass, a.attname, s.seqincrement > 0,
             s.seqmin, s.seqmax
      from (select objid, refobjid, refobjsubid from pg_depend
            where classid = 'pg_class'::regclass and refclassid = classid
            union
            select d.refobjid, f.adrelid, f.adnum from pg_depend d join pg_attrdef f on f.oid = objid
            where classid = 'pg_attrdef'::regclass and refclassid = 'pg_class'::regclass
           ) used (seq, rel, col)
        join pg_sequence s on s.seqrelid = seq
        join pg_attribute a on a.attrelid = rel and a.attnum = col
        join pg_class c on c.oid = rel join pg_namespace n on n.oid = c.relnamespace
      where %s and c.relkind in ('r', 'p') and not s.seqcycle
        and pg_has_role(c.relowner, 'usage')
        and a.atttypid = any ('{int2,int4,int8}'::regtype[])
      """
          .formatted(Sql.USER_SCHEMA);

  private Sequences() {}

  /// Sets the sequences that both sides have. Each costs a commit in Halcyon, so it omits those
  /// that are equal.
  ///
  /// Tables that stay behind go on drawing from PostgreSQL's sequences. If there are any, those
  /// that they own are not set there, and the others only move forward unless they cycle.
  static void copy(Migration migration, Side origin) {
    Database from = migration.database(origin);
    Database to = migration.database(origin.other());
    Set<Fields> present = new HashSet<>(to.query(ALL));
    Set<String> forwardOnly = new HashSet<>();
    Set<String> descending = new HashSet<>();
    if (origin == Side.TARGET && !migration.state(Side.SOURCE).excluded().isEmpty()) {
      Set<Long> behind = new HashSet<>(Lists.map(Table.all(to, Set.of()), Table::oid));
      migration.tables(Side.SOURCE).forEach(table -> behind.remove(table.oid()));
      for (Fields row : behind.isEmpty() ? List.<Fields>of() : to.query(DIRECTIONS)) {
        String name = Sql.name(row.text(0), row.text(1));
        if (behind.contains(row.number(2))) {
          present.remove(new Fields(row.values().subList(0, 2)));
        }
        if (!row.flag(3)) {
          forwardOnly.add(name);
        }
        if (row.flag(4)) {
          descending.add(name);
        }
      }
    }
    List<String> reads =
        from.query(ALL).stream()
            .filter(present::contains)
            .map(row -> Sql.name(row.text(0), row.text(1)))
            .map(name ->
                "select %s, last_value, is_called from %s".formatted(Sql.literal(name), name))
            .toList();
    for (int first = 0; first < reads.size(); first += AT_A_TIME) {
      String read =
          String.join(
              " union all ", reads.subList(first, Math.min(reads.size(), first + AT_A_TIME)));
      List<Fields> old = to.query(read);
      List<String> calls =
          from.query(read).stream()
              .filter(row -> !old.contains(row))
              .map(row ->
                  forwardOnly.contains(row.text(0))
                      ? advance(row, descending.contains(row.text(0)))
                      : setval(row))
              .toList();
      if (!calls.isEmpty()) {
        to.execute("select " + String.join(", ", calls));
      }
    }
  }

  private static String setval(Fields position) {
    return "setval(%s, %s, %b)"
        .formatted(Sql.literal(position.text(0)), position.text(1), position.flag(2));
  }

  private static String advance(Fields position, boolean descending) {
    return "(select %s from %s where last_value %s %s or (last_value = %4$s and not is_called))"
        .formatted(setval(position), position.text(0), descending ? ">" : "<", position.text(1));
  }

  /// Moves PostgreSQL's sequences past the values in their columns, for when Halcyon's are lost.
  static void advancePastRows(Database source) {
    for (Fields row : source.query(COLUMNS)) {
      boolean ascending = row.flag(3);
      source.execute(
          """
          select setval(%s, used) from %s s, (select %s(%s) as used from %s) stored
          where used %s last_value and used between %s and %s
          """
              .formatted(
                  Sql.literal(row.text(0)),
                  row.text(0),
                  ascending ? "max" : "min",
                  Sql.name(row.text(2)),
                  row.text(1),
                  ascending ? ">=" : "<=",
                  row.text(4),
                  row.text(5)));
    }
  }
}
