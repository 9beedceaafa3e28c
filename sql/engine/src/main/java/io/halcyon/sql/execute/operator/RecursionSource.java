package io.halcyon.sql.execute.operator;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.memory.Spool;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Evaluates `WITH RECURSIVE` (PostgreSQL's documentation, 7.8.2.1). The rows of a round are
/// computed lazily, so `LIMIT` can stop an infinite recursion or an infinite round. Two rounds are
/// stored, on disk if necessary. Without `ALL`, every row so far is also stored in memory. Owned by
/// one thread.
public final class RecursionSource implements BatchSource {
  private static final int FEW_BYTES = 256 << 10;

  private final BoundQuery.Recursion recursion;
  private final Supplier<BatchSource> start;
  private final Step step;
  private final Runnable release;
  private final List<SqlType> types;
  private final Set<GroupKey> seen = new HashSet<>();
  private final OperatorMemory memory;
  private Spool round;
  private Spool spare;
  // The rows of the current round; null before the first round.
  private @Nullable BatchSource current;
  private boolean ended;
  // Rows of the current round that are not yet in its spool.
  private final List<Batch> few = new ArrayList<>();
  private int fewRows;
  private long fewBytes;

  /// Opens a round over the rows of the previous round.
  public interface Step {
    BatchSource open(Spool last);
  }

  /// @param release frees what the rounds share
  public RecursionSource(
      BoundQuery.Recursion recursion,
      Supplier<BatchSource> start,
      Step step,
      Runnable release,
      OperatorMemory memory) {
    this.release = release;
    this.recursion = recursion;
    this.start = start;
    this.step = step;
    this.types = BatchSources.types(recursion.columns());
    this.memory = memory;
    this.round = new Spool(types, memory.another());
    this.spare = new Spool(types, memory.another());
  }

  @Override
  public @Nullable Batch next() {
    while (!ended) {
      if (current == null) {
        current = distinct(start.get());
      }
      Batch rows = current.next();
      if (rows != null) {
        return kept(rows);
      }
      current.close();
      flush();
      if (round.isEmpty()) {
        close();
      } else {
        Spool last = round;
        spare.close();
        round = spare;
        spare = last;
        current = distinct(step.open(last));
      }
    }
    return null;
  }

  private BatchSource distinct(BatchSource rows) {
    return recursion.all() ? rows : BatchSources.mapped(rows, this::unseen);
  }

  /// Stores rows for the next round, and returns a compact copy, because the input may share the
  /// memory of a larger batch.
  private Batch kept(Batch rows) {
    Batch copy = Batches.copy(List.of(rows), recursion.columns());
    few.add(copy);
    fewRows += copy.size();
    fewBytes += SizeEstimator.of(copy);
    if (fewRows > Batch.ROWS / 2 || fewBytes > FEW_BYTES) {
      flush();
    }
    return copy;
  }

  private void flush() {
    if (!few.isEmpty()) {
      round.add(few.size() == 1 ? few.getFirst() : Batches.copy(few, recursion.columns()));
    }
    few.clear();
    fewRows = 0;
    fewBytes = 0;
  }

  private Batch unseen(Batch rows) {
    int[] kept = new int[rows.size()];
    int count = 0;
    for (int row = 0; row < rows.size(); row++) {
      @Nullable Object[] values = rows.row(row);
      if (seen.add(GroupKey.of(types, values))) {
        memory.keep(values, DistinctSource.ENTRY_BYTES);
        kept[count++] = row;
      }
    }
    return rows.select(kept, count);
  }

  @Override
  public void close() {
    ended = true;
    if (current != null) {
      current.close();
    }
    few.clear();
    round.close();
    spare.close();
    seen.clear();
    release.run();
    memory.close();
  }
}
