package io.halcyon.sql.execute.join;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.Conjunction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupKeys;
import io.halcyon.sql.evaluate.KeyHashTable;
import io.halcyon.sql.execute.join.JoinCandidateSearch.Candidates;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.plan.physical.JoinSearch;
import io.halcyon.sql.value.Batch;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The hash table of a join's right rows, with the probe position in the current left batch.
/// Without keys, the candidates are all rows, or those that {@link JoinCandidateSearch} finds.
/// Owned by one thread.
final class JoinTable {
  private static final Batch NONE = new Batch(0, List.of());
  private static final int END = -1;

  /// With fewer rows, trying all pairs is faster than a search.
  private static final int SEARCHED_ROWS_MIN = 32;

  private final JoinSpec spec;
  private final EvaluationContext context;
  private final Batch right;
  private final KeyHashTable keys = new KeyHashTable();
  // The hash chains: the first row for each key number, and for each row the next row with the same
  // key.
  private final int[] first;
  private final int[] following;
  private JoinCandidateSearch.@Nullable Search search;
  private final BitSet matched = new BitSet();
  // The probe state for the current left batch.
  private Batch left = new Batch(0, List.of());
  private int[] numbers = {};
  private BitSet found = new BitSet();
  private int row;
  private int candidate = END;
  // Used with a search: its results for the batch, and the position among the current row's
  // candidates.
  private @Nullable IntFunction<Candidates> searched;
  private Candidates candidates = new Candidates(new int[0], 0, 0);
  private int place;

  JoinTable(JoinSpec spec, Batch right, EvaluationContext context) {
    this.spec = spec;
    this.context = context;
    this.right = right;
    this.first = new int[right.size()];
    this.following = new int[right.size()];
    JoinSearch joinSearch = right.size() < SEARCHED_ROWS_MIN ? null : spec.search();
    try {
      this.search =
          joinSearch == null ? null : JoinCandidateSearch.build(joinSearch, right, context);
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
    int[] ofRight = keys.addAll(keysOf(spec.rightKeys(), right));
    boolean one = !spec.kind().pairs() && spec.residual() == null;
    // Iterates backwards, so that each chain lists its rows in input order.
    for (int at = right.size() - 1; at >= 0; at--) {
      int number = ofRight[at];
      if (number != KeyHashTable.NONE) {
        following[at] = one ? END : first[number];
        first[number] = at;
      }
    }
  }

  /// Starts to probe with a left batch.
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
      Arrays.fill(numbers, KeyHashTable.NONE);
    } else if (search == null) {
      numbers = keys.findAll(keysOf(spec.leftKeys(), batch));
    }
    found = new BitSet(batch.size());
    row = -1;
    candidate = END;
  }

  private GroupKeys keysOf(List<CompiledExpression> expressions, Batch rows) {
    return new GroupKeys(
        spec.keyTypes(), JoinSpec.evaluate(expressions, rows, context), rows.size());
  }

  /// Returns the next matching pairs, which may be none. Semi and anti joins only record the
  /// matches.
  ///
  /// @return null if the left batch is exhausted
  @Nullable Batch pairs() {
    if (row >= left.size()) {
      return null;
    }
    int[] leftRows = new int[spec.pairsMax()];
    int[] rightRows = new int[spec.pairsMax()];
    boolean all = spec.kind().pairs();
    int count = 0;
    while (true) {
      if (candidate == END || (!all && found.get(row))) {
        if (++row >= left.size()) {
          break;
        }
        candidate = firstCandidate();
      } else if (count < spec.pairsMax()) {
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
      return numbers[row] == KeyHashTable.NONE ? END : first[numbers[row]];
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

  /// Returns the rows of the left batch that have matched so far. An inner join does not need them
  /// and may leave the set empty.
  BitSet found() {
    return found;
  }

  /// Returns the right rows that matched no left row; null if there are none, or if the join does
  /// not return them.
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
