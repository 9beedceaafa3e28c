package io.halcyon.sql.ddl.expression;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.SpecialForm;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Qualifies the user-defined operators in a text that is to be stored. An instance serves one
/// text.
public final class StoredOperators {
  private final Map<Integer, List<OperatorDescriptor>> byOffset;
  private final CatalogSnapshot catalog;
  private final Set<Integer> written = new HashSet<>();

  /// @param byOffset the operators that may have been chosen at each source offset
  StoredOperators(Map<Integer, List<OperatorDescriptor>> byOffset, CatalogSnapshot catalog) {
    this.byOffset = byOffset;
    this.catalog = catalog;
  }

  /// Finds the operators of an expression without subqueries by the functions that it calls.
  static StoredOperators of(BoundExpression bound, CatalogView view) {
    Map<Integer, List<OperatorDescriptor>> found = new HashMap<>();
    List<OperatorDescriptor> all = view.snapshot().customObjects().operators();
    UserCalls.visit(
        bound,
        each -> {
          for (Function function : BoundTrees.functions(each)) {
            for (OperatorDescriptor operator : all) {
              if (function.id() != 0 && operator.function() == function.id()) {
                found.computeIfAbsent(each.at().offset(), _ -> new ArrayList<>()).add(operator);
              }
            }
          }
        });
    found.values().forEach(each -> each.sort(Comparator.comparingInt(own -> rank(own, view))));
    return new StoredOperators(found, view.snapshot());
  }

  private static int rank(OperatorDescriptor operator, CatalogView view) {
    int position = view.searchPath().indexOf(view.snapshot().schemaName(operator.schema()));
    return position < 0 ? Integer.MAX_VALUE : position;
  }

  OperatorName qualified(OperatorName name, Position at) {
    written.add(at.offset());
    if (name.schema().isEmpty() && !at.stored()) {
      for (OperatorDescriptor each : byOffset.getOrDefault(at.offset(), List.of())) {
        if (each.name().equals(name.symbol())) {
          return new OperatorName(List.of(catalog.schemaName(each.schema())), each.name(), true);
        }
      }
    }
    return name;
  }

  /// Refuses syntax that implies a user-defined operator, because it cannot carry a schema.
  void requireNoneImplied(Expression expression) {
    List<Position> places =
        switch (expression) {
          case Expression.InList _,
              Expression.InQuery _,
              Expression.Between _,
              Expression.Like _,
              Expression.DistinctFrom _ ->
              List.of(expression.at());
          case Expression.SpecialCall call when call.form() == SpecialForm.NULLIF ->
              List.of(call.at());
          case Expression.Case branches when branches.operand() != null ->
              Lists.map(branches.whens(), Expression.When::at);
          default -> List.of();
        };
    for (Position at : places) {
      if (!at.stored()
          && Lists.any(
              byOffset.getOrDefault(at.offset(), List.of()),
              each -> each.name().matches("=|<>|[<>]=?|!?~|!?~~\\*?"))) {
        throw implied(at);
      }
    }
  }

  /// Refuses the operators that the printed text has not named, such as that of `JOIN … USING`.
  void requireAllWritten() {
    for (int offset : byOffset.keySet()) {
      if (!written.contains(offset)) {
        throw implied(new Position(offset));
      }
    }
  }

  private static SqlError implied(Position at) {
    return SqlError.unsupported("an implied user-defined operator in a stored expression", at)
        .withHint("Write the operator itself, as in x = ANY (...) for IN.");
  }
}
