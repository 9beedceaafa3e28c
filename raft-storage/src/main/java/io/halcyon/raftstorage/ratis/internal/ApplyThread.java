package io.halcyon.raftstorage.ratis.internal;

import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitForSignal;

/// Controls a division's apply thread (docs/internals/raft-and-ratis.md#workarounds).
///
/// Without its workaround for Ratis, this test fails:
/// - `StalledApplyIT#aLeaderThatWaitsForAMissingEntryStopsAndCanBeOpenedAgain`
public final class ApplyThread {
  private ApplyThread() {}

  /// Makes the thread close the state machine after its current entry. Otherwise closing a division
  /// waits until every committed entry is applied, even one that is missing from the log.
  @SuppressWarnings("unchecked")
  public static void stop(RaftServer.Division division) {
    Object updater = updater(division);
    ((AtomicReference<Long>) PrivateField.UPDATER_STOP_INDEX.get(updater)).set(Long.MIN_VALUE);
    ((AwaitForSignal) PrivateField.UPDATER_SIGNAL.get(updater)).signal();
  }

  /// Returns Ratis's `StateMachineUpdater`.
  static Object updater(RaftServer.Division division) {
    return PrivateMethod.STATE_UPDATER.get(PrivateField.DIVISION_STATE.get(division));
  }
}
