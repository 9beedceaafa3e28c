package io.halcyon.backup.store;

import java.io.IOException;
import java.io.OutputStream;

/// A file that is being written. It is there when {@link #finish} has returned, and not before;
/// closing it earlier gives it up. Owned by one thread.
public interface FileDraft extends AutoCloseable {
  /// Returns where its bytes go. Closing that does nothing.
  OutputStream out();

  /// Makes it a file that survives a crash, in place of one that was there.
  void finish() throws IOException;

  @Override
  void close() throws IOException;
}
