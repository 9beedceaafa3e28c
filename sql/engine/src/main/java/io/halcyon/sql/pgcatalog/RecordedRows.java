package io.halcyon.sql.pgcatalog;

import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.CatalogResource;
import io.halcyon.sql.type.SqlType;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Catalog rows recorded from PostgreSQL, loaded on first use from the resource named after the
/// table. Thread-safe.
public final class RecordedRows {
  private static final Map<String, Map<Object, SystemRow>> TABLES = new ConcurrentHashMap<>();

  private RecordedRows() {}

  /// Returns the rows by their first column.
  public static Map<Object, SystemRow> of(String table) {
    return TABLES.computeIfAbsent(table, RecordedRows::load);
  }

  public static @Nullable SystemRow find(String table, long oid) {
    return of(table).get(oid);
  }

  private static Map<Object, SystemRow> load(String table) {
    List<String[]> lines = CatalogResource.rows(table);
    List<String> headings = List.of(lines.getFirst());
    Map<String, Integer> ordinals = new HashMap<>();
    SqlType[] types = new SqlType[headings.size()];
    for (RelationDescriptor.Column column : SystemTables.named(table).relation().columns()) {
      int place = headings.indexOf(column.name());
      if (place >= 0) {
        ordinals.put(column.name(), place);
        types[place] = column.type();
      }
    }
    Map<Object, SystemRow> rows = new LinkedHashMap<>();
    for (String[] line : lines.subList(1, lines.size())) {
      Object[] values = new Object[line.length];
      Arrays.setAll(values, i -> TextFormats.read(types[i], -1, line[i], SessionContext.FOR_TEXTS));
      rows.put(values[0], new SystemRow(ordinals, values));
    }
    return Collections.unmodifiableMap(rows);
  }
}
