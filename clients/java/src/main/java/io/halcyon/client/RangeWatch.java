package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.proto.v1.WatchRangeRequest;
import io.halcyon.proto.v1.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A watch on a range of keys that includes previous values. It delivers changes in timestamp
/// order, without gaps or duplicates, and resumes like a [Watch]. Deleting an absent key produces
/// no change.
///
/// Only one thread may call [#poll]. Any thread may call [#close].
public final class RangeWatch implements AutoCloseable {
  private static final Duration SILENCE = Duration.ofSeconds(8);

  /// A change to one key.
  ///
  /// @param previous the value before the event; empty if the key was absent
  public record Change(WatchEvent event, Optional<byte[]> previous) {}

  private final ReconnectingStream<WatchResponse> stream;
  private volatile long resolved;
  private String clusterId = "";

  private RangeWatch(Session session, KeyRange range, HlcTimestamp after) {
    this.resolved = after.packed();
    WatchRangeRequest request =
        WatchRangeRequest.newBuilder()
            .setStart(KeyWrites.bound(range.start()))
            .setEnd(KeyWrites.bound(range.end()))
            .setReturnPrevious(true)
            .build();
    this.stream =
        new ReconnectingStream<>(
            session,
            SILENCE.dividedBy(4),
            SILENCE,
            (streams, router) ->
                streams.open(
                    router,
                    request.toBuilder()
                        .setAfterTimestamp(resolved)
                        .setClusterId(clusterId)
                        .build()),
            response -> Watch.isProgress(response, resolved));
  }

  static RangeWatch open(Session session, KeyRange range, HlcTimestamp after, Duration timeout) {
    RangeWatch watch = new RangeWatch(session, range, after);
    if (after.packed() == 0) {
      watch.stream.openAndAwaitStart(timeout);
    } else {
      watch.stream.open(timeout);
    }
    return watch;
  }

  /// Returns the resolved timestamp: all changes at or below it have been delivered. A new watch
  /// can resume from it.
  public HlcTimestamp resolved() {
    return new HlcTimestamp(resolved);
  }

  /// Waits up to `timeout` for the next changes. The changes of one transaction are returned
  /// together.
  ///
  /// @return an empty list if the wait timed out or the watch is closed
  /// @throws HalcyonException if the watch cannot continue
  public List<Change> poll(Duration timeout) {
    long until = SystemClock.INSTANCE.monotonicNanos() + timeout.toNanos();
    List<Change> changes = new ArrayList<>();
    while (changes.isEmpty()) {
      WatchResponse response =
          stream.poll(Duration.ofNanos(until - SystemClock.INSTANCE.monotonicNanos()));
      if (response == null) {
        break;
      }
      clusterId = clusterId.isEmpty() ? response.getClusterId() : clusterId;
      long newest = Math.max(resolved, response.getResolvedTimestamp());
      for (io.halcyon.proto.v1.WatchEvent event : response.getEventsList()) {
        if (event.getTimestamp() > resolved) {
          Optional<byte[]> previous =
              event.hasReplaced()
                  ? Optional.of(event.getReplaced().toByteArray())
                  : Optional.empty();
          changes.add(new Change(Watch.event(event), previous));
          newest = Math.max(newest, event.getTimestamp());
        }
      }
      resolved = newest;
    }
    return changes;
  }

  /// Returns whether the watch has failed, or it or its client was closed.
  public boolean isClosed() {
    return stream.isClosed();
  }

  @Override
  public void close() {
    stream.close();
  }
}
