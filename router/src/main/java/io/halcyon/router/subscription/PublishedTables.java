package io.halcyon.router.subscription;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.subscription.Source;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads from a source's catalogs what some publications together publish.
///
/// @param source runs a query
/// @param version the source's major version
record PublishedTables(Function<String, List<List<String>>> source, int version) {
  /// One table in one publication.
  private record Entry(
      String oid, String schema, String name, String kind, String rows, String filter) {}

  List<Source.Table> of(List<String> publications) {
    // The columns, by table and publication.
    Map<String, Map<String, List<String>>> columns = new HashMap<>();
    Map<String, Set<Entry>> entries = new LinkedHashMap<>();
    for (List<String> row : source.apply(query(publications))) {
      Entry entry =
          new Entry(row.get(0), row.get(1), row.get(2), row.get(3), row.get(4), row.get(5));
      entries.computeIfAbsent(entry.oid(), _ -> new LinkedHashSet<>()).add(entry);
      List<String> names =
          columns
              .computeIfAbsent(entry.oid(), _ -> new HashMap<>())
              .computeIfAbsent(row.get(6), _ -> new ArrayList<>());
      if (!row.get(7).isEmpty()) {
        names.add(row.get(7));
      }
    }
    Map<String, String> parents = new HashMap<>();
    source
        .apply(
            "SELECT i.inhrelid, i.inhparent FROM pg_catalog.pg_inherits i"
                + " JOIN pg_catalog.pg_class c ON c.oid = i.inhrelid WHERE c.relispartition")
        .forEach(row -> parents.put(row.get(0), row.get(1)));
    List<Source.Table> tables = new ArrayList<>();
    entries.forEach((oid, ofTable) -> {
      // The changes of a partition arrive as those of its highest published ancestor.
      if (Stream.iterate(parents.get(oid), Objects::nonNull, parents::get)
          .noneMatch(entries::containsKey)) {
        tables.add(
            merged(List.copyOf(ofTable), Set.copyOf(columns.getOrDefault(oid, Map.of()).values())));
      }
    });
    return tables;
  }

  private static Source.Table merged(List<Entry> entries, Set<List<String>> columnLists) {
    Entry first = entries.getFirst();
    if (columnLists.size() > 1) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "cannot use different column lists for table \"%s.%s\" in different publications"
              .formatted(first.schema(), first.name()));
    }
    return new Source.Table(
        first.schema(),
        first.name(),
        first.kind().equals("p"),
        columnLists.iterator().next(),
        entries.stream().anyMatch(each -> each.filter().isEmpty())
            ? null
            : entries.stream()
                .map(each -> "(" + each.filter() + ")")
                .collect(Collectors.joining(" OR ")),
        first.rows().isEmpty() ? -1 : (long) Double.parseDouble(first.rows()));
  }

  /// Column lists and row filters came with version 15. Before version 18, `attnames` includes
  /// generated columns, although they are not published.
  private String query(List<String> publications) {
    return """
    SELECT c.oid, t.schemaname, t.tablename, c.relkind, c.reltuples, %s, t.pubname, a.attname
    FROM pg_catalog.pg_publication_tables t
    JOIN pg_catalog.pg_namespace n ON n.nspname = t.schemaname
    JOIN pg_catalog.pg_class c ON c.relnamespace = n.oid AND c.relname = t.tablename
    LEFT JOIN pg_catalog.pg_attribute a
      ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped %s %s
    WHERE t.pubname IN (%s)
    ORDER BY c.oid, a.attnum\
    """
        .formatted(
            version >= 15 ? "t.rowfilter" : "NULL",
            version >= 15 ? "AND (t.attnames IS NULL OR a.attname = ANY (t.attnames))" : "",
            version >= 18 ? "" : "AND a.attgenerated = ''",
            publications.stream().map(PostgresSource::literal).collect(Collectors.joining(", ")));
  }
}
