package io.halcyon.sql.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An object that two versions of the catalog do not have alike.
///
/// @param old null if it is new
/// @param now null if it is gone
public record Difference(@Nullable Descriptor old, @Nullable Descriptor now) {

  /// Returns all, by id. Objects that the versions share are not visited.
  public static List<Difference> between(CatalogSnapshot before, CatalogSnapshot after) {
    List<Difference> found = new ArrayList<>();
    for (int id : before.changedIds(after)) {
      if (!Objects.equals(before.find(id), after.find(id))) {
        found.add(new Difference(before.find(id), after.find(id)));
      }
    }
    return found;
  }

  /// Returns the objects of a later version that are new or changed, by id.
  public static List<Descriptor> written(List<Difference> differences) {
    return differences.stream().map(Difference::now).filter(Objects::nonNull).toList();
  }

  /// Returns the old and the new object, as far as they exist.
  public Stream<Descriptor> versions() {
    return Stream.concat(Stream.ofNullable(old), Stream.ofNullable(now));
  }

  /// Returns the object as it was last.
  public Descriptor latest() {
    return Objects.requireNonNull(now == null ? old : now);
  }

  /// Returns a changed role as it was; without grants if it is new.
  public RoleDescriptor oldRole() {
    return old instanceof RoleDescriptor role ? role : ((RoleDescriptor) latest()).withoutObjects();
  }

  /// Returns a changed role as it is; without grants if it is gone.
  public RoleDescriptor newRole() {
    return now instanceof RoleDescriptor role ? role : ((RoleDescriptor) latest()).withoutObjects();
  }
}
