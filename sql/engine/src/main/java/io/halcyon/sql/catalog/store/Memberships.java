package io.halcyon.sql.catalog.store;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import java.util.ArrayList;
import java.util.List;

/// Follows the memberships of roles, whether or not privileges are inherited. Stateless.
public final class Memberships {
  private Memberships() {}

  /// Returns the ids of a role and of the roles that it is transitively a member of.
  public static List<Integer> closure(int role, CatalogSnapshot catalog) {
    List<Integer> found = new ArrayList<>(List.of(role));
    for (int i = 0; i < found.size(); i++) {
      if (catalog.find(found.get(i)) instanceof RoleDescriptor each) {
        found.addAll(Lists.filter(each.memberOf(), group -> !found.contains(group)));
      }
    }
    return found;
  }

  /// Returns whether a role is a superuser, or can become one by `SET ROLE`.
  static boolean reachesSuperuser(int role, CatalogSnapshot catalog) {
    return Lists.any(
        closure(role, catalog),
        id ->
            catalog.find(id) instanceof RoleDescriptor each
                && each.is(RoleDescriptor.Attribute.SUPERUSER));
  }
}
