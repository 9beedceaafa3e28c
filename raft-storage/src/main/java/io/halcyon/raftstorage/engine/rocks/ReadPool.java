package io.halcyon.raftstorage.engine.rocks;

import io.halcyon.core.runtime.Machine;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The platform threads on which a process does blocking disk reads. The thread count is the I/O
/// queue depth, so it far exceeds the number of cores. Idle threads exit. The heap size limits how
/// many large reads run at once. Callers must bound the tasks that they queue.
///
/// Thread-safe. A task submitted after {@link #close} is dropped.
public final class ReadPool implements Executor, AutoCloseable {
  private static final int THREADS = Math.max(64, 4 * Runtime.getRuntime().availableProcessors());
  private static final int IDLE_SECONDS = 30;

  /// A large read takes up to about a quarter of this, including its encoded response.
  private static final long HEAP_PER_LARGE_READ = 128 << 20;

  private final Semaphore largeReads =
      new Semaphore(
          Math.clamp(Machine.current().heapBytes() / HEAP_PER_LARGE_READ, 2, THREADS), true);
  private final LongAdder blockingReads = new LongAdder();
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          THREADS,
          THREADS,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().daemon().name("halcyon-read-", 0).factory(),
          new ThreadPoolExecutor.DiscardPolicy());

  ReadPool() {
    threads.allowCoreThreadTimeOut(true);
  }

  @Override
  public void execute(Runnable task) {
    threads.execute(() -> ReadScope.limited(largeReads, task));
  }

  /// Runs `part` for each number below `count` in parallel and waits for all. The caller also runs
  /// parts, so it never waits behind the queue.
  public void runAll(int count, IntConsumer part) {
    AtomicInteger next = new AtomicInteger();
    Semaphore done = new Semaphore(0);
    AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
    Runnable worker =
        () -> {
          for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
            try {
              part.accept(i);
            } catch (RuntimeException e) {
              failure.compareAndSet(null, e);
            } finally {
              done.release();
            }
          }
        };
    for (int helpers = 1; helpers < count && next.get() < count; helpers++) {
      threads.execute(worker);
    }
    worker.run();
    done.acquireUninterruptibly(count);
    RuntimeException first = failure.get();
    if (first != null) {
      throw first;
    }
  }

  /// Counts the gets and iterators, on any thread, that were allowed to wait for the disk.
  public LongAdder blockingReads() {
    return blockingReads;
  }

  public int queued() {
    return threads.getQueue().size();
  }

  @Override
  public void close() {
    threads.shutdown();
  }
}
