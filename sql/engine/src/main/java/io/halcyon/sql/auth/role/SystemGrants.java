package io.halcyon.sql.auth.role;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoleStatement.GrantPrivileges;
import io.halcyon.sql.ast.RoleStatement.GrantTarget;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// `GRANT` and `REVOKE` on the system's schemas and relations, which store no privileges. `PUBLIC`
/// may always use and read them, so a statement is accepted if it would change no role's access,
/// and refused otherwise.
record SystemGrants(GrantPrivileges grant, CatalogView view, SessionContext session) {
  private static final Set<String> SCHEMAS = Set.of("pg_catalog", "information_schema");

  /// `SELECT` on these would reveal passwords.
  private static final Set<String> RESTRICTED = Set.of("pg_authid", "pg_shadow", "pg_subscription");

  /// Checks the statement for its system objects, and returns the other objects.
  GrantTarget others() {
    GrantTarget target = grant.target();
    List<ObjectRef> others = new ArrayList<>();
    for (ObjectRef object : target.objects()) {
      if (!(object instanceof ObjectRef.Named named && accept(target.kind(), named.name()))) {
        others.add(object);
      }
    }
    return new GrantTarget(target.at(), target.kind(), others);
  }

  /// Returns false unless the name is of a system object.
  private boolean accept(String kind, QualifiedName name) {
    String last = name.last();
    if (kind.equals("TABLE")) {
      RelationDescriptor found = view.relation(name.parts());
      if (found == null || found.kind() != RelationDescriptor.Kind.VIRTUAL) {
        return false;
      }
      requireNoChange("system relation " + last, "select", !RESTRICTED.contains(last));
      return true;
    }
    if (!kind.endsWith("SCHEMA") || !SCHEMAS.contains(last)) {
      return false;
    }
    switch (kind) {
      case "SCHEMA" -> requireNoChange("schema " + last, "usage", true);
      case "ALL TABLES IN SCHEMA" ->
          requireNoChange("all tables in schema " + last, "select", !last.equals("pg_catalog"));
      case "ALL SEQUENCES IN SCHEMA", "ALL PROCEDURES IN SCHEMA" -> {
        // They have none.
      }
      default ->
          throw SqlError.unsupported("privileges on all built-in functions", name.at())
              .withHint("Name the functions.");
    }
    return true;
  }

  /// @param open whether `PUBLIC` has the privilege
  private void requireNoChange(String object, String privilege, boolean open) {
    boolean unchanged =
        grant.grant()
            ? open
                && !grant.grantOption()
                && !grant.privileges().isEmpty()
                && grant.privileges().stream()
                    .allMatch(each -> each.name().equals(privilege) && each.columns().isEmpty())
            : !Lists.any(grant.grantees(), each -> each.kind() == RoleSpec.Kind.PUBLIC);
    if (!unchanged) {
      throw SqlError.unsupported("changing the privileges on " + object, grant.target().at())
          .withHint(
              "Every role may read the system catalogs, except for passwords, which members of"
                  + " pg_read_all_data may read.");
    }
    if (!PrivilegeChecker.of(view.snapshot(), session).isSuperuser()) {
      session
          .services()
          .notices()
          .send(
              grant.grant()
                  ? new SqlError(
                      SqlState.PRIVILEGE_NOT_GRANTED, "no privileges were granted for " + object)
                  : new SqlError(
                      SqlState.PRIVILEGE_NOT_REVOKED,
                      "no privileges could be revoked for " + object));
    }
  }
}
