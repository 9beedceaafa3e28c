package io.halcyon.sql.execute;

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

/// What is joined.
///
/// @param leftKeys over the left, equal to `rightKeys` over the right; perhaps none
/// @param keyTypes of the keys
/// @param residual over both; null for none
/// @param partners what of the residual tells the candidates; null if there are keys, or nothing
///   does
record JoinSpec(
    JoinKind kind,
    List<OutputColumn> leftColumns,
    List<OutputColumn> rightColumns,
    List<CompiledExpression> leftKeys,
    List<CompiledExpression> rightKeys,
    List<SqlType> keyTypes,
    @Nullable Conjunction residual,
    @Nullable JoinSearch partners) {
  /// Returns whether rows of the left without a partner are kept.
  boolean keepsLeft() {
    return kind == JoinKind.LEFT || kind == JoinKind.FULL || kind == JoinKind.ANTI;
  }

  /// Returns whether rows of the right without a partner are kept.
  boolean keepsRight() {
    return kind == JoinKind.RIGHT || kind == JoinKind.FULL;
  }

  /// Returns what a table of the right takes for each row, besides the row.
  int entryBytes() {
    return HashJoin.ENTRY_BYTES
        * (partners instanceof Alternatives(var matches) ? 2 * matches.size() : 1);
  }

  static List<Vector> evaluate(
      List<CompiledExpression> keys, Batch rows, EvaluationContext context) {
    return keys.stream().map(key -> key.evaluate(rows, context)).toList();
  }

  /// Returns a row's key; null if a part is NULL, which equals nothing.
  @Nullable GroupKey key(List<Vector> keys, int row) {
    return key(keyTypes, keys, row);
  }

  static @Nullable GroupKey key(List<SqlType> types, List<Vector> keys, int row) {
    GroupKey key = GroupKey.of(types, keys, row);
    return key.hasNull() ? null : key;
  }

  /// Returns whether rows of the left are given once all of their partners are known.
  boolean givesLeft() {
    return keepsLeft() || kind == JoinKind.SEMI;
  }

  /// Returns the rows of the left that are given once all of their partners are known; perhaps
  /// none.
  ///
  /// @param found those that have one
  Batch rest(Batch lefts, BitSet found) {
    if (!givesLeft()) {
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
