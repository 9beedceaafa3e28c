package io.halcyon.sql.execute;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.Conjunction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.evaluate.KeyNumbers;
import io.halcyon.sql.execute.Partners.Candidates;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.plan.physical.JoinSearch;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Rows of the right of a join by their keys, and how far a batch of the left has come with them.
/// Without keys every row is a candidate that {@link Partners} leave. Owned by one thread.
final class JoinTable {
  private static final Batch NONE = new Batch(0, List.of());
  private static final int END = -1;

  /// Fewer rows are all tried sooner than they are searched.
  private static final int SEARCHED_ROWS_MIN = 32;

  private final JoinSpec spec;
  private final EvaluationContext context;
  private final Batch right;
  private final KeyNumbers keys = new KeyNumbers();
  // By the number of a key its first row, and by row the next one with the same key.
  private final int[] first;
  private final int[] following;
  private Partners.@Nullable Search search;
  private final BitSet matched = new BitSet();
  // Of the batch of the left under way.
  private Batch left = new Batch(0, List.of());
  private int[] numbers = {};
  private BitSet found = new BitSet();
  private int row;
  private int candidate = END;
  // If there is a search: what it has for the batch, and which of the row's candidates is next.
  private @Nullable IntFunction<Candidates> searched;
  private Candidates candidates = new Candidates(new int[0], 0, 0);
  private int place;

  JoinTable(JoinSpec spec, Batch right, EvaluationContext context) {
    this.spec = spec;
    this.context = context;
    this.right = right;
    this.first = new int[right.size()];
    this.following = new int[right.size()];
    JoinSearch partners = right.size() < SEARCHED_ROWS_MIN ? null : spec.partners();
    try {
      this.search = partners == null ? null : Partners.among(partners, right, context);
    } catch (SqlError e) {
      requireOfValue(e);
    }
    if (search == null) {
      chainByKeys();
    }
  }

  /// A search computes its operands for all rows. If one fails for a value, all pairs are tried
  /// instead, since the join's other predicates may exclude that row.
  private static void requireOfValue(SqlError error) {
    if (!error.isOfValue()) {
      throw error;
    }
  }

  private void chainByKeys() {
    Arrays.fill(first, END);
    List<Vector> values = JoinSpec.evaluate(spec.rightKeys(), right, context);
    boolean one = !spec.kind().pairs() && spec.residual() == null;
    // From the last, so that partners come in their order.
    for (int at = right.size() - 1; at >= 0; at--) {
      GroupKey key = spec.key(values, at);
      if (key != null) {
        int known = keys.find(key);
        int number = known == KeyNumbers.NONE ? keys.add(key) : known;
        following[at] = one ? END : first[number];
        first[number] = at;
      }
    }
  }

  /// Begins with a batch of the left.
  void begin(Batch batch) {
    left = batch;
    if (search != null) {
      try {
        searched = search.of(batch);
      } catch (SqlError e) {
        requireOfValue(e);
        search = null;
        searched = null;
        chainByKeys();
      }
    }
    if (right.size() == 0) {
      // The keys are not needed, and might fail.
      numbers = new int[batch.size()];
      Arrays.fill(numbers, KeyNumbers.NONE);
    } else if (search == null) {
      numbers = numbers(JoinSpec.evaluate(spec.leftKeys(), batch, context), batch.size());
    }
    found = new BitSet(batch.size());
    row = -1;
    candidate = END;
  }

  private int[] numbers(List<Vector> values, int rows) {
    int[] known = keys.findIntegers(values, rows);
    if (known == null) {
      known = new int[rows];
      for (int at = 0; at < rows; at++) {
        GroupKey key = spec.key(values, at);
        known[at] = key == null ? KeyNumbers.NONE : keys.find(key);
      }
    }
    return known;
  }

  /// Returns the next pairs, perhaps none; where only their left is wanted, they are but noted.
  ///
  /// @return null if the batch of the left has been gone through.
  @Nullable Batch pairs() {
    if (row >= left.size()) {
      return null;
    }
    int[] leftRows = new int[Batch.ROWS];
    int[] rightRows = new int[Batch.ROWS];
    boolean all = spec.kind().pairs();
    int count = 0;
    while (true) {
      if (candidate == END || (!all && found.get(row))) {
        if (++row >= left.size()) {
          break;
        }
        candidate = firstCandidate();
      } else if (count < Batch.ROWS) {
        leftRows[count] = row;
        rightRows[count++] = candidate;
        candidate = searched == null ? following[candidate] : nextSearched();
      } else {
        break;
      }
    }
    return count == 0 ? null : passing(leftRows, rightRows, count);
  }

  private int firstCandidate() {
    if (searched == null) {
      return numbers[row] == KeyNumbers.NONE ? END : first[numbers[row]];
    }
    candidates = searched.apply(row);
    place = candidates.start();
    return nextSearched();
  }

  private int nextSearched() {
    return place < candidates.end() ? candidates.rows()[place++] : END;
  }

  private Batch passing(int[] leftRows, int[] rightRows, int count) {
    Batch both = Batches.beside(left.select(leftRows, count), right.select(rightRows, count));
    Conjunction residual = spec.residual();
    if (residual == null && spec.kind() == JoinKind.INNER) {
      return both;
    }
    boolean[] passes = residual == null ? null : residual.test(both, context);
    int[] kept = new int[count];
    int size = 0;
    for (int i = 0; i < count; i++) {
      if (passes == null || passes[i]) {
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

  /// Returns which rows of the batch of the left have had a partner so far; none in an inner join,
  /// which does not care.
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
