package io.halcyon.sql.execute.join;

import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.execute.operator.SpilledPartitionSource;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.SpillPartitions;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.List;

/// Joins inputs that do not fit in memory. Both are partitioned into files by the hashes of their
/// keys, and corresponding partitions are joined (the GRACE hash join: Kitsuregawa, Tanaka and
/// Moto-oka, Application of Hash to Data Base Machine and Its Architecture, 1983). A partition that
/// still does not fit is partitioned again.
record GraceHashJoin(JoinSpec spec, EvaluationContext context, OperatorMemory memory) {
  /// Partitions both inputs completely, and returns the join result.
  BatchSource open(BatchSource left, BatchSource right) {
    SpillPartitions rights = new SpillPartitions(memory, BatchSources.types(spec.rightColumns()));
    partition(right, rights, spec.rightKeys(), spec.keepsRight());
    memory.release();
    SpillPartitions lefts = new SpillPartitions(memory, BatchSources.types(spec.leftColumns()));
    partition(left, lefts, spec.leftKeys(), spec.keepsLeft());
    return new SpilledPartitionSource(part -> joined(part, lefts, rights), lefts, rights);
  }

  /// A row with a NULL key matches nothing. If the join returns unmatched rows, such rows are
  /// spread over all partitions.
  private void partition(
      BatchSource input, SpillPartitions into, List<CompiledExpression> keys, boolean keepsAll) {
    try (input) {
      for (Batch rows = input.next(); rows != null; rows = input.next()) {
        List<Vector> values = JoinSpec.evaluate(keys, rows, context);
        int[] parts = new int[rows.size()];
        for (int row = 0; row < parts.length; row++) {
          GroupKey key = spec.key(values, row);
          parts[row] =
              key != null
                  ? into.partitionOf(key.hashCode())
                  : keepsAll ? row % SpillPartitions.COUNT : SpillPartitions.NONE;
        }
        into.add(rows, parts);
      }
    }
  }

  private BatchSource joined(int part, SpillPartitions lefts, SpillPartitions rights) {
    return new HashJoin(
        spec,
        lefts.read(part),
        _ -> rights.read(part),
        null,
        context,
        memory.ofPart(rights.levelOf(part)));
  }
}
