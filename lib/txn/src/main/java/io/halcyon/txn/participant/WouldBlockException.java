package io.halcyon.txn.participant;

/// A cache-only read needs the disk, or more work than its thread may do. The caller repeats the
/// read on a thread that may block.
public final class WouldBlockException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public WouldBlockException() {
    super("the read cannot be served from memory", null, false, false);
  }
}
