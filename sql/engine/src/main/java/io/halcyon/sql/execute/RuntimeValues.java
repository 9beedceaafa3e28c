package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.plan.physical.Binding;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Computes the runtime values that restrict the input of a join or a subquery. Stateless.

final class RuntimeValues {
  /// A filter is sent with the request for each page of a scan.
  private static final long FILTER_BYTES_MAX = 1 << 20;

  private RuntimeValues() {}

  /// Computes the values of bindings from rows, and returns a context that contains them.
  static EvaluationContext bind(
      List<Binding> bindings, List<Batch> rows, EvaluationContext context) {
    EvaluationContext bound = context;
    List<Binding> columns = Lists.filter(bindings, each -> each.target().tuples() != null);
    Set<List<Object>> tuples = columns.isEmpty() ? Set.of() : tuples(columns, rows, context);
    for (Binding binding : bindings) {
      SqlType type = binding.target().type();
      if (binding.target().tuples() != null) {
        int column = columns.indexOf(binding);
        Object[] values = tuples.stream().map(each -> each.get(column)).toArray();
        bound = bound.with(binding.target().slot(), SqlArray.of(Types.elementOf(type), values));
        continue;
      }
      Set<Object> values = distinct(binding, rows, context);
      bound =
          bound.with(
              binding.target().slot(),
              switch (binding.summary()) {
                case VALUES, ELEMENTS -> SqlArray.of(Types.elementOf(type), values.toArray());
                case MIN -> values.stream().min(Order.of(type)).orElse(null);
                case MAX -> values.stream().max(Order.of(type)).orElse(null);
              });
    }
    return bound;
  }

  /// Returns the distinct combinations of values that have no NULL.
  private static Set<List<Object>> tuples(
      List<Binding> columns, List<Batch> rows, EvaluationContext context) {
    int width = rows.getFirst().columns().size();
    List<CompiledExpression> sources =
        Lists.map(columns, each -> CompiledExpression.folded(each.source(), width, context));
    Set<List<Object>> tuples = new LinkedHashSet<>();
    for (Batch batch : rows) {
      List<Vector> values = Lists.map(sources, each -> each.evaluate(batch, context));
      for (int row = 0; row < batch.size(); row++) {
        List<Object> tuple = new ArrayList<>(values.size());
        for (Vector column : values) {
          Object value = column.get(row);
          if (value != null) {
            tuple.add(value);
          }
        }
        if (tuple.size() == values.size()) {
          tuples.add(tuple);
        }
      }
    }
    return tuples;
  }

  private static Set<Object> distinct(
      Binding binding, List<Batch> rows, EvaluationContext context) {
    Set<Object> distinct = new LinkedHashSet<>();
    CompiledExpression source =
        CompiledExpression.folded(binding.source(), rows.getFirst().columns().size(), context);
    for (Batch batch : rows) {
      Vector values = source.evaluate(batch, context);
      for (int row = 0; row < batch.size(); row++) {
        Object value = values.get(row);
        if (binding.summary() == Binding.Summary.ELEMENTS && value instanceof SqlArray array) {
          Arrays.stream(array.elements()).filter(Objects::nonNull).forEach(distinct::add);
        } else if (value != null) {
          distinct.add(value);
        }
      }
    }
    return distinct;
  }

  /// Returns whether bound values are small enough to be sent to the shards.
  static boolean fitRequest(List<Binding> bindings, EvaluationContext bound) {
    long bytes = 0;
    for (Binding binding : bindings) {
      if (bound.runtimeValues().get(binding.target().slot()) instanceof SqlArray array) {
        int length = Types.elementOf(binding.target().type()).length();
        bytes += length > 0 ? (long) length * array.size() : SizeEstimator.ofValue(array);
      }
    }
    return bytes <= FILTER_BYTES_MAX;
  }
}
