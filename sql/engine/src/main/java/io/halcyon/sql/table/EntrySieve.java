package io.halcyon.sql.table;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.evaluate.Totality;
import io.halcyon.sql.table.EntrySource.Page;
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
final class EntrySieve {

  private final EntryLayout index;
  private final EvaluationContext context;
  private final Set<Integer> columns = new HashSet<>();
  private final List<CompiledExpression> conditions = new ArrayList<>();

  /// @param unbounded the predicates that the scan's key ranges do not enforce
  EntrySieve(
      EntryLayout index, List<BoundExpression> unbounded, int width, EvaluationContext context) {
    this.index = index;
    this.context = context;
    for (BoundExpression condition : unbounded) {
      Set<Integer> looked = new HashSet<>();
      BoundTrees.addColumns(condition, looked);
      BoundExpression folded =
          StoredTables.holds(index, looked) ? Folding.fold(condition, context) : null;
      if (folded != null && new Totality(UnaryOperator.identity()).neverFails(folded)) {
        columns.addAll(looked);
        conditions.add(CompiledExpression.of(folded, width));
      }
    }
  }

  /// Returns the number of predicates that are checked on entries.
  int size() {
    return conditions.size();
  }

  /// Returns the entries of a page whose rows may satisfy the predicates. The result may be empty.
  Page pass(Page page, RowDecoder decoder) {
    if (conditions.isEmpty()) {
      return page;
    }
    Batch held = decoder.columns(index, page, columns);
    List<Vector> verdicts = Lists.map(conditions, each -> each.evaluate(held, context));
    List<Integer> kept =
        IntStream.range(0, held.size())
            .filter(row -> verdicts.stream().allMatch(each -> Boolean.TRUE.equals(each.get(row))))
            .boxed()
            .toList();
    return new Page(
        Lists.map(kept, page.keys()::get), Lists.map(kept, page.values()::get), page.lock());
  }
}
