package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bind.CommonTables.Enclosure;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Order;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Binds `UNION`, `INTERSECT` and `EXCEPT`.
final class SetBinder {
  private final QueryBinder queries;
  private final BindContext context;

  private final @Nullable Scope outer;

  SetBinder(QueryBinder queries, BindContext context, @Nullable Scope outer) {
    this.queries = queries;
    this.context = context;
    this.outer = outer;
  }

  /// Binds a chain of operations. Their types are resolved pair by pair, from the left.
  BoundQuery bind(Query.SetOperation operation) {
    List<Query.SetOperation> links = operation.chain();
    // For each link, the construct that encloses its left operand.
    @Nullable Enclosure[] enclosures = new Enclosure[links.size() + 1];
    for (int i = links.size() - 1; i >= 0; i--) {
      enclosures[i] = enclosure(enclosures[i + 1], links.get(i), links.get(i).all());
    }
    BoundQuery first = side(links.getFirst().left(), enclosures[0]);
    SetOperands operands = null;
    for (int i = 0; i < links.size(); i++) {
      Query.SetOperation link = links.get(i);
      boolean subtracted = link.operator() == Query.SetOperator.EXCEPT;
      BoundQuery right =
          side(link.right(), enclosure(enclosures[i + 1], link, link.all() || subtracted));
      List<OutputColumn> columns = common(link, operands == null ? first : operands.shape(), right);
      if (operands == null || !operands.accepts(link, columns)) {
        BoundQuery left = operands == null ? first : operands.result();
        operands = new SetOperands(link, converted(left, columns, link.left().at()), columns);
      }
      operands.add(link, converted(right, columns, link.right().at()), columns);
    }
    return Objects.requireNonNull(operands).result();
  }

  /// @param counts whether the operation counts or subtracts the rows of the operand
  private static @Nullable Enclosure enclosure(
      @Nullable Enclosure around, Query.SetOperation operation, boolean counts) {
    if (around != null || !counts) {
      return around;
    }
    return switch (operation.operator()) {
      case UNION -> null;
      case INTERSECT -> Enclosure.INTERSECT;
      case EXCEPT -> Enclosure.EXCEPT;
    };
  }

  /// Builds one set operation from two bound operands.
  BoundQuery combined(Query.SetOperation operation, BoundQuery left, BoundQuery right) {
    List<OutputColumn> columns = common(operation, left, right);
    return new BoundQuery.SetOperation(
        operation.operator(),
        operation.all(),
        converted(left, columns, operation.left().at()),
        converted(right, columns, operation.right().at()),
        columns);
  }

  private BoundQuery side(Query query, @Nullable Enclosure enclosure) {
    return enclosure == null ? side(query) : queries.enclosed(enclosure, () -> side(query));
  }

  /// Binds an operand. Literals in its select list stay untyped, because they take the type of the
  /// other operand's column.
  BoundQuery side(Query query) {
    return queries.typed(query, outer, (_, unknown) -> unknown);
  }

  /// Coerces the untyped literals of an operand to the column types.
  BoundQuery typed(BoundQuery query, List<OutputColumn> columns) {
    if (query.columns().stream().noneMatch(column -> column.type().equals(Types.UNKNOWN))) {
      return query;
    }
    return switch (query) {
      case BoundQuery.Project(var input, var own, var expressions) -> {
        List<BoundExpression> literals = new ArrayList<>(expressions);
        for (int i = 0; i < columns.size(); i++) {
          if (own.get(i).type().equals(Types.UNKNOWN)) {
            SqlType type = columns.get(i).type();
            BoundExpression literal = context.coercion.implicit(expressions.get(i), type);
            // A literal that already has the collation is left unchanged, because its collation may
            // be explicit.
            boolean has = literal.type().collationOid() == type.collationOid();
            literals.set(i, has ? literal : Collations.apply(literal, type.collation()));
          }
        }
        yield new BoundQuery.Project(input, typed(own, columns), List.copyOf(literals));
      }
      case BoundQuery.Sort(var input, var keys, var own) ->
          new BoundQuery.Sort(typed(input, columns), keys, typed(own, columns));
      case BoundQuery.DistinctOn(var input, var keys) ->
          new BoundQuery.DistinctOn(typed(input, columns), keys);
      case BoundQuery.Limit(var input, var count, var offset) ->
          new BoundQuery.Limit(typed(input, columns), count, offset);
      // `WITH TIES` produces the next two node kinds.
      case BoundQuery.Filter(var input, var condition) ->
          new BoundQuery.Filter(typed(input, columns), condition);
      case BoundQuery.Windows(var input, var own, var calls) ->
          new BoundQuery.Windows(typed(input, columns), typed(own, columns), calls);
      default -> throw new IllegalStateException("no select list: " + query);
    };
  }

  private static List<OutputColumn> typed(List<OutputColumn> own, List<OutputColumn> columns) {
    List<OutputColumn> typed = new ArrayList<>(own);
    for (int i = 0; i < columns.size(); i++) {
      if (own.get(i).type().equals(Types.UNKNOWN)) {
        typed.set(i, new OutputColumn(own.get(i).name(), columns.get(i).type(), -1));
      }
    }
    return List.copyOf(typed);
  }

  /// Returns the expression of a column, for its type and source position.
  static BoundExpression cell(BoundQuery query, int column, Position at) {
    return switch (query) {
      case BoundQuery.Project project -> project.expressions().get(column);
      case BoundQuery.Sort sort -> cell(sort.input(), column, at);
      case BoundQuery.Limit limit -> cell(limit.input(), column, at);
      case BoundQuery.Distinct distinct -> cell(distinct.input(), column, at);
      default -> {
        OutputColumn of = query.columns().get(column);
        yield new BoundExpression.Column(at, of.type(), of.modifier(), 0, column, "", of.name());
      }
    };
  }

  /// Returns the result columns, with the left operand's names and the common types.
  List<OutputColumn> common(Query.SetOperation operation, BoundQuery left, BoundQuery right) {
    String words = operation.operator().name();
    if (left.columns().size() != right.columns().size()) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "each %s query must have the same number of columns".formatted(words),
          operation.right().at());
    }
    List<OutputColumn> columns = new ArrayList<>();
    for (int i = 0; i < left.columns().size(); i++) {
      OutputColumn first = left.columns().get(i);
      OutputColumn second = right.columns().get(i);
      List<BoundExpression> cells =
          List.of(cell(left, i, operation.left().at()), cell(right, i, operation.right().at()));
      SqlType common = context.coercion.commonType(cells, words);
      if (!Order.exists(common) && !operation.all()) {
        throw new SqlError(
            SqlState.UNDEFINED_FUNCTION,
            "could not identify an equality operator for type " + common,
            operation.right().at());
      }
      if (!operation.all() || operation.operator() != Query.SetOperator.UNION) {
        Collations.requireDeterminate(common, operation.right().at());
      }
      boolean alike = first.modifier() == second.modifier() && first.type().equals(second.type());
      int modifier = alike ? first.modifier() : -1;
      columns.add(new OutputColumn(first.name(), common, modifier));
    }
    return List.copyOf(columns);
  }

  /// Coerces an operand to the column types.
  BoundQuery converted(BoundQuery side, List<OutputColumn> columns, Position at) {
    BoundQuery query = typed(side, columns);
    List<BoundExpression> expressions = new ArrayList<>();
    boolean same = true;
    for (int i = 0; i < columns.size(); i++) {
      OutputColumn given = query.columns().get(i);
      BoundExpression column =
          new BoundExpression.Column(at, given.type(), given.modifier(), 0, i, "", given.name());
      same &=
          given.type().equals(columns.get(i).type())
              && given.type().collatesLike(columns.get(i).type());
      expressions.add(context.coercion.toCommon(column, columns.get(i).type(), "UNION"));
    }
    return same ? query : new BoundQuery.Project(query, columns, List.copyOf(expressions));
  }
}
