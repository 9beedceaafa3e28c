package io.halcyon.raftstorage.ratis.internal;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitForSignal;

/// Wakes a replica's apply thread. Replaces Ratis's own class
/// (docs/internals/raft-and-ratis.md#workarounds).
///
/// Ratis's class loses a signal that arrives between the thread's check of the commit index and its
/// wait. It compensates by polling ten times a second, so a shard occasionally stalls for 100 ms,
/// and an idle shard keeps waking up. This class retains the signal, so the thread can sleep
/// longer.
///
/// Thread-safe. Only one thread waits.
///
/// Without its workaround for Ratis, this test fails:
/// - `CommitSignalIT#aSignalToABusyApplyThreadEndsItsNextWait`
public final class CommitSignal extends AwaitForSignal {
  private static final int TIMEOUT_FACTOR = 10;

  private final Semaphore signals = new Semaphore(0);

  CommitSignal(Object name) {
    super(name);
  }

  /// Installs the signal in a running division. The apply thread uses it from its next wait on.
  public static void install(RaftServer.Division division) {
    PrivateField.UPDATER_SIGNAL.set(
        ApplyThread.updater(division), new CommitSignal(division.getMemberId()));
  }

  @Override
  public void await() throws InterruptedException {
    signals.acquire();
    signals.drainPermits();
  }

  @Override
  public boolean await(long time, TimeUnit unit) throws InterruptedException {
    boolean signalled = signals.tryAcquire(time * TIMEOUT_FACTOR, unit);
    return signals.drainPermits() > 0 || signalled;
  }

  @Override
  public void signal() {
    signals.release();
  }
}
