package io.halcyon.sql.table.scan;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.evaluate.TotalityAnalyzer;
import io.halcyon.sql.table.scan.EntrySource.Page;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// Filters index entries before their rows are fetched, using the predicates whose columns are all
/// in the index. MySQL calls this index condition pushdown. Owned by one thread.
final class IndexConditionPushdown {

  private final EntryLayout index;
  private final EvaluationContext context;
  private final Set<Integer> columns = new HashSet<>();
  private final List<CompiledExpression> conditions = new ArrayList<>();

  /// @param unbounded the predicates that the scan's key ranges do not enforce
  IndexConditionPushdown(
      EntryLayout index, List<BoundExpression> unbounded, int width, EvaluationContext context) {
    this.index = index;
    this.context = context;
    for (BoundExpression condition : unbounded) {
      Set<Integer> referenced = new HashSet<>();
      BoundTrees.addColumns(condition, referenced);
      BoundExpression folded = index.covers(referenced) ? Folding.fold(condition, context) : null;
      if (folded != null && new TotalityAnalyzer(UnaryOperator.identity()).neverFails(folded)) {
        columns.addAll(referenced);
        conditions.add(CompiledExpression.folded(condition, width, context));
      }
    }
  }

  /// Returns the number of predicates that are checked on entries.
  int size() {
    return conditions.size();
  }

  /// Returns the entries of a page whose rows may satisfy the predicates. The result may be empty.
  Page filter(Page page, RowDecoder decoder) {
    if (conditions.isEmpty()) {
      return page;
    }
    Batch decoded = decoder.columns(index, page, columns);
    List<Vector> results = Lists.map(conditions, each -> each.evaluate(decoded, context));
    List<Integer> matching =
        IntStream.range(0, decoded.size())
            .filter(row -> results.stream().allMatch(each -> Boolean.TRUE.equals(each.get(row))))
            .boxed()
            .toList();
    return new Page(
        Lists.map(matching, page.keys()::get),
        Lists.map(matching, page.values()::get),
        page.lock());
  }
}
