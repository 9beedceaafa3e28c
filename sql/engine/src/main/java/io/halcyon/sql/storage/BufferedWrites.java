package io.halcyon.sql.storage;

import io.halcyon.sql.encoding.KeyRange;
import java.util.List;

/// Describes the writes that a transaction has buffered.
public interface BufferedWrites {
  long UNWRITTEN = -1;

  /// Returns an upper bound on the number of buffered writes, at no cost.
  long writeCount();

  /// Returns the leading buffered writes of a range, which the shards do not know yet; see {@link
  /// WritePage#of}.
  WritePage writesIn(KeyRange range, int countMax, long bytesMax);

  /// Returns whether any command of the transaction has written or removed a key.
  default boolean hasWritten(byte[] key) {
    return commandsOf(List.of(key))[0] != UNWRITTEN;
  }

  /// Returns for each key the command that has last written or removed it, or [#UNWRITTEN].
  long[] commandsOf(List<byte[]> keys);

  /// Returns the transaction's commands. They decide which of the writes a read sees.
  Commands commands();
}
