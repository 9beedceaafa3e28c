package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.DisplayNames;
import io.halcyon.sql.context.RoutineText;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.SystemRowType;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.reference.TextPrinter;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.InformationDomains;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeNames;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Writes the names of a catalog's objects, for SQL functions whose code cannot depend on this
/// package.
///
/// @param catalog supplies null if there is no catalog yet
public record DeparsedNames(Supplier<@Nullable CatalogView> catalog) implements DisplayNames {
  @Override
  public @Nullable String relationName(long oid) {
    CatalogView seen = catalog.get();
    if (seen == null) {
      return null;
    }
    Descriptor found = seen.snapshot().find((int) oid);
    if (!(found instanceof Relation relation)) {
      RelationDescriptor system = SystemTables.find(oid);
      if (system != null) {
        boolean searched = system.schema().equals("pg_catalog");
        return searched ? system.name() : system.schema() + "." + system.name();
      }
      CompositeDescriptor type = CompositeDescriptor.ofRelation((int) oid, seen.snapshot());
      return type != null
          ? typeName(type.id(), -1)
          : DdlDeparser.nameOfIndex(oid, seen.searchPath(), seen.snapshot());
    }
    boolean visible = relation.equals(seen.find(List.of(relation.name())));
    SchemaDescriptor schema = (SchemaDescriptor) seen.snapshot().find(relation.schema());
    String name = QuotedName.of(relation.name());
    return visible || schema == null ? name : QuotedName.of(schema.name()) + "." + name;
  }

  @Override
  public @Nullable String typeName(long oid, int modifier) {
    CatalogView seen = catalog.get();
    Domain standard = InformationDomains.find(oid);
    if (standard != null) {
      return standard.schema() + "." + standard.name();
    }
    SystemRowType system = SystemRowType.find(oid);
    if (system != null && seen != null) {
      return system.displayName(seen.searchPath());
    }
    SqlType type = seen == null ? null : seen.snapshot().findType((int) oid);
    if (seen == null
        || type == null
        || (oid < CatalogSnapshot.FIRST_USER_ID && !Extension.has(type))) {
      return DisplayNames.NONE.typeName(oid, modifier);
    }
    String name = DdlDeparser.typeName(type, seen.searchPath(), seen.snapshot());
    // An extension's type may be schema-qualified and may have a modifier.
    return oid < CatalogSnapshot.FIRST_USER_ID && type.domain() == null
        ? name.substring(0, name.lastIndexOf('.') + 1) + TypeNames.display(type, modifier)
        : name;
  }

  @Override
  public @Nullable String schemaName(long oid) {
    CatalogView seen = catalog.get();
    return seen == null ? null : DdlDeparser.schemaName(oid, seen.snapshot());
  }

  @Override
  public @Nullable String roleName(long oid, SessionContext session) {
    CatalogView seen = catalog.get();
    return seen == null ? null : AclColumns.roleName(oid, seen.snapshot(), session);
  }

  @Override
  public @Nullable RoutineText routineText(long oid) {
    RoutineText own = FunctionDeparser.of(oid, catalog.get());
    return own == null ? RangeConstructorDeparser.of(oid, catalog.get()) : own;
  }

  @Override
  public @Nullable String extensionObjectName(Extension extension, String name) {
    CatalogView seen = catalog.get();
    return seen == null
        ? null
        : InstalledExtensions.of(seen.snapshot()).name(extension, name, seen.searchPath());
  }

  @Override
  public String extensionSchema(Extension extension) {
    CatalogView seen = catalog.get();
    return seen == null
        ? DisplayNames.NONE.extensionSchema(extension)
        : InstalledExtensions.of(seen.snapshot()).schemaOf(extension);
  }

  @Override
  public String expressionText(String stored, TableDescriptor table) {
    CatalogView seen = catalog.get();
    return seen == null ? stored : new TextPrinter(seen, false).expression(stored, table);
  }
}
