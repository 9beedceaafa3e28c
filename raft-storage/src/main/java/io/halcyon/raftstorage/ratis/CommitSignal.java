package io.halcyon.raftstorage.ratis;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitForSignal;

/// Wakes a replica's apply thread, in place of Ratis's own class
/// (docs/internals/raft-and-ratis.md#workarounds).
///
/// That one forgets a signal which comes between the thread's look at the commit index and its
/// wait, and makes up for it by looking ten times a second: now and then a shard stands still for
/// 100 ms, and an idle one never rests. This one remembers, so the thread can sleep longer.
///
/// Thread-safe; one thread waits.
final class CommitSignal extends AwaitForSignal {
  private static final int LONGER = 10;

  private final Semaphore signals = new Semaphore(0);

  CommitSignal(Object name) {
    super(name);
  }

  /// Takes over in a division that runs. Its thread comes here when its present wait has ended.
  static void takeOver(RaftServer.Division division) {
    Internals.set(
        ApplyThread.updater(division), "awaitForSignal", new CommitSignal(division.getMemberId()));
  }

  @Override
  public void await() throws InterruptedException {
    signals.acquire();
    signals.drainPermits();
  }

  @Override
  public boolean await(long time, TimeUnit unit) throws InterruptedException {
    boolean signalled = signals.tryAcquire(time * LONGER, unit);
    return signals.drainPermits() > 0 || signalled;
  }

  @Override
  public void signal() {
    signals.release();
  }
}
