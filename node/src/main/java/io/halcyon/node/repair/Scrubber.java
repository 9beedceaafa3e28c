package io.halcyon.node.repair;

import io.halcyon.raftstorage.engine.maintenance.ScrubThrottle;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Periodically reads all of the node's stored data at a limited rate. It finds corruption that no
/// client read would hit, while the other replicas are still intact.
///
/// Uses a dedicated thread, since reading SST files blocks in native code. Thread-safe.
public final class Scrubber implements AutoCloseable {
  /// The data to scrub.
  public interface Target {
    /// Reads all data under the given throttle, and returns whether all of it was read and is
    /// intact.
    boolean scrub(ScrubThrottle throttle) throws InterruptedException;
  }

  private static final Logger log = LoggerFactory.getLogger(Scrubber.class);

  private final ScrubConfig config;
  private final Target target;
  private final Runnable compareReplicas;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong rounds = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();

  /// @param compareReplicas runs after each round except the first, which precedes the leader
  ///   elections
  public Scrubber(ScrubConfig config, Target target, Runnable compareReplicas) {
    this.compareReplicas = compareReplicas;
    this.config = config;
    this.target = target;
  }

  /// Starts the first round, unless scrubs are disabled.
  public void start() {
    if (config.every().isPositive()) {
      Thread.ofPlatform().daemon().name("halcyon-scrub").start(this::run);
    }
  }

  private void run() {
    try {
      scrub();
      while (!closing.await(config.every().toNanos(), TimeUnit.NANOSECONDS)) {
        scrub();
        compare();
      }

    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void compare() {
    try {
      compareReplicas.run();
    } catch (RuntimeException e) {
      // This thread's outermost handler: a bug must not prevent later scrubs.
      log.atError().setCause(e).log("the comparison of replicas failed");
    }
  }

  private void scrub() throws InterruptedException {
    (target.scrub(this::read) ? rounds : failures).incrementAndGet();
  }

  /// Counts the bytes read and waits as the rate limit requires. Returns false if the scrub must
  /// stop.
  private boolean read(long count) {
    bytes.addAndGet(count);
    long nanos = (long) (count * 1e9 / config.bytesPerSecond());
    try {
      return !closing.await(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Returns the rate limit of background reads.
  public long bytesPerSecond() {
    return config.bytesPerSecond();
  }

  /// Returns the bytes read so far.
  public long bytes() {
    return bytes.get();
  }

  /// Returns how many rounds found damage, or could not read everything.
  public long failures() {
    return failures.get();
  }

  /// Returns how many rounds read everything and found it intact.
  public long rounds() {
    return rounds.get();
  }

  @Override
  public void close() {
    closing.countDown();
  }
}
