package io.halcyon.cli.feed;

import io.halcyon.client.Feed;
import io.halcyon.client.FeedBatch;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.load.Backoff;
import io.halcyon.router.feed.sink.FeedSegmenter;
import io.halcyon.router.feed.sink.FeedSink;
import io.halcyon.router.feed.sink.SinkBlockedException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delivers a feed to a remote sink, and retries while the sink is blocked. Like a new process,
/// each attempt reopens the sink and resumes at its committed position, so delivery stays
/// exactly-once. The history after that position is protected between attempts.
///
/// Not thread-safe.
final class RetryingDelivery {
  private static final Logger log = LoggerFactory.getLogger(RetryingDelivery.class);
  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));

  /// The retry limits.
  ///
  /// @param patience how long to retry, from the first failure after the last progress
  /// @param awaitsOperator whether to also wait for an operator to raise a size limit; a batch job
  ///   should fail instead
  record Limits(Duration patience, boolean awaitsOperator) {}

  private final HalcyonClient client;
  private final FeedSink.Opener sinks;
  private final SinkProtection protection;
  private final Limits limits;
  private final Consumer<String> messages;

  /// The failure that was last reported; null while the feed advances.
  private SinkBlockedException.@Nullable Reason blocked;

  private long deadlineNanos;
  private int retries;

  /// @param messages receives messages for the operator
  RetryingDelivery(
      HalcyonClient client,
      FeedSink.Opener sinks,
      SinkProtection protection,
      Limits limits,
      Consumer<String> messages) {
    this.protection = protection;
    this.client = client;
    this.sinks = sinks;
    this.limits = limits;
    this.messages = messages;
  }

  /// Delivers until the feed ends or `isOver` returns true.
  void run(FeedSpec asked, BiPredicate<Feed, FeedBatch> isOver) throws IOException {
    FeedSpec spec = pinned(asked);
    try (ProtectedHistory history = ProtectedHistory.start(client, spec)) {
      for (boolean again = false; ; again = true) {
        try (FeedSink sink = sinks.open(again)) {
          deliver(
              sink.position().isEmpty() ? spec : spec.from(sink.position()), sink, history, isOver);
          return;
        } catch (SinkBlockedException e) {
          await(e);
        }
      }
    }
  }

  /// Resolves "now" to a position before any retry, so that a new feed misses no changes.
  private FeedSpec pinned(FeedSpec spec) {
    while (true) {
      try (Feed feed = client.feed(spec)) {
        return feed.next().map(first -> spec.from(first.position())).orElse(spec);
      } catch (HalcyonException e) {
        log.atDebug().addKeyValue("problem", e.getMessage()).log("a new feed could not start here");
        // A refusal is harmless if the sink has a position. Otherwise the delivery raises it again.
        // After a timeout the command waits for the cluster, as a running feed does.
        if (e.failure() instanceof Failure.Invalid
            || e.failure() instanceof Failure.Denied
            || e.failure() instanceof Failure.Unsupported
            || e.failure() instanceof Failure.OutOfRange) {
          return spec;
        }
      }
    }
  }

  private void deliver(
      FeedSpec from, FeedSink sink, ProtectedHistory history, BiPredicate<Feed, FeedBatch> isOver)
      throws IOException {
    if (!from.position().isEmpty()) {
      history.after(from.position());
    }
    Consumer<FeedBatch> committed =
        batch -> {
          String position = batch.position();
          protection.committed(batch);
          history.after(position);
          if (blocked != null && !position.equals(from.position())) {
            messages.accept("the feed continues");
            blocked = null;
          }
        };
    try (Feed feed = client.feed(from)) {
      FeedBatches.deliver(feed, new FeedSegmenter(sink, from.progress()), batch -> isOver.test(feed, batch), committed);
    }
  }

  /// Backs off before the next attempt.
  ///
  /// @throws IOException if the failure must not be retried, or the retry timeout has expired
  private void await(SinkBlockedException failure) throws IOException {
    if (failure.reason() == SinkBlockedException.Reason.REFUSED) {
      throw failure;
    }
    long now = SystemClock.INSTANCE.monotonicNanos();
    if (blocked == null) {
      deadlineNanos = now + limits.patience().toNanos();
      retries = 0;
    }
    boolean tooLarge = failure.reason() == SinkBlockedException.Reason.TOO_LARGE;
    if (deadlineNanos - now <= 0 || (tooLarge && !limits.awaitsOperator())) {
      throw new IOException(
          failure.getMessage()
              + ". Nothing was skipped: the same command continues where this one ended, if it is"
              + " started while its history is protected (halcyon admin history protections)",
          failure);
    }
    if (blocked != failure.reason()) {
      blocked = failure.reason();
      messages.accept(
          "%s: %s. The feed retries, and protects its history, for up to --kafka-patience"
              .formatted(tooLarge ? "error" : "warning", failure.getMessage()));
    }
    try {
      var _ =
          new CountDownLatch(1)
              .await(
                  Math.min(BACKOFF.delay(retries++).toNanos(), deadlineNanos - now),
                  TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while the feed was waiting");
    }
  }
}
