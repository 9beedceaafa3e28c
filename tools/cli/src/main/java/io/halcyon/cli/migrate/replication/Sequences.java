package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.core.runtime.Lists;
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

  private Sequences() {}

  /// Sets the sequences that both sides have.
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
      List<String> some = reads.subList(first, Math.min(reads.size(), first + AT_A_TIME));
      List<String> calls =
          Lists.map(
              from.query(String.join(" union all ", some)),
              row ->
                  "setval(%s, %s, %b)"
                      .formatted(Sql.literal(row.text(0)), row.text(1), row.flag(2)));
      to.execute("select " + String.join(", ", calls));
    }
  }
}
