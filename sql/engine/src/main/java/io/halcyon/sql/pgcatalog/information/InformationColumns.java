package io.halcyon.sql.pgcatalog.information;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.pgcatalog.InformationVisibility;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.pgcatalog.Updatability;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.pgcatalog.deparse.DeclaredType;
import io.halcyon.sql.pgcatalog.deparse.DefaultValueDeparser;
import io.halcyon.sql.pgcatalog.schema.PgCollations;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.InformationDomains;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.TypeLimits;
import java.util.List;
import java.util.Objects;

/// Produces the `information_schema` views of columns, domains and composite types. Stateless.
final class InformationColumns {

  private final CatalogSnapshot catalog;
  private final SessionContext session;
  private final SystemRows rows;

  private InformationColumns(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    this.catalog = catalog;
    this.session = session;
    this.rows = rows;
  }

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of(
            "information_schema.columns",
            (catalog, session, rows) -> new InformationColumns(catalog, session, rows).columns()),
        SystemTable.of(
            "information_schema.domains",
            (catalog, session, rows) -> new InformationColumns(catalog, session, rows).domains()),
        SystemTable.of(
            "information_schema.attributes",
            (catalog, session, rows) ->
                new InformationColumns(catalog, session, rows).attributes()),
        SystemTable.of(
            "information_schema.user_defined_types",
            (catalog, session, rows) ->
                new InformationColumns(catalog, session, rows).composites()));
  }

  private void columns() {
    List<RelationDescriptor> system = Lists.map(SystemTables.all(), SystemTable::relation);
    for (RelationDescriptor relation :
        rows.wanted(
            rows.wanted(system, "table_name", RelationDescriptor::name),
            "table_schema",
            RelationDescriptor::schema)) {
      int number = 1;
      for (RelationDescriptor.Column column : relation.columns()) {
        column(relation.schema(), relation.name(), column.name(), number++, column.type(), -1);
      }
    }
    PrivilegeChecker user = PrivilegeChecker.of(catalog, session);
    for (Relation descriptor :
        Lists.filter(
            rows.wantedRelations(catalog),
            each -> InformationVisibility.COLUMNS.isVisibleTo(user, each.id()))) {
      if (descriptor instanceof TableDescriptor table && table.materialized() == null) {
        Lists.filter(
                DdlDeparser.visibleColumns(table),
                each -> InformationVisibility.isColumnVisibleTo(user, table.id(), each.id()))
            .forEach(column -> column(table, column));
      }
      if (descriptor instanceof ViewDescriptor view) {
        String schema = catalog.schemaName(view.schema());
        Updatability updatable = Updatability.of(view.id(), catalog, session);
        for (int i = 0; i < view.columns().size(); i++) {
          if (!InformationVisibility.isColumnVisibleTo(user, view.id(), i + 1)) {
            continue;
          }
          SqlType type = view.typeOf(i, catalog);
          column(schema, view.name(), view.columns().get(i), i + 1, type, view.modifiers().get(i));
          var _ = rows.set("is_updatable", updatable.isAssignable(i) ? "YES" : "NO");
        }
      }
    }
  }

  private void composites() {
    for (Descriptor descriptor : InformationVisibility.NAME.visibleObjects(catalog, session)) {
      if (descriptor instanceof CompositeDescriptor type) {
        var _ =
            rows.next()
                .set("user_defined_type_catalog", session.database())
                .set("user_defined_type_schema", catalog.schemaName(type.schema()))
                .set("user_defined_type_name", type.name())
                .set("user_defined_type_category", "STRUCTURED")
                .set("is_instantiable", "YES");
      }
    }
  }

  private void attributes() {
    for (Descriptor descriptor : InformationVisibility.NAME.visibleObjects(catalog, session)) {
      if (descriptor instanceof CompositeDescriptor type) {
        for (TypeDetails.Field field : catalog.type(type.id()).fields()) {
          int number = field.number();
          Domain domain = field.type().domain();
          var _ =
              rows.next()
                  .set("udt_catalog", session.database())
                  .set("udt_schema", catalog.schemaName(type.schema()))
                  .set("udt_name", type.name())
                  .set("attribute_name", field.name())
                  .set("ordinal_position", number)
                  .set("is_nullable", domain != null && domain.notNull() ? "NO" : "YES")
                  .set("dtd_identifier", Integer.toString(number))
                  .set("is_derived_reference_attribute", "NO");
          DeclaredType.of(field.type(), catalog).set(rows, "attribute_", session);
          PgCollations.describe(rows, field.type(), catalog, session);
          bounds(field.type(), field.modifier());
        }
      }
    }
  }

  private void domains() {
    for (SqlType type : InformationDomains.ALL) {
      Domain domain = Objects.requireNonNull(type.domain());
      var _ =
          rows.next()
              .qualified("domain", session, domain.schema(), domain.name())
              .set("domain_default", domain.defaultText())
              .set("dtd_identifier", "1");
      type(type.declaredAs(null));
      bounds(type, domain.modifier());
    }
    for (Descriptor descriptor : InformationVisibility.NAME.visibleObjects(catalog, session)) {
      if (descriptor instanceof DomainDescriptor domain) {
        SqlType type = catalog.type(domain.type()).collated(domain.collation());
        String text =
            DefaultValueDeparser.of(domain.defaultText(), type, session.searchPath(), catalog);
        var _ =
            rows.next()
                .set("domain_catalog", session.database())
                .set("domain_schema", catalog.schemaName(domain.schema()))
                .set("domain_name", domain.name())
                .set("domain_default", text)
                .set("dtd_identifier", "1");
        declared(catalog.type(domain.id()), domain.modifier());
      }
    }
  }

  private void column(
      String schema, String table, String name, int number, SqlType type, int modifier) {
    var _ =
        rows.next()
            .set("table_catalog", session.database())
            .set("table_schema", schema)
            .set("table_name", table)
            .set("column_name", name)
            .set("ordinal_position", number)
            .set("is_nullable", excludesNull(type) ? "NO" : "YES")
            .set("dtd_identifier", Integer.toString(number))
            .all("NO", "is_self_referencing", "is_identity", "identity_cycle", "is_updatable")
            .set("is_generated", "NEVER");
    Domain domain = type.domain();
    if (domain != null && domain.element() == null) {
      var _ =
          rows.set("domain_catalog", session.database())
              .set("domain_schema", domain.schema())
              .set("domain_name", domain.name());
    }
    declared(type, modifier);
  }

  /// Sets the columns that describe a type, or for a domain the type that it is directly over.
  private void declared(SqlType type, int modifier) {
    SqlType shown =
        catalog.find(type.declaredOid()) instanceof DomainDescriptor domain
            ? catalog.type(domain.type()).collated(type.collation())
            : type;
    type(shown);
    Domain base = shown.declaredOid() == type.declaredOid() ? null : shown.domain();
    if (base == null) {
      bounds(shown, modifier);
    } else if (base.element() == null) {
      var _ =
          rows.set("data_type", "USER-DEFINED")
              .set("udt_schema", base.schema())
              .set("udt_name", base.name());
    }
  }

  private static boolean excludesNull(SqlType type) {
    Domain domain = type.domain();
    return domain != null && domain.element() == null && domain.notNull();
  }

  private void type(SqlType type) {
    PgCollations.describe(rows, type, catalog, session);
    boolean own = type.oid() >= CatalogSnapshot.FIRST_USER_ID || Extension.has(type);
    Domain arrayOfDomain = DomainDescriptor.isArray(type.declaredOid()) ? type.domain() : null;
    String data = type.isArray() ? "ARRAY" : own ? "USER-DEFINED" : type.displayName();
    var _ =
        rows.set("data_type", data)
            .set("udt_catalog", session.database())
            .set(
                "udt_schema",
                arrayOfDomain == null
                    ? DdlDeparser.schemaOf(type, catalog)
                    : arrayOfDomain.schema())
            .set("udt_name", arrayOfDomain == null ? type.name() : arrayOfDomain.name());
  }

  /// Sets the length, precision and scale columns of a type.
  private void bounds(SqlType type, int modifier) {
    TypeLimits limits = new TypeLimits(type.oid(), modifier);
    var _ =
        rows.set("character_maximum_length", limits.characters())
            .set("character_octet_length", limits.octets())
            .set("numeric_precision", limits.precision())
            .set("numeric_precision_radix", limits.radix())
            .set("numeric_scale", limits.scale())
            .set("datetime_precision", limits.datetimePrecision())
            .set("interval_type", limits.intervalType());
  }

  private void column(TableDescriptor table, ColumnDescriptor column) {
    String schema = catalog.schemaName(table.schema());
    column(schema, table.name(), column.name(), column.id(), column.sqlType(), column.modifier());
    String text = DefaultValueDeparser.of(table, column, session.searchPath(), catalog);
    boolean stored = column.generated() == ColumnDescriptor.Generated.STORED;
    var _ =
        rows.set("is_nullable", column.notNull() || excludesNull(column.sqlType()) ? "NO" : "YES")
            .set("is_updatable", "YES")
            .set("column_default", column.identity() || stored ? null : text)
            .set("is_generated", stored ? "ALWAYS" : "NEVER")
            .set("generation_expression", stored ? text : null);
    if (column.identity()) {
      identity(table, column);
    }
  }

  private void identity(TableDescriptor table, ColumnDescriptor column) {
    boolean always = column.generated() == ColumnDescriptor.Generated.IDENTITY_ALWAYS;
    var _ =
        rows.set("is_identity", "YES").set("identity_generation", always ? "ALWAYS" : "BY DEFAULT");
    for (SequenceDescriptor sequence : catalog.sequencesOf(table.id())) {
      if (sequence.ownerColumn() == column.id()) {
        var _ =
            rows.set("identity_start", Long.toString(sequence.start()))
                .set("identity_increment", Long.toString(sequence.increment()))
                .set("identity_maximum", Long.toString(sequence.max()))
                .set("identity_minimum", Long.toString(sequence.min()))
                .set("identity_cycle", sequence.cycle() ? "YES" : "NO");
      }
    }
  }
}
