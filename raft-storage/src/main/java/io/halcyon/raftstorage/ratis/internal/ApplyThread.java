package io.halcyon.raftstorage.ratis.internal;

import java.lang.ref.WeakReference;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitForSignal;

/// Controls a division's apply thread (docs/internals/raft-and-ratis.md#workarounds).
///
/// Without its workarounds for Ratis, these tests fail:
/// - `StalledApplyIT#anApplyThreadThatFailsDuringTheCloseEnds`
/// - `StalledApplyIT#aLeaderThatWaitsForAMissingEntryStopsAndCanBeOpenedAgain`
public final class ApplyThread {
  private static final long CLOSE_SECONDS = 2;

  private ApplyThread() {}

  /// Makes the thread close the state machine after its current entry. Otherwise closing a division
  /// waits until every committed entry is applied, even one that is missing from the log.
  @SuppressWarnings("unchecked")
  public static void stop(RaftServer.Division division) {
    Object updater = updater(division);
    ((AtomicReference<Long>) PrivateField.UPDATER_STOP_INDEX.get(updater)).set(Long.MIN_VALUE);
    ((AwaitForSignal) PrivateField.UPDATER_SIGNAL.get(updater)).signal();
  }

  /// Stops the thread of a closing division, if it has one, after a time to apply what is
  /// committed. A thread that meets an exception during the close would spin for ever.
  public static void stopSoon(RaftServer.Division division) {
    var later =
        CompletableFuture.delayedExecutor(
            CLOSE_SECONDS, TimeUnit.SECONDS, Thread::startVirtualThread);
    var closing = new WeakReference<>(division);
    var _ =
        CompletableFuture.runAsync(
            () -> Optional.ofNullable(closing.get()).ifPresent(ApplyThread::stop), later);
  }

  /// Returns Ratis's `StateMachineUpdater`.
  static Object updater(RaftServer.Division division) {
    return PrivateMethod.STATE_UPDATER.get(PrivateField.DIVISION_STATE.get(division));
  }
}
