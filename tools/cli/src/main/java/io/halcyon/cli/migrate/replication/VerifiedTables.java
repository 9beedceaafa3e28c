package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.core.runtime.Lists;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// Which tables had equal rows when they were last compared. A record holds for one version of a
/// table's columns on both sides, because DDL can change rows without passing through the stream.
public final class VerifiedTables {
  /// `xmin` changes even if a rewrite keeps the column's type. A table that has left the
  /// publication and joined it again may have missed changes.
  private static final String SOURCE_VERSIONS =
      """
      select r.prrelid, md5(r.oid || ' ' || p.xmin::text || ' ' || coalesce((
        select string_agg(a.xmin::text, ' ' order by attnum) from pg_attribute a
        where attrelid = r.prrelid and attnum > 0), ''))
      from pg_publication_rel r join pg_publication p on p.oid = r.prpubid where p.pubname =
      """;

  private final StoredState state;
  private final Map<String, String> versions;

  private VerifiedTables(StoredState state, Map<String, String> versions) {
    this.state = state;
    this.versions = versions;
  }

  /// Reads the versions that the tables have now.
  public static VerifiedTables read(Migration migration) {
    Map<Long, String> published = new HashMap<>();
    migration
        .database(Side.SOURCE)
        .query(SOURCE_VERSIONS + Sql.literal(migration.name()))
        .forEach(row -> published.put(row.number(0), row.text(1)));
    Map<String, String> versions = new TreeMap<>();
    for (Side side : Side.values()) {
      for (Table table : Table.withRows(migration.tables(side))) {
        String version =
            "%d %s %s"
                .formatted(
                    table.oid(),
                    side == Side.SOURCE ? published.getOrDefault(table.oid(), "") : "",
                    Lists.map(table.columns(), column -> column.number() + " " + column.type()));
        versions.merge(table.label(), version, (a, b) -> a + "; " + b);
      }
    }
    return new VerifiedTables(migration.state(Side.SOURCE), versions);
  }

  /// Returns the labels of the tables that were not verified in this version.
  List<String> pending() {
    Map<String, String> verified = state.list(StoredState.VERIFIED);
    return versions.keySet().stream()
        .filter(label -> !Objects.equals(versions.get(label), verified.get(label)))
        .toList();
  }

  /// Makes these tables need another comparison.
  void forget(List<String> labels) {
    record(labels, Set.copyOf(labels));
  }

  /// Records the result of a comparison that began after {@link #read}.
  public void record(List<String> compared, Set<String> differing) {
    Map<String, String> before = state.list(StoredState.VERIFIED);
    Map<String, String> after = new TreeMap<>(before);
    for (String label : compared) {
      after.compute(label, (_, _) -> differing.contains(label) ? null : versions.get(label));
    }
    state.update(StoredState.VERIFIED, before, after);
  }
}
