package io.halcyon.node.replica.read;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.internal.v1.FragmentWrite;
import io.halcyon.raftstorage.engine.cache.DecodedBatch;
import io.halcyon.raftstorage.engine.read.BatchScanResult;
import io.halcyon.raftstorage.engine.read.RowVisitor;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies a transaction's uncommitted writes to the rows of one page, between the store and a
/// visitor. A write hides the stored row of its key. If it has a value, the visitor gets that
/// instead, in key order.
///
/// Cached batches have no keys, so a batch that includes a written key bypasses the scan cache.
/// Single use.
final class WriteOverlay implements RowVisitor {
  /// The writes of a request, by ascending key.
  ///
  /// @param values null where the key is only hidden
  record Writes(byte[][] keys, byte[] @Nullable [] values) {
    /// @throws HalcyonException with `Invalid` unless the keys ascend
    static Writes of(List<FragmentWrite> writes) {
      byte[][] keys = new byte[writes.size()][];
      byte[] @Nullable [] values = new byte[keys.length][];
      for (int i = 0; i < keys.length; i++) {
        FragmentWrite write = writes.get(i);
        keys[i] = write.getKey().toByteArray();
        if (write.hasValue()) {
          values[i] = write.getValue().toByteArray();
        }
        if (i > 0 && Arrays.compareUnsigned(keys[i - 1], keys[i]) >= 0) {
          throw new HalcyonException(new Failure.Invalid("the writes of a fragment must ascend"));
        }
      }
      return new Writes(keys, values);
    }

    private int firstAtOrAfter(byte[] key) {
      int found = Arrays.binarySearch(keys, key, Arrays::compareUnsigned);
      return found < 0 ? -found - 1 : found;
    }
  }

  /// The batch that results if all its rows were hidden or already taken.
  private enum NoRows implements DecodedBatch {
    BATCH;

    @Override
    public long bytes() {
      return 0;
    }

    @Override
    public DecodedBatch merge(DecodedBatch earlier) {
      return this;
    }
  }

  private final Writes writes;
  private final RowVisitor rows;
  // Indexes of writes: the first beyond the range, the first not yet applied, and the first that
  // was not yet applied when the current batch began.
  private final int limit;
  private int next;
  private int batchFirst;
  private boolean hasRows;
  private boolean full;
  // Where to resume, if the page became full at an own row and thus within a batch of the store.
  private byte @Nullable [] stoppedAt;

  WriteOverlay(Writes writes, byte[] start, byte[] end, RowVisitor rows) {
    this.writes = writes;
    this.rows = rows;
    this.limit = writes.firstAtOrAfter(end);
    this.next = writes.firstAtOrAfter(start);
    this.batchFirst = next;
  }

  /// Returns whether the visitor has ended the page.
  boolean isFull() {
    return full;
  }

  @Override
  public boolean wants(byte[] key, int keyLength) {
    return rows.wants(key, keyLength);
  }

  @Override
  public boolean add(byte[] key, int keyLength, byte[] value, int valueOffset, int valueLength) {
    while (next < limit) {
      byte[] written = writes.keys[next];
      int order = Arrays.compareUnsigned(written, 0, written.length, key, 0, keyLength);
      if (order > 0) {
        break;
      }
      if (order == 0) {
        return applyNext();
      }
      if (!applyNext() && !takeEarly()) {
        return false;
      }
    }
    hasRows = true;
    return rows.add(key, keyLength, value, valueOffset, valueLength);
  }

  /// Returns whether the batch can take more rows.
  private boolean applyNext() {
    byte[] key = writes.keys[next];
    byte[] value = writes.values[next++];
    if (value == null || !rows.wants(key, key.length)) {
      return true;
    }
    hasRows = true;
    return rows.add(key, key.length, value, 0, value.length);
  }

  /// Takes a batch that ends with an own row, and returns whether the page continues.
  private boolean takeEarly() {
    full = !rows.take(finishBatch());
    if (full) {
      byte[] last = writes.keys[next - 1];
      stoppedAt = Arrays.copyOf(last, last.length + 1);
    }
    return !full;
  }

  @Override
  public DecodedBatch finishBatch() {
    DecodedBatch batch = hasRows ? rows.finishBatch() : NoRows.BATCH;
    hasRows = false;
    return batch;
  }

  @Override
  public boolean isUnmodifiedBefore(byte[] end) {
    return batchFirst >= limit || Arrays.compareUnsigned(writes.keys[batchFirst], end) >= 0;
  }

  @Override
  public boolean accepts(DecodedBatch decoded) {
    return rows.accepts(decoded);
  }

  @Override
  public boolean take(DecodedBatch decoded) {
    batchFirst = next;
    if (decoded != NoRows.BATCH) {
      full = !rows.take(decoded);
    }
    return !full;
  }

  /// Applies the writes after the page's last stored row, and returns where the page really ends.
  BatchScanResult finish(BatchScanResult stored) {
    byte[] resume = stored.resumeKey();
    int end = resume == null ? limit : Math.min(limit, writes.firstAtOrAfter(resume));
    while (stoppedAt == null && next < end) {
      if (full && writes.values[next] != null) {
        stoppedAt = writes.keys[next];
      } else if (!applyNext()) {
        var _ = takeEarly();
      }
    }
    var _ = take(finishBatch());
    return stoppedAt == null ? stored : new BatchScanResult(stoppedAt, stored.shown());
  }
}
