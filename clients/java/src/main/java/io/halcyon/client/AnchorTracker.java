package io.halcyon.client;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Tracks which key the router chooses as a transaction's anchor, so that the client can look up
/// the outcome if the router fails. The anchor is the key in the begin request, else the first key
/// locked, else (at commit) the first key written.
///
/// A wrong anchor is unsafe: the status lookup would go to a shard without the transaction record,
/// and the client would retry a request that has committed. This class therefore relies on the
/// router's responses. A rejected statement sets no anchor unless its failure reports one. After a
/// restart, the router reports the anchor that is fixed. A key that was sent but not acknowledged
/// is only a fallback, for callers that commit before the responses arrive. Thread-safe.
final class AnchorTracker {
  private byte @Nullable [] fixed;
  private byte @Nullable [] firstWritten;
  private byte @Nullable [] firstSent;
  private CompletableFuture<Void> known = CompletableFuture.completedFuture(null);

  AnchorTracker(byte @Nullable [] named) {
    this.fixed = named;
  }

  /// A lock or write is about to be sent.
  synchronized void onSent(byte[] key) {
    if (firstSent == null) {
      firstSent = key;
    }
  }

  /// Records a lock request in flight.
  synchronized void onLockSent(CompletableFuture<?> answer) {
    if (fixed == null) {
      known = CompletableFuture.allOf(known, answer).exceptionally(ignored -> null);
    }
  }

  /// Returns a future that completes when no lock request that may set the anchor is in flight. A
  /// commit waits for it.
  synchronized CompletableFuture<Void> known() {
    return known;
  }

  /// The router has evaluated a lock.
  synchronized void onLocked(byte[] firstKey) {
    if (fixed == null) {
      fixed = firstKey;
    }
  }

  /// The router has buffered a write.
  synchronized void onWritten(byte[] key) {
    if (firstWritten == null) {
      firstWritten = key;
    }
  }

  /// Returns the anchor of a commit that was sent; null if nothing was locked or written.
  synchronized byte @Nullable [] commitAnchor() {
    if (fixed != null) {
      return fixed;
    }
    return firstWritten == null ? firstSent : firstWritten;
  }

  /// Forgets the buffered writes, which the new attempt sends again.
  ///
  /// @param anchor the anchor that the router reports as fixed; empty if there is none
  synchronized void onRestarted(byte[] anchor) {
    fixed = anchor.length == 0 ? null : anchor;
    firstWritten = null;
    firstSent = null;
  }
}
