package io.halcyon.sql.execute.join;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.Conjunction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.plan.physical.Alternatives;
import io.halcyon.sql.plan.physical.JoinSearch;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The compiled description of a join.
///
/// @param leftKeys the key expressions over the left input, which must equal `rightKeys` over the
///   right; may be empty
/// @param keyTypes the types of the keys
/// @param residual the remaining predicate over both inputs; null for none
/// @param search the part of the residual that can find candidates; null if there are keys, or if
///   no part can
/// @param pairsMax how many pairs of rows a hash join tests before it returns those that match
public record JoinSpec(
    JoinKind kind,
    List<OutputColumn> leftColumns,
    List<OutputColumn> rightColumns,
    List<CompiledExpression> leftKeys,
    List<CompiledExpression> rightKeys,
    List<SqlType> keyTypes,
    @Nullable Conjunction residual,
    @Nullable JoinSearch search,
    int pairsMax) {
  /// Returns whether unmatched left rows are returned.
  boolean keepsLeft() {
    return kind == JoinKind.LEFT || kind == JoinKind.FULL || kind == JoinKind.ANTI;
  }

  /// Returns whether unmatched right rows are returned.
  boolean keepsRight() {
    return kind == JoinKind.RIGHT || kind == JoinKind.FULL;
  }

  /// Returns the memory overhead for each row in a table of the right input.
  int entryBytes() {
    return HashJoin.ENTRY_BYTES
        * (search instanceof Alternatives(var matches) ? 2 * matches.size() : 1);
  }

  static List<Vector> evaluate(
      List<CompiledExpression> keys, Batch rows, EvaluationContext context) {
    return keys.stream().map(key -> key.evaluate(rows, context)).toList();
  }

  /// Returns a row's key; null if a part is NULL, which equals nothing.
  @Nullable GroupKey key(List<Vector> keys, int row) {
    return key(keyTypes, keys, row);
  }

  public static @Nullable GroupKey key(List<SqlType> types, List<Vector> keys, int row) {
    GroupKey key = GroupKey.of(types, keys, row);
    return key.hasNull() ? null : key;
  }

  /// Returns whether left rows are emitted after all their matches are known, as in outer, semi and
  /// anti joins.
  boolean emitsLeftAfterProbe() {
    return keepsLeft() || kind == JoinKind.SEMI;
  }

  /// Returns the left rows to emit after all their matches are known. The result may be empty.
  ///
  /// @param found the left rows that have a match
  Batch leftRowsAfterProbe(Batch lefts, BitSet found) {
    if (!emitsLeftAfterProbe()) {
      return new Batch(0, List.of());
    }
    int[] kept = kind == JoinKind.SEMI ? found.stream().toArray() : unset(found, lefts.size());
    Batch rows = lefts.select(kept, kept.length);
    return kind.pairs() ? Batches.beside(rows, Batches.nulls(rightColumns, kept.length)) : rows;
  }

  static int[] unset(BitSet set, int size) {
    int[] rows = new int[size];
    int count = 0;
    for (int at = set.nextClearBit(0); at < size; at = set.nextClearBit(at + 1)) {
      rows[count++] = at;
    }
    return Arrays.copyOf(rows, count);
  }
}
