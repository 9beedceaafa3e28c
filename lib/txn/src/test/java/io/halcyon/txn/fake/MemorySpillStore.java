package io.halcyon.txn.fake;

import io.halcyon.txn.spill.SpillStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// Temporary files in memory, which count their use and fail on demand.
public final class MemorySpillStore implements SpillStore {
  private int open;
  private int reads;
  private int corruptedRead;
  private int appendsLeft = Integer.MAX_VALUE;

  public int openFiles() {
    return open;
  }

  public int reads() {
    return reads;
  }

  /// Damages what one later read returns; 1 is the next.
  public void corruptRead(int number) {
    corruptedRead = reads + number;
  }

  public void failAfter(int appends) {
    appendsLeft = appends;
  }

  @Override
  public SpillStore.File create() {
    open++;
    return new SpillStore.File() {
      private final Map<Long, byte[]> blocks = new HashMap<>();
      private long size;

      @Override
      public void append(byte[] bytes) {
        if (appendsLeft-- <= 0) {
          throw new UncheckedIOException(new IOException("disk full"));
        }
        blocks.put(size, bytes);
        size += bytes.length;
      }

      @Override
      public byte[] read(long offset, int length) {
        reads++;
        byte[] bytes = Arrays.copyOf(Objects.requireNonNull(blocks.get(offset)), length);
        if (reads == corruptedRead) {
          bytes[length - 1] ^= 1;
        }
        return bytes;
      }

      @Override
      public void close() {
        blocks.clear();
        open--;
      }
    };
  }
}
