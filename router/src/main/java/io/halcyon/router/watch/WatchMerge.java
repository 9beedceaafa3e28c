package io.halcyon.router.watch;

import com.google.protobuf.ByteString;
import io.halcyon.proto.v1.WatchEvent;
import io.halcyon.proto.v1.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Merges the shards' changes by timestamp. Each shard reports events in timestamp order, and a
/// *resolved* timestamp at or below which it will send no more events. Events at or below the
/// minimum resolved timestamp of all shards are complete and are emitted, in whole timestamps only.
///
/// A lane that breaks is reopened from its own resolved timestamp. Its events beyond that are
/// discarded, because they will be sent again. There is therefore no gap and no duplicate, in
/// whatever order leaders change.
///
/// A change feed receives the changes of one timestamp in parts, in key order, as the shards send
/// them. The largest transaction therefore needs no more memory than others.
///
/// A watch "from now" begins at the highest of the lanes' first resolved timestamps. Every lane is
/// complete from there on, so the client's first resume timestamp is valid for all of them.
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

  /// @param after only changes after this cursor are emitted
  /// @param inParts whether the changes of one timestamp may be emitted in several messages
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

  /// Adds a message of a lane.
  ///
  /// @return whether its events are in order; if not, the lane must be reopened
  boolean add(int index, WatchResponse message) {
    Lane lane = lanes[index];
    for (WatchEvent event : message.getEventsList()) {
      if (event.getTimestamp() <= lane.resolved || (!fromNow && emitted.covers(event))) {
        continue; // a duplicate of a complete event, or an event from before the watch's start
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

  /// Discards a lane's events beyond its resolved timestamp, from which it will be reopened.
  ///
  /// @return the timestamp to reopen it from; 0 for now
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
      } else if (bytes > 0 && bytesAt(lane.events.getFirst().getTimestamp()) > messageBytesMax) {
        // A large transaction goes alone, so that others do not take it over a client's limit.
        break;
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
      emitted = Cursor.afterEvent(events.getLast());
    } else if (!events.isEmpty() || complete > emitted.resolved()) {
      emitted = Cursor.after(next <= complete ? last : complete);
    }
    return WatchResponse.newBuilder()
        .addAllEvents(events)
        .setResolvedTimestamp(emitted.resolved())
        .build();
  }

  /// Returns whether the first buffered event can be emitted, because no earlier event can still
  /// arrive.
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

  /// Returns the next timestamp to emit if its events, which must be sent together, exceed
  /// `bytesMax`; otherwise 0.
  long tooLarge(long bytesMax) {
    Lane first = inParts || fromNow || bufferedBytes <= bytesMax ? null : first();
    if (first == null) {
      return 0;
    }
    long timestamp = first.events.getFirst().getTimestamp();
    for (Lane lane : lanes) {
      if (lane.events.isEmpty() && lane.resolved < timestamp - 1) {
        return 0; // an earlier event may still arrive
      }
    }
    return bytesAt(timestamp) > bytesMax ? timestamp : 0;
  }

  /// Returns the size of the events of the lowest buffered timestamp.
  private long bytesAt(long timestamp) {
    long bytes = 0;
    for (Lane lane : lanes) {
      for (WatchEvent event : lane.events) {
        if (event.getTimestamp() != timestamp) {
          break;
        }
        bytes += size(event);
      }
    }
    return bytes;
  }

  /// Returns the least resolved timestamp of all lanes.
  long resolved() {
    long least = Long.MAX_VALUE;
    for (Lane lane : lanes) {
      least = Math.min(least, lane.resolved);
    }
    return least;
  }

  /// Returns whether a lane holds the others back, so that it must be read even when the buffer is
  /// filling.
  boolean isLaggard(int index) {
    Lane lane = lanes[index];
    return lane.resolved == resolved() && (!inParts || lane.events.isEmpty());
  }

  /// Returns the cursor from which the client can resume. Its timestamp is 0 until the watch has
  /// begun.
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
