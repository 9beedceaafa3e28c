package io.halcyon.sql.catalog;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Which tables a change of the catalog concerns: a transaction that has used one of them by the
/// catalog before must not commit after it. Judged by the result, whatever statements made it.
/// Stateless.
public final class Concerned {
  private Concerned() {}

  /// Returns their ids. Tables that are new or temporary are nobody's concern.
  public static SortedSet<Integer> tables(CatalogSnapshot from, CatalogSnapshot to) {
    CatalogSnapshot before = from.whole();
    CatalogSnapshot after = to.whole();
    SortedSet<Integer> ids = new TreeSet<>();
    for (Descriptor old : before.all()) {
      Descriptor now = after.find(old.id());
      if (old instanceof TableDescriptor) {
        if (!old.equals(now) || !keysTo(old.id(), before).equals(keysTo(old.id(), after))) {
          ids.add(old.id());
        }
      } else if (old instanceof OwnType type && !old.equals(now)) {
        before.having(type).forEach(table -> ids.add(table.id()));
      } else if (old instanceof RoleDescriptor role && !old.equals(now)) {
        ids.addAll(lost(role, now, after));
      }
    }
    ids.removeIf(id -> !(before.find(id) instanceof TableDescriptor table) || table.temporary());
    return ids;
  }

  /// Who removes rows must know of all foreign keys that refer to them.
  private static List<ForeignKeyDescriptor> keysTo(int table, CatalogSnapshot catalog) {
    return catalog.referring(table).stream()
        .flatMap(child -> child.foreignKeys().stream())
        .filter(key -> key.table() == table)
        .toList();
  }

  /// Returns objects with which a role may do less than before; all of them unless that is known.
  private static List<Integer> lost(
      RoleDescriptor old, @Nullable Descriptor changed, CatalogSnapshot after) {
    if (!(changed instanceof RoleDescriptor now)
        || !now.attributes().containsAll(old.attributes())
        || now.is(RoleDescriptor.Attribute.NO_INHERIT)
            != old.is(RoleDescriptor.Attribute.NO_INHERIT)
        || !now.memberOf().containsAll(old.memberOf())) {
      return ids(after);
    }
    List<Integer> lost = new ArrayList<>(old.owns());
    lost.removeAll(now.owns());
    now.forgone().keySet().stream()
        .filter(object -> !old.forgoneOn(object).containsAll(now.forgoneOn(object)))
        .forEach(lost::add);
    old.privileges()
        .forEach((object, had) -> {
          if (!now.privileges().getOrDefault(object, Set.of()).containsAll(had)) {
            lost.add(object);
          }
        });
    List<Integer> reached = new ArrayList<>();
    Set<Integer> databases = new HashSet<>();
    for (int id : lost) {
      switch (after.find(id)) {
        case null -> {
          // It is gone.
        }
        case TableDescriptor _, DatabaseDescriptor _ -> reached.add(id);
        // A view or a schema leads to tables.
        case Descriptor other -> databases.add(after.databaseOf(other));
      }
    }
    databases.forEach(database -> reached.addAll(ids(after.in(database))));
    return reached;
  }

  private static List<Integer> ids(CatalogSnapshot catalog) {
    return catalog.all().stream().map(Descriptor::id).toList();
  }
}
