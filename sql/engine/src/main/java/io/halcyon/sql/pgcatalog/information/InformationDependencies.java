package io.halcyon.sql.pgcatalog.information;

import static io.halcyon.sql.pgcatalog.ObjectClass.CONSTRAINT;
import static io.halcyon.sql.pgcatalog.ObjectClass.DEFAULT_VALUE;
import static io.halcyon.sql.pgcatalog.ObjectClass.FUNCTION;
import static io.halcyon.sql.pgcatalog.ObjectClass.RELATION;
import static io.halcyon.sql.pgcatalog.ObjectClass.RULE;
import static io.halcyon.sql.pgcatalog.schema.DependencyGraph.NORMAL;

import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.ObjectAddress;
import io.halcyon.sql.pgcatalog.ObjectClass;
import io.halcyon.sql.pgcatalog.ObjectDirectory;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.schema.DependencyGraph;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Produces the `information_schema` views that list an object's dependents. Only the object's
/// owner sees these rows. An instance serves one scan.
record InformationDependencies(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
  /// Adds the row for a dependency, if the view shows it.
  private interface Usage {
    void add(InformationDependencies view, ObjectAddress dependent, ObjectAddress used);
  }

  static List<SystemTable> tables() {
    return List.of(
        table("view_table_usage", RULE, RELATION, InformationDependencies::viewTable),
        table("view_column_usage", RULE, RELATION, InformationDependencies::viewColumn),
        table("view_routine_usage", RULE, FUNCTION, InformationDependencies::viewRoutine),
        table(
            "check_constraint_routine_usage",
            CONSTRAINT,
            FUNCTION,
            InformationDependencies::checkRoutine),
        table(
            "column_column_usage",
            DEFAULT_VALUE,
            RELATION,
            InformationDependencies::generatedColumn),
        table(
            "routine_sequence_usage",
            FUNCTION,
            RELATION,
            InformationDependencies::routineSequence));
  }

  private static SystemTable table(String name, ObjectClass from, ObjectClass to, Usage usage) {
    return SystemTable.of(
        "information_schema." + name,
        (catalog, session, rows) -> {
          PrivilegeChecker user = PrivilegeChecker.of(catalog, session);
          var view = new InformationDependencies(catalog, session, rows);
          for (DependencyGraph.Edge edge : DependencyGraph.of(catalog)) {
            ObjectAddress used = edge.referenced();
            if (edge.type().equals(NORMAL)
                && edge.dependent().kind() == from
                && used.kind() == to
                && user.owns((int) used.id())) {
              usage.add(view, edge.dependent(), used);
            }
          }
          rows.removeDuplicates();
        });
  }

  private ObjectDirectory.Entry entry(ObjectAddress object) {
    return ObjectDirectory.of(catalog).get(object);
  }

  private @Nullable String columnName(long relation, int column) {
    return ObjectDirectory.of(catalog).columns(relation).get(column);
  }

  private ObjectAddress parent(ObjectAddress part) {
    return RELATION.at(entry(part).parent());
  }

  /// Begins a row with the names of two objects, each under its column prefix.
  private SystemRows pair(String first, ObjectAddress one, String second, ObjectAddress other) {
    var _ = rows.next();
    var _ = name(first, one);
    return name(second, other);
  }

  /// Sets an object's name columns. Routines use their specific names.
  private SystemRows name(String prefix, ObjectAddress object) {
    String suffix = object.kind() == FUNCTION ? "_" + object.id() : "";
    return rows.qualified(prefix, session, entry(object).schema(), entry(object).name() + suffix);
  }

  /// The SQL standard has no materialized views.
  private boolean isStandard(ObjectAddress relation) {
    return List.of("table", "view").contains(entry(relation).noun());
  }

  private void viewTable(ObjectAddress rule, ObjectAddress table) {
    if (isStandard(parent(rule)) && isStandard(table)) {
      var _ = pair("view", parent(rule), "table", table);
    }
  }

  private void viewColumn(ObjectAddress rule, ObjectAddress column) {
    if (isStandard(parent(rule)) && isStandard(column) && column.column() != 0) {
      var _ =
          pair("view", parent(rule), "table", column)
              .set("column_name", columnName(column.id(), column.column()));
    }
  }

  private void viewRoutine(ObjectAddress rule, ObjectAddress routine) {
    if (isStandard(parent(rule))) {
      var _ = pair("table", parent(rule), "specific", routine);
    }
  }

  private void checkRoutine(ObjectAddress constraint, ObjectAddress routine) {
    var _ = pair("constraint", constraint, "specific", routine);
  }

  private void generatedColumn(ObjectAddress expression, ObjectAddress column) {
    if (column.column() != 0) {
      var _ = rows.next();
      var _ =
          name("table", column)
              .set("column_name", columnName(column.id(), column.column()))
              .set(
                  "dependent_column",
                  columnName(column.id(), Integer.parseInt(entry(expression).name())));
    }
  }

  private void routineSequence(ObjectAddress routine, ObjectAddress sequence) {
    if (entry(sequence).noun().equals("sequence")) {
      var _ =
          pair("specific", routine, "sequence", sequence)
              .qualified("routine", session, entry(routine).schema(), entry(routine).name());
    }
  }
}
