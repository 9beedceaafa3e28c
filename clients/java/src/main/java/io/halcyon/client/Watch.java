package io.halcyon.client;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.proto.v1.WatchRequest;
import io.halcyon.proto.v1.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A watch on a key or a prefix. It delivers changes in timestamp order, without gaps or
/// duplicates.
///
/// If its stream breaks or makes no progress, the watch resumes from the last resolved timestamp,
/// on another router if necessary. It skips changes that it has already delivered. The watch
/// retries indefinitely and fails only on a non-retryable error. The main one is `OutOfRange`: the
/// history after the resolved timestamp has been garbage collected, or belongs to a cluster that a
/// restore has replaced. A watch that has never started also fails with `Overloaded`, if the
/// routers refuse it for the client's timeout.
///
/// Only one thread may call {@link #next} and {@link #poll}. Interrupting that thread while it
/// waits closes the watch. Any thread may call {@link #close}.
public final class Watch implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Watch.class);
  private static final Duration FOREVER = Duration.ofDays(365);
  private static final Duration SILENCE_MARGIN = Duration.ofSeconds(5);
  private static final int SILENT_INTERVALS = 3;

  private final Session session;
  private final WatchSpec spec;
  private final ReconnectingStream<WatchResponse> stream;
  private volatile long resolved;
  private volatile boolean closedByOwner;
  private long delivered;
  private String clusterId = "";

  Watch(Session session, WatchSpec spec) {
    this.session = session;
    this.spec = spec;
    this.resolved = spec.after().packed();
    this.delivered = resolved;
    Limits.keyOrEmpty(spec.key());
    if (!spec.isPrefix()) {
      Limits.key(spec.key());
    }
    Duration silence = spec.progress().multipliedBy(SILENT_INTERVALS).plus(SILENCE_MARGIN);
    this.stream =
        new ReconnectingStream<>(
            session,
            spec.progress(),
            silence,
            (streams, router) -> streams.open(router, request()),
            response -> isProgress(response, resolved));
  }

  private WatchRequest request() {
    return WatchRequest.newBuilder()
        .setKey(ByteString.copyFrom(spec.key()))
        .setPrefix(spec.isPrefix())
        .setAfterTimestamp(resolved)
        .setClusterId(clusterId)
        .setProgressMillis((int) spec.progress().toMillis())
        .build();
  }

  static boolean isProgress(WatchResponse response, long resolved) {
    return response.getEventsCount() > 0 || response.getResolvedTimestamp() > resolved;
  }

  /// Opens the stream, and waits up to `timeout` until its start is fixed.
  void open(Duration timeout) {
    if (resolved == 0) {
      stream.openAndAwaitStart(timeout);
    } else {
      stream.open(timeout);
    }
  }

  /// Returns the resolved timestamp: all changes at or below it have been delivered. A new watch
  /// can resume from it. For a watch that starts at the current time, it is zero until the first
  /// batch.
  public HlcTimestamp resolved() {
    return new HlcTimestamp(resolved);
  }

  /// Waits for the next batch.
  ///
  /// @return empty if the watch is closed
  /// @throws HalcyonException if the watch cannot continue
  public Optional<WatchBatch> next() {
    return poll(FOREVER);
  }

  /// Waits up to `timeout` for the next batch.
  ///
  /// @return empty if the wait timed out or the watch is closed
  /// @throws HalcyonException if the watch cannot continue
  public Optional<WatchBatch> poll(Duration timeout) {
    long until = SystemClock.INSTANCE.monotonicNanos() + timeout.toNanos();
    while (true) {
      WatchResponse response =
          stream.poll(Duration.ofNanos(until - SystemClock.INSTANCE.monotonicNanos()));
      if (response == null) {
        return Optional.empty();
      }
      WatchBatch batch = received(response);
      if (batch != null) {
        return Optional.of(batch);
      }
    }
  }

  /// Returns the undelivered part of a message; null if it has no new event and does not advance
  /// the resolved timestamp.
  private @Nullable WatchBatch received(WatchResponse response) {
    clusterId = clusterId.isEmpty() ? response.getClusterId() : clusterId;
    List<WatchEvent> fresh = new ArrayList<>(response.getEventsCount());
    long newest = delivered;
    for (io.halcyon.proto.v1.WatchEvent event : response.getEventsList()) {
      if (event.getTimestamp() > delivered) {
        fresh.add(event(event));
        newest = Math.max(newest, event.getTimestamp());
      }
    }
    delivered = Math.max(newest, response.getResolvedTimestamp());
    boolean advanced = response.getResolvedTimestamp() > resolved;
    if (advanced) {
      resolved = response.getResolvedTimestamp();
    }
    return fresh.isEmpty() && !advanced ? null : new WatchBatch(fresh, resolved());
  }

  static WatchEvent event(io.halcyon.proto.v1.WatchEvent event) {
    byte[] key = event.getKey().toByteArray();
    HlcTimestamp timestamp = ResponseDecoders.timestamp(event.getTimestamp());
    return switch (event.getKind()) {
      case PUT -> new WatchEvent.Put(key, event.getValue().toByteArray(), timestamp);
      case DELETE -> new WatchEvent.Deleted(key, timestamp);
      case KIND_UNSPECIFIED, UNRECOGNIZED ->
          throw new HalcyonException(
              new Failure.Internal("a watch event of unknown kind: newer server?"));
    };
  }

  /// Returns whether the watch has failed, or it or its client was closed.
  public boolean isClosed() {
    return stream.isClosed();
  }

  /// Closes the watch. A blocked {@link #next} returns empty. Idempotent and thread-safe.
  @Override
  public void close() {
    closedByOwner = true;
    stream.close();
  }

  /// Delivers batches to a listener until the watch ends. Then reports the failure, unless {@link
  /// #close} ended the watch.
  void run(WatchListener listener) {
    Failure failure;
    try {
      failure = deliverAll(listener);
    } catch (HalcyonException e) {
      failure = e.failure();
    } finally {
      stream.close();
    }
    if (failure != null) {
      listener.failed(failure);
    }
  }

  /// Returns why the watch has ended; null if its owner has closed it.
  private @Nullable Failure deliverAll(WatchListener listener) {
    for (Optional<WatchBatch> batch = next(); batch.isPresent(); batch = next()) {
      try {
        listener.changed(batch.get());
      } catch (RuntimeException | Error e) {
        // Log the error, because most listeners are lambdas whose `failed` does nothing.
        log.atWarn().setCause(e).log("a watch ended because its listener threw");
        return e instanceof HalcyonException known
            ? known.failure()
            : new Failure.Internal("the watch's listener threw " + e);
      }
    }
    if (closedByOwner) {
      return null;
    }
    return session.isClosed()
        ? Session.CLOSED
        : new Failure.Unavailable("the thread of the watch's listener was interrupted");
  }
}
