package io.halcyon.txn.spill;

/// The temporary files of one transaction. Calls may block, and report failures by unchecked
/// exceptions. The store's owner closes the files that are open when the transaction has finished.
public interface SpillStore {
  File create();

  /// An append-only file, which is deleted when it is closed.
  interface File extends AutoCloseable {
    void append(byte[] bytes);

    byte[] read(long offset, int length);

    @Override
    void close();
  }
}
