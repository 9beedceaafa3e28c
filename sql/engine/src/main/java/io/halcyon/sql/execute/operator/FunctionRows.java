package io.halcyon.sql.execute.operator;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.error.CancellationCheck;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.kernel.CallTypes;
import io.halcyon.sql.kernel.Kernels;
import io.halcyon.sql.kernel.RowFunction;
import io.halcyon.sql.value.Row;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Turns the calls of a function scan into rows, which have their results side by side. It may be
/// opened many times, with other arguments. Owned by one thread.
public final class FunctionRows {
  private final BoundQuery.FunctionScan scan;
  private final EvaluationContext context;
  // The implementation of each set-returning call, once it has been needed.
  private final RowFunction.@Nullable Rows[] functions;

  /// Evaluates the {@link #operands} of the calls.
  public interface Operands {
    @Nullable Object value(int call, int operand);
  }

  public FunctionRows(BoundQuery.FunctionScan scan, EvaluationContext context) {
    this.scan = scan;
    this.context = context;
    this.functions = new RowFunction.Rows[scan.calls().size()];
  }

  /// Returns the set-returning call that an expression is; null if it has one value.
  public static BoundExpression.@Nullable Call setCall(BoundExpression expression) {
    BoundExpression called =
        expression instanceof BoundExpression.Relabel whole ? whole.operand() : expression;
    return called instanceof BoundExpression.Call call && call.function().returnsSet()
        ? call
        : null;
  }

  /// Returns the arguments of a set-returning call, or else the expression itself.
  public static List<BoundExpression> operands(BoundExpression expression) {
    BoundExpression.Call call = setCall(expression);
    return call == null ? List.of(expression) : call.arguments();
  }

  /// Makes the calls, and returns their rows, which are computed lazily.
  public Iterator<@Nullable Object[]> open(Operands operands) {
    List<Iterator<@Nullable Object[]>> sets = new ArrayList<>(functions.length);
    for (int call = 0; call < functions.length; call++) {
      sets.add(set(call, operands));
    }
    return new Iterator<>() {
      private long rows;

      @Override
      public boolean hasNext() {
        return Lists.any(sets, Iterator::hasNext);
      }

      @Override
      public @Nullable Object[] next() {
        @Nullable Object[] values = new @Nullable Object[scan.columns().size()];
        int at = 0;
        for (int i = 0; i < sets.size(); i++) {
          int width = Math.max(1, scan.calls().get(i).type().fields().size());
          if (sets.get(i).hasNext()) {
            System.arraycopy(sets.get(i).next(), 0, values, at, width);
          }
          at += width;
        }
        rows++;
        if (scan.ordinality()) {
          values[values.length - 1] = rows;
        }
        return values;
      }
    };
  }

  private Iterator<@Nullable Object[]> set(int number, Operands operands) {
    BoundExpression expression = scan.calls().get(number);
    BoundExpression.Call call = setCall(expression);
    if (call == null) {
      return List.<@Nullable Object[]>of(expand(expression, operands.value(number, 0))).iterator();
    }
    @Nullable Object[] arguments = new @Nullable Object[call.arguments().size()];
    boolean anyNull = false;
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = operands.value(number, i);
      anyNull |= arguments[i] == null;
    }
    if (anyNull && call.function().strict()) {
      return Collections.emptyIterator();
    }
    Iterator<? extends @Nullable Object> rows =
        CancellationCheck.during(
            context.expressionMemory()::checkNotCancelled,
            () -> function(number, call).apply(arguments, context.session()).iterator());
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return rows.hasNext();
      }

      @Override
      public @Nullable Object[] next() {
        Object value = rows.next();
        return expression.type().fields().isEmpty() && value instanceof Object[] fields
            ? new Object[] {Row.of(call.type(), fields)}
            : expand(expression, value);
      }
    };
  }

  private RowFunction.Rows function(int number, BoundExpression.Call call) {
    if (functions[number] == null) {
      functions[number] =
          Kernels.rows(
              call.function(),
              new CallTypes(
                  Lists.map(call.arguments(), BoundExpression::type), call.type(), false));
    }
    return Objects.requireNonNull(functions[number]);
  }

  /// Expands the result of a call into columns.
  private static @Nullable Object[] expand(BoundExpression call, @Nullable Object value) {
    int fields = call.type().fields().size();
    if (fields == 0) {
      return new @Nullable Object[] {value};
    }
    return switch (value) {
      case null -> new @Nullable Object[fields];
      case Row row -> call.type().isComposite() ? row.values() : row.valuesAs(call.type());
      default -> (@Nullable Object[]) value;
    };
  }
}
