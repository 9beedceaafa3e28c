package io.halcyon.sql.auth.role;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoleStatement.GrantPrivileges;
import io.halcyon.sql.auth.privilege.Acl;
import io.halcyon.sql.auth.privilege.BuiltInObject;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.auth.role.GrantTargets.Target;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.DefaultPrivilege.Kind;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.store.CatalogTransaction;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Executes `GRANT` and `REVOKE` of privileges on tables, views, columns, sequences, schemas,
/// functions, types, databases and tablespaces.
final class PrivilegeChanges {

  private final CatalogTransaction transaction;
  private final SessionContext session;

  PrivilegeChanges(CatalogTransaction transaction, SessionContext session) {
    this.transaction = transaction;
    this.session = session;
  }

  /// @return the command tag
  String run(GrantPrivileges grant) {
    requireOwnGrant(grant);
    PrivilegeChecker user = PrivilegeChecker.of(transaction.snapshot(), session);
    CatalogView view = transaction.view(session);
    List<Target> targets =
        new GrantTargets(view).resolve(new SystemGrants(grant, view, session).others());
    List<Integer> grantees =
        Lists.map(
            grant.grantees(), each -> grantee(grant, each, transaction.snapshot(), session).id());
    for (Target target : targets) {
      Descriptor object = target.holder();
      Acl acl = Acl.of(transaction.snapshot(), object.id());
      Change change = new Change(grant, grantees, user, target, acl);
      byColumn(grant, target).forEach((column, privileges) -> apply(change, column, privileges));
      // Every role of a session may use its temporary schema.
      if (object.id() != SchemaDescriptor.TEMPORARY.id()) {
        acl.changes().forEach(transaction.edit()::put);
      }
    }
    return grant.grant() ? "GRANT" : "REVOKE";
  }

  /// A statement applied to one of its objects.
  private record Change(
      GrantPrivileges grant,
      List<Integer> grantees,
      PrivilegeChecker user,
      Target target,
      Acl acl) {}

  private void apply(Change change, int column, Set<Privilege> named) {
    GrantPrivileges grant = change.grant();
    int object = change.target().holder().id();
    int grantor = change.user().grantor(named, object, column);
    List<Privilege> allowed = change.user().grantOptions(grantor, named, object, column);
    if (allowed.size() < named.size()) {
      lacksOptions(change, column, allowed.isEmpty());
    }
    List<Integer> grantees = withoutImplicit(change, grantor);
    if (!grant.grant()) {
      // Revoking a privilege on a table also revokes it on the table's columns.
      change
          .acl()
          .revoke(
              each ->
                  each.grantor() == grantor
                      && grantees.contains(each.grantee())
                      && named.contains(each.privilege())
                      && (column == AclEntry.WHOLE || each.column() == column),
              grant.grantOption(),
              grant.cascade());
      return;
    }
    for (int grantee : grantees) {
      for (Privilege privilege : allowed) {
        Acl.Item item = new Acl.Item(grantee, grantor, column, privilege, grant.grantOption());
        if (item.grantable() && !change.acl().isIndependentOfGrantee(item)) {
          throw new SqlError(
              SqlState.INVALID_GRANT_OPERATION,
              "grant options cannot be granted back to your own grantor");
        }
        change.acl().grant(item);
      }
    }
  }

  /// Returns the grantees, except those that have the privilege on a built-in object implicitly.
  ///
  /// @throws SqlError 0A000 if the statement would revoke it from one of those
  private static List<Integer> withoutImplicit(Change change, int grantor) {
    BuiltInObject builtIn = change.target().builtIn();
    if (builtIn == null || grantor != RoleDescriptor.FIRST.id()) {
      return change.grantees();
    }
    List<Integer> implicit = Lists.map(builtIn.initialItems(), Acl.Item::grantee);
    GrantPrivileges grant = change.grant();
    if (!grant.grant()
        && !grant.grantOption()
        && Lists.any(change.grantees(), implicit::contains)) {
      throw SqlError.unsupported(
          "revoking %s on the built-in %s %s from %s"
              .formatted(
                  builtIn.privilege(),
                  word(change.target().kind()),
                  change.target().name(),
                  builtIn.open() ? "PUBLIC or its owner" : "its owner"),
          grant.target().at());
    }
    return Lists.filter(change.grantees(), each -> !implicit.contains(each));
  }

  /// Fails if the user has no privilege at all on the object, and warns otherwise.
  private void lacksOptions(Change change, int column, boolean all) {
    Target target = change.target();
    Descriptor object = target.holder();
    BuiltInObject builtIn = target.builtIn();
    Set<Privilege> possible = target.kind().privileges();
    String what = "\"%s\"".formatted(target.name());
    String denied =
        target.kind() == Kind.of(object)
            ? change.user().describe(object.id())
            : word(target.kind()) + " " + target.name();
    if (builtIn == null && column != AclEntry.WHOLE) {
      possible = Acl.OF_COLUMNS;
      what =
          "column \"%s\" of relation %s"
              .formatted(((Relation) object).numberedColumns().get(column), what);
      denied = what;
    }
    if (builtIn == null
        ? !Lists.any(possible, each -> change.user().hasColumnPrivilege(each, object.id(), column))
        : !change.user().hasPrivilege(builtIn)) {
      throw new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for " + denied);
    }
    boolean grants = change.grant().grant();
    if (all || !change.grant().privileges().isEmpty()) {
      session
          .services()
          .notices()
          .send(
              new SqlError(
                  grants ? SqlState.PRIVILEGE_NOT_GRANTED : SqlState.PRIVILEGE_NOT_REVOKED,
                  "%s privileges %s for %s"
                      .formatted(
                          all ? "no" : "not all",
                          grants ? "were granted" : "could be revoked",
                          what)));
    }
  }

  static RoleDescriptor grantee(
      GrantPrivileges grant, RoleSpec spec, CatalogSnapshot catalog, SessionContext session) {
    if (grant.grant() && grant.grantOption() && spec.kind() == RoleSpec.Kind.PUBLIC) {
      throw new SqlError(
          SqlState.INVALID_GRANT_OPERATION, "grant options can only be granted to roles");
    }
    return RoleChanges.role(catalog, session, spec);
  }

  private void requireOwnGrant(GrantPrivileges grant) {
    RoleSpec by = grant.grantedBy();
    if (by != null
        && !RoleChanges.role(transaction.snapshot(), session, by).name().equals(session.user())) {
      throw new SqlError(SqlState.FEATURE_NOT_SUPPORTED, "grantor must be current user");
    }
  }

  /// Returns the privileges that a statement names, by {@link AclEntry#column}.
  private static Map<Integer, Set<Privilege>> byColumn(GrantPrivileges grant, Target target) {
    Kind kind = target.kind();
    BuiltInObject builtIn = target.builtIn();
    Map<Integer, Set<Privilege>> named = new TreeMap<>();
    Set<Privilege> whole = privileges(grant, kind);
    if (!whole.isEmpty()) {
      named.put(builtIn == null ? AclEntry.WHOLE : builtIn.oid(), whole);
    }
    for (var each : grant.privileges()) {
      for (String column : each.columns()) {
        if (kind != Kind.TABLES) {
          throw new SqlError(
              SqlState.INVALID_GRANT_OPERATION, "column privileges are only valid for relations");
        }
        named
            .computeIfAbsent(
                ((Relation) target.holder()).columnNumber(column),
                _ -> EnumSet.noneOf(Privilege.class))
            .addAll(
                each.name().equals("all")
                    ? Acl.OF_COLUMNS
                    : Set.of(privilege(each.name(), Acl.OF_COLUMNS, "column")));
      }
    }
    return named;
  }

  /// Returns the privileges that a statement names without columns.
  static Set<Privilege> privileges(GrantPrivileges grant, Kind kind) {
    if (grant.privileges().isEmpty()) {
      return kind.privileges();
    }
    Set<Privilege> named = EnumSet.noneOf(Privilege.class);
    for (var each : grant.privileges()) {
      if (each.columns().isEmpty()) {
        String word = grant.target().kind().equals("DOMAIN") ? "domain" : word(kind);
        named.add(privilege(each.name(), kind.privileges(), word));
      }
    }
    return named;
  }

  private static Privilege privilege(String written, Set<Privilege> possible, String kind) {
    String name = written.toUpperCase(Locale.ROOT);
    return possible.stream()
        .filter(each -> each.isCalled(name))
        .findFirst()
        .orElseThrow(() ->
            new SqlError(
                SqlState.INVALID_GRANT_OPERATION,
                "invalid privilege type %s for %s".formatted(name, kind)));
  }

  private static String word(Kind kind) {
    return switch (kind) {
      case SEQUENCES -> "sequence";
      case SCHEMAS -> "schema";
      case DATABASES -> "database";
      case TABLESPACES -> "tablespace";
      case FUNCTIONS -> "function";
      case TYPES -> "type";
      case TABLES -> "relation";
    };
  }
}
