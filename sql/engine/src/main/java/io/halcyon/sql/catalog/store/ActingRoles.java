package io.halcyon.sql.catalog.store;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.context.SecurityContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The roles whose privileges a transaction has relied on. Only a revocation from one of them
/// concerns it (docs/internals/catalog-and-ddl.md#revocations). Owned by the session's thread.
public final class ActingRoles {
  // The attributes of its users, and the memberships that `SET ROLE` has used.
  private final Set<Access> identities = new HashSet<>();
  // The roles whose object privileges count. A superuser needs none.
  private final Set<Integer> grantees = new HashSet<>();
  private @Nullable SecurityContext lastContext;
  private @Nullable CatalogSnapshot lastCatalog;

  /// Records the roles of a statement, and returns whether any is new.
  ///
  /// @param authenticated false if a user without a role is a superuser
  public boolean add(SecurityContext context, boolean authenticated, CatalogSnapshot catalog) {
    if (catalog == lastCatalog && context.equals(lastContext)) {
      return false;
    }
    lastContext = context;
    lastCatalog = catalog;
    int known = identities.size() + grantees.size();
    RoleDescriptor user = addUser(context.user(), catalog);
    if (user == null ? authenticated : !user.is(RoleDescriptor.Attribute.SUPERUSER)) {
      grantees.add(RoleDescriptor.PUBLIC.id());
      grantees.addAll(user == null ? List.of() : Memberships.closure(user.id(), catalog));
    }
    if (user != null && context.reason() == SecurityContext.Reason.ROLE) {
      var _ = addUser(context.login(), catalog);
      RoleDescriptor member = addUser(context.sessionUser(), catalog);
      if (member != null && !member.is(RoleDescriptor.Attribute.SUPERUSER)) {
        Memberships.closure(member.id(), catalog)
            .forEach(each -> identities.add(new Access(each, user.id())));
      }
    }
    return identities.size() + grantees.size() > known;
  }

  private @Nullable RoleDescriptor addUser(String name, CatalogSnapshot catalog) {
    RoleDescriptor role = catalog.role(name);
    if (role != null) {
      identities.add(new Access(role.id(), Access.ATTRIBUTES));
    }
    return role;
  }

  /// Returns what the roles rely on when they use some objects.
  List<Access> accessTo(Collection<Integer> objects) {
    List<Access> all = new ArrayList<>(identities);
    for (int role : grantees) {
      objects.forEach(object -> all.add(new Access(role, object)));
    }
    return all;
  }

  private List<Access> accessTo(Collection<Integer> tables, int database) {
    if (tables.isEmpty()) {
      return List.of();
    }
    List<Access> all = accessTo(tables);
    grantees.forEach(role -> all.add(new Access(role, database)));
    return all;
  }

  /// Returns the ids to lock and validate for statements on some tables of a database.
  public List<Integer> accessIds(Collection<Integer> tables, int database) {
    return Lists.map(accessTo(tables, database), Access::id);
  }

  /// Returns whether an id is one of {@link #accessIds}, and not that of a table.
  public static boolean isAccessId(int id) {
    return id >= StorageIdAllocator.FIRST;
  }

  /// Returns a role that has lost a privilege which statements on some tables may have needed; null
  /// if there is none.
  public @Nullable RoleDescriptor revokedFrom(
      Collection<Integer> tables, int database, CatalogSnapshot before, CatalogSnapshot after) {
    if (before.version() == after.version()) {
      return null;
    }
    List<Access> needed = accessTo(tables, database);
    Set<Access> lost =
        new Revocations(before, after, needed.stream().map(Access::role).distinct().toList())
            .forDml();
    return needed.stream()
        .filter(lost::contains)
        .findFirst()
        .map(access -> (RoleDescriptor) before.find(access.role()))
        .orElse(null);
  }
}
