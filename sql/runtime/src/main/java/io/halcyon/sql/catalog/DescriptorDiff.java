package io.halcyon.sql.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An object that differs between two catalog versions.
///
/// @param oldDescriptor null if the object was created
/// @param newDescriptor null if the object was dropped
public record DescriptorDiff(
    @Nullable Descriptor oldDescriptor, @Nullable Descriptor newDescriptor) {

  /// Returns all differences, by id. Objects that the versions share are not visited.
  public static List<DescriptorDiff> between(CatalogSnapshot before, CatalogSnapshot after) {
    List<DescriptorDiff> found = new ArrayList<>();
    for (int id : before.changedIds(after)) {
      if (!Objects.equals(before.find(id), after.find(id))) {
        found.add(new DescriptorDiff(before.find(id), after.find(id)));
      }
    }
    return found;
  }

  /// Returns the objects of a later version that are new or changed, by id.
  public static List<Descriptor> written(List<DescriptorDiff> differences) {
    return differences.stream()
        .map(DescriptorDiff::newDescriptor)
        .filter(Objects::nonNull)
        .toList();
  }

  /// Returns the old and the new descriptor, where they exist.
  public Stream<Descriptor> versions() {
    return Stream.concat(Stream.ofNullable(oldDescriptor), Stream.ofNullable(newDescriptor));
  }

  /// Returns the most recent descriptor of the object.
  public Descriptor latest() {
    return Objects.requireNonNull(newDescriptor == null ? oldDescriptor : newDescriptor);
  }

  /// Returns the old version of a changed role; without grants if the role was created.
  public RoleDescriptor oldRole() {
    return oldDescriptor instanceof RoleDescriptor role
        ? role
        : ((RoleDescriptor) latest()).withoutObjects();
  }

  /// Returns the new version of a changed role; without grants if the role was dropped.
  public RoleDescriptor newRole() {
    return newDescriptor instanceof RoleDescriptor role
        ? role
        : ((RoleDescriptor) latest()).withoutObjects();
  }
}
