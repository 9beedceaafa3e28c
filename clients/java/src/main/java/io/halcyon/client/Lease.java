package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A lease that the client renews in the background, three times per time to live (TTL), until the
/// lease is closed or lost. Closing the client also revokes it. Thread-safe.
public final class Lease implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Lease.class);
  private static final int RENEWALS_PER_TTL = 3;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Leases leases;
  private final Session session;
  private final long id;
  private final Duration ttl;
  private final CompletableFuture<Failure> lost = new CompletableFuture<>();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final AtomicBoolean revoked = new AtomicBoolean();

  private volatile boolean endsWithClient;

  /// Measured from before the request was sent, so the lease expires here no later than in the
  /// cluster.
  private volatile long validUntilNanos;

  private Lease(Leases leases, Session session, long id, Duration ttl, long sentNanos) {
    this.leases = leases;
    this.session = session;
    this.id = id;
    this.ttl = ttl;
    this.validUntilNanos = sentNanos + ttl.toNanos();
  }

  static Lease start(Leases leases, Session session, long id, Duration ttl, long sentNanos) {
    Lease lease = new Lease(leases, session, id, ttl, sentNanos);
    session.renew(lease, lease::keepAlive);
    return lease;
  }

  public long id() {
    return id;
  }

  /// Returns whether the lease is alive, as far as the client knows. The process may pause right
  /// after this check, so only a [Fence] makes a write safe.
  public boolean isAlive() {
    return closed.getCount() > 0 && !lost.isDone() && leftNanos() > 0;
  }

  /// Returns a future that completes with the reason when the lease is lost. That happens when a
  /// renewal finds that the lease has ended, when no renewal succeeds within the TTL, or when the
  /// client is closed. [#close] does not complete the future.
  public CompletableFuture<Failure> lost() {
    return lost.copy();
  }

  private long leftNanos() {
    return validUntilNanos - session.nowNanos();
  }

  private void keepAlive() {
    long interval = ttl.toNanos() / RENEWALS_PER_TTL;
    Failure reason = null;
    try {
      long pause = leftNanos() - ttl.toNanos() + interval;
      while (reason == null && !closed.await(pause, TimeUnit.NANOSECONDS)) {
        reason = renew();
        pause = Math.max(RETRY_NANOS, leftNanos() - ttl.toNanos() + interval);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      reason = new Failure.Unavailable("the renewal of lease " + id + " was interrupted");
    }
    if (reason != null && closed.getCount() > 0) {
      lost.complete(reason);
    }
    if (endsWithClient) {
      try {
        close();
      } catch (HalcyonException e) {
        log.atWarn()
            .addKeyValue("lease", id)
            .addKeyValue("problem", e.getMessage())
            .log("a lease could not be revoked when its client closed; it will expire");
      }
    }
  }

  /// Completes [#lost], and then makes the renewal thread revoke the lease.
  void clientCloses() {
    if (closed.getCount() > 0) {
      lost.complete(Session.CLOSED);
      endsWithClient = true;
      stopRenewing();
    }
  }

  /// Renews the lease. Returns the failure if the lease is lost; null if it was renewed or there is
  /// time to retry.
  private @Nullable Failure renew() {
    long sentNanos = session.nowNanos();
    long left = validUntilNanos - sentNanos;
    if (left <= 0) {
      return new Failure.DeadlineExceeded("lease " + id + " was not renewed in time");
    }
    try {
      if (!leases.keepAlive(id, Duration.ofNanos(left))) {
        return new Failure.WrongValue("lease " + id + " has expired or was revoked");
      }
      validUntilNanos = sentNanos + ttl.toNanos();
      return null;
    } catch (HalcyonException e) {
      return session.isClosed() || leftNanos() <= RETRY_NANOS ? e.failure() : null;
    }
  }

  /// Stops renewing the lease without revoking it. The lease expires unless it is
  /// [adopted][Leases#adopt].
  public void stopRenewing() {
    closed.countDown();
  }

  /// Stops renewing the lease and revokes it.
  ///
  /// @throws HalcyonException if the revocation fails; the lease then expires after its TTL
  @Override
  public void close() {
    stopRenewing();
    if (!revoked.getAndSet(true) && !session.isClosed()) {
      leases.revoke(id);
    }
  }
}
