package io.halcyon.sql.execute;

import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Rows of the right of a join by their keys, and how far a batch of the left has come with them.
/// Without keys every row is a candidate. Owned by one thread.
final class JoinTable {
  private static final Batch NONE = new Batch(0, List.of());
  private static final int[] NO_ROWS = {};

  private final JoinSpec spec;
  private final EvaluationContext context;
  private final Batch right;
  private final Map<GroupKey, int[]> table = new HashMap<>();
  private final BitSet matched = new BitSet();
  // Of the batch of the left under way.
  private Batch left = new Batch(0, List.of());
  private List<Vector> leftKeys = List.of();
  private BitSet found = new BitSet();
  private int row;
  private int[] candidates = NO_ROWS;
  private int candidate;

  JoinTable(JoinSpec spec, Batch right, EvaluationContext context) {
    this.spec = spec;
    this.context = context;
    this.right = right;
    boolean one = !spec.kind().pairs() && spec.residual() == null;
    Map<GroupKey, List<Integer>> lists = new HashMap<>();
    List<Vector> keys = JoinSpec.evaluate(spec.rightKeys(), right, context);
    for (int row = 0; row < right.size(); row++) {
      GroupKey key = spec.key(keys, row);
      if (key != null && !(one && lists.containsKey(key))) {
        lists.computeIfAbsent(key, _ -> new ArrayList<>()).add(row);
      }
    }
    lists.forEach(
        (key, list) -> table.put(key, list.stream().mapToInt(Integer::intValue).toArray()));
  }

  /// Begins with a batch of the left.
  void begin(Batch batch) {
    left = batch;
    leftKeys = JoinSpec.evaluate(spec.leftKeys(), batch, context);
    found = new BitSet(batch.size());
    row = -1;
    candidates = NO_ROWS;
    candidate = 0;
  }

  /// Returns the next pairs, perhaps none; where only their left is wanted, they are but noted.
  ///
  /// @return null if the batch of the left has been gone through.
  @Nullable Batch pairs() {
    int[] leftRows = new int[Batch.ROWS];
    int[] rightRows = new int[Batch.ROWS];
    int count = 0;
    while (count < Batch.ROWS) {
      if (candidate == candidates.length || (!spec.kind().pairs() && found.get(row))) {
        if (++row >= left.size()) {
          break;
        }
        GroupKey key = spec.key(leftKeys, row);
        int[] equal = key == null ? null : table.get(key);
        candidates = equal == null ? NO_ROWS : equal;
        candidate = 0;
        continue;
      }
      leftRows[count] = row;
      rightRows[count++] = candidates[candidate++];
    }
    return count == 0 ? null : passing(leftRows, rightRows, count);
  }

  private Batch passing(int[] leftRows, int[] rightRows, int count) {
    Batch both = Batches.beside(left.select(leftRows, count), right.select(rightRows, count));
    CompiledExpression residual = spec.residual();
    BooleanVector passes =
        residual == null ? null : (BooleanVector) residual.evaluate(both, context);
    int[] kept = new int[count];
    int size = 0;
    for (int i = 0; i < count; i++) {
      if (passes == null || (!passes.isNull(i) && passes.values()[i])) {
        kept[size++] = i;
        found.set(leftRows[i]);
        matched.set(rightRows[i]);
      }
    }
    if (!spec.kind().pairs()) {
      return NONE;
    }
    return size == count ? both : both.select(kept, size);
  }

  /// Returns which rows of the batch of the left have had a partner so far.
  BitSet found() {
    return found;
  }

  /// Returns the rows of the right that no row of the left has met; null if there are none, or they
  /// are not wanted.
  @Nullable Batch unmatched() {
    if (!spec.keepsRight()) {
      return null;
    }
    int[] kept = JoinSpec.unset(matched, right.size());
    return kept.length == 0
        ? null
        : Batches.beside(
            Batches.nulls(spec.leftColumns(), kept.length), right.select(kept, kept.length));
  }
}
