package io.halcyon.sql.execute;

import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.Parts;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.List;

/// Joins sides that have no room in memory: both are parted by the hashes of their keys into files,
/// and part is joined with part (the GRACE hash join: Kitsuregawa, Tanaka and Moto-oka, Application
/// of Hash to Data Base Machine and Its Architecture, 1983). A part that still has no room is
/// parted again.
record PartedJoin(JoinSpec spec, EvaluationContext context, OperatorMemory memory) {
  /// Reads both sides to their ends, and returns what comes of them.
  BatchSource of(BatchSource left, BatchSource right) {
    Parts rights = new Parts(memory, HashJoin.types(spec.rightColumns()));
    part(right, rights, spec.rightKeys(), spec.keepsRight());
    memory.release();
    Parts lefts = new Parts(memory, HashJoin.types(spec.leftColumns()));
    part(left, lefts, spec.leftKeys(), spec.keepsLeft());
    return new PartByPart(part -> joined(part, lefts, rights), lefts, rights);
  }

  /// Rows without a key have no partner: they are spread over all parts, if they are wanted.
  private void part(
      BatchSource input, Parts into, List<CompiledExpression> keys, boolean keepsAll) {
    try (input) {
      for (Batch rows = input.next(); rows != null; rows = input.next()) {
        List<Vector> values = JoinSpec.evaluate(keys, rows, context);
        int[] parts = new int[rows.size()];
        for (int row = 0; row < parts.length; row++) {
          GroupKey key = spec.key(values, row);
          parts[row] =
              key != null ? into.of(key.hashCode()) : keepsAll ? row % Parts.COUNT : Parts.NONE;
        }
        into.add(rows, parts);
      }
    }
  }

  private BatchSource joined(int part, Parts lefts, Parts rights) {
    return new HashJoin(
        spec,
        lefts.read(part),
        _ -> rights.read(part),
        null,
        context,
        memory.ofPart(rights.levelOf(part)));
  }
}
