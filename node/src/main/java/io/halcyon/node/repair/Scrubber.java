package io.halcyon.node.repair;

import io.halcyon.raftstorage.engine.ScrubPace;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads all that the node has stored from time to time, slowly: damage that nobody's read would
/// meet is found while the other replicas are still whole.
///
/// One thread of its own, since reading tables blocks in native code. Thread-safe.
public final class Scrubber implements AutoCloseable {
  /// What is scrubbed.
  public interface Target {
    /// Reads everything at the given pace; returns whether all was read and is intact.
    boolean scrub(ScrubPace pace) throws InterruptedException;
  }

  private static final Logger log = LoggerFactory.getLogger(Scrubber.class);

  private final ScrubConfig config;
  private final Target target;
  private final Runnable compareReplicas;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong rounds = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();

  /// @param compareReplicas run after each round but the first, which comes before leaders are
  ///   elected
  public Scrubber(ScrubConfig config, Target target, Runnable compareReplicas) {
    this.compareReplicas = compareReplicas;
    this.config = config;
    this.target = target;
  }

  /// Begins the first round, unless scrubs are turned off.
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
      // The outermost loop of this thread: a bug must not end all later scrubs.
      log.atError().setCause(e).log("the comparison of replicas failed");
    }
  }

  private void scrub() throws InterruptedException {
    (target.scrub(this::read) ? rounds : failures).incrementAndGet();
  }

  /// Waits as long as reading that much may take.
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

  /// Returns the pace of background reads.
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

  /// Returns how often everything has been read and found intact.
  public long rounds() {
    return rounds.get();
  }

  @Override
  public void close() {
    closing.countDown();
  }
}
