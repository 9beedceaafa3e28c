package io.halcyon.txn.liveness;

import org.jspecify.annotations.Nullable;

/// The node's side of rule C3: tracks the node's liveness lease.
///
/// A lease is valid for its length from the time *before its request was sent*, on the node's
/// monotonic clock. The system shard evaluates the request later and counts from there. It
/// therefore never declares a node down that still considers its lease valid, given a margin for
/// clock drift.
///
/// | state | input | next state |
/// |---|---|---|
/// | no lease | `granted` | valid until sent + length |
/// | valid until e | `granted` | valid until max(e, sent + length) |
/// | any | `granted` for an unknown request, or one sent before `lost` | unchanged |
/// | any | `lost` | no lease |
///
/// Only an *activated* node counts grants. A joining node renews to stay registered, but calls
/// neither {@link #requestSent} nor {@link #granted}.
///
/// {@link #valid} may be called by any thread and takes no lock. The caller must read the clock
/// after any wait.
public final class LeaseHolder {
  /// The number of requests that are tracked. A response to an older request is ignored.
  private static final int OUTSTANDING_MAX = 16;

  private final long[] sentNanos = new long[OUTSTANDING_MAX];
  private long lastToken;
  private long firstToken = 1;
  // Null without a lease.
  private volatile @Nullable Long expiryNanos;

  /// Records that a lease request is about to be sent.
  ///
  /// @param nowNanos the monotonic clock, read before the request is sent
  /// @return a token to pass to {@link #granted}
  public synchronized long requestSent(long nowNanos) {
    lastToken++;
    sentNanos[(int) (lastToken % OUTSTANDING_MAX)] = nowNanos;
    return lastToken;
  }

  /// Extends the lease: the system shard has granted the request.
  public synchronized void granted(long requestToken, long leaseNanos) {
    if (requestToken < firstToken
        || requestToken > lastToken
        || requestToken <= lastToken - OUTSTANDING_MAX) {
      return;
    }
    long sent = sentNanos[(int) (requestToken % OUTSTANDING_MAX)];
    long expiry = sent + leaseNanos;
    Long old = expiryNanos;
    if (old == null || expiry - old > 0) {
      expiryNanos = expiry;
    }
  }

  /// Ends the lease because the node was declared down and must rejoin. Responses to earlier
  /// requests are ignored.
  public synchronized void lost() {
    firstToken = lastToken + 1;
    expiryNanos = null;
  }

  /// Returns whether the node may serve.
  public boolean valid(long nowNanos) {
    Long expiry = expiryNanos;
    return expiry != null && nowNanos - expiry < 0;
  }
}
