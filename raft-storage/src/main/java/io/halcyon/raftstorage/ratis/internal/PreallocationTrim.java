package io.halcyon.raftstorage.ratis.internal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/// Keeps the zeros that Ratis preallocates for large entries off the disk
/// (docs/internals/raft-and-ratis.md#workarounds).
///
/// Ratis extends a segment by the size of all unwritten entries, however many zeros it still has.
/// Each sync then writes zeros that the next large entry overwrites, which adds a third to the
/// log's writes. Preallocation saves a sync only the update of the file's length, which is
/// negligible beside a large write.
///
/// Without its workaround for Ratis, this test fails:
/// - `PreallocationTrimTest#largeEntriesAreSyncedWithFewZeros`
public final class PreallocationTrim {
  static final int LARGE_BYTES = 256 << 10;

  /// Room for the small entries between two large ones, which would each start a new preallocation.
  static final int RESERVE_BYTES = 8 << 10;

  private PreallocationTrim() {}

  /// Leaves only the reserve after the buffered entries, if they are large. The log writer thread
  /// calls this before it writes and syncs them.
  ///
  /// @param stream see {@link LogWriter#currentStream}
  public static void beforeSync(Closeable stream) throws IOException {
    Object channel = PrivateField.STREAM_CHANNEL.get(stream);
    int buffered = ((ByteBuffer) PrivateField.CHANNEL_BUFFER.get(channel)).position();
    if (buffered >= LARGE_BYTES) {
      FileChannel file = (FileChannel) PrivateField.CHANNEL_FILE.get(channel);
      long end = file.position() + buffered;
      file.truncate(end);
      ByteBuffer zeros = ByteBuffer.allocate(RESERVE_BYTES);
      while (zeros.hasRemaining()) {
        var _ = file.write(zeros, end + zeros.position());
      }
    }
  }
}
