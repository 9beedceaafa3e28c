package io.halcyon.rpc.http;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Bounds how long, and how many, threads wait for HTTP clients to send or to read.
///
/// The JDK's server has only timeouts for the whole JVM, which also count the time that a page
/// takes. It reads and writes blocking channels, so interrupting a thread closes its connection. At
/// the limit the oldest wait ends, not the newest: stalled clients cannot lock others out.
///
/// Thread-safe.
final class ClientWaits implements AutoCloseable {
  private final Duration timeout;
  private final int waitsMax;
  private final ScheduledThreadPoolExecutor timer;

  /// The timeout of each waiting thread, oldest first. Guarded by `this`.
  private final Map<Thread, Future<?>> waiting = new LinkedHashMap<>();

  ClientWaits(Duration timeout, int waitsMax) {
    this.timeout = timeout;
    this.waitsMax = waitsMax;
    this.timer =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread thread = new Thread(task, "halcyon-http-timeouts");
              thread.setDaemon(true);
              return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());
    timer.setRemoveOnCancelPolicy(true);
  }

  /// Begins a wait of the calling thread, which is interrupted unless it calls [#end] in time.
  synchronized void begin() {
    if (waiting.size() >= waitsMax) {
      interrupt(waiting.keySet().iterator().next());
    }
    Thread thread = Thread.currentThread();
    waiting.put(
        thread, timer.schedule(() -> interrupt(thread), timeout.toNanos(), TimeUnit.NANOSECONDS));
  }

  /// Ends the wait of the calling thread, and returns false if it had been interrupted.
  boolean end() {
    return remove(Thread.currentThread());
  }

  private synchronized void interrupt(Thread thread) {
    if (remove(thread)) {
      thread.interrupt();
    }
  }

  private synchronized boolean remove(Thread thread) {
    Future<?> expiry = waiting.remove(thread);
    if (expiry == null) {
      return false;
    }
    expiry.cancel(false);
    return true;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
