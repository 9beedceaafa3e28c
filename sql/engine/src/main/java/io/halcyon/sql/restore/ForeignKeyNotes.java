package io.halcyon.sql.restore;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.lexer.QuotedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Describes how a restore treats the foreign keys between restored tables and other tables.
/// Stateless.
final class ForeignKeyNotes {
  private ForeignKeyNotes() {}

  /// @param restored the restored objects, with their ids from the backup
  static List<String> of(CatalogSnapshot saved, List<Descriptor> restored) {
    Set<Integer> ids = Set.copyOf(Lists.map(restored, Descriptor::id));
    List<String> notes = new ArrayList<>();
    for (Descriptor object : restored) {
      if (!(object instanceof TableDescriptor table)) {
        continue;
      }
      TableDescriptor old = saved.table(table.id());
      for (ForeignKeyDescriptor key : old.foreignKeys()) {
        if (!ids.contains(key.table())
            && !(ids.contains(old.parent()) && old.inheritedFrom(key.id()) != 0)) {
          boolean kept = Lists.any(table.foreignKeys(), each -> each.id() == key.id());
          notes.add(
              described(key, old, saved)
                  + (kept ? " is restored as NOT VALID" : " is not restored"));
        }
      }
      for (TableDescriptor other : saved.referring(table.id())) {
        other.foreignKeys().stream()
            .filter(key ->
                !ids.contains(other.id())
                    && key.table() == table.id()
                    && other.inheritedFrom(key.id()) == 0)
            .forEach(key -> notes.add(described(key, other, saved) + " is not restored"));
      }
    }
    return notes;
  }

  private static String described(
      ForeignKeyDescriptor key, TableDescriptor table, CatalogSnapshot saved) {
    return "foreign key %s from %s to %s"
        .formatted(
            QuotedName.of(key.name()),
            QuotedName.of(table.name()),
            QuotedName.of(saved.table(key.table()).name()));
  }
}
