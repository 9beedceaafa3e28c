package io.halcyon.router.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.proto.v1.WatchEvent;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.sql.storage.KeyWatch;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Collects the changed keys under some prefixes, for the SQL engine. When its buffer is full it
/// stops the watch, and resumes from there after the next round.
///
/// Thread-safe: the watch's event loop adds keys, and the session's thread takes them.
public final class ChangedKeys implements KeyWatch {
  private static final int PROGRESS_MILLIS = 20;
  private static final long WAIT_MILLIS = 100;

  /// Beyond this size, only the rest of the current timestamp is accepted.
  private static final long BYTES_MAX = 8 << 20;

  /// If one commit's keys need more than the heap size divided by this, the consumer must scan the
  /// table again.
  private static final int HEAP_PART = 8;

  private static final int KEY_OVERHEAD_BYTES = 80;

  private final Watches watches;
  private final long commitBytesMax;
  private final List<ByteString> prefixes;

  /// The timestamp of each key's latest change.
  @GuardedBy("this")
  private final NavigableMap<byte[], Long> changed = new TreeMap<>(Arrays::compareUnsigned);

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private long resolved;

  /// The timestamp up to which the last round was complete.
  @GuardedBy("this")
  private long taken;

  @GuardedBy("this")
  private @Nullable Subscription subscription;

  @GuardedBy("this")
  private @Nullable Failure failure;

  private ChangedKeys(Watches watches, List<byte[]> prefixes, long after, long commitBytesMax) {
    this.commitBytesMax = commitBytesMax;
    this.watches = watches;
    this.prefixes =
        prefixes.stream()
            .map(ByteString::copyFrom)
            .sorted(ByteString.unsignedLexicographicalComparator())
            .distinct()
            .toList();
    this.resolved = after;
    this.taken = after;
  }

  /// Begins to watch.
  ///
  /// @throws HalcyonException if the router has too many watches
  public static KeyWatch after(Watches watches, List<byte[]> prefixes, long timestamp) {
    return after(
        watches, prefixes, timestamp, BYTES_MAX + Runtime.getRuntime().maxMemory() / HEAP_PART);
  }

  static KeyWatch after(
      Watches watches, List<byte[]> prefixes, long timestamp, long commitBytesMax) {
    ChangedKeys keys = new ChangedKeys(watches, prefixes, timestamp, commitBytesMax);
    keys.follow();
    return keys;
  }

  private synchronized void follow() {
    if (subscription == null && !full() && failure == null) {
      Subscription begun = new Subscription();
      Watch watch =
          watches.open(WatchTarget.feed(prefixes, Cursor.after(resolved), PROGRESS_MILLIS), begun);
      begun.watch = watch;
      subscription = begun;
      watch.start();
    }
  }

  @GuardedBy("this")
  private boolean full() {
    return bytes >= BYTES_MAX && resolved > taken;
  }

  @Override
  public synchronized Round next(long wanted, Runnable waiting) {
    while (resolved < wanted && !full()) {
      if (failure != null) {
        throw new HalcyonException(failure);
      }
      follow();
      waiting.run();
      try {
        wait(WAIT_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new HalcyonException(new Failure.Unavailable("interrupted"));
      }
    }
    Round round = new Round(List.copyOf(changed.keySet()), resolved);
    changed.values().removeIf(at -> at <= round.upTo());
    bytes = changed.keySet().stream().mapToLong(ChangedKeys::size).sum();
    taken = resolved;
    follow();
    return round;
  }

  private static long size(byte[] key) {
    return (long) key.length + KEY_OVERHEAD_BYTES;
  }

  private synchronized void onMessage(Subscription from, WatchResponse message) {
    if (subscription != from) {
      return;
    }
    for (WatchEvent event : message.getEventsList()) {
      byte[] key = event.getKey().toByteArray();
      bytes += changed.containsKey(key) ? 0 : size(key);
      changed.merge(key, event.getTimestamp(), Math::max);
    }
    resolved = Math.max(resolved, message.getResolvedTimestamp());
    if (full()) {
      close();
    } else if (bytes > commitBytesMax) {
      failure =
          new Failure.OutOfRange("a concurrent transaction changed too many rows to catch up with");
      close();
    }
    notifyAll();
  }

  private synchronized void ended(Subscription from, Failure why) {
    if (subscription == from) {
      subscription = null;
      failure = why;
    }
  }

  @Override
  public synchronized void close() {
    Watch watch = subscription == null ? null : subscription.watch;
    subscription = null;
    if (watch != null) {
      watch.cancel();
    }
  }

  /// The sink of one watch.
  private final class Subscription implements WatchSink {
    private @Nullable Watch watch;

    @Override
    public boolean isInternal() {
      return true;
    }

    @Override
    public Purpose purpose() {
      return Purpose.SQL;
    }

    @Override
    public boolean ready() {
      return true;
    }

    @Override
    public void send(WatchResponse message) {
      onMessage(this, message);
    }

    @Override
    public boolean resumesAfter(Failure why) {
      return !(why instanceof Failure.OutOfRange);
    }

    @Override
    public void end(Failure why) {
      ended(this, why);
    }
  }
}
