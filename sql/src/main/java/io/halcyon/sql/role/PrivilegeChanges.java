package io.halcyon.sql.role;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoleStatement.GrantPrivileges;
import io.halcyon.sql.ast.RoleStatement.GrantTarget;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.DefaultPrivilege.Kind;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.RoutineLookup;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.session.SessionContext;
import io.halcyon.sql.table.DdlTransaction;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/// Runs `GRANT` and `REVOKE` of privileges on tables, views, sequences, schemas, functions and
/// databases.
final class PrivilegeChanges {
  private static final Set<Privilege> OF_TABLES =
      EnumSet.range(Privilege.INSERT, Privilege.TRIGGER);
  private static final Set<Privilege> OF_SEQUENCES =
      EnumSet.of(Privilege.SELECT, Privilege.UPDATE, Privilege.USAGE);
  private static final Set<Privilege> OF_SCHEMAS = EnumSet.of(Privilege.USAGE, Privilege.CREATE);
  private static final Set<Privilege> OF_DATABASES =
      EnumSet.of(Privilege.CREATE, Privilege.TEMPORARY, Privilege.CONNECT);

  private final DdlTransaction transaction;
  private final SessionContext session;

  PrivilegeChanges(DdlTransaction transaction, SessionContext session) {
    this.transaction = transaction;
    this.session = session;
  }

  /// @return the command tag
  String run(GrantPrivileges grant) {
    requireNoGrantor(grant);
    Authority authority = Authority.of(transaction.snapshot(), session);
    for (Descriptor object : objects(grant.target())) {
      // Who owns the schema's objects may grant them; the schema's owner may not.
      authority.requireOwner(object.id());
      Set<Privilege> privileges = privileges(grant, Objects.requireNonNull(Kind.of(object)));
      for (RoleSpec grantee : grant.grantees()) {
        RoleDescriptor role = RoleChanges.role(transaction.snapshot(), session, grantee);
        if (role.id() == transaction.snapshot().owner(object.id()).id()
            && !SchemaDescriptor.isTemporary(object)) {
          changeOfOwner(role, object.id(), privileges, grant);
        } else if (role.id() == RoleDescriptor.PUBLIC.id()
            && transaction.snapshot().find(object.id()) instanceof DatabaseDescriptor database) {
          change(database.ofEverybody(), privileges, grant, database::grantingEverybody);
        } else if (role.id() == RoleDescriptor.PUBLIC.id()
            && transaction.snapshot().find(object.id()) instanceof FunctionDescriptor function) {
          transaction.edit().put(function.secured(function.definer(), !grant.grant()));
        } else {
          Set<Privilege> had = role.privileges().getOrDefault(object.id(), Set.of());
          change(had, privileges, grant, allowed -> role.with(object.id(), allowed));
        }
      }
    }
    return grant.grant() ? "GRANT" : "REVOKE";
  }

  /// An owner has all that has not been revoked, so it is that which is kept.
  private void changeOfOwner(
      RoleDescriptor owner, int object, Set<Privilege> named, GrantPrivileges grant) {
    EnumSet<Privilege> forgone = EnumSet.noneOf(Privilege.class);
    forgone.addAll(owner.forgoneOn(object));
    if (grant.grant() ? forgone.removeAll(named) : forgone.addAll(named)) {
      transaction.edit().put(owner.with(object, Set.of()).forgoing(object, forgone));
    }
  }

  /// @param holder returns what the privileges are kept with, given others
  private void change(
      Set<Privilege> had,
      Set<Privilege> named,
      GrantPrivileges grant,
      Function<Set<Privilege>, Descriptor> holder) {
    EnumSet<Privilege> allowed = EnumSet.noneOf(Privilege.class);
    allowed.addAll(had);
    if (grant.grant() ? allowed.addAll(named) : allowed.removeAll(named)) {
      transaction.edit().put(holder.apply(allowed));
    }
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

  static void requireNoGrantor(GrantPrivileges grant) {
    if (grant.grantOption() || grant.grantedBy() != null) {
      throw SqlError.unsupported("GRANT OPTION and GRANTED BY", grant.at());
    }
  }

  /// Returns the privileges that a statement names.
  static Set<Privilege> privileges(GrantPrivileges grant, Kind kind) {
    Set<Privilege> possible =
        switch (kind) {
          case SEQUENCES -> OF_SEQUENCES;
          case SCHEMAS -> OF_SCHEMAS;
          case DATABASES -> OF_DATABASES;
          case FUNCTIONS -> Set.of(Privilege.EXECUTE);
          case TABLES -> OF_TABLES;
        };
    if (grant.privileges().isEmpty()) {
      return possible;
    }
    EnumSet<Privilege> named = EnumSet.noneOf(Privilege.class);
    for (var each : grant.privileges()) {
      if (!each.columns().isEmpty()) {
        throw SqlError.unsupported("privileges on columns", each.at());
      }
      String name = each.name().toUpperCase(Locale.ROOT);
      named.add(
          possible.stream()
              .filter(privilege -> privilege.isCalled(name))
              .findFirst()
              .orElseThrow(() ->
                  new SqlError(
                      INVALID_GRANT_OPERATION,
                      "invalid privilege type %s for %s".formatted(name, word(kind)))));
    }
    return named;
  }

  static final String INVALID_GRANT_OPERATION = "0LP01";

  private static String word(Kind kind) {
    return switch (kind) {
      case SEQUENCES -> "sequence";
      case SCHEMAS -> "schema";
      case DATABASES -> "database";
      case FUNCTIONS -> "function";
      case TABLES -> "relation";
    };
  }
}
