package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.Sql;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Copies the positions of sequences, which logical replication does not carry. Stateless.
final class Sequences {
  private static final int AT_A_TIME = 100;
  private static final String ALL =
      "select n.nspname, c.relname from pg_class c join pg_namespace n on n.oid = c.relnamespace"
          + " where c.relkind = 'S' and "
          + Sql.USER_SCHEMA;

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
        and a.atttypid = any ('{int2,int4,int8}'::regtype[])
      """
          .formatted(Sql.USER_SCHEMA);

  private Sequences() {}

  /// Sets the sequences that both sides have. Each costs a commit in Halcyon, so it omits those
  /// that are equal.
  static void copy(Database from, Database to) {
    Set<Fields> present = new HashSet<>(to.query(ALL));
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
                  "setval(%s, %s, %b)"
                      .formatted(Sql.literal(row.text(0)), row.text(1), row.flag(2)))
              .toList();
      if (!calls.isEmpty()) {
        to.execute("select " + String.join(", ", calls));
      }
    }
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
