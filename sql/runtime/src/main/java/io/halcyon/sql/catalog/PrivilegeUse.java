package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;

/// Detects what needs cluster version 18: predefined roles, the admin option and grantor of a
/// membership, and privileges on types and built-in functions. Stateless.
public final class PrivilegeUse {
  private PrivilegeUse() {}

  /// Returns whether an object needs the version, apart from a role's grants.
  public static boolean in(Descriptor object) {
    return switch (object) {
      case RoleDescriptor role when PredefinedRole.has(role.id()) ->
          !PredefinedRole.INITIAL.contains(role);
      case RoleDescriptor role ->
          !role.memberships().isEmpty()
              || Lists.any(role.memberOf(), PredefinedRole::has)
              || Lists.any(
                  role.defaults(),
                  each ->
                      each.kind() == DefaultPrivilege.Kind.TYPES
                          || PredefinedRole.has(each.owner()));
      case TableDescriptor table ->
          Lists.any(
              table.security().policies(), each -> Lists.any(each.roles(), PredefinedRole::has));
      default -> false;
    };
  }

  /// Returns whether a grant needs the version.
  public static boolean in(Grant grant, CatalogSnapshot catalog) {
    Descriptor object = catalog.find(grant.object());
    if (object instanceof DatabaseDescriptor
        && Lists.any(grant.entries(), each -> each.column() != AclEntry.WHOLE)) {
      return true;
    }
    return (DefaultPrivilege.Kind.definesType(object)
            && (grant.privileges().contains(Privilege.USAGE)
                || grant.forgone().contains(Privilege.USAGE)
                || Lists.any(grant.entries(), each -> each.privilege() == Privilege.USAGE)))
        || (PredefinedRole.has(grant.role())
            && !grant.equals(Grant.none(grant.role(), grant.object())));
  }

  /// Returns whether a change writes a role or grant that needs the version.
  static boolean in(DescriptorDiff change, CatalogSnapshot after) {
    return change.newDescriptor() instanceof RoleDescriptor role
        && (in(role)
            || Lists.any(
                change.oldRole().objectsDifferingIn(role), id -> in(role.grantOn(id), after)));
  }
}
