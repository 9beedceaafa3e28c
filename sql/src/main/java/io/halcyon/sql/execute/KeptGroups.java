package io.halcyon.sql.execute;

import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupEvaluator;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.Parts;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Groups rows of which all are needed, because an aggregate wants them in an order, or distinct.
/// What has no room in memory is parted by the keys, and grouped a part at a time; a single group
/// must have room. Owned by one thread.
final class KeptGroups implements BatchSource {
  private static final int ENTRY_BYTES = 32;
  private static final int BATCHES_FEW = 16;

  private final BoundQuery.Group group;
  private final BatchSource input;
  private final EvaluationContext context;
  private final OperatorMemory memory;
  private boolean begun;
  private @Nullable BatchSource parted;

  KeptGroups(
      BoundQuery.Group group, BatchSource input, EvaluationContext context, OperatorMemory memory) {
    this.group = group;
    this.input = input;
    this.context = context;
    this.memory = memory;
  }

  @Override
  public @Nullable Batch next() {
    if (!begun) {
      begun = true;
      Batch groups = begin();
      if (groups != null && groups.size() > 0) {
        return groups;
      }
    }
    BatchSource rest = parted;
    Batch groups = rest == null ? null : rest.next();
    if (groups == null) {
      memory.close();
    }
    return groups;
  }

  /// Returns all groups; null if they come a part at a time.
  private @Nullable Batch begin() {
    List<SqlType> types = HashJoin.types(group.input().columns());
    boolean canSpill =
        !group.keys().isEmpty() && memory.level() < Parts.LEVELS_MAX && memory.canSpill(types);
    List<Batch> kept = new ArrayList<>();
    try (input) {
      for (Batch rows = input.next(); rows != null; rows = input.next()) {
        kept.add(rows);
        if (!memory.offer(rows, ENTRY_BYTES)) {
          if (canSpill) {
            part(new Parts(memory, types), Sources.concat(kept, input));
            return null;
          }
          if (kept.size() > BATCHES_FEW && rows.size() < BATCHES_FEW) {
            // Rows that were parted again and again come one by one, with more around than in them.
            Batch all = Batches.copy(kept, group.input().columns());
            kept.clear();
            kept.add(all);
            memory.release();
          }
          memory.keep(kept.getLast());
        }
      }
    }
    List<BoundQuery.OutputColumn> columns = group.input().columns();
    Batch whole = kept.isEmpty() ? Batches.nulls(columns, 0) : Batches.concat(kept, columns);
    return GroupEvaluator.evaluate(group, whole, context);
  }

  private void part(Parts parts, BatchSource all) {
    int width = group.input().columns().size();
    List<CompiledExpression> keys = new ArrayList<>();
    for (BoundExpression key : group.keys()) {
      keys.add(CompiledExpression.folded(key, width, context));
    }
    List<SqlType> types = group.keys().stream().map(BoundExpression::type).toList();
    for (Batch rows = all.next(); rows != null; rows = all.next()) {
      List<Vector> values = JoinSpec.evaluate(keys, rows, context);
      int[] of = new int[rows.size()];
      for (int row = 0; row < of.length; row++) {
        @Nullable Object[] key = new @Nullable Object[values.size()];
        for (int i = 0; i < key.length; i++) {
          key[i] = values.get(i).get(row);
        }
        of[row] = parts.of(GroupKey.of(types, key).hashCode());
      }
      parts.add(rows, of);
    }
    memory.release();
    parted =
        new PartByPart(
            part ->
                new KeptGroups(
                    group, parts.read(part), context, memory.ofPart(parts.levelOf(part))),
            parts);
  }

  @Override
  public void close() {
    begun = true;
    input.close();
    BatchSource rest = parted;
    if (rest != null) {
      rest.close();
    }
    memory.close();
  }
}
