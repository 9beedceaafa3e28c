package io.halcyon.router.watch;

import io.halcyon.rpc.CallGuard;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/// An event loop whose tasks run under the guard of one call, whichever thread submits them.
/// Thread-safe.
final class GuardedLoop extends AbstractExecutorService implements ScheduledExecutorService {
  private final ScheduledExecutorService loop;
  private final CallGuard guard;

  GuardedLoop(ScheduledExecutorService loop, CallGuard guard) {
    this.loop = loop;
    this.guard = guard;
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(guard.bind(task));
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    return loop.schedule(guard.bind(task), delay, unit);
  }

  /// The future reports the task's exception.
  @Override
  public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
    return loop.schedule(task, delay, unit);
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable task, long delay, long period, TimeUnit unit) {
    return loop.scheduleAtFixedRate(guard.bind(task), delay, period, unit);
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable task, long delay, long pause, TimeUnit unit) {
    return loop.scheduleWithFixedDelay(guard.bind(task), delay, pause, unit);
  }

  @Override
  public void shutdown() {
    loop.shutdown();
  }

  @Override
  public List<Runnable> shutdownNow() {
    return loop.shutdownNow();
  }

  @Override
  public boolean isShutdown() {
    return loop.isShutdown();
  }

  @Override
  public boolean isTerminated() {
    return loop.isTerminated();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return loop.awaitTermination(timeout, unit);
  }
}
