package io.halcyon.router.kv;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.KeyValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Merges the shards' pieces of an ordered scan into one page (a k-way merge with a heap). A lane
/// is one shard's stream of pieces. The page can grow while every lane that is not exhausted has a
/// buffered item.
///
/// Pure and not thread-safe.
final class ScanMerge {
  private static final class Lane {
    final int index;
    final ArrayDeque<KeyValue> buffered = new ArrayDeque<>();
    boolean more = true;
    @Nullable ByteString last;
    @Nullable ByteString resume;

    Lane(int index) {
      this.index = index;
    }
  }

  private final ScanRange range;
  private final int itemsMax;
  private final int bytesMax;
  private final List<KeyValue> page = new ArrayList<>();
  private final List<Lane> lanes = new ArrayList<>();
  private final PriorityQueue<Lane> heads;
  // The lanes that need a piece, and have not been returned by `nextEmptyLane`.
  private final ArrayDeque<Lane> unasked = new ArrayDeque<>();
  private int emptyLaneCount;
  private int bytes;
  private boolean full;

  /// @param range the remaining range to scan
  ScanMerge(ScanRange range, int laneCount, int itemsMax, int bytesMax) {
    this.range = range;
    this.itemsMax = itemsMax;
    this.bytesMax = bytesMax;
    Comparator<Lane> byHead =
        Comparator.comparing(lane -> lane.buffered.getFirst().getKey(), ScanRange.ORDER);
    this.heads = new PriorityQueue<>(range.reverse() ? byHead.reversed() : byHead);
    restart(laneCount);
  }

  /// Discards the buffered items and restarts with new lanes, after the page's last item.
  void restart(int laneCount) {
    lanes.clear();
    heads.clear();
    for (int i = 0; i < laneCount; i++) {
      lanes.add(new Lane(i));
    }
    unasked.clear();
    unasked.addAll(lanes);
    emptyLaneCount = laneCount;
  }

  /// Adds a piece to a lane whose buffer was empty.
  ///
  /// @param resume where the next piece begins, if there is more; empty for after the last item
  /// @throws HalcyonException with `Internal` if the piece is out of order or out of range
  void add(int index, List<KeyValue> items, boolean more, ByteString resume) {
    Lane lane = lanes.get(index);
    ScanRange expected = remaining(index);
    for (KeyValue item : items) {
      ByteString before = lane.last;
      if (!expected.contains(item.getKey())
          || (before != null && !range.inOrder(before, item.getKey()))) {
        throw new HalcyonException(new Failure.Internal("a shard's piece of a scan is unordered"));
      }
      lane.last = item.getKey();
    }
    if (!resume.isEmpty() && !expected.contains(resume) && !resume.equals(expected.end())) {
      throw new HalcyonException(new Failure.Internal("a shard's scan resumes out of its range"));
    }
    lane.more = more;
    lane.resume = more && !resume.isEmpty() ? resume : null;
    lane.buffered.addAll(items);
    if (lane.more && lane.buffered.isEmpty()) {
      unasked.add(lane);
    } else {
      emptyLaneCount--;
    }
    if (!lane.buffered.isEmpty()) {
      heads.add(lane);
    }
  }

  /// Moves items into the page until it is full or a lane needs its next piece.
  void advance() {
    while (!full && !heads.isEmpty() && emptyLaneCount == 0) {
      Lane lane = heads.remove();
      KeyValue item = lane.buffered.getFirst();
      int size = item.getSerializedSize() + 6;
      if (!page.isEmpty() && bytes + size > bytesMax) {
        heads.add(lane);
        full = true;
        return;
      }
      lane.buffered.removeFirst();
      page.add(item);
      bytes += size;
      if (!lane.buffered.isEmpty()) {
        heads.add(lane);
      } else if (lane.more) {
        emptyLaneCount++;
        unasked.add(lane);
      }
      full = page.size() >= itemsMax;
    }
  }

  /// Returns a lane whose next piece must be fetched before the page can grow, once for each piece;
  /// -1 if there is none.
  int nextEmptyLane() {
    return unasked.isEmpty() ? -1 : unasked.remove().index;
  }

  /// Returns the range that a lane has not delivered yet.
  ScanRange remaining(int index) {
    ByteString last = lanes.get(index).last;
    ByteString resume = lanes.get(index).resume;
    ScanRange behind = last == null ? rest() : range.after(last);
    return resume == null ? behind : behind.from(resume);
  }

  /// Returns whether the range after the page's last item is empty.
  boolean remainingIsEmpty() {
    return rest().isEmpty();
  }

  private ScanRange rest() {
    return page.isEmpty() ? range : range.after(page.getLast().getKey());
  }

  /// Returns whether the page is complete: full, or the range is exhausted.
  boolean isComplete() {
    return full || isExhausted();
  }

  /// Returns whether no items remain after the page.
  boolean isExhausted() {
    return heads.isEmpty() && emptyLaneCount == 0;
  }

  int missingItems() {
    return itemsMax - page.size();
  }

  List<KeyValue> page() {
    return page;
  }
}
