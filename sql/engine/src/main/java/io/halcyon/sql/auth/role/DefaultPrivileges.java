package io.halcyon.sql.auth.role;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoleStatement.AlterDefaultPrivileges;
import io.halcyon.sql.ast.RoleStatement.GrantPrivileges;
import io.halcyon.sql.ast.RoleStatement.GrantTarget;
import io.halcyon.sql.auth.privilege.Acl;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DefaultPrivilege;
import io.halcyon.sql.catalog.DefaultPrivilege.Kind;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.CatalogTransaction;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Executes `ALTER DEFAULT PRIVILEGES` and applies default privileges to new objects.
public final class DefaultPrivileges {
  private final CatalogTransaction transaction;
  private final SessionContext session;

  DefaultPrivileges(CatalogTransaction transaction, SessionContext session) {
    this.transaction = transaction;
    this.session = session;
  }

  /// @return the command tag
  String run(AlterDefaultPrivileges alter) {
    GrantPrivileges grant = alter.action();
    if (Lists.any(grant.privileges(), each -> !each.columns().isEmpty())) {
      throw new SqlError(
          SqlState.INVALID_GRANT_OPERATION, "default privileges cannot be set for columns");
    }
    Set<DefaultPrivilege> named = named(alter);
    for (RoleSpec grantee : grant.grantees()) {
      RoleDescriptor role =
          PrivilegeChanges.grantee(grant, grantee, transaction.snapshot(), session);
      Set<DefaultPrivilege> all = new HashSet<>(role.defaults());
      named.forEach(
          each -> apply(grant, each, each.isBuiltInFor(role.id(), transaction.snapshot()), all));
      if (!all.equals(role.defaults())) {
        transaction.edit().put(role.withDefaults(all));
      }
    }
    return "ALTER DEFAULT PRIVILEGES";
  }

  /// Only differences from the built-in defaults are stored.
  private static void apply(
      GrantPrivileges grant,
      DefaultPrivilege plain,
      boolean builtIn,
      Set<DefaultPrivilege> stored) {
    boolean hadOption = stored.remove(plain.with(true, false));
    boolean wasRevoked = stored.remove(plain.with(false, true));
    boolean had = stored.remove(plain) || hadOption || (builtIn && !wasRevoked);
    boolean has = grant.grant() || (had && grant.grantOption());
    boolean option = grant.grant() && (hadOption || grant.grantOption());
    if (option || has != builtIn) {
      stored.add(plain.with(option, !has));
    }
  }

  private Set<DefaultPrivilege> named(AlterDefaultPrivileges alter) {
    Kind kind = kind(alter.action().target());
    List<RoleSpec> owners =
        alter.roles().isEmpty()
            ? List.of(new RoleSpec(alter.at(), RoleSpec.Kind.CURRENT_USER, ""))
            : alter.roles();
    Set<DefaultPrivilege> named = new HashSet<>();
    for (RoleSpec spec : owners) {
      RoleDescriptor owner = Owners.requireMembership(transaction.snapshot(), session, spec);
      for (int schema : schemas(alter, kind)) {
        for (Privilege privilege : PrivilegeChanges.privileges(alter.action(), kind)) {
          named.add(new DefaultPrivilege(owner.id(), schema, kind, privilege, false, false));
        }
      }
    }
    return named;
  }

  private static Kind kind(GrantTarget target) {
    return Arrays.stream(Kind.values())
        .filter(kind -> kind.name().equals(target.kind().replace("ROUTINES", "FUNCTIONS")))
        .findAny()
        .orElseThrow(() -> GrantTargets.unsupported(target));
  }

  private List<Integer> schemas(AlterDefaultPrivileges alter, Kind kind) {
    if (alter.schemas().isEmpty()) {
      return List.of(DefaultPrivilege.anywhereIn(transaction.snapshot()));
    }
    if (kind == Kind.SCHEMAS) {
      throw new SqlError(
          SqlState.INVALID_GRANT_OPERATION,
          "cannot use IN SCHEMA clause when using GRANT/REVOKE ON SCHEMAS");
    }
    return alter.schemas().stream()
        .map(name -> GrantTargets.schema(transaction.snapshot(), name).id())
        .toList();
  }

  /// Applies default privileges to a new object, whose owner must already be set.
  public static void grant(CatalogEdit edit, Descriptor made) {
    int owner = edit.snapshot().owner(made.id()).id();
    List<Acl.Item> granted = new ArrayList<>();
    List<Acl.Item> revoked = new ArrayList<>();
    for (RoleDescriptor role : edit.snapshot().lookups().rolesWithDefaultsFrom(owner)) {
      for (DefaultPrivilege each : role.defaults()) {
        if (each.isOn(made, owner, edit.snapshot())) {
          (each.revoked() ? revoked : granted)
              .add(
                  new Acl.Item(
                      role.id(), owner, AclEntry.WHOLE, each.privilege(), each.grantable()));
        }
      }
    }
    if (!granted.isEmpty() || !revoked.isEmpty()) {
      Acl acl = Acl.of(edit.snapshot(), made.id());
      acl.revoke(revoked::contains, false, false);
      granted.forEach(acl::grant);
      acl.changes().forEach(edit::put);
    }
  }

  /// Returns whether any default privilege names the role, as grantee or as owner.
  static boolean referencesRole(RoleDescriptor role, CatalogSnapshot catalog) {
    return Stream.concat(
            Stream.of(role), catalog.lookups().rolesWithDefaultsFrom(role.id()).stream())
        .anyMatch(grantee ->
            grantee.defaults().stream()
                .filter(each -> each.holdsSomewhere(catalog))
                .anyMatch(each -> grantee.id() == role.id() || each.owner() == role.id()));
  }

  /// Removes the default privileges on objects that a role creates in this database.
  static void removeOwnedBy(RoleDescriptor owner, CatalogEdit edit) {
    for (RoleDescriptor role : edit.snapshot().lookups().rolesWithDefaultsFrom(owner.id())) {
      Set<DefaultPrivilege> left = new HashSet<>(role.defaults());
      if (left.removeIf(each -> each.owner() == owner.id() && each.holdsIn(edit.snapshot()))) {
        edit.put(role.withDefaults(left));
      }
    }
  }
}
