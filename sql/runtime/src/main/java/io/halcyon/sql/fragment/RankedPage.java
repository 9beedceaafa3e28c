package io.halcyon.sql.fragment;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.TopNBuffer;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;

/// The top-N rows of a page, held together with their sort keys. Not thread-safe.
public final class RankedPage {
  private final EvaluationContext context;
  private final List<CompiledExpression> keys = new ArrayList<>();
  private final int returned;
  private final TopNBuffer first;

  /// @param types of the columns that are returned
  /// @param width of the table's rows
  public RankedPage(TopN topN, List<SqlType> types, int width, EvaluationContext context) {
    this.context = context;
    this.returned = types.size();
    List<OutputColumn> columns = new ArrayList<>();
    types.forEach(type -> columns.add(new OutputColumn("", type, -1)));
    TopN byColumns =
        topN.with(key -> {
          keys.add(CompiledExpression.of(key, width));
          columns.add(new OutputColumn("", key.type(), -1));
          return new BoundExpression.Column(
              key.at(), key.type(), -1, 0, columns.size() - 1, "", "");
        });
    this.first = new TopNBuffer(columns, byColumns.keys(), topN.count());
  }

  /// @param rows as wide as the table
  /// @param wanted the columns of them that are returned
  public void add(Batch rows, Batch wanted) {
    List<Vector> values = keys.stream().map(key -> key.evaluate(rows, context)).toList();
    first.add(Batches.beside(wanted, new Batch(rows.size(), values)));
  }

  public Batch rows() {
    Batch rows = first.rows();
    return new Batch(rows.size(), rows.columns().subList(0, returned));
  }
}
