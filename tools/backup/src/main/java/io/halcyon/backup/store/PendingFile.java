package io.halcyon.backup.store;

import java.io.IOException;
import java.io.OutputStream;

/// A file that is being written. It becomes visible only when {@link #finish} returns; closing it
/// earlier discards it. Owned by one thread.
public interface PendingFile extends AutoCloseable {
  /// Returns the stream for the file's contents. Closing the stream has no effect.
  OutputStream out();

  /// Makes the file durable and visible.
  void finish() throws IOException;

  @Override
  void close() throws IOException;
}
