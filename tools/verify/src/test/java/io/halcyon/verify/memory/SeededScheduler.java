package io.halcyon.verify.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.random.RandomGenerator;

/// Runs one of several threads at a time, and chooses the next from the seed whenever a thread
/// yields. The same seed gives the same interleaving.
public final class SeededScheduler {
  private final RandomGenerator random;
  private final Map<Thread, Semaphore> seats = new ConcurrentHashMap<>();
  private final List<Thread> alive = new ArrayList<>(); // accessed only by the running thread

  public SeededScheduler(RandomGenerator random) {
    this.random = random;
  }

  /// Runs each body on its own thread, and waits until all have finished.
  public void run(List<Runnable> bodies) throws InterruptedException {
    CountDownLatch over = new CountDownLatch(bodies.size());
    ConcurrentLinkedQueue<Throwable> crashes = new ConcurrentLinkedQueue<>();
    for (Runnable body : bodies) {
      Semaphore seat = new Semaphore(0);
      Thread thread =
          Thread.ofVirtual()
              .unstarted(() -> {
                seat.acquireUninterruptibly();
                try {
                  body.run();
                } catch (Throwable crash) {
                  crashes.add(crash);
                } finally {
                  alive.remove(Thread.currentThread());
                  over.countDown();
                  passOn();
                }
              });
      seats.put(thread, seat);
      alive.add(thread);
    }
    List.copyOf(alive).forEach(Thread::start);
    passOn();
    over.await();
    if (!crashes.isEmpty()) {
      throw new AssertionError("a client ended by itself", crashes.peek());
    }
  }

  /// Yields to the next thread. Has no effect on threads that this scheduler does not manage.
  public void offer() {
    Semaphore own = seats.get(Thread.currentThread());
    if (own != null) {
      passOn();
      own.acquireUninterruptibly();
    }
  }

  private void passOn() {
    if (!alive.isEmpty()) {
      Semaphore next = seats.get(alive.get(random.nextInt(alive.size())));
      if (next != null) {
        next.release();
      }
    }
  }
}
