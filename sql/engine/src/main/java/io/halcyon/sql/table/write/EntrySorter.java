package io.halcyon.sql.table.write;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sorts the entries of a bulk load into long runs, whose batches shards ingest as disjoint files.
/// It is an external merge sort with one merge pass: each full buffer is sorted into a temporary
/// file.
///
/// The owner bounds memory and disk space by draining the sorter soon after it {@linkplain #isFull
/// is full}. Without disk space the runs only get shorter. Owned by one thread.
public final class EntrySorter implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(EntrySorter.class);

  /// A buffer has at most this size, and an eighth of a statement's memory limit.
  private static final int BUFFER_BYTES_MAX = 32 << 20;

  private static final int STATEMENT_DIVISOR = 8;

  /// A run has this many buffers, which are merged at once.
  private static final int RUN_BUFFERS = 32;

  private static final int ENTRIES_PER_HEARTBEAT = 256;

  private final SpillSpace space;
  private final MemoryBudget budget;
  private final OperatorMemory memory;
  private final int bufferBytes;

  private final List<EntryFile> files = new ArrayList<>();

  /// The full buffers for which there was no disk space.
  private final List<EntryBuffer> unspilled = new ArrayList<>();

  private EntryBuffer buffer;

  public EntrySorter(ProcessMemory process) {
    this.space = process.space();
    this.budget = process.statement(() -> false);
    this.memory = budget.operator(_ -> {});
    this.bufferBytes = (int) Math.min(BUFFER_BYTES_MAX, budget.bytesMax() / STATEMENT_DIVISOR);
    this.buffer = new EntryBuffer(bufferBytes);
  }

  public void add(byte[] key, byte[] value) {
    int bytes = key.length + value.length;
    boolean fits =
        buffer.count() < EntryBuffer.ENTRIES_MAX
            && buffer.bytes() + bytes <= bufferBytes
            && memory.offer(bytes + EntryBuffer.OVERHEAD_BYTES);
    if (!fits && buffer.count() > 0) {
      if (!trySpill()) {
        unspilled.add(buffer);
        buffer = new EntryBuffer(bufferBytes);
      }
      memory.release();
    }
    buffer.add(key, value);
  }

  private boolean trySpill() {
    if (!unspilled.isEmpty() || !space.hasSpare(buffer.bytes())) {
      return false;
    }
    try {
      files.add(EntryFile.write(space, buffer.sorted()));
      buffer.clear();
      return true;
    } catch (SqlError e) {
      log.atWarn().addKeyValue("problem", e.getMessage()).log("a bulk load sorts in memory only");
      return false;
    }
  }

  public boolean isEmpty() {
    return buffer.count() == 0;
  }

  /// Returns whether the run should end.
  public boolean isFull() {
    return files.size() >= RUN_BUFFERS || isOutOfSpace();
  }

  /// Returns whether it keeps a full buffer in memory, for lack of disk space.
  public boolean isOutOfSpace() {
    return !unspilled.isEmpty();
  }

  /// Returns whether the run must end, because it takes about twice the resources of a full one.
  public boolean isOverfull() {
    return files.size() >= 2 * RUN_BUFFERS || unspilled.size() > 1;
  }

  /// Passes the entries to a consumer in key order, and removes them. Equal keys are adjacent.
  ///
  /// @param heartbeat called periodically; may throw
  public void drain(BiConsumer<byte[], byte[]> consumer, Runnable heartbeat) {
    List<EntryCursor> all = new ArrayList<>(List.of(buffer.sorted()));
    unspilled.forEach(each -> all.add(each.sorted()));
    files.forEach(each -> all.add(each.read()));
    Queue<EntryCursor> heads =
        new PriorityQueue<>((a, b) -> Arrays.compareUnsigned(a.key(), b.key()));
    all.stream().filter(EntryCursor::next).forEach(heads::add);
    for (long count = 0; !heads.isEmpty(); count++) {
      if (count % ENTRIES_PER_HEARTBEAT == 0) {
        heartbeat.run();
      }
      EntryCursor lowest = heads.remove();
      consumer.accept(lowest.key(), lowest.value());
      if (lowest.next()) {
        heads.add(lowest);
      }
    }
    clear();
  }

  private void clear() {
    buffer = new EntryBuffer(bufferBytes);
    unspilled.clear();
    memory.release();
    while (!files.isEmpty()) {
      files.removeLast().close();
    }
  }

  @Override
  public void close() {
    budget.close();
    clear();
  }
}
