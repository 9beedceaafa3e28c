package io.halcyon.sql.auth.role;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.ast.RoleStatement.GrantRole;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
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
record MembershipChanges(CatalogTransaction transaction, SessionContext session) {
  /// @return the command tag
  String run(GrantRole grant) {
    RoleSpec by = grant.grantedBy();
    RoleDescriptor stated = by == null ? null : member(by);
    for (RoleStatement.Privilege named : grant.roles()) {
      if (!named.columns().isEmpty()) {
        throw new SqlError(
            SqlState.INVALID_GRANT_OPERATION,
            "column names cannot be included in GRANT/REVOKE ROLE");
      }
      RoleSpec group = new RoleSpec(named.at(), RoleSpec.Kind.NAMED, named.name());
      // An administrator may end its own membership before those of the other grantees.
      requireAdministration(role(group));
      boolean own = stated == null || stated.id() == currentRole();
      if (grant.grant() && !own && !user().isSuperuser()) {
        throw denied("must be superuser to set grantor");
      }
      int grantor = stated == null || own ? grantorOf(role(group)) : stated.id();
      CatalogSnapshot before = transaction.snapshot();
      for (RoleSpec grantee : grant.grantees()) {
        if (!grant.grant()) {
          // Earlier releases granted roles to `PUBLIC`.
          boolean stored = role(grantee).memberOf().contains(role(group).id());
          remove(stored ? role(grantee) : member(grantee), role(group), grant.adminOption());
        } else if (grant.membership()) {
          add(member(grantee), role(group), grantor, grant.adminOption());
        } else {
          addOption(member(grantee), role(group).id(), grantor);
        }
      }
      if (!grant.grant()) {
        removeDependents(before, role(group), grant.cascade());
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
        CatalogSnapshot before = transaction.snapshot();
        for (RoleSpec spec : roles) {
          RoleDescriptor current =
              (RoleDescriptor) Objects.requireNonNull(transaction.snapshot().find(role.id()));
          switch (option.name()) {
            case "in role" -> add(current, member(spec), grantorOf(member(spec)), false);
            case "drop user" -> remove(role(spec), current, false);
            default ->
                add(member(spec), current, grantorOf(current), option.name().equals("admin"));
          }
        }
        if (option.name().equals("drop user")) {
          removeDependents(before, role, false);
        }
      }
    }
  }

  /// Gives the user the admin option on a role that it has created, but none of its privileges.
  void administerCreated(RoleDescriptor created) {
    PrivilegeChecker user = user();
    RoleDescriptor creator = user.role();
    if (creator != null && !user.isSuperuser()) {
      transaction.edit().put(creator.onlyAdministering(created.id(), RoleDescriptor.FIRST.id()));
    }
  }

  private PrivilegeChecker user() {
    return PrivilegeChecker.of(transaction.snapshot(), session);
  }

  /// Without authentication, a user that has no role acts as the first role.
  private int currentRole() {
    return Objects.requireNonNullElse(user().role(), RoleDescriptor.FIRST).id();
  }

  /// Returns the role whose admin option the user grants a group with: its own, or else the nearest
  /// one that it is a member of. A superuser needs none.
  private int grantorOf(RoleDescriptor group) {
    CatalogSnapshot catalog = transaction.snapshot();
    if (!user().isSuperuser()) {
      for (int id : Memberships.closure(currentRole(), catalog)) {
        if (catalog.find(id) instanceof RoleDescriptor each && each.administers(group.id())) {
          return id;
        }
      }
    }
    return currentRole();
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
    // There is one grantor for both, and an admin option must stay dependent on its own.
    int ofOption = member.grantorIn(group.id());
    boolean dependent = member.administers(group.id()) && ofOption != RoleDescriptor.FIRST.id();
    Membership joined =
        new Membership(dependent ? ofOption : grantor, admin || member.administers(group.id()));
    transaction.edit().put(member.withMembership(group.id(), joined));
  }

  /// Leaves a role with only the admin option. One that it already has keeps its grantor, unless
  /// that is the role itself, which has joined a group that it administered.
  private void addOption(RoleDescriptor member, int group, int grantor) {
    int kept = member.administers(group) ? member.grantorIn(group) : grantor;
    transaction
        .edit()
        .put(
            member.onlyAdministering(
                group, kept == member.id() ? RoleDescriptor.FIRST.id() : kept));
  }

  /// Ends what was granted, directly or not, with the admin options on a group that have been
  /// revoked since `before`.
  ///
  /// @throws SqlError 2BP01 if there is any, unless `cascade` is set
  private void removeDependents(CatalogSnapshot before, RoleDescriptor group, boolean cascade) {
    while (true) {
      CatalogSnapshot now = transaction.snapshot();
      List<RoleDescriptor> dependents =
          Lists.filter(
              now.lookups().rolesIn(group.id()),
              each -> hasLostOption(each.grantorIn(group.id()), group, before, now));
      if (dependents.isEmpty()) {
        return;
      }
      if (!cascade) {
        throw new SqlError(SqlState.DEPENDENT_OBJECTS_STILL_EXIST, "dependent privileges exist")
            .withDetail(
                "Role \"%s\" was granted \"%s\" with the admin option that is being revoked."
                    .formatted(dependents.getFirst().name(), group.name()))
            .withHint("Use CASCADE to revoke them too.");
      }
      dependents.forEach(each -> transaction.edit().put(each.withMembership(group.id(), null)));
    }
  }

  /// Earlier releases recorded the user as the grantor, even if it used another role's option.
  private static boolean hasLostOption(
      int grantor, RoleDescriptor group, CatalogSnapshot before, CatalogSnapshot now) {
    if (grantor == RoleDescriptor.FIRST.id()
        || !(now.find(grantor) instanceof RoleDescriptor role)
        || role.is(Attribute.SUPERUSER)) {
      return false;
    }
    return (before.find(grantor) instanceof RoleDescriptor old && old.administers(group.id()))
        ? !role.administers(group.id())
        : PrivilegeChecker.of(before, role.name()).administers(group)
            && !PrivilegeChecker.of(now, role.name()).administers(group);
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
    if (keepsOption) {
      addOption(member, group.id(), member.id());
      return;
    }
    Membership left = onlyOption && held != null ? new Membership(held.grantor(), false) : null;
    transaction.edit().put(member.withMembership(group.id(), left));
  }

  private static SqlError denied(String message) {
    return new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, message);
  }
}
