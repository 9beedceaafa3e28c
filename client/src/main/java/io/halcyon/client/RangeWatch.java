package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.proto.v1.WatchRangeRequest;
import io.halcyon.proto.v1.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The changes of a range with their previous values: in timestamp order, without gap or duplicate,
/// and resumed as a [Watch] is. The deletion of an absent key is no change.
///
/// [#poll] is for one thread; [#close] for any.
public final class RangeWatch implements AutoCloseable {
  private static final Duration SILENCE = Duration.ofSeconds(8);

  /// @param previous the value that the event has replaced; empty if the key was absent
  public record Change(WatchEvent event, Optional<byte[]> previous) {}

  private final LastingStream<WatchResponse> stream;
  private volatile long resolved;

  private RangeWatch(Session session, KeyRange range, HlcTimestamp after) {
    this.resolved = after.packed();
    WatchRangeRequest request =
        WatchRangeRequest.newBuilder()
            .setStart(KeyCalls.bound(range.start()))
            .setEnd(KeyCalls.bound(range.end()))
            .setReturnPrevious(true)
            .build();
    this.stream =
        new LastingStream<>(
            session,
            SILENCE,
            router ->
                session
                    .watches()
                    .open(router, request.toBuilder().setAfterTimestamp(resolved).build()));
  }

  static RangeWatch open(Session session, KeyRange range, HlcTimestamp after) {
    RangeWatch watch = new RangeWatch(session, range, after);
    watch.stream.open();
    return watch;
  }

  /// Returns the timestamp up to which everything has been delivered: another watch can go on from
  /// here.
  public HlcTimestamp resolved() {
    return new HlcTimestamp(resolved);
  }

  /// Waits for the next changes; those of one transaction come together.
  ///
  /// @return none when none came in time, or the watch has been closed
  /// @throws HalcyonException if the watch cannot go on
  public List<Change> poll(Duration patience) {
    long until = SystemClock.INSTANCE.monotonicNanos() + patience.toNanos();
    List<Change> changes = new ArrayList<>();
    while (changes.isEmpty()) {
      WatchResponse response =
          stream.poll(Duration.ofNanos(until - SystemClock.INSTANCE.monotonicNanos()));
      if (response == null) {
        break;
      }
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

  /// Returns whether it has ended: it or its client was closed, or it has failed.
  public boolean isClosed() {
    return stream.isClosed();
  }

  @Override
  public void close() {
    stream.close();
  }
}
