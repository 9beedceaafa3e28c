package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.IndexElement;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bind.ChangeBinder.Aim;
import io.halcyon.sql.bound.BoundChange;
import io.halcyon.sql.bound.BoundChange.Target;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Policies.Command;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.Repeatable;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds `INSERT`.
final class InsertBinder {
  private final ChangeBinder changes;
  private final QueryBinder queries;

  InsertBinder(ChangeBinder changes, QueryBinder queries) {
    this.changes = changes;
    this.queries = queries;
  }

  BoundChange bind(DataStatement.Insert insert) {
    Aim aim = changes.aim(insert.table(), Command.INSERT);
    Target target = aim.target();
    InsertedColumns ordinals =
        InsertedColumns.of(InsertedParts.wholes(insert.columns()), aim.named());
    BoundQuery source = source(insert, aim, ordinals);
    if (source.columns().size() > ordinals.size()) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR, "INSERT has more expressions than target columns", insert.at());
    }
    if (source.columns().size() < ordinals.size() && !insert.columns().isEmpty()) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "INSERT has more target columns than expressions",
          insert.columns().get(source.columns().size()).at());
    }
    List<@Nullable BoundExpression> values = values(insert, aim, ordinals, source);
    aim.named().reportWrites(Command.INSERT, ordinals.places().subList(0, source.columns().size()));
    if (isPlain(insert.source())
        && !InsertedParts.areIn(insert)
        && source instanceof BoundQuery.Rows one
        && one.rows().size() == 1) {
      List<@Nullable BoundExpression> ordered = new ArrayList<>(values);
      source = inColumnOrder(one, ordered);
      values = Collections.unmodifiableList(ordered);
    }
    BoundChange.Conflict conflict =
        insert.onConflict() == null ? null : conflict(insert, insert.onConflict(), aim);
    BoundChange.Returning returning = changes.returning(insert.returning(), scope(insert, aim));
    boolean reads =
        (conflict != null && (!conflict.elements().isEmpty() || conflict.constraint() != null))
            || PolicyBinder.lookAt(returning.expressions(), target.stored().columns().size());
    boolean updates = conflict != null && conflict.update() != null;
    return new BoundChange.Insert(
        changes.policies(aim).inserting(target, updates, reads),
        source,
        values,
        conflict,
        returning,
        reads);
  }

  /// A single row of `VALUES` and the defaults beside it are evaluated together, in the order of
  /// the table's columns: `currval` there sees the row's own serial value. Where that matters,
  /// moves the row's volatile cells among the values.
  ///
  /// @return the row without them
  private static BoundQuery inColumnOrder(
      BoundQuery.Rows row, List<@Nullable BoundExpression> values) {
    if (!VolatileCalls.in(row).and(values).shareState(_ -> true)) {
      return row;
    }
    List<BoundExpression> cells = new ArrayList<>(row.rows().getFirst());
    for (int ordinal = 0; ordinal < values.size(); ordinal++) {
      if (values.get(ordinal) instanceof BoundExpression.Column column) {
        BoundExpression cell = cells.get(column.index());
        if (!Repeatable.is(cell) && !BoundTrees.has(cell, BoundExpression.Subquery.class)) {
          values.set(ordinal, cell);
          cells.set(column.index(), new BoundExpression.Constant(cell.at(), cell.type(), -1, null));
        }
      }
    }
    return new BoundQuery.Rows(row.columns(), List.of(cells));
  }

  private static Scope scope(DataStatement.Insert insert, Aim aim) {
    Scope scope = new Scope(null);
    aim.named().addTo(scope, insert.alias(), aim.target().stored());
    return scope;
  }

  private BoundQuery source(DataStatement.Insert insert, Aim aim, InsertedColumns ordinals) {
    Query query = insert.source();
    if (query == null) {
      return new BoundQuery.SingleRow();
    }
    if (InsertedParts.areIn(insert)) {
      PartAssignment parts = changes.parts(new Scope(null), Clause.VALUES);
      return new InsertedParts(insert.columns(), aim.named(), parts).assembled(query, queries);
    }
    return isPlain(query)
        ? rows((Query.Values) query.body(), insert, aim, ordinals)
        : queries.typed(
            query,
            null,
            (column, unknown) ->
                column < ordinals.size()
                    ? changes.assigned(unknown, aim, ordinals.get(column))
                    : changes.text(unknown));
  }

  /// Binds `VALUES` whose cells are brought to the columns' types one by one, and may be `DEFAULT`.
  private BoundQuery rows(
      Query.Values values, DataStatement.Insert insert, Aim aim, InsertedColumns ordinals) {
    ExpressionBinder expressions =
        changes.expressions(
            new Scope(null), values.rows().size() == 1 ? Clause.SINGLE_ROW : Clause.VALUES);
    List<List<Expression>> written = expressions.spread(values);
    int width = written.getFirst().size();
    if (width > ordinals.size()) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "INSERT has more expressions than target columns",
          written.getFirst().get(ordinals.size()).at());
    }
    List<OutputColumn> columns = new ArrayList<>();
    for (int i = 0; i < width; i++) {
      RelationDescriptor.Column column = aim.named().column(ordinals.get(i));
      columns.add(new OutputColumn(column.name(), column.type(), column.modifier()));
    }
    List<List<BoundExpression>> rows = new ArrayList<>();
    for (List<Expression> row : written) {
      if (row.size() != width) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR, "VALUES lists must all be the same length", row.getFirst().at());
      }
      List<BoundExpression> cells = new ArrayList<>(width);
      for (int i = 0; i < width; i++) {
        int ordinal = ordinals.get(i);
        BoundExpression cell = cell(row.get(i), expressions, insert.overriding(), aim, ordinal);
        boolean overridden =
            insert.overriding() == DataStatement.Overriding.USER
                && aim.target().kinds().get(ordinal).isIdentity();
        // The column takes its default in any case. PostgreSQL evaluates the unused expressions
        // only in a list of several rows.
        boolean unused =
            overridden && (written.size() == 1 || row.get(i) instanceof Expression.Default);
        cells.add(
            unused && !SetCalls.occurIn(cell)
                ? new BoundExpression.Constant(cell.at(), cell.type(), -1, null)
                : cell);
      }
      rows.add(cells);
    }
    return Lists.any(rows.getFirst(), SetCalls::occurIn)
        ? new SetCalls(new BoundQuery.SingleRow()).project(List.copyOf(columns), rows.getFirst())
        : new BoundQuery.Rows(List.copyOf(columns), rows);
  }

  private BoundExpression cell(
      Expression cell,
      ExpressionBinder expressions,
      DataStatement.Overriding overriding,
      Aim aim,
      int ordinal) {
    Target target = aim.target();
    if (cell instanceof Expression.Default) {
      boolean generated = target.kinds().get(ordinal) == Target.Kind.GENERATED;
      return ChangeBinder.orNull(
          generated ? null : target.defaults().get(ordinal), target, ordinal, cell.at());
    }
    requireAllowed(overriding, target, ordinal, cell.at());
    return changes.assigned(expressions.bind(cell), aim, ordinal);
  }

  /// Refuses a value for a column that the system gives one.
  private static void requireAllowed(
      DataStatement.Overriding overriding, Target target, int ordinal, Position at) {
    Target.Kind kind = target.kinds().get(ordinal);
    boolean identity = kind == Target.Kind.IDENTITY_ALWAYS;
    if (kind.takesValues() || (identity && overriding != DataStatement.Overriding.NONE)) {
      return;
    }
    String name = target.relation().columns().get(ordinal).name();
    SqlError error =
        new SqlError(
                SqlState.GENERATED_ALWAYS,
                "cannot insert a non-DEFAULT value into column \"%s\"".formatted(name),
                at)
            .withDetail(kind.detail(name));
    throw identity ? error.withHint("Use OVERRIDING SYSTEM VALUE to override.") : error;
  }

  /// Binds the values of an `INSERT` within a `MERGE`.
  ///
  /// @param scope what they may look at
  /// @return what each column of the table is given; null for what the system makes
  List<@Nullable BoundExpression> values(DataStatement.MergeInsert insert, Aim aim, Scope scope) {
    Target target = aim.target();
    InsertedColumns named = InsertedColumns.of(insert.columns(), aim.named());
    List<Integer> ordinals = named.first(named.size());
    List<Expression> given = insert.values();
    if (given.size() > ordinals.size()) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "INSERT has more expressions than target columns",
          given.get(ordinals.size()).at());
    }
    if (given.size() < ordinals.size() && !insert.columns().isEmpty()) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "INSERT has more target columns than expressions",
          insert.columns().get(given.size()).at());
    }
    aim.named().reportWrites(Command.INSERT, named.places().subList(0, given.size()));
    ExpressionBinder expressions = changes.expressions(scope, Clause.VALUES);
    boolean user = insert.overriding() == DataStatement.Overriding.USER;
    List<@Nullable BoundExpression> values = new ArrayList<>();
    for (int ordinal = 0; ordinal < target.relation().columns().size(); ordinal++) {
      int at = ordinals.indexOf(ordinal);
      Target.Kind kind = target.kinds().get(ordinal);
      BoundExpression value =
          at >= 0 && at < given.size()
              ? cell(given.get(at), expressions, insert.overriding(), aim, ordinal)
              : target.defaults().get(ordinal);
      if (user && kind.isIdentity()) {
        value = target.defaults().get(ordinal);
      }
      values.add(kind == Target.Kind.GENERATED ? null : value);
    }
    return Collections.unmodifiableList(values);
  }

  private List<@Nullable BoundExpression> values(
      DataStatement.Insert insert, Aim aim, InsertedColumns named, BoundQuery source) {
    Target target = aim.target();
    List<Integer> ordinals = named.first(source.columns().size());
    int width = target.relation().columns().size();
    List<@Nullable BoundExpression> values = new ArrayList<>(width);
    boolean user = insert.overriding() == DataStatement.Overriding.USER;
    boolean bound = isPlain(insert.source()) && !InsertedParts.areIn(insert);
    for (int ordinal = 0; ordinal < width; ordinal++) {
      int at = ordinals.indexOf(ordinal);
      boolean given = at >= 0;
      if (user && target.kinds().get(ordinal).isIdentity()) {
        given = false;
      }
      if (target.kinds().get(ordinal) == Target.Kind.GENERATED) {
        if (given && !bound) {
          requireAllowed(insert.overriding(), target, ordinal, insert.at());
        }
        values.add(null);
      } else if (given) {
        OutputColumn column = source.columns().get(at);
        BoundExpression value =
            new BoundExpression.Column(
                insert.at(), column.type(), column.modifier(), 0, at, "", column.name());
        if (!bound) {
          requireAllowed(insert.overriding(), target, ordinal, insert.at());
          value = changes.assigned(value, aim, ordinal);
        }
        values.add(value);
      } else {
        values.add(target.defaults().get(ordinal));
      }
    }
    return Collections.unmodifiableList(values);
  }

  private BoundChange.Conflict conflict(
      DataStatement.Insert insert, DataStatement.OnConflict conflict, Aim aim) {
    if (aim.target().isView()
        && (!conflict.elements().isEmpty() || conflict.constraint() != null)) {
      throw new SqlError(
          SqlState.INVALID_COLUMN_REFERENCE,
          "there is no unique or exclusion constraint matching the ON CONFLICT specification");
    }
    Scope own = new Scope(null);
    // The index's own expressions have the table's name.
    aim.named().addTo(own, null, aim.target().relation());
    if (insert.alias() != null && !own.hasSource(insert.alias())) {
      own.alias(insert.alias());
    }
    ExpressionBinder ofTable = changes.expressions(own, Clause.WHERE);
    List<BoundExpression> elements = new ArrayList<>();
    for (IndexElement element : conflict.elements()) {
      elements.add(ofTable.bind(element.collated()));
    }
    Expression elementsWhere = conflict.elementsWhere();
    BoundChange.ConflictUpdate update = null;
    if (!conflict.assignments().isEmpty()) {
      if (conflict.elements().isEmpty() && conflict.constraint() == null) {
        throw new SqlError(
                SqlState.SYNTAX_ERROR,
                "ON CONFLICT DO UPDATE requires inference specification or constraint name",
                conflict.at())
            .withHint("For example, ON CONFLICT (column_name).");
      }
      update = update(insert, conflict, aim);
    }
    return new BoundChange.Conflict(
        conflict.at(),
        List.copyOf(elements),
        elementsWhere == null ? null : ofTable.condition(elementsWhere, "WHERE"),
        conflict.constraint(),
        update);
  }

  private BoundChange.ConflictUpdate update(
      DataStatement.Insert insert, DataStatement.OnConflict conflict, Aim aim) {
    Scope scope = scope(insert, aim);
    aim.named().addTo(scope, "excluded", aim.target().relation());
    Expression where = conflict.where();
    return new BoundChange.ConflictUpdate(
        changes.assignments(conflict.assignments(), aim, scope, 0),
        where == null ? null : changes.expressions(scope, Clause.WHERE).condition(where, "WHERE"));
  }

  /// Returns whether a source is a list of rows whose values are bound for their columns.
  static boolean isPlain(@Nullable Query query) {
    return query != null
        && query.body() instanceof Query.Values
        && query.with() == null
        && query.orderBy().isEmpty()
        && query.limit() == null;
  }
}
