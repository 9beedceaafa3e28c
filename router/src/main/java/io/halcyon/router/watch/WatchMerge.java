package io.halcyon.router.watch;

import com.google.protobuf.ByteString;
import io.halcyon.proto.v1.WatchEvent;
import io.halcyon.proto.v1.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Merges the shards' changes by timestamp. Each shard reports events in timestamp order and a
/// *resolved* timestamp: nothing at or below it will come any more. What is at or below the least
/// resolved timestamp of all shards is complete and leaves, whole timestamps only.
///
/// A lane that breaks is re-opened from its own resolved timestamp; what it had sent beyond is
/// forgotten, because it comes again. So there is no gap and no duplicate, whatever the order in
/// which leaders change.
///
/// A feed takes the changes of one timestamp in parts, in the order of their keys, as the shards
/// tell them: so the largest transaction needs no more memory than others.
///
/// A watch "from now" begins at the greatest of the lanes' first resolved timestamps: from there on
/// every lane is complete, so the first timestamp that the client can resume from is right for all.
///
/// Pure and not thread-safe.
final class WatchMerge {
  private static final Comparator<WatchEvent> ORDER =
      Comparator.comparingLong(WatchEvent::getTimestamp)
          .thenComparing(WatchEvent::getKey, ByteString.unsignedLexicographicalComparator());

  private static final class Lane {
    final ArrayDeque<WatchEvent> events = new ArrayDeque<>();
    long resolved;
    boolean reported;
  }

  private final Lane[] lanes;
  private final int messageBytesMax;
  private final boolean inParts;
  private boolean fromNow;
  private Cursor emitted;

  private long bufferedBytes;

  /// @param after only changes behind it count
  /// @param inParts whether changes of one timestamp may leave in several messages
  WatchMerge(int laneCount, Cursor after, int messageBytesMax, boolean inParts) {
    this.lanes = new Lane[laneCount];
    for (int i = 0; i < laneCount; i++) {
      lanes[i] = new Lane();
      lanes[i].resolved = after.resolved();
    }
    this.emitted = after;
    this.fromNow = after.resolved() == 0;
    this.inParts = inParts;
    this.messageBytesMax = messageBytesMax;
  }

  /// Takes a message of a lane.
  ///
  /// @return whether it follows the rules; if not, the lane must be re-opened
  boolean add(int index, WatchResponse message) {
    Lane lane = lanes[index];
    for (WatchEvent event : message.getEventsList()) {
      if (event.getTimestamp() <= lane.resolved || (!fromNow && emitted.covers(event))) {
        continue; // a duplicate of what is complete already, or from before the watch's beginning
      }
      if (!lane.events.isEmpty() && event.getTimestamp() < lane.events.getLast().getTimestamp()) {
        return false;
      }
      lane.events.addLast(event);
      bufferedBytes += size(event);
    }
    if (message.getResolvedTimestamp() > lane.resolved) {
      lane.resolved = message.getResolvedTimestamp();
      lane.reported = true;
    }
    begin();
    return true;
  }

  /// Forgets what a lane sent beyond its resolved timestamp, from which it is to be re-opened.
  ///
  /// @return where to re-open it; 0: from now on
  long reopen(int index) {
    Lane lane = lanes[index];
    while (!lane.events.isEmpty() && lane.events.getLast().getTimestamp() > lane.resolved) {
      bufferedBytes -= size(lane.events.removeLast());
    }
    return lane.resolved;
  }

  private void begin() {
    if (!fromNow) {
      return;
    }
    long greatest = 0;
    for (Lane lane : lanes) {
      if (!lane.reported) {
        return;
      }
      greatest = Math.max(greatest, lane.resolved);
    }
    fromNow = false;
    emitted = Cursor.after(greatest);
    for (Lane lane : lanes) {
      while (!lane.events.isEmpty() && lane.events.getFirst().getTimestamp() <= greatest) {
        bufferedBytes -= size(lane.events.removeFirst());
      }
    }
  }

  /// Returns the next message for the client, null if nothing new is complete. Its resolved
  /// timestamp is where a broken watch may be resumed.
  ///
  /// @param progress whether a message without events is wanted when only the resolved timestamp
  ///   has moved
  @Nullable WatchResponse next(boolean progress) {
    long complete = resolved();
    if (lanes.length == 0 || fromNow || complete < emitted.resolved()) {
      return null;
    }
    List<WatchEvent> events = new ArrayList<>();
    int bytes = 0;
    Lane lane = first();
    while (lane != null && bytes < messageBytesMax && mayLeave(lane.events.getFirst(), complete)) {
      if (inParts) {
        bytes += take(lane, events);
      } else {
        bytes += takeAll(lane.events.getFirst().getTimestamp(), events);
      }
      lane = first();
    }
    if (events.isEmpty() && !progress) {
      return null;
    }
    long last = events.isEmpty() ? 0 : events.getLast().getTimestamp();
    long next = lane == null ? Long.MAX_VALUE : lane.events.getFirst().getTimestamp();
    if (last > complete || next == last) {
      emitted = Cursor.behind(events.getLast());
    } else if (!events.isEmpty() || complete > emitted.resolved()) {
      emitted = Cursor.after(next <= complete ? last : complete);
    }
    return WatchResponse.newBuilder()
        .addAllEvents(events)
        .setResolvedTimestamp(emitted.resolved())
        .build();
  }

  /// Returns whether nothing can come any more that would have to leave before an event, which is
  /// the first of all.
  private boolean mayLeave(WatchEvent event, long complete) {
    long timestamp = event.getTimestamp();
    if (timestamp <= complete) {
      return true;
    }
    if (!inParts) {
      return false;
    }
    for (Lane lane : lanes) {
      if (lane.events.isEmpty() && lane.resolved < timestamp) {
        return false;
      }
    }
    return true;
  }

  private int take(Lane lane, List<WatchEvent> events) {
    WatchEvent event = lane.events.removeFirst();
    events.add(event);
    int bytes = size(event);
    bufferedBytes -= bytes;
    return bytes;
  }

  /// Moves all events of one timestamp, of every lane, into a message.
  private int takeAll(long timestamp, List<WatchEvent> events) {
    int bytes = 0;
    for (Lane lane : lanes) {
      while (!lane.events.isEmpty() && lane.events.getFirst().getTimestamp() == timestamp) {
        bytes += take(lane, events);
      }
    }
    return bytes;
  }

  /// Returns the lane with the first event of all, by timestamp and key; null if there is none.
  private @Nullable Lane first() {
    Lane first = null;
    for (Lane lane : lanes) {
      if (!lane.events.isEmpty()
          && (first == null
              || ORDER.compare(lane.events.getFirst(), first.events.getFirst()) < 0)) {
        first = lane;
      }
    }
    return first;
  }

  /// Returns the timestamp that is to leave next if its events, which must leave together, have
  /// more than so many bytes; else 0.
  long tooLarge(long bytesMax) {
    Lane first = inParts || fromNow || bufferedBytes <= bytesMax ? null : first();
    if (first == null) {
      return 0;
    }
    long timestamp = first.events.getFirst().getTimestamp();
    long bytes = 0;
    for (Lane lane : lanes) {
      if (lane.events.isEmpty() && lane.resolved < timestamp - 1) {
        return 0; // an earlier one may yet come
      }
      bytes +=
          lane.events.stream()
              .takeWhile(event -> event.getTimestamp() == timestamp)
              .mapToLong(WatchMerge::size)
              .sum();
    }
    return bytes > bytesMax ? timestamp : 0;
  }

  /// Returns the least resolved timestamp of all lanes.
  long resolved() {
    long least = Long.MAX_VALUE;
    for (Lane lane : lanes) {
      least = Math.min(least, lane.resolved);
    }
    return least;
  }

  /// Returns whether a lane holds the others back, so that it must be read on even when the buffer
  /// is filling.
  boolean isLaggard(int index) {
    Lane lane = lanes[index];
    return lane.resolved == resolved() && (!inParts || lane.events.isEmpty());
  }

  /// Returns from where the client can resume. At 0 when the watch has not begun.
  Cursor emitted() {
    return emitted;
  }

  long bufferedBytes() {
    return bufferedBytes;
  }

  private static int size(WatchEvent event) {
    return event.getSerializedSize() + 8;
  }
}
