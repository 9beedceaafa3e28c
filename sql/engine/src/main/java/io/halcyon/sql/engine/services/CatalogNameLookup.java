package io.halcyon.sql.engine.services;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.NameLookup;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.SystemRowType;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.pgcatalog.deparse.InstalledExtensions;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Resolves names in a catalog.
///
/// @param current supplies the statement's catalog, verified to be up to date
public record CatalogNameLookup(Supplier<CatalogView> current) implements NameLookup {
  @Override
  public @Nullable Long relationOid(String name) {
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
  public @Nullable Long typeOid(String name) {
    try {
      return (long) new TypeBinder(view()).bindForCast(Scripts.typeName(name)).type().declaredOid();
    } catch (SqlError e) {
      if (e.sqlState().equals(SqlState.UNDEFINED_OBJECT)) {
        return SystemRowType.oidOf(Scripts.typeName(name), view());
      }
      throw e.withoutPosition();
    }
  }

  @Override
  public @Nullable Long schemaOid(String name) {
    return DdlDeparser.schemaId(QuotedName.parts(name).getFirst(), view().snapshot());
  }

  @Override
  public @Nullable Long roleOid(String name, SessionContext session) {
    return AclColumns.roleId(QuotedName.parts(name).getFirst(), view().snapshot(), session);
  }

  @Override
  public @Nullable SqlType findType(int oid) {
    return view().snapshot().findType(oid);
  }

  @Override
  public boolean isSearchable(String name) {
    return SystemTables.byName().containsKey(name)
        || (view().snapshot().schema(name) != null && view().searchPath().contains(name));
  }

  @Override
  public @Nullable Boolean relationVisible(long oid) {
    return DdlDeparser.isVisible(oid, view().searchPath(), view().snapshot());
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
      return NameLookup.NONE.typeVisible(oid);
    }
    Domain domain = type.domain();
    SqlType found = view().type(List.of(domain == null ? type.name() : domain.name()));
    return found != null && found.declaredOid() == oid;
  }

  private CatalogView view() {
    return current.get();
  }
}
