package io.halcyon.sql.restore;

import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.SavedCatalog;
import io.halcyon.sql.lexer.QuotedName;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reconstructs the DDL history of tables and databases from the MVCC versions of the catalog's
/// rows. Not thread-safe.
public final class SchemaHistory {
  private final Map<Long, Map<ByteBuffer, Optional<Summary>>> commits = new TreeMap<>();

  /// @param timestamp the packed commit timestamp
  /// @param name the name before the change: a database, or a table with its database and schema
  public record Event(long timestamp, String change, List<String> name) {
    public String quotedName() {
      return QuotedName.joined(name);
    }

    /// @param table as written in SQL, qualified or not
    public boolean isOfTable(String table) {
      List<String> parts = QuotedName.parts(table);
      return name.size() > 1
          && parts.size() <= name.size()
          && name.subList(name.size() - parts.size(), name.size()).equals(parts);
    }
  }

  /// @param parent id of a table's schema or a schema's database; 0 for a database
  /// @param storage the {@linkplain TableDescriptor#origin origin} of a table; otherwise 0
  private record Summary(int id, int parent, String name, int storage) {
    static Optional<Summary> of(Descriptor object) {
      return switch (object) {
        case DatabaseDescriptor database ->
            Optional.of(new Summary(database.id(), 0, database.name(), 0));
        case SchemaDescriptor schema ->
            Optional.of(new Summary(schema.id(), schema.database(), schema.name(), 0));
        case TableDescriptor table ->
            Optional.of(new Summary(table.id(), table.schema(), table.name(), table.origin()));
        default -> Optional.empty();
      };
    }

    boolean isSchema() {
      return parent != 0 && storage == 0;
    }
  }

  /// Adds a version of an object's row. Versions may be added in any order and more than once.
  ///
  /// @param value null for a deletion
  public void add(long timestamp, byte[] key, byte @Nullable [] value) {
    commits
        .computeIfAbsent(timestamp, _ -> new TreeMap<>())
        .put(
            ByteBuffer.wrap(key),
            value == null ? Optional.empty() : SavedCatalog.objectOf(value).flatMap(Summary::of));
  }

  /// Returns the events after a timestamp, oldest first.
  public List<Event> after(long start) {
    Map<ByteBuffer, Summary> rows = new HashMap<>();
    // Dropped objects stay in this map, so that the objects dropped with them can still be named.
    Map<Integer, Summary> byId = new HashMap<>();
    Stream.of(DatabaseDescriptor.FIRST, SchemaDescriptor.PUBLIC)
        .forEach(implied -> byId.put(implied.id(), Summary.of(implied).orElseThrow()));
    List<Event> events = new ArrayList<>();
    commits.forEach((timestamp, written) -> {
      written.values().forEach(row -> row.ifPresent(now -> byId.put(now.id(), now)));
      written.forEach((key, row) -> {
        Summary now = row.orElse(null);
        Summary old = now == null ? rows.remove(key) : rows.put(key, now);
        Summary named = old == null ? now : old;
        if (timestamp > start && named != null && !named.isSchema()) {
          events.add(new Event(timestamp, change(old, now, byId), name(named, byId)));
        }
      });
    });
    return events;
  }

  private static String change(
      @Nullable Summary old, @Nullable Summary now, Map<Integer, Summary> byId) {
    if (now == null) {
      return "dropped";
    } else if (old == null) {
      return now.id() == DatabaseDescriptor.FIRST_ID ? "altered" : "created";
    } else if (old.storage() != now.storage()) {
      return "truncated or rewritten";
    }
    return old.equals(now) ? "altered" : "renamed to " + QuotedName.joined(name(now, byId));
  }

  private static List<String> name(Summary object, Map<Integer, Summary> byId) {
    List<String> parts = new ArrayList<>();
    for (Summary part = object; part != null; part = byId.get(part.parent())) {
      parts.addFirst(part.name());
    }
    return List.copyOf(parts);
  }
}
