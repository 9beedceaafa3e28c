package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Accessor;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.ContextValue;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Cast;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.text.scalar.NumericText;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.InformationDomains;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.BitString;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds expressions of one clause of one query (PostgreSQL's manual, 4.2). Owned by the binding of
/// one statement.
final class ExpressionBinder {
  private final BindContext context;
  private final Scope scope;
  private final Clause clause;
  private final QueryBinder queries;
  private final CallBinder calls;
  private final PredicateBinder predicates;
  private final ValueBinder values;
  private final AggregateBinder aggregates;
  private final @Nullable WindowBinder windows;
  private int callDepth;

  ExpressionBinder(BindContext context, Scope scope, Clause clause, QueryBinder queries) {
    this(context, scope, clause, queries, null);
  }

  /// @param windows the windows of the `SELECT`; null where window functions are not allowed
  ExpressionBinder(
      BindContext context,
      Scope scope,
      Clause clause,
      QueryBinder queries,
      @Nullable WindowBinder windows) {
    this.windows = windows;
    this.context = context;
    this.scope = scope;
    this.clause = clause;
    this.queries = queries;
    this.calls = new CallBinder(this, context);
    this.predicates = new PredicateBinder(this, context);
    this.values = new ValueBinder(this, context);
    this.aggregates = new AggregateBinder(this, context);
  }

  Clause clause() {
    return clause;
  }

  /// Returns the windows of the query.
  ///
  /// @param at the position of the window function call
  /// @throws SqlError if window functions are not allowed in this clause
  WindowBinder windows(Position at) {
    WindowBinder allowed = windows;
    if (allowed == null) {
      throw new SqlError(
          SqlState.WINDOWING_ERROR,
          "window functions are not allowed in " + clause.wordsForWindows(),
          at);
    }
    return allowed;
  }

  AggregateBinder aggregates() {
    return aggregates;
  }

  CallBinder calls() {
    return calls;
  }

  /// Returns a binder with the same scope for another clause.
  ExpressionBinder in(Clause other) {
    return new ExpressionBinder(context, scope, other, queries);
  }

  void enterCall() {
    callDepth++;
  }

  void leaveCall() {
    callDepth--;
  }

  /// Checks that a set-returning function is allowed here.
  void requireSetAllowed(Position at) {
    boolean outermost = clause == Clause.FROM_FUNCTION && callDepth == 0;
    if (outermost || clause.allowsSets()) {
      return;
    }
    if (clause == Clause.FROM_FUNCTION) {
      throw SqlError.unsupported("a set-returning function within another one", at);
    }
    throw new SqlError(
        SqlState.FEATURE_NOT_SUPPORTED,
        "set-returning functions are not allowed in " + clause.words(),
        at);
  }

  List<BoundExpression> bindAll(List<? extends Expression> expressions) {
    List<BoundExpression> bound = new ArrayList<>(expressions.size());
    for (Expression expression : expressions) {
      bound.add(bind(expression));
    }
    return List.copyOf(bound);
  }

  /// Binds the fields of a row, expanding `item.*` and `(row).*`.
  List<BoundExpression> bindFields(List<Expression> fields) {
    List<BoundExpression> bound = new ArrayList<>(fields.size());
    for (Expression field : fields) {
      List<Scope.Named> columns = expanded(field);
      if (columns == null) {
        bound.add(bind(field));
      } else {
        columns.forEach(column -> bound.add(column.expression()));
      }
      Limits.requireRow(bound.size(), field.at());
    }
    return bound;
  }

  /// Returns the columns of `*`, `item.*`, `variable.*` or `(row).*`. Returns null for any other
  /// expression, and if no item or variable has the name.
  @Nullable List<Scope.Named> expanded(Expression written) {
    ExplicitForms forms = context.explicitForms();
    BoundExpression row;
    if (written instanceof Expression.ColumnRef reference && reference.star()) {
      context.references.resolvingColumns(reference.at());
      List<Scope.Named> columns = scope.star(reference.parts(), reference.at());
      if (columns != null) {
        for (Scope.Named column : columns) {
          context.references.node(column.expression(), reference.at());
        }
        if (forms != null) {
          forms.onStar(reference, columns);
        }
        return columns;
      }
      row = context.variable(reference.parts(), true, reference.at());
    } else {
      Expression starred = RowFields.starred(written);
      row = starred == null ? null : bind(starred);
    }
    if (row == null) {
      return null;
    }
    List<Scope.Named> fields = RowFields.all(row);
    for (int i = 0; i < fields.size(); i++) {
      context.references.field(row.type(), i, written.at());
    }
    if (forms != null) {
      forms.onFields(written, row.type(), fields);
    }
    return fields;
  }

  BoundExpression bind(Expression expression) {
    context.expansion.countAllocated(1, expression.at());
    BoundExpression result =
        switch (expression) {
          case Expression.Constant constant -> constant(constant);
          case Expression.Operation operation -> operation(operation);
          case Expression.Predicate predicate -> predicates.bind(predicate);
          case Expression.Term term -> {
            BoundExpression bound = term(term);
            context.references.node(bound, term.at());
            yield context.coercion.collations.orDefault(bound);
          }
        };
    context.systemColumns.requireUseAsVersion(result);
    return result;
  }

  /// Binds a single-column subquery as an array of its values.
  BoundExpression arrayOfRows(Query query, Position at) {
    return scope.within(clause, () -> queries.array(query, scope, true, at));
  }

  BoundQuery rows(Query query) {
    return scope.within(clause, () -> queries.subquery(query, scope));
  }

  /// Returns the clause that contains this expression in the query `levels` levels up.
  Clause clauseAt(int levels) {
    return levels == 0 ? clause : scope.clauseAt(levels);
  }

  /// Binds a subscript of an array.
  BoundExpression index(Expression expression) {
    return values.index(expression);
  }

  /// Binds an expression that must be boolean.
  BoundExpression condition(Expression expression, String construct) {
    return context.coercion.condition(bind(expression), construct);
  }

  private BoundExpression constant(Expression.Constant constant) {
    return switch (constant) {
      case Expression.Null(Position at) ->
          new BoundExpression.Constant(at, Types.UNKNOWN, -1, null);
      case Expression.BooleanLiteral(Position at, boolean value) ->
          new BoundExpression.Constant(at, Types.BOOL, -1, value);
      case Expression.IntegerLiteral(Position at, int value) ->
          new BoundExpression.Constant(at, Types.INT4, -1, value);
      case Expression.NumericLiteral(Position at, String text) -> number(at, text);
      case Expression.StringLiteral(Position at, String value) ->
          new BoundExpression.Constant(at, Types.UNKNOWN, -1, value);
      case Expression.BitLiteral(Position at, String digits, boolean hex) ->
          new BoundExpression.Constant(at, Types.BIT, -1, new BitString(bits(at, digits, hex)));
      case Expression.TypedLiteral literal when IdName.is(literal.type().name().last()) ->
          context.ids.literal(IdName.required(literal.type().name().last()), literal);
      case Expression.TypedLiteral(Position at, var type, Position valueAt, String value) -> {
        BoundExpression literal = new BoundExpression.Constant(valueAt, Types.UNKNOWN, -1, value);
        yield cast(literal, context.types.bindForCast(type), at);
      }
    };
  }

  /// Binds a numeric literal that does not fit an `int`. The parser has folded the sign into the
  /// text.
  private static BoundExpression number(Position at, String text) {
    String digits = text.startsWith("-") ? text.substring(1) : text;
    if (digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
      BigInteger value = new BigInteger(text);
      if (value.bitLength() < Integer.SIZE) {
        return new BoundExpression.Constant(at, Types.INT4, -1, value.intValue());
      }
      if (value.bitLength() < Long.SIZE) {
        return new BoundExpression.Constant(at, Types.INT8, -1, value.longValue());
      }
    }
    return new BoundExpression.Constant(at, Types.NUMERIC, -1, NumericText.read(text));
  }

  private static String bits(Position at, String digits, boolean hex) {
    StringBuilder bits = new StringBuilder();
    for (int i = 0; i < digits.length(); i++) {
      char c = digits.charAt(i);
      int value = Character.digit(c, hex ? 16 : 2);
      if (value < 0) {
        throw new SqlError(
            SqlState.INVALID_TEXT_REPRESENTATION,
            "\"%c\" is not a valid %s digit".formatted(c, hex ? "hexadecimal" : "binary"),
            at);
      }
      String written = Integer.toBinaryString(value);
      bits.append(hex ? "0".repeat(4 - written.length()) : "").append(written);
    }
    return bits.toString();
  }

  private BoundExpression operation(Expression.Operation operation) {
    return switch (operation) {
      case Expression.Indirection indirection -> values.indirection(indirection);
      case Expression.Unary(Position at, var operator, Expression operand) ->
          context.operators.call(operator, null, bind(operand), at);
      case Expression.Binary binary -> new OperatorChain(context, this, predicates).bind(binary);
      case Expression.And(Position at, List<Expression> operands) ->
          new BoundExpression.And(at, conditions(operands, "AND"));
      case Expression.Or(Position at, List<Expression> operands) ->
          new BoundExpression.Or(at, conditions(operands, "OR"));
      case Expression.Not(Position at, Expression operand) ->
          new BoundExpression.Not(at, condition(operand, "NOT"));
      case Expression.Collate collate -> values.collate(collate);
      case Expression.AtTimeZone(Position at, Expression operand, Expression zone) -> {
        BoundExpression value = bind(operand);
        yield calls.builtIn("timezone", List.of(bind(zone), value), at);
      }
      case Expression.Overlaps(Position at, Expression.Row left, Expression.Row right) -> {
        List<BoundExpression> ends = new ArrayList<>(bindAll(left.fields()));
        ends.addAll(bindAll(right.fields()));
        yield calls.builtIn("overlaps", ends, at);
      }
    };
  }

  private List<BoundExpression> conditions(List<Expression> operands, String construct) {
    List<BoundExpression> conditions = new ArrayList<>(operands.size());
    for (Expression operand : operands) {
      conditions.add(condition(operand, construct));
    }
    return List.copyOf(conditions);
  }

  /// Returns the rows of `VALUES` with each `row.*` expanded into its fields.
  List<List<Expression>> spread(Query.Values values) {
    return values.rows().stream().map(this::spread).toList();
  }

  private List<Expression> spread(List<Expression> row) {
    List<Expression> cells = new ArrayList<>(row.size());
    for (Expression cell : row) {
      Expression starred = RowFields.starred(cell);
      if (starred != null) {
        if (context.explicitForms() != null) {
          var _ = expanded(cell);
        }
        for (Scope.Named field : RowFields.all(bind(starred))) {
          cells.add(
              new Expression.Indirection(
                  cell.at(), starred, List.of(new Accessor.Field(field.name()))));
        }
      } else {
        cells.add(cell);
      }
    }
    return cells;
  }

  private BoundExpression term(Expression.Term term) {
    return switch (term) {
      case Expression.Parameter(Position at, int number) -> context.parameter(number, at);
      case Expression.ColumnRef column -> column(column);
      case Expression.ScalarQuery(Position at, var query) ->
          scope.within(clause, () -> queries.scalar(query, scope, at));
      case Expression.ArrayQuery(Position at, var query) ->
          scope.within(clause, () -> queries.array(query, scope, false, at));
      case Expression.ArrayConstructor array -> values.array(array, null);
      case Expression.Row row -> values.row(row);
      case Expression.Case expression -> values.caseOf(expression);
      case Expression.Cast(Position at, Expression operand, var type) -> {
        TypeBinder.Typed target = context.types.bindForCast(type);
        yield cast(values.operandOfCast(operand, target.type().declaredAs(null)), target, at);
      }
      case Expression.Default(Position at) ->
          throw new SqlError(SqlState.SYNTAX_ERROR, "DEFAULT is not allowed in this context", at);
      case Expression.NamedArgument argument ->
          throw new SqlError(
              SqlState.SYNTAX_ERROR, "named arguments are only allowed in calls", argument.at());
      case Expression.CurrentOf current ->
          throw SqlError.unsupported("WHERE CURRENT OF", current.at());
      case Expression.SpecialCall call -> values.special(call);
      case Expression.ContextValue value -> contextValue(value);
      case Expression.Call call when IdName.is(call.function().last(), IdName.Kind.CONSTRUCTOR) ->
          bind(context.ids.row(IdName.required(call.function().last()), call));
      case Expression.Call call -> calls.bind(call);
    };
  }

  BoundExpression exists(io.halcyon.sql.ast.Query query, Position at) {
    return scope.within(clause, () -> queries.exists(query, scope, at));
  }

  private BoundExpression cast(BoundExpression operand, TypeBinder.Typed target, Position at) {
    @Nullable BoundExpression converted =
        context.coercion.toDeclared(
            operand, target.type(), target.modifier(), Cast.Context.EXPLICIT, at);
    if (converted == null) {
      throw new SqlError(
          SqlState.CANNOT_COERCE,
          "cannot cast type %s to %s".formatted(operand.type(), target.type()),
          at);
    }
    Domain domain = target.type().domain();
    return domain != null && domain.schema().equals(InformationDomains.SCHEMA)
        ? new BoundExpression.Relabel(
            at, converted.type().declaredAs(null), target.modifier(), converted)
        : converted;
  }

  private BoundExpression column(Expression.ColumnRef reference) {
    List<String> parts = reference.parts();
    Position at = reference.at();

    if (!parts.isEmpty() && parts.getFirst().equals(IdName.OWNER)) {
      return ofOwner(reference);
    }
    if (!parts.isEmpty() && IdName.is(parts.getLast())) {
      return column(context.ids.named(reference));
    }
    ExplicitForms forms = context.explicitForms();
    context.references.resolvingColumns(at);
    if (reference.star() && parts.size() == 2 && scope.star(parts, at) != null) {
      var unqualified = new Expression.ColumnRef(at, List.of(parts.getLast()), true);
      if (forms != null) {
        forms.replace(reference, unqualified);
      }
      return column(unqualified);
    }
    if (reference.star() && parts.size() != 1) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR, "row expansion via \"*\" is not supported here", at);
    }
    boolean hidden =
        context.session.services().routineScope().variablesHideColumns()
            && context.variable(parts, false, at) != null;
    @Nullable BoundExpression column = reference.star() || hidden ? null : scope.find(parts, at);
    boolean ofSource = reference.star() && scope.hasSource(parts.getFirst());
    BoundExpression variable = ofSource ? null : context.variable(parts, column == null, at);
    if (column != null && variable != null) {
      throw new SqlError(
              SqlState.AMBIGUOUS_COLUMN,
              "column reference \"%s\" is ambiguous".formatted(String.join(".", parts)),
              at)
          .withDetail("It could refer to either a PL/pgSQL variable or a table column.");
    }
    if (column != null) {
      if (forms != null) {
        forms.onColumn(reference, () -> scope.find(parts, at));
      }
      return context.expansion.countCopy(column);
    }
    if (variable != null) {
      if (forms != null) {
        forms.onParameter(reference);
      }
      return variable;
    }
    // System columns are resolved last, because user columns and variables may have the same names.
    BoundExpression system =
        !reference.star() && SystemColumns.has(parts.getLast())
            ? scope.systemColumn(parts, context.systemColumns, at)
            : null;
    if (system != null) {
      if (forms != null) {
        forms.onColumn(reference, () -> scope.systemColumn(parts, context.systemColumns, at));
      }
      return system;
    }
    if (parts.size() == 1) {
      @Nullable BoundExpression whole = scope.wholeRow(parts.getFirst(), at);
      if (whole != null) {
        if (forms != null) {
          forms.onWholeRow(reference, whole, () -> scope.wholeRow(parts.getFirst(), at));
        }
        return context.expansion.countCopy(whole);
      }
      if (reference.star()) {
        throw scope.noItem(parts.getFirst(), at);
      }
    } else if (!scope.hasSource(parts.get(parts.size() - 2))) {
      throw scope.noItem(parts.get(parts.size() - 2), at);
    } else {
      String item = parts.get(parts.size() - 2);
      BoundExpression row = scope.wholeRow(item, at);
      if (row != null && takesRow(parts.getLast(), row)) {
        Expression.Call call =
            computedField(at, new Expression.ColumnRef(at, List.of(item), true), parts.getLast());
        if (forms != null) {
          forms.replace(reference, call);
        }
        return calls.bind(call);
      }
    }
    String name = parts.size() == 1 ? "\"" + parts.getFirst() + "\"" : String.join(".", parts);
    SqlError error =
        new SqlError(SqlState.UNDEFINED_COLUMN, "column " + name + " does not exist", at);
    @Nullable String suggestion = scope.suggestion(parts);
    throw suggestion == null
        ? error
        : error.withHint("Perhaps you meant to reference the column \"" + suggestion + "\".");
  }

  /// Binds a reference to the table that has the expression, whose name any other item may have.
  private BoundExpression ofOwner(Expression.ColumnRef reference) {
    Scope own = scope.outermost();
    List<String> parts = new ArrayList<>(reference.parts());
    parts.set(0, own.lastName());
    return BoundTrees.raise(
        new ExpressionBinder(context, own, clause, queries)
            .column(new Expression.ColumnRef(reference.at(), parts, reference.star())),
        scope.depth());
  }

  /// Returns the call that `row.function` stands for.
  ///
  /// @throws SqlError 42703 in stored SQL, which has such calls written out
  static Expression.Call computedField(Position at, Expression row, String function) {
    if (at.stored()) {
      throw new SqlError(
          SqlState.UNDEFINED_COLUMN, "column \"%s\" does not exist".formatted(function), at);
    }
    var arguments =
        new Expression.Arguments(
            Expression.CallQuantifier.NONE, List.of(row), false, List.of(), false);
    return new Expression.Call(at, new QualifiedName(at, List.of(function)), arguments, null, null);
  }

  /// Returns whether a function of this name takes a row as its only argument.
  boolean takesRow(String function, BoundExpression row) {
    return row.type().isRow()
        && Lists.any(
            context.catalog.overloads(List.of(function)),
            each ->
                each.kind() == Function.Kind.FUNCTION
                    && each.arguments().size() == 1
                    && (each.arguments().getFirst().isRow()
                        ? each.arguments().getFirst().equals(row.type())
                            || each.arguments().getFirst().equals(Types.RECORD)
                        : each.arguments().getFirst().equals(Types.ANYELEMENT)));
  }

  /// Returns whether an expression is a whole-row reference to a `FROM` item.
  boolean namesItem(Expression expression) {
    if (expression instanceof Expression.ColumnRef whole
        && whole.parts().contains(IdName.WHOLE_ROW)) {
      return true;
    }
    context.references.resolvingColumns(expression.at());
    return expression instanceof Expression.ColumnRef(Position at, List<String> parts, boolean star)
        && parts.size() == 1
        && scope.hasSource(parts.getFirst())
        && (star || (scope.find(parts, at) == null && context.variable(parts, false, at) == null));
  }

  private BoundExpression contextValue(Expression.ContextValue value) {
    int precision = value.precision() == null ? -1 : Math.min(value.precision(), 6);
    return switch (value.kind()) {
      case CURRENT_DATE -> of(value, Types.DATE, ContextValue.ContextKind.DATE, -1);
      case CURRENT_TIME -> of(value, Types.TIMETZ, ContextValue.ContextKind.TIME, precision);
      case CURRENT_TIMESTAMP ->
          of(value, Types.TIMESTAMPTZ, ContextValue.ContextKind.TIMESTAMP, precision);
      case LOCALTIME -> of(value, Types.TIME, ContextValue.ContextKind.LOCAL_TIME, precision);
      case LOCALTIMESTAMP ->
          of(value, Types.TIMESTAMP, ContextValue.ContextKind.LOCAL_TIMESTAMP, precision);
      case CURRENT_ROLE, CURRENT_USER, USER ->
          of(value, Types.NAME, ContextValue.ContextKind.USER, -1);
      case SESSION_USER -> of(value, Types.NAME, ContextValue.ContextKind.SESSION_USER, -1);
      case CURRENT_CATALOG -> of(value, Types.NAME, ContextValue.ContextKind.DATABASE, -1);
      case CURRENT_SCHEMA -> calls.builtIn("current_schema", List.of(), value.at());
    };
  }

  private static BoundExpression of(
      Expression.ContextValue value, SqlType type, ContextValue.ContextKind kind, int precision) {
    return new ContextValue(value.at(), type, precision, kind, precision);
  }

  /// Binds a value that will be converted to a type.
  BoundExpression bindFor(Expression value, SqlType target) {
    return value instanceof Expression.Row row && target.isComposite()
        ? values.rowFor(row, target)
        : bind(value);
  }
}
