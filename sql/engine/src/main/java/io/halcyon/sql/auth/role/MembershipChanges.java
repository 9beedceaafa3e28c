package io.halcyon.sql.auth.role;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.version.FirstVersion;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.ast.RoleStatement.GrantRole;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Attribute;
import io.halcyon.sql.catalog.RoleDescriptor.Membership;
import io.halcyon.sql.catalog.store.CatalogTransaction;
import io.halcyon.sql.catalog.store.Memberships;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Objects;

/// Executes `GRANT` and `REVOKE` of roles, and the membership options of `CREATE ROLE` and `ALTER
/// ROLE`.
record MembershipChanges(
    CatalogTransaction transaction, SessionContext session, int clusterVersion) {
  /// @return the command tag
  String run(GrantRole grant) {
    RoleSpec by = grant.grantedBy();
    int grantor = by == null ? currentRole() : member(by).id();
    for (RoleStatement.Privilege named : grant.roles()) {
      if (!named.columns().isEmpty()) {
        throw new SqlError(
            SqlState.INVALID_GRANT_OPERATION,
            "column names cannot be included in GRANT/REVOKE ROLE");
      }
      RoleSpec group = new RoleSpec(named.at(), RoleSpec.Kind.NAMED, named.name());
      // An administrator may end its own membership before those of the other grantees.
      requireAdministration(role(group));
      if (grant.grant() && grantor != currentRole() && !user().isSuperuser()) {
        throw denied("must be superuser to set grantor");
      }
      for (RoleSpec grantee : grant.grantees()) {
        if (!grant.grant()) {
          // Earlier releases granted roles to `PUBLIC`.
          boolean stored = role(grantee).memberOf().contains(role(group).id());
          remove(stored ? role(grantee) : member(grantee), role(group), grant.adminOption());
        } else if (grant.membership()) {
          add(member(grantee), role(group), grantor, grant.adminOption());
        } else {
          transaction.edit().put(member(grantee).onlyAdministering(role(group).id()));
        }
      }
    }
    return grant.grant() ? "GRANT ROLE" : "REVOKE ROLE";
  }

  /// Applies the membership options among those of a role.
  void apply(RoleDescriptor role, List<Option> options) {
    for (Option option : options) {
      if (option.value() instanceof Option.Roles(List<RoleSpec> roles)) {
        boolean joins = option.name().equals("in role");
        (joins ? Lists.map(roles, this::member) : List.of(role))
            .forEach(this::requireAdministration);
        for (RoleSpec spec : roles) {
          RoleDescriptor current =
              (RoleDescriptor) Objects.requireNonNull(transaction.snapshot().find(role.id()));
          switch (option.name()) {
            case "in role" -> add(current, member(spec), currentRole(), false);
            case "drop user" -> remove(role(spec), current, false);
            default -> add(member(spec), current, currentRole(), option.name().equals("admin"));
          }
        }
      }
    }
  }

  /// Gives the user the admin option on a role that it has created, but none of its privileges.
  void administerCreated(RoleDescriptor created) {
    PrivilegeChecker user = user();
    RoleDescriptor creator = user.role();
    if (creator != null && !user.isSuperuser()) {
      transaction.edit().put(creator.onlyAdministering(created.id()));
    }
  }

  private PrivilegeChecker user() {
    return PrivilegeChecker.of(transaction.snapshot(), session);
  }

  /// Without authentication, a user that has no role acts as the first role.
  private int currentRole() {
    return Objects.requireNonNullElse(user().role(), RoleDescriptor.FIRST).id();
  }

  private RoleDescriptor role(RoleSpec spec) {
    return RoleChanges.role(transaction.snapshot(), session, spec);
  }

  /// Refuses `PUBLIC`.
  private RoleDescriptor member(RoleSpec spec) {
    if (spec.kind() == RoleSpec.Kind.PUBLIC) {
      throw new SqlError(SqlState.UNDEFINED_OBJECT, "role \"public\" does not exist");
    }
    return role(spec);
  }

  private void requireAdministration(RoleDescriptor group) {
    PrivilegeChecker user = user();
    if (group.is(Attribute.SUPERUSER) && !user.isSuperuser()) {
      throw denied("must be superuser to alter superusers");
    }
    if (!user.administers(group)) {
      throw denied("must have admin option on role \"%s\"".formatted(group.name()));
    }
  }

  private void add(RoleDescriptor member, RoleDescriptor group, int grantor, boolean admin) {
    if (Memberships.closure(group.id(), transaction.snapshot()).contains(member.id())) {
      throw new SqlError(
          SqlState.INVALID_GRANT_OPERATION,
          "role \"%s\" is a member of role \"%s\"".formatted(group.name(), member.name()));
    }
    Membership held = member.membershipIn(group.id());
    if (held != null && (held.admin() || !admin)) {
      String message =
          "role \"%s\" is already a member of role \"%s\"".formatted(member.name(), group.name());
      session.services().notices().send(new SqlError(SqlState.SUCCESSFUL_COMPLETION, message));
      return;
    }
    // Earlier cluster versions have memberships, but cannot store their grantors.
    int stored =
        clusterVersion < FirstVersion.PREDEFINED_ROLES ? RoleDescriptor.FIRST.id() : grantor;
    Membership joined = new Membership(stored, admin || member.administers(group.id()));
    transaction.edit().put(member.withMembership(group.id(), joined));
  }

  private void remove(RoleDescriptor member, RoleDescriptor group, boolean onlyOption) {
    Membership held = member.membershipIn(group.id());
    if (held == null && !member.administers(group.id())) {
      String message =
          "role \"%s\" is not a member of role \"%s\"".formatted(member.name(), group.name());
      session.services().notices().send(new SqlError(SqlState.WARNING, message));
      return;
    }
    // A creator that leaves its role keeps the admin option, which it has not granted itself.
    boolean keepsOption =
        !onlyOption
            && member.id() == currentRole()
            && member.is(Attribute.CREATE_ROLE)
            && member.administers(group.id());
    Membership left = onlyOption && held != null ? new Membership(held.grantor(), false) : null;
    transaction
        .edit()
        .put(
            keepsOption
                ? member.onlyAdministering(group.id())
                : member.withMembership(group.id(), left));
  }

  private static SqlError denied(String message) {
    return new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, message);
  }
}
