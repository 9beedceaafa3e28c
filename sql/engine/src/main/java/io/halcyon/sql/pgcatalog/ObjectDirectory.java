package io.halcyon.sql.pgcatalog;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.context.SessionContext;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;

/// Maps object addresses to names. Each object class is read from its system table once per catalog
/// version and cached, because functions look objects up row by row. Thread-safe.
public final class ObjectDirectory {
  private static final Map<CatalogSnapshot, Cache> CACHES =
      Collections.synchronizedMap(new WeakHashMap<>());
  private static final Map<String, String> RELATION_NOUNS =
      Map.of(
          "i",
          "index",
          "I",
          "index",
          "S",
          "sequence",
          "v",
          "view",
          "m",
          "materialized view",
          "c",
          "composite type");
  private static final Map<String, String> ROUTINE_NOUNS =
      Map.of("p", "procedure", "a", "aggregate");

  /// @param noun the object's kind, as `pg_identify_object` reports it
  /// @param schema empty if it has none
  /// @param parent the OID of the table, domain or role that it belongs to; otherwise 0
  public record Entry(String noun, String schema, String name, long parent) {}

  /// Must not reference its catalog, or the weak key could never be garbage collected.
  private record Cache(
      Map<ObjectClass, Map<Long, Entry>> objects, Map<Long, Map<Integer, String>> columns) {}

  private final CatalogSnapshot catalog;
  private final Cache cache;

  private ObjectDirectory(CatalogSnapshot catalog) {
    this.catalog = catalog;
    this.cache =
        CACHES.computeIfAbsent(catalog, _ -> new Cache(new ConcurrentHashMap<>(), new HashMap<>()));
  }

  public static ObjectDirectory of(CatalogSnapshot catalog) {
    return new ObjectDirectory(catalog);
  }

  public Map<Long, Entry> all(ObjectClass kind) {
    return cache.objects().computeIfAbsent(kind, this::read);
  }

  /// Returns an object that is known to exist.
  public Entry get(ObjectAddress address) {
    return Objects.requireNonNull(all(address.kind()).get(address.id()), address::toString);
  }

  /// Returns the names of a relation's columns by their numbers.
  public Map<Integer, String> columns(long relation) {
    synchronized (cache) {
      if (cache.columns().isEmpty()) {
        for (SystemRow row : SystemRow.of("pg_attribute", catalog, SessionContext.FOR_TEXTS)) {
          cache
              .columns()
              .computeIfAbsent(row.number("attrelid"), _ -> new HashMap<>())
              .put((int) row.number("attnum"), row.text("attname"));
        }
      }
      return cache.columns().getOrDefault(relation, Map.of());
    }
  }

  private Map<Long, Entry> read(ObjectClass kind) {
    Map<Long, Entry> entries = new HashMap<>();
    String table = kind == ObjectClass.ROLE ? "pg_roles" : kind.table;
    for (SystemRow row : SystemRow.of(table, catalog, SessionContext.FOR_TEXTS)) {
      long schema = kind.schemaColumn.isEmpty() ? 0 : row.number(kind.schemaColumn);
      long parent = kind.parentColumn.isEmpty() ? 0 : row.number(kind.parentColumn);
      String noun =
          switch (kind) {
            case RELATION -> RELATION_NOUNS.getOrDefault(row.text("relkind"), "table");
            case FUNCTION -> ROUTINE_NOUNS.getOrDefault(row.text("prokind"), "function");
            case CONSTRAINT -> parent == 0 ? "domain constraint" : "table constraint";
            default -> kind.noun();
          };
      entries.put(
          row.number("oid"),
          new Entry(
              noun,
              schema == 0 ? "" : SystemOids.schemaName(schema, catalog),
              String.valueOf(row.get(kind.nameColumn)),
              kind == ObjectClass.CONSTRAINT && parent == 0 ? row.number("contypid") : parent));
    }
    return Map.copyOf(entries);
  }
}
