package io.halcyon.sql.role;

import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoleStatement.AlterDefaultPrivileges;
import io.halcyon.sql.ast.RoleStatement.GrantPrivileges;
import io.halcyon.sql.ast.RoleStatement.GrantTarget;
import io.halcyon.sql.catalog.CatalogEdit;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DefaultPrivilege;
import io.halcyon.sql.catalog.DefaultPrivilege.Kind;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.SessionContext;
import io.halcyon.sql.table.DdlTransaction;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Runs `ALTER DEFAULT PRIVILEGES`, and grants by it what is made later.
final class DefaultPrivileges {
  private final DdlTransaction transaction;
  private final SessionContext session;

  DefaultPrivileges(DdlTransaction transaction, SessionContext session) {
    this.transaction = transaction;
    this.session = session;
  }

  /// @return the command tag
  String run(AlterDefaultPrivileges alter) {
    GrantPrivileges grant = alter.action();
    PrivilegeChanges.requireNoGrantor(grant);
    Set<DefaultPrivilege> named = named(alter);
    for (RoleSpec grantee : grant.grantees()) {
      RoleDescriptor role = RoleChanges.role(transaction.snapshot(), session, grantee);
      Set<DefaultPrivilege> all = new HashSet<>(role.defaults());
      if (grant.grant() ? all.addAll(named) : all.removeAll(named)) {
        transaction.edit().put(role.withDefaults(all));
      }
    }
    return "ALTER DEFAULT PRIVILEGES";
  }

  private Set<DefaultPrivilege> named(AlterDefaultPrivileges alter) {
    Kind kind = kind(alter.action().target());
    List<RoleSpec> owners =
        alter.roles().isEmpty()
            ? List.of(new RoleSpec(alter.at(), RoleSpec.Kind.CURRENT_USER, ""))
            : alter.roles();
    Set<DefaultPrivilege> named = new HashSet<>();
    for (RoleSpec spec : owners) {
      RoleDescriptor owner = Owners.own(transaction.snapshot(), session, spec);
      for (int schema : schemas(alter, kind)) {
        for (Privilege privilege : PrivilegeChanges.privileges(alter.action(), kind)) {
          named.add(new DefaultPrivilege(owner.id(), schema, kind, privilege));
        }
      }
    }
    return named;
  }

  private static Kind kind(GrantTarget target) {
    return Arrays.stream(Kind.values())
        .filter(kind -> kind != Kind.FUNCTIONS && kind.name().equals(target.kind()))
        .findAny()
        .orElseThrow(() -> PrivilegeChanges.unsupported(target));
  }

  private List<Integer> schemas(AlterDefaultPrivileges alter, Kind kind) {
    if (alter.schemas().isEmpty()) {
      return List.of(DefaultPrivilege.anywhereIn(transaction.snapshot()));
    }
    if (kind == Kind.SCHEMAS) {
      throw new SqlError(
          PrivilegeChanges.INVALID_GRANT_OPERATION,
          "cannot use IN SCHEMA clause when using GRANT/REVOKE ON SCHEMAS");
    }
    return alter.schemas().stream()
        .map(name -> PrivilegeChanges.schema(transaction.snapshot(), name).id())
        .toList();
  }

  /// Grants what is due on an object that has just been made, and has its owner.
  static void grant(CatalogEdit edit, Descriptor made) {
    int owner = edit.snapshot().owner(made.id()).id();
    for (RoleDescriptor role : List.copyOf(edit.snapshot().roles())) {
      Set<Privilege> due =
          role.defaults().stream()
              .filter(each -> each.isOn(made, owner, edit.snapshot()))
              .map(DefaultPrivilege::privilege)
              .collect(Collectors.toSet());
      if (!due.isEmpty()) {
        edit.put(role.with(made.id(), due));
      }
    }
  }

  /// Returns whether a role gets any, or others get any on what it makes.
  static boolean name(RoleDescriptor role, CatalogSnapshot catalog) {
    return catalog.roles().stream()
        .anyMatch(grantee ->
            grantee.defaults().stream()
                .filter(each -> each.holdsSomewhere(catalog))
                .anyMatch(each -> grantee.id() == role.id() || each.owner() == role.id()));
  }

  /// Ends those on what a role makes in this database.
  static void endOf(RoleDescriptor owner, CatalogEdit edit) {
    for (RoleDescriptor role : List.copyOf(edit.snapshot().roles())) {
      Set<DefaultPrivilege> left = new HashSet<>(role.defaults());
      if (left.removeIf(each -> each.owner() == owner.id() && each.holdsIn(edit.snapshot()))) {
        edit.put(role.withDefaults(left));
      }
    }
  }
}
