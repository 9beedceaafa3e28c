package io.halcyon.router.feed;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.v1.FollowResponse;
import io.halcyon.router.feed.sink.FeedSegmenter;
import io.halcyon.router.feed.sink.FeedSink;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.sql.catalog.store.JobProgress;
import io.halcyon.sql.engine.job.RunningJob;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.LeaseRenewer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One attempt of a feed's job: follows the feed from the sink's position, and reports what the sink
/// commits. Owned by the job's thread, except for the watchdog.
final class FeedDelivery implements ChangefeedSink {
  private static final Duration WATCHDOG_INTERVAL = Duration.ofMillis(100);
  private static final long REPORT_NANOS = Duration.ofSeconds(1).toNanos();

  private final RunningJob<FeedJobSpec> job;
  private final FeedSink sink;
  private final Consumer<String> protect;
  private final PhysicalClock clock;
  private final FeedSegmenter segmenter;
  private @Nullable Feed feed;
  private JobProgress committed;
  private long pendingRows;
  private long reportDueNanos;
  private long protectionDueNanos;

  // Owned by the watchdog's thread.
  private long leasedUntil;
  private long renewedNanos;

  /// Ends the feed, because the sink has committed everything up to the job's end.
  private static final class Reached extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Reached() {
      super("the feed has reached its end", null, false, false);
    }
  }

  /// @param protect protects the history after a position
  FeedDelivery(
      RunningJob<FeedJobSpec> job, FeedSink sink, Consumer<String> protect, PhysicalClock clock) {
    this.job = job;
    this.sink = sink;
    this.protect = protect;
    this.clock = clock;
    this.committed = job.progress();
    this.segmenter = new FeedSegmenter(sink, Duration.ofMillis(job.specification().definition().portionMillis()));
    this.reportDueNanos = clock.monotonicNanos();
    this.protectionDueNanos = reportDueNanos;
    this.renewedNanos = reportDueNanos;
  }

  /// Returns true when all tables are dropped, and false when the job's end is reached.
  boolean run(Feeds feeds, ChangefeedPrivileges privileges, Duration leaseDuration) {
    FeedJobSpec spec = job.specification();
    if (sink.position().isEmpty() && committed.checkpoint() != null) {
      throw new SqlError(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "%s has lost the feed's position".formatted(spec.definition().to().target()))
          .withHint("Create the feed again, with initial_scan and a new path.");
    }
    String from = sink.position().isEmpty() ? spec.start() : sink.position();
    Feed begun = new Feed(feeds, spec.definition().request().setPosition(from).build(), this, privileges);
    feed = begun;
    try (LeaseRenewer watchdog = new LeaseRenewer()) {
      watchdog.start("feed-watchdog", WATCHDOG_INTERVAL, _ -> watch(begun, leaseDuration));
      begun.run();
      return true;
    } catch (Reached _) {
      return false;
    } catch (RunningJob.Stopped | HalcyonException e) {
      if (job.isPaused() && !job.mustStop()) {
        // A pause is bounded by the age of the protected position.
        report(true);
      }
      throw e;
    }
  }

  /// Ends a feed that waits for changes. A router that cannot renew its lease must unlock the
  /// directory, because it would never learn of the job's next owner.
  private boolean watch(Feed watched, Duration leaseDuration) {
    long now = clock.monotonicNanos();
    if (job.leasedUntil() != leasedUntil) {
      leasedUntil = job.leasedUntil();
      renewedNanos = now;
    }
    boolean ends = job.mustStop() || job.isPaused() || now - renewedNanos > leaseDuration.toNanos();
    if (ends) {
      watched.end(new Failure.Unavailable("the job's lease was not renewed"));
    }
    return !ends;
  }

  @Override
  public boolean acceptsAnySize() {
    return true;
  }

  @Override
  public void send(FollowResponse batch, MessageReservation reservation) {
    job.requireRunning();
    long until = job.specification().until();
    boolean reached = until != 0 && batch.getResolvedTimestamp() >= until;
    long bytes;
    try {
      pendingRows += batch.getEventsCount();
      boolean due = segmenter.write(batch);
      if (!due && !reached && !batch.getEnded()) {
        return;
      }
      if (pendingRows > 0) {
        // A feed that is behind reaches a revocation only much later.
        Objects.requireNonNull(feed).requirePrivileges();
      }
      bytes = segmenter.commit(batch);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // The checkpoint only says that the sink has a position.
    committed =
        committed
            .withCounts(committed.rows() + pendingRows, committed.bytes() + bytes)
            .withHighWater(Math.max(committed.highWater(), batch.getResolvedTimestamp()))
            .withCheckpoint(true);
    boolean urgent = reached || batch.getEnded();
    pendingRows = 0;
    report(urgent);
    if (reached && !batch.getEnded()) {
      throw new Reached();
    }
  }

  /// Stores the progress and moves the protection, each as often as its cost allows.
  private void report(boolean atOnce) {
    long now = clock.monotonicNanos();
    if ((atOnce || now - protectionDueNanos >= 0) && !sink.position().isEmpty()) {
      protect.accept(sink.position());
      protectionDueNanos = now + FeedSink.PROTECTION_INTERVAL.toNanos();
    }
    if (atOnce || now - reportDueNanos >= 0) {
      job.saveProgress(committed);
      reportDueNanos = now + REPORT_NANOS;
    }
  }

  @Override
  public void complete() {
    // The last batch has said so.
  }

  @Override
  public void fail(Failure failure) {
    throw new HalcyonException(failure);
  }
}
