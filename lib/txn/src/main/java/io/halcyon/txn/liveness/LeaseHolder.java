package io.halcyon.txn.liveness;

/// The node's side of rule C3: tracks the node's liveness lease.
///
/// A lease is valid for its length from the time *before its request was sent*, on the node's
/// monotonic clock. The system shard evaluates the request later and counts from there. It
/// therefore never declares a node down that still considers its lease valid, given a margin for
/// clock drift.
///
/// | state | input | next state |
/// |---|---|---|
/// | no lease | `granted` for a request of this session | valid until sent + length; next session |
/// | valid until e | `granted`, sent at or before e | valid until max(e, sent + length) |
/// | valid until e | `granted`, sent after e | valid until sent + length; next session |
/// | any | `granted` for an unknown request, or one sent before `lost` | unchanged |
/// | any | `lost` | no lease; next session |
///
/// Only an *activated* node counts grants. A joining node renews to stay registered, but calls
/// neither {@link #requestSent} nor {@link #granted}.
///
/// {@link #valid}, {@link #session} and {@link #holds} may be called by any thread and take no
/// lock. The caller must read the clock after any wait.
public final class LeaseHolder {
  /// The number of requests that are tracked. A response to an older request is ignored.
  private static final int OUTSTANDING_MAX = 16;

  private final long[] sentNanos = new long[OUTSTANDING_MAX];
  private long lastToken;
  private long firstToken = 1;
  // One object for both, so that expiry and session are read together.
  private volatile Lease lease = new Lease(1, false, 0);

  private record Lease(long session, boolean held, long expiryNanos) {
    boolean valid(long nowNanos) {
      return held && nowNanos - expiryNanos < 0;
    }
  }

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
    Lease old = lease;
    if (!old.held) {
      lease = new Lease(old.session + 1, true, expiry);
    } else if (sent - old.expiryNanos > 0) {
      lease = new Lease(old.session + 1, true, expiry);
    } else if (expiry - old.expiryNanos > 0) {
      lease = new Lease(old.session, true, expiry);
    }
  }

  /// Ends the session because the node was declared down and must rejoin. Responses to earlier
  /// requests are ignored.
  public synchronized void lost() {
    firstToken = lastToken + 1;
    lease = new Lease(lease.session + 1, false, 0);
  }

  /// Returns whether the node may serve.
  public boolean valid(long nowNanos) {
    return lease.valid(nowNanos);
  }

  /// Returns the session: it changes whenever validity was interrupted.
  public long session() {
    return lease.session;
  }

  /// Returns whether the lease is valid in `session`. An operation checks this last, after the
  /// floor, with the session that it recorded at its start.
  public boolean holds(long session, long nowNanos) {
    Lease now = lease;
    return now.session == session && now.valid(nowNanos);
  }
}
