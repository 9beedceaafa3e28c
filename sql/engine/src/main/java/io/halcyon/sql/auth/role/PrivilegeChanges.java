package io.halcyon.sql.auth.role;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoleStatement.GrantPrivileges;
import io.halcyon.sql.ast.RoleStatement.GrantTarget;
import io.halcyon.sql.auth.privilege.Acl;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bind.RoutineLookup;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DefaultPrivilege.Kind;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.store.CatalogTransaction;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Executes `GRANT` and `REVOKE` of privileges on tables, views, columns, sequences, schemas,
/// functions, databases and tablespaces.
final class PrivilegeChanges {
  private static final String NOT_GRANTED = "01007";
  private static final String NOT_REVOKED = "01006";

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
    List<Descriptor> objects = objects(grant.target());
    List<Integer> grantees =
        Lists.map(
            grant.grantees(), each -> grantee(grant, each, transaction.snapshot(), session).id());
    for (Descriptor object : objects) {
      Acl acl = Acl.of(transaction.snapshot(), object.id());
      Change change = new Change(grant, grantees, user, object, acl);
      byColumn(grant, object).forEach((column, privileges) -> apply(change, column, privileges));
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
      Descriptor object,
      Acl acl) {}

  private void apply(Change change, int column, Set<Privilege> named) {
    GrantPrivileges grant = change.grant();
    int object = change.object().id();
    int grantor = change.user().grantor(named, object, column);
    List<Privilege> allowed = change.user().grantOptions(grantor, named, object, column);
    if (allowed.size() < named.size()) {
      lacksOptions(change, column, allowed.isEmpty());
    }
    if (!grant.grant()) {
      // Revoking a privilege on a table also revokes it on the table's columns.
      change
          .acl()
          .revoke(
              each ->
                  each.grantor() == grantor
                      && change.grantees().contains(each.grantee())
                      && named.contains(each.privilege())
                      && (column == AclEntry.WHOLE || each.column() == column),
              grant.grantOption(),
              grant.cascade());
      return;
    }
    for (int grantee : change.grantees()) {
      for (Privilege privilege : allowed) {
        Acl.Item item = new Acl.Item(grantee, grantor, column, privilege, grant.grantOption());
        if (item.grantable() && !change.acl().isIndependentOfGrantee(item)) {
          throw new SqlError(
              INVALID_GRANT_OPERATION, "grant options cannot be granted back to your own grantor");
        }
        change.acl().grant(item);
      }
    }
  }

  /// Fails if the user has no privilege at all on the object, and warns otherwise.
  private void lacksOptions(Change change, int column, boolean all) {
    Descriptor object = change.object();
    Set<Privilege> possible = Objects.requireNonNull(Kind.of(object)).privileges();
    String what = "\"%s\"".formatted(object.name());
    if (column != AclEntry.WHOLE) {
      possible = Acl.OF_COLUMNS;
      what =
          "column \"%s\" of relation %s"
              .formatted(((Relation) object).numberedColumns().get(column), what);
    }
    if (!Lists.any(possible, each -> change.user().hasColumnPrivilege(each, object.id(), column))) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied for "
              + (column == AclEntry.WHOLE ? change.user().describe(object.id()) : what));
    }
    boolean grants = change.grant().grant();
    if (all || !change.grant().privileges().isEmpty()) {
      session
          .services()
          .notice(
              new SqlError(
                  grants ? NOT_GRANTED : NOT_REVOKED,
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
      throw new SqlError(INVALID_GRANT_OPERATION, "grant options can only be granted to roles");
    }
    return RoleChanges.role(catalog, session, spec);
  }

  private List<Descriptor> objects(GrantTarget target) {
    List<Descriptor> found = new ArrayList<>();
    for (ObjectRef object : target.objects()) {
      if (object instanceof ObjectRef.Routine) {
        found.add(new RoutineLookup(transaction.view(session)).find(object));
        continue;
      }
      if (!(object instanceof ObjectRef.Named(_, _, QualifiedName name))) {
        throw unsupported(target);
      }
      switch (target.kind()) {
        case "TABLE", "SEQUENCE" -> found.add(relation(name, target.kind().equals("SEQUENCE")));
        case "DATABASE" -> found.add(transaction.snapshot().requireDatabase(name.last()));
        case "TABLESPACE" -> found.add(transaction.snapshot().tablespaces().require(name.last()));
        case "SCHEMA" -> found.add(schema(transaction.snapshot(), name.last()));
        case "ALL TABLES IN SCHEMA" ->
            found.addAll(relations(schema(transaction.snapshot(), name.last()), false));
        case "ALL SEQUENCES IN SCHEMA" ->
            found.addAll(relations(schema(transaction.snapshot(), name.last()), true));
        case "ALL FUNCTIONS IN SCHEMA" -> found.addAll(routines(name, each -> !each.procedure()));
        case "ALL PROCEDURES IN SCHEMA" ->
            found.addAll(routines(name, FunctionDescriptor::procedure));
        case "ALL ROUTINES IN SCHEMA" -> found.addAll(routines(name, _ -> true));
        default -> throw unsupported(target);
      }
    }
    return found;
  }

  static SqlError unsupported(GrantTarget target) {
    return SqlError.unsupported("privileges on " + target.kind(), target.at());
  }

  private Descriptor relation(QualifiedName name, boolean sequence) {
    Relation found = transaction.view(session).find(name.parts());
    if (found == null) {
      throw new SqlError(
          SqlState.UNDEFINED_TABLE,
          "relation \"%s\" does not exist".formatted(String.join(".", name.parts())),
          name.at());
    }
    if (sequence && !(found instanceof SequenceDescriptor)) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a sequence".formatted(name.last()), name.at());
    }
    return (Descriptor) found;
  }

  static SchemaDescriptor schema(CatalogSnapshot catalog, String name) {
    SchemaDescriptor found = catalog.schema(name);
    if (found == null) {
      throw new SqlError(
          SqlState.INVALID_SCHEMA_NAME, "schema \"%s\" does not exist".formatted(name));
    }
    return found;
  }

  private List<Descriptor> relations(SchemaDescriptor schema, boolean sequences) {
    CatalogSnapshot catalog = transaction.snapshot();
    return catalog.inSchema(schema.id()).stream()
        .filter(each ->
            each instanceof Relation relation
                && relation instanceof SequenceDescriptor == sequences)
        .toList();
  }

  private List<FunctionDescriptor> routines(
      QualifiedName schema, Predicate<FunctionDescriptor> wanted) {
    int id = schema(transaction.snapshot(), schema.last()).id();
    return Lists.filter(
        transaction.snapshot().routines().all(), each -> each.schema() == id && wanted.test(each));
  }

  private void requireOwnGrant(GrantPrivileges grant) {
    RoleSpec by = grant.grantedBy();
    if (by != null
        && !RoleChanges.role(transaction.snapshot(), session, by).name().equals(session.user())) {
      throw new SqlError(SqlState.FEATURE_NOT_SUPPORTED, "grantor must be current user");
    }
  }

  /// Returns the privileges that a statement names, by `attnum` or {@link AclEntry#WHOLE}.
  private static Map<Integer, Set<Privilege>> byColumn(GrantPrivileges grant, Descriptor object) {
    Kind kind = Objects.requireNonNull(Kind.of(object));
    Map<Integer, Set<Privilege>> named = new TreeMap<>();
    Set<Privilege> whole = privileges(grant, kind);
    if (!whole.isEmpty()) {
      named.put(AclEntry.WHOLE, whole);
    }
    for (var each : grant.privileges()) {
      for (String column : each.columns()) {
        if (kind != Kind.TABLES) {
          throw new SqlError(
              INVALID_GRANT_OPERATION, "column privileges are only valid for relations");
        }
        named
            .computeIfAbsent(
                ((Relation) object).columnNumber(column), _ -> EnumSet.noneOf(Privilege.class))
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
        named.add(privilege(each.name(), kind.privileges(), word(kind)));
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
                INVALID_GRANT_OPERATION, "invalid privilege type %s for %s".formatted(name, kind)));
  }

  static final String INVALID_GRANT_OPERATION = "0LP01";

  private static String word(Kind kind) {
    return switch (kind) {
      case SEQUENCES -> "sequence";
      case SCHEMAS -> "schema";
      case DATABASES -> "database";
      case TABLESPACES -> "tablespace";
      case FUNCTIONS -> "function";
      case TABLES -> "relation";
    };
  }
}
