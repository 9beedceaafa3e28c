package io.halcyon.sql.catalog;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An object that two versions of the catalog do not have alike.
///
/// @param old null if it is new
/// @param now null if it is gone
public record Difference(@Nullable Descriptor old, @Nullable Descriptor now) {

  /// Returns all, by id. Objects that a later version has taken over cost little.
  public static List<Difference> between(CatalogSnapshot before, CatalogSnapshot after) {
    List<Difference> found = new ArrayList<>();
    Iterator<Descriptor> olds = before.all().iterator();
    Iterator<Descriptor> nows = after.all().iterator();
    Descriptor old = next(olds);
    Descriptor now = next(nows);
    while (old != null || now != null) {
      int order = old == null ? 1 : now == null ? -1 : Integer.compare(old.id(), now.id());
      if (order != 0 || !Objects.equals(old, now)) {
        found.add(new Difference(order <= 0 ? old : null, order >= 0 ? now : null));
      }
      old = order <= 0 ? next(olds) : old;
      now = order >= 0 ? next(nows) : now;
    }
    return found;
  }

  /// Returns the objects of a later version that are new or changed, by id.
  public static List<Descriptor> written(List<Difference> differences) {
    return differences.stream().map(Difference::now).filter(Objects::nonNull).toList();
  }

  private static @Nullable Descriptor next(Iterator<Descriptor> objects) {
    return objects.hasNext() ? objects.next() : null;
  }

  /// Returns the object as it was last.
  public Descriptor latest() {
    return Objects.requireNonNull(now == null ? old : now);
  }
}
