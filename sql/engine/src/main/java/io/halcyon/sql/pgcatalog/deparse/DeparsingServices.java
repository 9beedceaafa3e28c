package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.context.RoutineText;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.pgcatalog.SystemRowType;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.settings.SettingValues;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Session services that format setting values and the objects of the session's {@linkplain
/// #lastCatalogView catalog view}. They serve SQL functions whose code cannot depend on this
/// package.
public interface DeparsingServices extends SessionServices {
  @Override
  default @Nullable String relationName(long oid) {
    CatalogView seen = lastCatalogView();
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
  default @Nullable String typeName(long oid, int modifier) {
    CatalogView seen = lastCatalogView();
    SystemRowType system = SystemRowType.find(oid);
    if (system != null && seen != null) {
      return system.displayName(seen.searchPath());
    }
    SqlType type = seen == null ? null : seen.snapshot().findType((int) oid);
    if (seen == null
        || type == null
        || (oid < CatalogSnapshot.FIRST_USER_ID && !Extension.has(type))) {
      return SessionServices.super.typeName(oid, modifier);
    }
    String name = DdlDeparser.typeName(type, seen.searchPath(), seen.snapshot());
    // An extension's type may be schema-qualified and may have a modifier.
    return oid < CatalogSnapshot.FIRST_USER_ID && type.domain() == null
        ? name.substring(0, name.lastIndexOf('.') + 1) + TypeNames.display(type, modifier)
        : name;
  }

  @Override
  default @Nullable String schemaName(long oid) {
    CatalogView seen = lastCatalogView();
    return seen == null ? null : DdlDeparser.schemaName(oid, seen.snapshot());
  }

  @Override
  default @Nullable RoutineText routineText(long oid) {
    RoutineText own = FunctionDeparser.of(oid, lastCatalogView());
    return own == null ? RangeConstructorDeparser.of(oid, lastCatalogView()) : own;
  }

  @Override
  default @Nullable String extensionObjectName(Extension extension, String name) {
    CatalogView seen = lastCatalogView();
    return seen == null
        ? null
        : InstalledExtensions.of(seen.snapshot()).name(extension, name, seen.searchPath());
  }

  @Override
  default String extensionSchema(Extension extension) {
    CatalogView seen = lastCatalogView();
    return seen == null
        ? SessionServices.super.extensionSchema(extension)
        : InstalledExtensions.of(seen.snapshot()).schemaOf(extension);
  }

  @Override
  default String shownSetting(String name, String value) {
    return SettingValues.formatForShow(name, value);
  }
}
