package io.halcyon.router.watch;

import com.google.protobuf.ByteString;
import io.halcyon.proto.v1.WatchEvent;
import io.halcyon.proto.v1.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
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
/// The lanes are kept in sorted sets, so a message or an event costs time in proportion to the
/// logarithm of their number.
///
/// Pure and not thread-safe.
final class WatchMerge {
  private static final Comparator<WatchEvent> ORDER =
      Comparator.comparingLong(WatchEvent::getTimestamp)
          .thenComparing(WatchEvent::getKey, ByteString.unsignedLexicographicalComparator());

  private static final class Lane {
    final int index;
    final ArrayDeque<WatchEvent> events = new ArrayDeque<>();
    long resolved;
    boolean reported;

    /// Whether a message has arrived since {@link #nextToRead} last returned the lane.
    boolean answered;

    Lane(int index, long resolved) {
      this.index = index;
      this.resolved = resolved;
    }
  }

  private final Lane[] lanes;

  // A lane leaves these sets while it changes; see `unlist`.
  private final NavigableSet<Lane> all = sorted(Comparator.comparingLong(lane -> lane.resolved));
  private final NavigableSet<Lane> empty = sorted(Comparator.comparingLong(lane -> lane.resolved));
  private final NavigableSet<Lane> heads =
      sorted(Comparator.comparing(lane -> lane.events.getFirst(), ORDER));
  private final NavigableSet<Lane> answered =
      sorted(
          Comparator.<Lane>comparingLong(lane -> lane.resolved)
              .thenComparing(lane -> !lane.events.isEmpty()));

  private final int messageBytesMax;
  private final boolean inParts;
  private boolean fromNow;
  private Cursor emitted;

  private long bufferedBytes;
  private int unreported;
  private long comparisons;

  /// @param after only changes after this cursor are emitted
  /// @param inParts whether the changes of one timestamp may be emitted in several messages
  WatchMerge(int laneCount, Cursor after, int messageBytesMax, boolean inParts) {
    this.lanes = new Lane[laneCount];
    for (int i = 0; i < laneCount; i++) {
      lanes[i] = new Lane(i, after.resolved());
      list(lanes[i]);
    }
    this.unreported = laneCount;
    this.emitted = after;
    this.fromNow = after.resolved() == 0;
    this.inParts = inParts;
    this.messageBytesMax = messageBytesMax;
  }

  private NavigableSet<Lane> sorted(Comparator<Lane> order) {
    return new TreeSet<>((one, other) -> {
      comparisons++;
      int result = one == other ? 0 : order.compare(one, other);
      return result != 0 ? result : Integer.compare(one.index, other.index);
    });
  }

  private void unlist(Lane lane) {
    all.remove(lane);
    (lane.events.isEmpty() ? empty : heads).remove(lane);
    if (lane.answered) {
      answered.remove(lane);
    }
  }

  private void list(Lane lane) {
    all.add(lane);
    (lane.events.isEmpty() ? empty : heads).add(lane);
    if (lane.answered) {
      answered.add(lane);
    }
  }

  /// Adds a message of a lane.
  ///
  /// @return whether its events are in order; if not, the lane must be reopened
  boolean add(int index, WatchResponse message) {
    Lane lane = lanes[index];
    unlist(lane);
    lane.answered = true;
    boolean ordered = append(lane, message);
    list(lane);
    if (fromNow && unreported == 0) {
      begin();
    }
    return ordered;
  }

  private boolean append(Lane lane, WatchResponse message) {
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
      unreported -= lane.reported ? 0 : 1;
      lane.reported = true;
    }
    return true;
  }

  /// Discards a lane's events beyond its resolved timestamp, from which it will be reopened.
  ///
  /// @return the timestamp to reopen it from; 0 for now
  long reopen(int index) {
    Lane lane = lanes[index];
    unlist(lane);
    lane.answered = false;
    while (!lane.events.isEmpty() && lane.events.getLast().getTimestamp() > lane.resolved) {
      bufferedBytes -= size(lane.events.removeLast());
    }
    list(lane);
    return lane.resolved;
  }

  private void begin() {
    long greatest = all.getLast().resolved;
    fromNow = false;
    emitted = Cursor.after(greatest);
    for (Lane lane : lanes) {
      unlist(lane);
      while (!lane.events.isEmpty() && lane.events.getFirst().getTimestamp() <= greatest) {
        bufferedBytes -= size(lane.events.removeFirst());
      }
      list(lane);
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
        bytes += take(events);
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
    return timestamp <= complete || (inParts && emptyLanesAreResolvedTo(timestamp));
  }

  private boolean emptyLanesAreResolvedTo(long timestamp) {
    return empty.isEmpty() || empty.getFirst().resolved >= timestamp;
  }

  /// Moves the first event of all into a message, and returns its size.
  private int take(List<WatchEvent> events) {
    Lane lane = heads.getFirst();
    WatchEvent event;
    if (lane.events.size() > 1) {
      // Only its place among the heads changes.
      heads.removeFirst();
      event = lane.events.removeFirst();
      heads.add(lane);
    } else {
      unlist(lane);
      event = lane.events.removeFirst();
      list(lane);
    }
    events.add(event);
    int bytes = size(event);
    bufferedBytes -= bytes;
    return bytes;
  }

  /// Moves all events of the lowest buffered timestamp into a message.
  private int takeAll(long timestamp, List<WatchEvent> events) {
    int bytes = 0;
    while (!heads.isEmpty() && heads.getFirst().events.getFirst().getTimestamp() == timestamp) {
      bytes += take(events);
    }
    return bytes;
  }

  /// Returns the lane with the first event of all, by timestamp and key; null if there is none.
  private @Nullable Lane first() {
    return heads.isEmpty() ? null : heads.getFirst();
  }

  /// Returns the next timestamp to emit if its events, which must be sent together, exceed
  /// `bytesMax`; otherwise 0.
  long tooLarge(long bytesMax) {
    Lane first = inParts || fromNow || bufferedBytes <= bytesMax ? null : first();
    if (first == null) {
      return 0;
    }
    long timestamp = first.events.getFirst().getTimestamp();
    // Otherwise an earlier event may still arrive.
    boolean isNext = emptyLanesAreResolvedTo(timestamp - 1);
    return isNext && bytesAt(timestamp) > bytesMax ? timestamp : 0;
  }

  /// Returns the size of the events of the lowest buffered timestamp.
  private long bytesAt(long timestamp) {
    long bytes = 0;
    for (Lane lane : heads) {
      if (lane.events.getFirst().getTimestamp() != timestamp) {
        break;
      }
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
    return all.isEmpty() ? Long.MAX_VALUE : all.getFirst().resolved;
  }

  /// Returns a lane that has sent a message since it was last returned or reopened; -1 if there is
  /// none.
  ///
  /// @param onlyLaggards whether to return only the lanes that hold the others back, which must be
  ///   read even when the buffer is filling
  int nextToRead(boolean onlyLaggards) {
    if (answered.isEmpty()) {
      return -1;
    }
    Lane lane = answered.getFirst();
    if (onlyLaggards && (lane.resolved > resolved() || (inParts && !lane.events.isEmpty()))) {
      return -1;
    }
    answered.removeFirst();
    lane.answered = false;
    return lane.index;
  }

  /// Returns how often lanes were compared, which measures the merge's work.
  long comparisons() {
    return comparisons;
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
