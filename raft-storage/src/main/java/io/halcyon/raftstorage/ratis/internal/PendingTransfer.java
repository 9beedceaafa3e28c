package io.halcyon.raftstorage.ratis.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// A leader refuses all writes while a transfer of its leadership is pending, and Ratis leaves one
/// pending that has failed at once (docs/internals/raft-and-ratis.md#workarounds).
///
/// Without its workaround for Ratis, this test fails:
/// - `SteppingDownIT#aTransferThatFailsAtOnceDoesNotStopTheWrites`
public final class PendingTransfer {
  private PendingTransfer() {}

  /// Forgets the division's transfer if it has ended.
  @SuppressWarnings("unchecked") // only null is stored
  public static void clearIfEnded(RaftServer.Division division) {
    var pending =
        (AtomicReference<@Nullable Object>)
            PrivateField.TRANSFER_PENDING.get(PrivateField.DIVISION_TRANSFER.get(division));
    Object transfer = pending.get();
    if (transfer != null
        && ((CompletableFuture<?>) PrivateField.TRANSFER_REPLY.get(transfer)).isDone()) {
      pending.compareAndSet(transfer, null);
    }
  }
}
