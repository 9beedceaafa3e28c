package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Counts the objects of databases and roles for {@link Limit#OBJECTS}. Stateless.
public final class ObjectCounts {
  private ObjectCounts() {}

  /// Returns the objects in a database, or those that a role owns in any database.
  ///
  /// @param holder the id of a database or role
  public static List<Descriptor> objectsOf(CatalogSnapshot catalog, int holder) {
    CatalogSnapshot whole = catalog.whole();
    if (!(whole.find(holder) instanceof RoleDescriptor role)) {
      return whole.lookUp(Lookup.DATABASE, holder);
    }
    List<Descriptor> owned = new ArrayList<>();
    for (int id : role.owns()) {
      Descriptor object = whole.find(id);
      if (object != null) {
        owned.add(object);
      }
    }
    return owned;
  }

  /// @param holder the id of a database or role
  public static long of(CatalogSnapshot catalog, int holder) {
    return objectsOf(catalog, holder).stream().mapToLong(ObjectCounts::weight).sum();
  }

  /// Returns what an object counts for, together with the objects that are part of it.
  public static int weight(@Nullable Descriptor object) {
    if (object == null || SchemaDescriptor.isTemporary(object)) {
      return 0;
    }
    return switch (object) {
      case TableDescriptor table ->
          1
              + Lists.filter(table.indexes(), index -> !index.primary()).size()
              + table.triggers().size()
              + table.security().policies().size();
      case ViewDescriptor view -> 1 + view.triggers().size();
      case SchemaDescriptor schema -> schema.name().equals(SchemaDescriptor.PUBLIC.name()) ? 0 : 1;
      default -> 1;
    };
  }

  /// Checks that a change takes no database or role above its limit, or further above it. A limit
  /// that comes with the change does not count, so that a holder above its limit can be restored.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53400
  public static void requireWithinLimits(CatalogSnapshot earlier, CatalogSnapshot later) {
    CatalogSnapshot before = earlier.whole();
    CatalogSnapshot after = later.whole();
    for (int holder : grown(before, after)) {
      Limits limits = Limits.of(after.find(holder));
      if (limits.has(Limit.OBJECTS) && Limits.of(before.find(holder)).has(Limit.OBJECTS)) {
        long count = of(after, holder);
        if (count > limits.get(Limit.OBJECTS) && count > of(before, holder)) {
          throw limits
              .exceeded(Limit.OBJECTS, "number of objects")
              .withDetail("It would have %d objects.".formatted(count))
              .withHint("Drop unused objects, or ask an administrator to raise the limit.");
        }
      }
    }
  }

  /// Returns the ids of the databases and roles that may have gained objects.
  private static Set<Integer> grown(CatalogSnapshot before, CatalogSnapshot after) {
    Set<Integer> holders = new TreeSet<>();
    for (DescriptorDiff change : DescriptorDiff.between(before, after)) {
      Descriptor now = change.newDescriptor();
      if (now instanceof RoleDescriptor) {
        holders.add(now.id());
      } else if (now != null && weight(now) > weight(change.oldDescriptor())) {
        holders.add(after.databaseOf(now));
        if (change.oldDescriptor() != null) {
          holders.add(after.owner(now.id()).id());
        }
      }
    }
    return holders;
  }
}
