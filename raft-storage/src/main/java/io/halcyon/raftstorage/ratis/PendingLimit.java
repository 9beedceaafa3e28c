package io.halcyon.raftstorage.ratis;

import java.util.List;
import java.util.Optional;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ResourceSemaphore;

/// Stands before one of a leader's limits of pending requests, so that a share of it may be given
/// back after it was closed (docs/internals/raft-and-ratis.md#workarounds).
///
/// Ratis closes the limits when the leader steps down. If its apply thread is answering a request
/// just then, an assertion fails there: the request is never answered, and the entry, which was
/// applied, is logged as one that could not be.
///
/// Passes on what Ratis asks of these limits, not all that a semaphore can do. Thread-safe.
@SuppressWarnings("serial") // Semaphore is serializable; this one never is serialized
final class PendingLimit extends ResourceSemaphore {
  private final ResourceSemaphore limit;

  private PendingLimit(ResourceSemaphore limit) {
    super(1);
    this.limit = limit;
  }

  /// Takes over for the present term, if the division leads it.
  static void takeOver(RaftServer.Division division) {
    var leader = (Optional<?>) Internals.call(Internals.get(division, "role"), "getLeaderState");
    if (leader.isEmpty()) {
      return;
    }
    Object requests = Internals.get(leader.get(), "pendingRequests");
    Object group = Internals.get(Internals.get(requests, "pendingRequests"), "resource");
    var limits = (List<?>) Internals.get(group, "resources");
    Internals.set(
        group,
        "resources",
        limits.stream().map(each -> new PendingLimit((ResourceSemaphore) each)).toList());
  }

  @Override
  public boolean tryAcquire(int permits) {
    return limit.tryAcquire(permits);
  }

  @Override
  public synchronized void release(int permits) {
    if (!limit.isClosed()) {
      limit.release(permits);
    }
  }

  @Override
  public synchronized void close() {
    limit.close();
  }

  @Override
  public boolean isClosed() {
    return limit.isClosed();
  }

  @Override
  public int used() {
    return limit.used();
  }

  @Override
  public String toString() {
    return limit.toString();
  }
}
