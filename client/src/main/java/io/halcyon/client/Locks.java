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

/// Fair locks and elections on leases. An election is a lock whose holder publishes a value.
///
/// The holder is the lease, not the thread: give each contender a lease of its own. Thread-safe.
public final class Locks {
  /// How long one call waits; the lease keeps its place from call to call.
  private static final Duration WAIT_MAX = Duration.ofSeconds(5);

  private static final Duration FOREVER = Duration.ofDays(36_500);

  private final RetriedCalls calls;

  Locks(RetriedCalls calls) {
    this.calls = calls;
  }

  /// Waits for a lock, for as long as it takes.
  ///
  /// @throws HalcyonException with `WrongValue` if the lease ends first
  public HeldLock lock(String name, long lease) {
    return campaign(name, lease, "");
  }

  /// Waits for a lock, and leaves its queue if that takes longer than `patience`, which may be
  /// zero.
  public Optional<HeldLock> tryLock(String name, long lease, Duration patience) {
    return tryCampaign(name, lease, "", patience);
  }

  /// Waits to be the leader, who publishes a value of at most 1 KiB.
  ///
  /// @throws HalcyonException with `WrongValue` if the lease ends first
  public HeldLock campaign(String name, long lease, String value) {
    return tryCampaign(name, lease, value, FOREVER).orElseThrow();
  }

  /// Waits to be the leader, and withdraws if that takes longer than `patience`, which may be zero.
  public Optional<HeldLock> tryCampaign(String name, long lease, String value, Duration patience) {
    boolean waits = patience.toMillis() > 0;
    AcquireRequest.Builder request =
        AcquireRequest.newBuilder()
            .setName(Text.byteString(name))
            .setLease(lease)
            .setValue(Text.byteString(value))
            .setOnlyIfFree(!waits);
    AcquireResponse response;
    try {
      response = await(request, patience.compareTo(FOREVER) < 0 ? patience : FOREVER);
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

  private AcquireResponse await(AcquireRequest.Builder request, Duration patience) {
    long began = calls.session().nowNanos();
    long leftMillis = patience.toMillis();
    while (true) {
      long millis = Math.max(0, Math.min(leftMillis, WAIT_MAX.toMillis()));
      request.setWaitMillis(millis).setRequestId(calls.nextId());
      AcquireResponse response =
          calls.write(UnaryMethod.ACQUIRE, request.build(), Duration.ofMillis(millis));
      leftMillis = patience.minusNanos(calls.session().nowNanos() - began).toMillis();
      if (response.getAcquired() || leftMillis <= 0) {
        return response;
      }
    }
  }

  /// A lease that stayed in the queue would get the lock without anybody knowing.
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

  /// Gives up a lock or the place in its queue; returns false if the lease had neither.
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

  /// Returns who holds a lock; empty if it is free.
  public Optional<Holder> holder(String name) {
    GetHolderRequest request = GetHolderRequest.newBuilder().setName(Text.byteString(name)).build();
    return holder(name, calls.read(UnaryMethod.GET_HOLDER, request));
  }

  /// Follows who holds a lock; the caller closes the observation.
  public Observation observe(String name) {
    return Observation.open(calls.session(), name);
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
