package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.TableStatement.CheckOption;
import io.halcyon.sql.bound.BoundDml.Target;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.ColumnUse;
import io.halcyon.sql.bound.Policies.Command;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.RowChecks;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The relation that a DML statement names: a table, or an updatable view of one table. Its columns
/// are expressions over the table's columns, so the statement is bound against the table
/// (docs/internals/catalog-and-ddl.md#views). Immutable.
///
/// @param columns the expressions for the columns of `named`; null if `named` is the table
/// @param views the views between the statement and the table, outermost first
/// @param catalog is notified of the columns that are used
record TargetRelation(
    RelationDescriptor named,
    RelationDescriptor table,
    @Nullable List<BoundExpression> columns,
    List<View> views,
    Catalog catalog) {
  /// @param columns expressions over the table's columns
  /// @param condition a predicate over the table's columns; null if the view shows all rows
  record View(
      RelationDescriptor relation,
      List<BoundExpression> columns,
      @Nullable BoundExpression condition,
      boolean barrier,
      CheckOption check) {}

  static TargetRelation of(RelationDescriptor table, Catalog catalog) {
    return new TargetRelation(table, table, null, List.of(), catalog);
  }

  /// Returns this relation as seen through one more view.
  TargetRelation throughView(View view) {
    return new TargetRelation(
        view.relation(),
        table,
        view.columns(),
        Stream.concat(Stream.of(view), views.stream()).toList(),
        catalog);
  }

  /// Returns the id of the view that references the table directly; 0 if the statement does.
  long innermostViewId() {
    return views.isEmpty() ? 0 : views.getLast().relation().id();
  }

  /// Makes the relation's columns visible in a scope.
  ///
  /// @param rows the columns that are appended to the scope: the table's, and any unnamed ones
  void addTo(Scope scope, @Nullable String alias, RelationDescriptor rows) {
    String name = alias == null ? named.name() : alias;
    String schema = alias == null ? named.schema() : null;
    if (columns == null) {
      scope.addTable(name, schema, rows.outputs(), table.definition() == null ? table.id() : 0);
    } else {
      scope.addComputed(name, schema, named.outputs(), columns, rows.columns().size());
    }
    if (columns == null && rows.columns().size() > table.columns().size()) {
      scope.storedValuesOf(table);
    }
    scope.typeRows(named.row());
    scope.reportReads(
        catalog.references().columnsOf(named, catalog.columnUse(named, 0, Command.SELECT)));
  }

  /// Reports writes to the columns at the given positions, for each view and for the table.
  void reportWrites(Command command, List<Integer> places) {
    places.forEach(catalog.columnUse(named, 0, command)::add);
    if (views.isEmpty()) {
      return;
    }
    List<Integer> ordinals =
        Lists.map(
            places, place -> ordinal(place, command == Command.INSERT ? "insert into" : "update"));
    for (int i = 1; i < views.size(); i++) {
      View view = views.get(i);
      ColumnUse use = catalog.columnUse(view.relation(), views.get(i - 1).relation().id(), command);
      for (int place = 0; place < view.columns().size(); place++) {
        if (view.columns().get(place) instanceof BoundExpression.Column column
            && ordinals.contains(column.index())) {
          use.add(place);
        }
      }
    }
    ordinals.forEach(catalog.columnUse(table, innermostViewId(), command)::add);
  }

  /// Filters the table's rows down to those that the views show.
  BoundQuery applyViewFilters(BoundQuery all) {
    BoundQuery rows = all;
    for (View view : views.reversed()) {
      if (view.condition() != null) {
        rows = new BoundQuery.Filter(rows, ConditionOrder.cheapFirst(view.condition()));
      }
      if (view.barrier() && rows instanceof BoundQuery.Filter) {
        rows = new BoundQuery.Barrier(rows);
      }
    }
    return rows;
  }

  /// Returns the checks that the views show a row which `ON CONFLICT` has found through an index.
  /// The innermost view comes first, so that no condition sees a row that is hidden from its view.
  List<RowChecks.Check> conflictChecks() {
    List<RowChecks.Check> checks = new ArrayList<>();
    for (View view : views.reversed()) {
      if (view.condition() != null) {
        checks.add(
            new RowChecks.Check(
                ConditionOrder.cheapFirst(view.condition()),
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "conflicting row is not visible through view \"%s\""
                    .formatted(view.relation().name())));
      }
    }
    return checks;
  }

  /// Returns the views that the statement writes through, with their check options.
  List<Target.View> targetViews() {
    List<Target.View> passed = new ArrayList<>();
    boolean cascades = false;
    for (View view : views) {
      boolean checks = cascades || view.check() != CheckOption.NONE;
      cascades |= view.check() == CheckOption.CASCADED;
      passed.add(new Target.View(view.relation(), checks ? view.condition() : null));
    }
    return List.copyOf(passed);
  }

  /// Returns the positions of the columns that map directly to table columns.
  BitSet updatableColumns() {
    BitSet plain = new BitSet();
    for (int i = 0; i < named.columns().size(); i++) {
      plain.set(i, columns == null || columns.get(i) instanceof BoundExpression.Column);
    }
    return plain;
  }

  /// Returns the position of a column in the named relation.
  int position(DataStatement.Target column) {
    List<RelationDescriptor.Column> all = named.columns();
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).name().equals(column.column()) && !all.get(i).hidden()) {
        catalog.references().resolvingColumns(column.at());
        catalog.references().columnsOf(named, ColumnUse.UNCHECKED).add(i);
        ExplicitForms forms = ExplicitForms.of(catalog.references());
        if (forms != null) {
          forms.onTarget(column, named, i);
        }
        return i;
      }
    }
    throw new SqlError(
        SqlState.UNDEFINED_COLUMN,
        "column \"%s\" of relation \"%s\" does not exist".formatted(column.column(), named.name()),
        column.at());
  }

  /// Returns the ordinal of the table column behind the column at a position.
  ///
  /// @param verb the operation, for the error message
  int ordinal(int place, String verb) {
    if (columns == null) {
      return place;
    }
    if (columns.get(place) instanceof BoundExpression.Column column) {
      return column.index();
    }
    throw new SqlError(
            SqlState.FEATURE_NOT_SUPPORTED,
            "cannot %s column \"%s\" of view \"%s\""
                .formatted(verb, named.columns().get(place).name(), named.name()))
        .withDetail("View columns that are not columns of their base relation are not updatable.");
  }

  /// Returns a table column as the named relation exposes it.
  RelationDescriptor.Column column(int ordinal) {
    for (int i = 0; columns != null && i < columns.size(); i++) {
      if (columns.get(i) instanceof BoundExpression.Column column && column.index() == ordinal) {
        return named.columns().get(i);
      }
    }
    return table.columns().get(ordinal);
  }

  /// Returns the error for a table column that is assigned twice.
  SqlError assignedTwice(int ordinal) {
    return new SqlError(
        SqlState.SYNTAX_ERROR,
        "multiple assignments to same column \"%s\""
            .formatted(table.columns().get(ordinal).name()));
  }
}
