package io.halcyon.sql.pgcatalog.information;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint.ActionKind;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Deferrable;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.InformationVisibility;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.deparse.ConstraintDeparser;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.pgcatalog.deparse.ExpressionDeparser;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Produces the `information_schema` views of constraints. Stateless.
final class InformationConstraints {
  private final CatalogSnapshot catalog;
  private final SessionContext session;
  private final SystemRows rows;
  private final PrivilegeChecker user;

  private InformationConstraints(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    this.catalog = catalog;
    this.session = session;
    this.rows = rows;
    this.user = PrivilegeChecker.of(catalog, session);
  }

  /// Adds a view's rows for the constraints of one table.
  private interface TableRowSource {
    void fill(InformationConstraints all, TableDescriptor table);
  }

  static List<SystemTable> tables() {
    return List.of(
        byTable(
            "table_constraints",
            InformationVisibility.CONSTRAINTS,
            InformationConstraints::constraints),
        byTable(
            "key_column_usage", InformationVisibility.COLUMNS, InformationConstraints::keyColumns),
        table(
            "referential_constraints",
            InformationVisibility.CONSTRAINTS,
            InformationConstraints::references),
        table("constraint_column_usage", InformationConstraints::usedColumns),
        SystemTable.of(
            "information_schema.check_constraints",
            (catalog, session, rows) ->
                new InformationConstraints(catalog, session, rows).checks()),
        SystemTable.of(
            "information_schema.domain_constraints",
            (catalog, session, rows) ->
                new InformationConstraints(catalog, session, rows).ofDomains()),
        table("constraint_table_usage", InformationConstraints::usedTables));
  }

  /// Returns a view in which a constraint's rows name its own table.
  private static SystemTable byTable(
      String name, InformationVisibility visibility, TableRowSource ofTable) {
    return SystemTable.of(
        "information_schema." + name,
        (catalog, session, rows) -> {
          InformationConstraints all = new InformationConstraints(catalog, session, rows);
          for (Relation relation : rows.wantedRelations(catalog)) {
            if (relation instanceof TableDescriptor table
                && visibility.isVisibleTo(all.user, table.id())) {
              ofTable.fill(all, table);
            }
          }
        });
  }

  private static SystemTable table(
      String name, InformationVisibility visibility, TableRowSource ofTable) {
    return table(
        name,
        (all, table) -> {
          if (visibility.isVisibleTo(all.user, table.id())) {
            ofTable.fill(all, table);
          }
        });
  }

  private static SystemTable table(String name, TableRowSource ofTable) {
    return SystemTable.of(
        "information_schema." + name,
        (catalog, session, rows) -> {
          InformationConstraints all = new InformationConstraints(catalog, session, rows);
          for (Descriptor descriptor : catalog.all()) {
            if (descriptor instanceof TableDescriptor table) {
              ofTable.fill(all, table);
            }
          }
        });
  }

  /// Begins a row with the constraint's name.
  private SystemRows named(TableDescriptor table, String name) {
    return named(table.schema(), name);
  }

  private SystemRows named(int schema, String name) {
    return rows.next()
        .set("constraint_catalog", session.database())
        .set("constraint_schema", catalog.schemaName(schema))
        .set("constraint_name", name);
  }

  private SystemRows ofTable(TableDescriptor table) {
    return rows.set("table_catalog", session.database())
        .set("table_schema", catalog.schemaName(table.schema()))
        .set("table_name", table.name());
  }

  private void constraints(TableDescriptor table) {
    for (IndexDescriptor index : DdlDeparser.visibleIndexes(table)) {
      if (index.constraint() && index.unique()) {
        constraint(table, index.name(), index.primary() ? "PRIMARY KEY" : "UNIQUE");
        deferral(index);
        if (!index.primary()) {
          var _ = rows.set("nulls_distinct", index.nullsNotDistinct() ? "NO" : "YES");
        }
      }
    }
    for (ForeignKeyDescriptor key : table.foreignKeys()) {
      constraint(table, key.name(), "FOREIGN KEY");
      deferral(key);
    }
    table.checks().forEach(check -> constraint(table, check.name(), "CHECK"));
    for (ColumnDescriptor column : DdlDeparser.visibleColumns(table)) {
      if (column.notNull()) {
        constraint(table, notNull(table, column), "CHECK");
      }
    }
  }

  private void deferral(Deferrable constraint) {
    var _ =
        rows.set("is_deferrable", constraint.deferrable() ? "YES" : "NO")
            .set("initially_deferred", constraint.initiallyDeferred() ? "YES" : "NO");
  }

  /// Returns the name that PostgreSQL's view synthesizes for a `NOT NULL` constraint.
  private static String notNull(TableDescriptor table, ColumnDescriptor column) {
    return "%d_%d_%d_not_null".formatted(table.schema(), table.id(), column.id());
  }

  private void constraint(TableDescriptor table, String name, String type) {
    var _ = named(table, name);
    var _ =
        ofTable(table)
            .set("constraint_type", type)
            .all("NO", "is_deferrable", "initially_deferred")
            .set("enforced", "YES");
  }

  private void keyColumns(TableDescriptor table) {
    for (IndexDescriptor index : DdlDeparser.visibleIndexes(table)) {
      if (index.constraint() && index.unique()) {
        keyColumns(table, index.name(), index.writtenColumns(), null);
      }
    }
    for (ForeignKeyDescriptor key : table.foreignKeys()) {
      keyColumns(table, key.name(), key.columns(), key);
    }
  }

  private void keyColumns(
      TableDescriptor table,
      String name,
      List<Integer> columns,
      @Nullable ForeignKeyDescriptor key) {
    IndexDescriptor index =
        key == null ? null : catalog.table(key.table()).indexNumbered(key.index());
    for (int i = 0; i < columns.size(); i++) {
      if (!InformationVisibility.isColumnVisibleTo(user, table.id(), columns.get(i))) {
        continue;
      }
      var _ = named(table, name);
      var _ =
          ofTable(table)
              .set("column_name", table.columnById(columns.get(i)).name())
              .set("ordinal_position", i + 1);
      if (key != null && index != null) {
        int position = index.writtenColumns().indexOf(key.referenced().get(i)) + 1;
        var _ = rows.set("position_in_unique_constraint", position);
      }
    }
  }

  private void references(TableDescriptor table) {
    for (ForeignKeyDescriptor key : table.foreignKeys()) {
      TableDescriptor parent = catalog.table(key.table());
      IndexDescriptor index = parent.indexNumbered(key.index());
      var _ =
          named(table, key.name())
              .set("unique_constraint_catalog", session.database())
              .set("unique_constraint_schema", catalog.schemaName(parent.schema()))
              .set("unique_constraint_name", index == null ? null : index.name())
              .set("match_option", key.matchFull() ? "FULL" : "NONE")
              .set("update_rule", rule(key.onUpdate()))
              .set("delete_rule", rule(key.onDelete()));
    }
  }

  private static String rule(ActionKind action) {
    return action.name().replace('_', ' ');
  }

  private void usedTables(TableDescriptor table) {
    for (IndexDescriptor index : DdlDeparser.visibleIndexes(table)) {
      if (index.constraint() && index.unique() && user.owns(table.id())) {
        var _ = named(table, index.name());
        var _ = ofTable(table);
      }
    }
    for (ForeignKeyDescriptor key :
        Lists.filter(table.foreignKeys(), each -> user.owns(each.table()))) {
      var _ = named(table, key.name());
      var _ = ofTable(catalog.table(key.table()));
    }
  }

  private void usedColumns(TableDescriptor table) {
    for (IndexDescriptor index : DdlDeparser.visibleIndexes(table)) {
      if (index.constraint() && index.unique()) {
        usedColumns(table, index.name(), table, index.writtenColumns());
      }
    }
    for (ForeignKeyDescriptor key : table.foreignKeys()) {
      usedColumns(table, key.name(), catalog.table(key.table()), key.referenced());
    }
    for (CheckDescriptor check : table.checks()) {
      List<Integer> columns = check.columns();
      usedColumns(table, check.name(), table, columns == null ? List.of() : columns);
    }
  }

  private void usedColumns(
      TableDescriptor table, String name, TableDescriptor used, List<Integer> columns) {
    if (!user.owns(used.id())) {
      return;
    }
    for (int column : columns) {
      var _ = named(table, name);
      var _ = ofTable(used).set("column_name", used.columnById(column).name());
    }
  }

  private void checks() {
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof TableDescriptor table && user.owns(table.id())) {
        checks(table);
      }
      if (descriptor instanceof DomainDescriptor domain && user.owns(domain.id())) {
        for (CheckDescriptor check : domain.checks()) {
          var _ =
              named(domain.schema(), check.name())
                  .set(
                      "check_clause",
                      "(("
                          + ConstraintDeparser.domainCheck(
                              domain, check, session.searchPath(), catalog)
                          + "))");
        }
      }
    }
    // Partitions repeat the checks of their parent.
    rows.removeDuplicates();
  }

  private void ofDomains() {
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof DomainDescriptor domain
          && InformationVisibility.NAME.isVisibleTo(user, domain.id())) {
        for (CheckDescriptor check : domain.checks()) {
          var _ =
              named(domain.schema(), check.name())
                  .set("domain_catalog", session.database())
                  .set("domain_schema", catalog.schemaName(domain.schema()))
                  .set("domain_name", domain.name())
                  .all("NO", "is_deferrable", "initially_deferred");
        }
      }
    }
  }

  private void checks(TableDescriptor table) {
    for (CheckDescriptor check : table.checks()) {
      var _ =
          named(table, check.name())
              .set(
                  "check_clause",
                  "("
                      + ExpressionDeparser.deparseParenthesized(
                          check.condition(), table, session.searchPath(), catalog)
                      + ")");
    }
    for (ColumnDescriptor column : DdlDeparser.visibleColumns(table)) {
      if (column.notNull()) {
        var _ =
            named(table, notNull(table, column))
                .set("check_clause", column.name() + " IS NOT NULL");
      }
    }
  }
}
