package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bind.ImpliedOperators;
import io.halcyon.sql.bind.ResolvedFunctions;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Rewrites the comparisons that use the operators of both `citext` and other types, because no one
/// schema qualifies them all. An instance serves one pass over one text.
record MixedComparisons(ResolvedFunctions resolutions) implements Spelling {
  /// The first pass writes out implied operators, which may leave comparisons of rows. Those
  /// compare their `citext` fields in lower case after the second.
  static final int PASSES = 2;

  @Override
  public @Nullable String insteadOf(Expression expression) {
    List<Function> called =
        expression instanceof Expression.Case branches && branches.operand() != null
            ? branches.whens().stream().flatMap(each -> resolutions.at(each.at()).stream()).toList()
            : resolutions.at(expression.at());
    if (called.stream().map(MixedComparisons::isOfCitext).distinct().count() < 2) {
      return null;
    }
    String other =
        switch (expression) {
          case Expression.Binary(_, var operator, Expression.Row left, Expression.Row right) ->
              compared(left, operator, lowered(right, called), called);
          case Expression.Binary(
                  _,
                  var operator,
                  Expression.Row left,
                  Expression.ScalarQuery right) ->
              compared(left, operator, lowered(right.query(), left, called), called);
          case Expression.QuantifiedQuery(
                  _,
                  Expression.Row left,
                  var operator,
                  var all,
                  var query) ->
              compared(
                  left, operator, (all ? "ALL " : "ANY ") + lowered(query, left, called), called);
          case Expression.Like _ -> null;
          default -> {
            Expression implied = new ImpliedOperators(OperatorName::of).of(expression);
            yield implied == null ? null : Printer.print(implied, this);
          }
        };
    return other == null ? null : "(" + other + ")";
  }

  private static boolean isOfCitext(Function function) {
    return Extension.of(function) == Extension.CITEXT;
  }

  private String compared(
      Expression.Row left, OperatorName operator, String right, List<Function> called) {
    return lowered(left, called) + " " + operator.symbol() + " " + right;
  }

  private String lowered(Expression.Row row, List<Function> called) {
    return "ROW("
        + lowered(Lists.map(row.fields(), each -> Printer.print(each, this)), called)
        + ")";
  }

  private String lowered(Query query, Expression.Row left, List<Function> called) {
    List<String> names = IntStream.range(0, left.fields().size()).mapToObj(i -> "c" + i).toList();
    return "(SELECT %s FROM (%s) AS compared (%s))"
        .formatted(lowered(names, called), Printer.print(query, this), String.join(", ", names));
  }

  /// @param called begins with the operator of each field
  private static String lowered(List<String> fields, List<Function> called) {
    return IntStream.range(0, fields.size())
        .mapToObj(i ->
            isOfCitext(called.get(i)) ? "pg_catalog.lower(" + fields.get(i) + ")" : fields.get(i))
        .collect(Collectors.joining(", "));
  }
}
