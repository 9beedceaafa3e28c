package io.halcyon.client;

import io.halcyon.client.rpc.UnaryMethod;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.AcquireRequest;
import io.halcyon.proto.v1.AcquireResponse;
import io.halcyon.proto.v1.GetHolderRequest;
import io.halcyon.proto.v1.LockHolder;
import io.halcyon.proto.v1.ProclaimRequest;
import io.halcyon.proto.v1.ReleaseRequest;
import java.time.Duration;
import java.util.Optional;

/// Fair distributed locks and leader elections, based on leases. An election is a lock whose holder
/// publishes a value.
///
/// A lock is held by a lease, not by a thread, so each contender needs its own lease. Thread-safe.
public final class Locks {
  /// The maximum wait of one request. The lease keeps its queue position between requests.
  private static final Duration WAIT_MAX = Duration.ofSeconds(5);

  private static final Duration FOREVER = Duration.ofDays(36_500);

  private final RetriedCalls calls;

  Locks(RetriedCalls calls) {
    this.calls = calls;
  }

  /// Acquires a lock, waiting indefinitely.
  ///
  /// @throws HalcyonException with `WrongValue` if the lease ends first
  public HeldLock lock(String name, long lease) {
    return campaign(name, lease, "");
  }

  /// Waits up to `timeout`, which may be zero, to acquire a lock. On timeout, leaves the lock's
  /// queue and returns empty.
  public Optional<HeldLock> tryLock(String name, long lease, Duration timeout) {
    return tryCampaign(name, lease, "", timeout);
  }

  /// Waits indefinitely to become the leader, and publishes `value` (at most 1 KiB).
  ///
  /// @throws HalcyonException with `WrongValue` if the lease ends first
  public HeldLock campaign(String name, long lease, String value) {
    return tryCampaign(name, lease, value, FOREVER).orElseThrow();
  }

  /// Waits up to `timeout`, which may be zero, to become the leader. On timeout, withdraws from the
  /// election and returns empty.
  public Optional<HeldLock> tryCampaign(String name, long lease, String value, Duration timeout) {
    boolean waits = timeout.toMillis() > 0;
    AcquireRequest.Builder request =
        AcquireRequest.newBuilder()
            .setName(Text.byteString(name))
            .setLease(lease)
            .setValue(Text.byteString(value))
            .setOnlyIfFree(!waits);
    AcquireResponse response;
    try {
      response = await(request, timeout.compareTo(FOREVER) < 0 ? timeout : FOREVER);
    } catch (HalcyonException e) {
      withdraw(name, lease, e);
      throw e;
    }
    if (response.getAcquired()) {
      return Optional.of(new HeldLock(this, lease, new Fence(name, response.getToken())));
    }
    if (waits) {
      release(name, lease);
    }
    return Optional.empty();
  }

  private AcquireResponse await(AcquireRequest.Builder request, Duration timeout) {
    long began = calls.session().nowNanos();
    long leftMillis = timeout.toMillis();
    while (true) {
      long millis = Math.max(0, Math.min(leftMillis, WAIT_MAX.toMillis()));
      request.setWaitMillis(millis).setRequestId(calls.nextId());
      AcquireResponse response =
          calls.write(UnaryMethod.ACQUIRE, request.build(), Duration.ofMillis(millis));
      leftMillis = timeout.minusNanos(calls.session().nowNanos() - began).toMillis();
      if (response.getAcquired() || leftMillis <= 0) {
        return response;
      }
    }
  }

  /// Leaves the queue after a failure. Otherwise the lease could acquire the lock later without the
  /// caller's knowledge.
  private void withdraw(String name, long lease, HalcyonException cause) {
    if (cause.failure() instanceof Failure.WrongValue
        || cause.failure() instanceof Failure.Invalid) {
      return;
    }
    boolean interrupted = Thread.interrupted();
    try {
      release(name, lease);
    } catch (HalcyonException e) {
      cause.addSuppressed(e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Releases a lock or leaves its queue. Returns false if the lease neither held the lock nor
  /// waited for it.
  public boolean release(String name, long lease) {
    return release(name, lease, 0);
  }

  boolean release(String name, long lease, long token) {
    ReleaseRequest request =
        ReleaseRequest.newBuilder()
            .setName(Text.byteString(name))
            .setLease(lease)
            .setToken(token)
            .setRequestId(calls.nextId())
            .build();
    return calls.write(UnaryMethod.RELEASE, request).getReleased();
  }

  boolean isClientClosed() {
    return calls.session().isClosed();
  }

  /// Replaces the holder's value.
  ///
  /// @throws HalcyonException with `WrongValue` if the token is stale
  public void proclaim(Fence fence, String value) {
    calls.write(
        UnaryMethod.PROCLAIM,
        ProclaimRequest.newBuilder()
            .setFence(fence.message())
            .setValue(Text.byteString(value))
            .setRequestId(calls.nextId())
            .build());
  }

  /// Returns the holder of a lock; empty if the lock is free.
  public Optional<Holder> holder(String name) {
    GetHolderRequest request = GetHolderRequest.newBuilder().setName(Text.byteString(name)).build();
    return holder(name, calls.read(UnaryMethod.GET_HOLDER, request));
  }

  /// Watches the holder of a lock, from before this method returns. The caller must close the
  /// observation.
  ///
  /// @throws HalcyonException if no router starts the observation within the timeout
  public Observation observe(String name) {
    return Observation.open(calls.session(), name, calls.timeout());
  }

  static Optional<Holder> holder(String name, LockHolder message) {
    return message.getHeld()
        ? Optional.of(
            new Holder(
                message.getLease(),
                new Fence(name, message.getToken()),
                message.getValue().toStringUtf8()))
        : Optional.empty();
  }
}
