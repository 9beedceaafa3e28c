package io.halcyon.raftstorage.ratis.internal;

import java.util.List;
import java.util.Optional;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ResourceSemaphore;

/// Wraps one of a leader's pending-request semaphores, so that permits may be released after it was
/// closed (docs/internals/raft-and-ratis.md#workarounds).
///
/// Ratis closes the semaphores when the leader steps down. If the apply thread is completing a
/// request at that moment, an assertion fails. The request then gets no response, and the applied
/// entry is logged as failed.
///
/// Delegates only the methods that Ratis calls on these semaphores. Thread-safe.
///
/// Without its workaround for Ratis, this test fails:
/// - `SteppingDownIT#theEntryCountsAsAppliedAndNothingIsReportedAsAnError`
@SuppressWarnings("serial")
public // Semaphore is serializable; this one is never serialized
final class PendingLimit extends ResourceSemaphore {
  private final ResourceSemaphore limit;

  private PendingLimit(ResourceSemaphore limit) {
    super(1);
    this.limit = limit;
  }

  /// Installs the wrappers for the current term, if the division is the leader.
  public static void install(RaftServer.Division division) {
    var leader =
        (Optional<?>) PrivateMethod.ROLE_LEADER_STATE.get(PrivateField.DIVISION_ROLE.get(division));
    if (leader.isEmpty()) {
      return;
    }
    Object requests = PrivateField.LEADER_REQUESTS.get(leader.get());
    Object group = PrivateField.REQUEST_MAP_LIMITS.get(PrivateField.REQUESTS_MAP.get(requests));
    var limits = (List<?>) PrivateField.LIMITS_SEMAPHORES.get(group);
    PrivateField.LIMITS_SEMAPHORES.set(
        group, limits.stream().map(each -> new PendingLimit((ResourceSemaphore) each)).toList());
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
