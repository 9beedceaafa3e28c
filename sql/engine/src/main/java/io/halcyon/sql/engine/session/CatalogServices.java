package io.halcyon.sql.engine.session;

import io.halcyon.sql.auth.check.CastTrust;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.function.CatalogFunction;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.SystemRowType;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.pgcatalog.Updatability;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.pgcatalog.deparse.DeparsingServices;
import io.halcyon.sql.pgcatalog.deparse.InstalledExtensions;
import io.halcyon.sql.pgcatalog.deparse.PartitionDeparser;
import io.halcyon.sql.pgcatalog.deparse.ViewDeparser;
import io.halcyon.sql.pgcatalog.function.CatalogFunctionEvaluator;
import io.halcyon.sql.pgcatalog.schema.PgTriggers;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The session services that need only a catalog: names and definitions of objects. Owned by the
/// session's thread.
abstract class CatalogServices implements DeparsingServices {
  /// Returns the current statement's catalog, verified to be up to date.
  abstract CatalogView view();

  @Override
  public @Nullable Long relation(String name) {
    List<String> parts = QuotedName.parts(name);
    Relation found = view().find(parts);
    if (found != null) {
      return (long) found.id();
    }
    RelationDescriptor computed = view().relation(parts);
    if (computed != null) {
      return computed.id();
    }
    TableDescriptor table = view().tableOfIndex(parts);
    if (table != null && table.index(parts.getLast()) != null) {
      return (long) Objects.requireNonNull(table.index(parts.getLast())).id();
    }
    return view().userType(parts) instanceof CompositeDescriptor type
        ? (Long) (long) type.relationId()
        : null;
  }

  @Override
  public void requireUsage(String name, SessionContext session) {
    CatalogSnapshot catalog = view().snapshot();
    SchemaDescriptor schema = catalog.schema(name);
    if (schema != null) {
      PrivilegeChecker.of(catalog, session.user(), session.services().authenticated())
          .require(Privilege.USAGE, schema.id());
    }
  }

  @Override
  public boolean searches(String name) {
    return SystemTables.byName().containsKey(name)
        || (view().snapshot().schema(name) != null && view().searchPath().contains(name));
  }

  @Override
  public @Nullable Long type(String name) {
    try {
      return (long) new TypeBinder(view()).bind(Scripts.typeName(name)).type().declaredOid();
    } catch (SqlError e) {
      if (e.sqlState().equals(SqlState.UNDEFINED_OBJECT)) {
        return SystemRowType.oidOf(Scripts.typeName(name), view());
      }
      throw e.withoutPosition();
    }
  }

  @Override
  public @Nullable String comment(long oid, String catalog, int part) {
    return DdlDeparser.comment((int) oid, catalog, part, view().snapshot());
  }

  @Override
  public @Nullable Boolean typeVisible(long oid) {
    SystemRowType system = SystemRowType.find(oid);
    if (system != null) {
      return view().searchPath().contains(system.schema());
    }
    SqlType type = view().snapshot().findType((int) oid);
    if (type != null && oid < CatalogSnapshot.FIRST_USER_ID && Extension.has(type)) {
      return InstalledExtensions.of(view().snapshot())
          .isOnPath(Extension.of(type), view().searchPath());
    }
    if (type == null || oid < CatalogSnapshot.FIRST_USER_ID) {
      return DeparsingServices.super.typeVisible(oid);
    }
    Domain domain = type.domain();
    SqlType found = view().type(List.of(domain == null ? type.name() : domain.name()));
    return found != null && found.declaredOid() == oid;
  }

  @Override
  public @Nullable Long schema(String name) {
    return DdlDeparser.schemaId(QuotedName.parts(name).getFirst(), view().snapshot());
  }

  @Override
  public @Nullable Boolean visible(long oid) {
    return DdlDeparser.isVisible(oid, view().searchPath(), view().snapshot());
  }

  @Override
  public @Nullable String indexDefinition(long oid, int part) {
    return DdlDeparser.index(oid, part, view().searchPath(), view().snapshot());
  }

  @Override
  public @Nullable String constraintDefinition(long oid) {
    return DdlDeparser.constraint(oid, view().searchPath(), view().snapshot());
  }

  @Override
  public @Nullable String viewDefinition(long oid, SessionContext session) {
    CatalogSnapshot catalog = view().snapshot();
    return catalog.find((int) oid) instanceof Relation found && found.query() != null
        ? ViewDeparser.of(found, catalog, session)
        : null;
  }

  @Override
  public int updatable(long oid, boolean byTriggers, SessionContext session) {
    return Updatability.of(oid, view().snapshot(), session).commands()
        | (byTriggers ? Updatability.triggered(oid, view().snapshot()) : 0);
  }

  @Override
  public boolean updatable(long oid, int column, boolean byTriggers, SessionContext session) {
    CatalogSnapshot catalog = view().snapshot();
    if (byTriggers
        && column > 0
        && Updatability.updatesAndDeletes(Updatability.triggered(oid, catalog))) {
      return true;
    }
    Updatability found = Updatability.of(oid, catalog, session);
    // A table's column numbers have gaps where columns were dropped.
    return found.isAssignable(
        catalog.find((int) oid) instanceof ViewDescriptor || column < 1 ? column - 1 : 0);
  }

  @Override
  public boolean appliesCast(int cast, SessionContext session) {
    CastTrust.require(cast, Objects.requireNonNull(lastCatalogView()).snapshot(), session);
    return true;
  }

  @Override
  public @Nullable String roleName(long oid, SessionContext session) {
    CatalogView seen = lastCatalogView();
    return seen == null ? null : AclColumns.roleName(oid, seen.snapshot(), session);
  }

  @Override
  public @Nullable Long role(String name, SessionContext session) {
    return AclColumns.roleId(QuotedName.parts(name).getFirst(), view().snapshot(), session);
  }

  @Override
  public @Nullable SqlType findType(int oid) {
    return view().snapshot().findType(oid);
  }

  @Override
  public @Nullable Boolean indexProperty(long oid, int part, String property) {
    return DdlDeparser.indexProperty(oid, part, property, view().snapshot());
  }

  @Override
  public @Nullable String partitionKey(long oid, SessionContext reader) {
    return new PartitionDeparser(view().snapshot(), reader).key(oid);
  }

  @Override
  public @Nullable String partitionConstraint(long oid, SessionContext reader) {
    return new PartitionDeparser(view().snapshot(), reader).constraint(oid);
  }

  @Override
  public @Nullable String triggerDefinition(long oid, boolean brief) {
    return PgTriggers.definition(oid, brief, view());
  }

  @Override
  public @Nullable Object callCatalogFunction(
      CatalogFunction catalogFunction, List<Object> arguments, SessionContext session) {
    return new CatalogFunctionEvaluator(view(), session).evaluate(catalogFunction, arguments);
  }

  @Override
  public boolean isRowSecurityActive(long table, SessionContext session) {
    CatalogSnapshot catalog = view().snapshot();
    return catalog.find((int) table) instanceof TableDescriptor found
        && PrivilegeChecker.of(catalog, session).isSubjectToPoliciesOf(found);
  }
}
