package io.halcyon.node.watch;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.change.Change;
import io.halcyon.raftstorage.engine.change.ChangePage;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The keys and options of a watch.
///
/// @param ranges disjoint ranges of stored keys
/// @param epoch the epoch of the shard's last ownership change, as the watcher knows it; the watch
///   ends at the next change
/// @param replaced whether each change includes the value that it replaced; deletions of absent
///   keys are then omitted
/// @param purpose the bound that the watch counts against
/// @param messageBytes a message ends with the change in which it reaches this size
/// @param watcher whose share of that bound it takes
public record WatchedKeys(
    List<Range> ranges,
    long epoch,
    boolean replaced,
    Purpose purpose,
    int messageBytes,
    Watcher watcher) {
  /// The order in which changes are sent.
  static final Comparator<Change> ORDER =
      Comparator.comparingLong(Change::timestamp)
          .thenComparing(Change::key, Arrays::compareUnsigned);

  /// The size limit of a page from the store. A page exceeds it only to complete its last
  /// timestamp.
  static final long PAGE_BYTES = 8 << 20;

  private static final int MESSAGE_BYTES_MAX = 1 << 20;

  // The number of changes per page. Each page costs a scan of the ranges.
  private static final int PAGE = 10_000;

  /// @param start inclusive stored key
  /// @param end exclusive stored key, null for none
  public record Range(byte[] start, byte @Nullable [] end) {
    boolean contains(byte[] key) {
      return Arrays.compareUnsigned(key, start) >= 0
          && (end == null || Arrays.compareUnsigned(key, end) < 0);
    }
  }

  /// The tenant for which a router watches.
  public record Watcher(Tenant tenant, boolean administrator) {
    static final Watcher SYSTEM = new Watcher(Tenant.SYSTEM, true);
  }

  public WatchedKeys {
    ranges = List.copyOf(ranges);
  }

  /// Returns a watch of one stored key.
  public static WatchedKeys key(byte[] key, long epoch) {
    return new WatchedKeys(
        List.of(new Range(key, Arrays.copyOf(key, key.length + 1))),
        epoch,
        false,
        Purpose.CLIENT_WATCH,
        MESSAGE_BYTES_MAX,
        Watcher.SYSTEM);
  }

  /// Returns a watch of all stored keys that begin with one of the prefixes.
  public static WatchedKeys prefixes(List<byte[]> prefixes, long epoch, boolean replaced) {
    return new WatchedKeys(
        prefixes.stream().map(prefix -> new Range(prefix, StoredKey.prefixEnd(prefix))).toList(),
        epoch,
        replaced,
        Purpose.CLIENT_WATCH,
        MESSAGE_BYTES_MAX,
        Watcher.SYSTEM);
  }

  public WatchedKeys withRange(Range only) {
    return new WatchedKeys(List.of(only), epoch, replaced, purpose, messageBytes, watcher);
  }

  public WatchedKeys withPurpose(Purpose other) {
    return new WatchedKeys(ranges, epoch, replaced, other, messageBytes, watcher);
  }

  public WatchedKeys withWatcher(Watcher other) {
    return new WatchedKeys(ranges, epoch, replaced, purpose, messageBytes, other);
  }

  /// @param bytes unsigned; 0, or more than the largest size, stands for the largest
  public WatchedKeys withMessageBytes(int bytes) {
    int size = bytes <= 0 ? MESSAGE_BYTES_MAX : Math.min(bytes, MESSAGE_BYTES_MAX);
    return new WatchedKeys(ranges, epoch, replaced, purpose, size, watcher);
  }

  List<Span> spans() {
    return Lists.map(
        ranges,
        range -> new Span(new Key(range.start), range.end == null ? null : new Key(range.end)));
  }

  /// Returns whether any key from `first` to `last` is watched.
  boolean overlap(byte[] first, byte[] last) {
    return Lists.any(
        ranges,
        range ->
            Arrays.compareUnsigned(range.start, last) <= 0
                && (range.end == null || Arrays.compareUnsigned(first, range.end) < 0));
  }

  boolean contain(byte[] key) {
    for (Range range : ranges) {
      if (range.contains(key)) {
        return true;
      }
    }
    return false;
  }

  /// Returns the first changes after a timestamp, from the store.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException with `OutOfRange` if they have been garbage
  ///   collected
  ChangePage stored(ShardStore store, long after, long upTo) {
    List<Change> changes = new ArrayList<>();
    long through = upTo;
    long tooLarge = 0;
    for (Range range : ranges) {
      ChangePage page = store.history().changes(range.start(), range.end(), after, through, PAGE);
      changes.addAll(page.changes());
      tooLarge = page.nextTooLarge() ? page.completeThrough() + 1 : tooLarge;
      if (page.changes().isEmpty() && page.completeThrough() >= through) {
        continue;
      }
      changes.sort(ORDER);
      long last = Math.min(Math.min(through, page.completeThrough()), fitting(changes));
      changes.removeIf(change -> change.timestamp() > last);
      through = last;
    }
    return new ChangePage(changes, through, tooLarge == through + 1);
  }

  /// Returns the timestamp at which the changes fill a page.
  private long fitting(List<Change> inOrder) {
    // A page is held until its last message is sent, so small messages get small pages. Smaller
    // ones than of live changes would cost too many scans.
    long pageBytes =
        Math.max(LiveChanges.PAGE_BYTES, PAGE_BYTES * messageBytes / MESSAGE_BYTES_MAX);
    long bytes = 0;
    int count = 0;
    for (Change change : inOrder) {
      bytes += LiveChange.size(change);
      if (bytes >= pageBytes || ++count > PAGE) {
        return change.timestamp();
      }
    }
    return Long.MAX_VALUE;
  }
}
