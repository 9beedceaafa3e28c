package io.halcyon.sql.catalog.store;

import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.DefaultPrivilege;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.catalog.Grant;
import io.halcyon.sql.catalog.RoleDescriptor;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Limits the catalog's rows to what a backup of one database may hold: its objects, the privileges
/// on them, and the names of roles.
///
/// @param objects the ids of the database and of what belongs to it
public record DatabaseRows(Set<Integer> objects) {
  /// Returns the value that the backup stores for a row of the catalog; null to leave it out.
  public byte @Nullable [] saved(SavedCatalog.Row row) {
    byte[] value = row.value();
    if (!row.isObjectOrGrant()) {
      return row.index() == CatalogIndex.NEXT_ID.number() ? value : null;
    }
    Grant grant = CatalogRows.grantOf(value);
    if (grant != null) {
      return objects.contains(grant.object()) ? value : null;
    }
    Descriptor object = DescriptorCodec.parse(value);
    if (objects.contains(object.id())) {
      return value;
    }
    int version = DescriptorCodec.neededVersion(value);
    return switch (object) {
      case RoleDescriptor role when CatalogRows.isSplit(value) ->
          CatalogRows.formatSplit(reduced(role));
      case RoleDescriptor role -> DescriptorCodec.format(reduced(role), version);
      // Every catalog has the first database, whose default name another one may have taken.
      case DatabaseDescriptor first when first.id() == DatabaseDescriptor.FIRST_ID ->
          DescriptorCodec.format(DatabaseDescriptor.FIRST.named(first.name()), version);
      default -> null;
    };
  }

  /// A built-in role keeps its attributes, because a trial restore needs its superuser.
  private RoleDescriptor reduced(RoleDescriptor role) {
    RoleDescriptor kept =
        RoleDescriptor.of(role.id(), role.name(), role.isBuiltIn() ? role.attributes() : Set.of());
    for (int object : role.objectsDifferingIn(kept)) {
      if (objects.contains(object)) {
        kept = kept.with(role.grantOn(object));
      }
    }
    return kept.withDefaults(
        role.defaults().stream().filter(this::isOwn).collect(Collectors.toSet()));
  }

  /// See {@link DefaultPrivilege#anywhereIn}.
  private boolean isOwn(DefaultPrivilege privilege) {
    int scope = privilege.schema();
    return objects.contains(scope == 0 ? DatabaseDescriptor.FIRST_ID : scope);
  }
}
