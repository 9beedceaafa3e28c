package io.halcyon.node.replica.state;

import com.google.protobuf.ByteString;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.proto.v1.ColocationGroupLoad;
import io.halcyon.proto.v1.KeyLoad;
import io.halcyon.proto.v1.ReplicaLoad;
import io.halcyon.proto.v1.VnodeLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Samples the requests that a replica serves, to estimate its load and find hot keys. It keeps the
/// latest random samples in a ring buffer, and computes the statistics on demand. A key with 1% of
/// the requests appears about twenty times in a full buffer.
///
/// Thread-safe. Recording is on the path of every request and takes a few nanoseconds.
public final class LoadSampler {
  private static final int ONE_IN = 16;

  /// A power of two.
  private static final int SAMPLES = 2048;

  private static final long WINDOW_NANOS = Duration.ofSeconds(30).toNanos();

  /// Longer keys are sampled by token only, or the buffer could take megabytes.
  private static final int KEY_BYTES_MAX = 256;

  private static final int HOT_KEYS_MAX = 10;

  /// Fewer samples of one key may be chance.
  private static final int HOT_SAMPLES_MIN = 5;

  /// So many rows of a scan count as one request.
  private static final int ROWS_PER_REQUEST = 100;

  /// A request that locks or writes this many keys is taken for part of a load.
  private static final int BULK_KEYS_MIN = 100;

  private sealed interface Sample {
    long atNanos();

    int colocationGroup();
  }

  /// Stands for {@link #ONE_IN} requests for a key.
  private record KeySample(long atNanos, int colocationGroup, long token, ByteString key)
      implements Sample {}

  /// Stands for {@link #ONE_IN} range reads.
  private record RangeSample(long atNanos, int colocationGroup, boolean fanOut) implements Sample {}

  private record RowsSample(long atNanos, int colocationGroup, long rows) implements Sample {}

  private final PhysicalClock clock;
  private final AtomicReferenceArray<@Nullable Sample> samples =
      new AtomicReferenceArray<>(SAMPLES);
  private final AtomicInteger next = new AtomicInteger();

  public LoadSampler(PhysicalClock clock) {
    this.clock = clock;
  }

  /// Records a request for a stored key that the shard owns. System keys do not count.
  public void recordKey(byte[] buffer, int offset, int length) {
    if (Randomness.onceIn(ONE_IN) && buffer[offset] != StoredKey.SYSTEM) {
      ByteString key =
          length <= KEY_BYTES_MAX ? ByteString.copyFrom(buffer, offset, length) : ByteString.EMPTY;
      add(
          new KeySample(
              clock.monotonicNanos(),
              StoredKey.colocationGroup(buffer, offset, length),
              StoredKey.token(buffer, offset, length),
              key));
    }
  }

  public void recordKey(byte[] storedKey) {
    recordKey(storedKey, 0, storedKey.length);
  }

  /// Records a request that locks or writes keys, unless it is large enough to be part of a load.
  public <T> void recordWrites(List<T> parts, Function<T, byte[]> storedKey) {
    if (parts.size() < BULK_KEYS_MIN) {
      for (T part : parts) {
        recordKey(storedKey.apply(part));
      }
    }
  }

  /// Records a read of a range.
  ///
  /// @param start the range's first key
  /// @param fanOut whether it fixes no shard key, so that every shard is asked unless it is
  ///   colocated
  public void recordRange(byte[] start, boolean fanOut) {
    if (Randomness.onceIn(ONE_IN)) {
      int group = StoredKey.colocationGroup(start);
      add(new RangeSample(clock.monotonicNanos(), group, fanOut && group == ColocationGroups.NONE));
    }
  }

  /// Records the rows that a range read or a pushed-down scan has read. Large pages are too rare to
  /// be sampled.
  ///
  /// @param start the first key of the range
  public void recordRows(byte[] start, long rows) {
    if (rows >= ONE_IN * ROWS_PER_REQUEST) {
      add(new RowsSample(clock.monotonicNanos(), StoredKey.colocationGroup(start), rows));
    } else if (rows > 0 && Randomness.onceIn(ONE_IN)) {
      add(new RowsSample(clock.monotonicNanos(), StoredKey.colocationGroup(start), ONE_IN * rows));
    }
  }

  private void add(Sample sample) {
    samples.set(next.getAndIncrement() & (SAMPLES - 1), sample);
  }

  /// Returns the load of the last 30 seconds.
  ///
  /// @param ring defines the virtual nodes by which the load is grouped
  public ReplicaLoad load(Ring ring) {
    long now = clock.monotonicNanos();
    List<Sample> recent = new ArrayList<>();
    for (int i = 0; i < SAMPLES; i++) {
      Sample sample = samples.get(i);
      if (sample != null && now - sample.atNanos() <= WINDOW_NANOS) {
        recent.add(sample);
      }
    }
    // A full buffer covers less time than the window.
    long span =
        recent.size() < SAMPLES
            ? WINDOW_NANOS
            : recent.stream().mapToLong(sample -> now - sample.atNanos()).max().orElse(0);
    double seconds = Math.max(1, span) / 1e9;
    double each = ONE_IN / seconds;
    ReplicaLoad.Builder load = ReplicaLoad.newBuilder();
    List<KeySample> keys = new ArrayList<>();
    Map<Integer, ColocationGroupLoad.Builder> groups = new TreeMap<>();
    for (Sample sample : recent) {
      double rate =
          sample instanceof RowsSample page ? page.rows() / seconds / ROWS_PER_REQUEST : each;
      if (sample.colocationGroup() != ColocationGroups.NONE) {
        ColocationGroupLoad.Builder group =
            groups.computeIfAbsent(
                sample.colocationGroup(),
                number -> ColocationGroupLoad.newBuilder().setGroup(number));
        group
            .setRate(group.getRate() + rate)
            .setKeyRate(group.getKeyRate() + (sample instanceof KeySample ? rate : 0));
      }
      switch (sample) {
        case KeySample key -> keys.add(key);
        case RangeSample range ->
            load.setRangeRate(load.getRangeRate() + each)
                .setFanOutRate(load.getFanOutRate() + (range.fanOut() ? each : 0));
        case RowsSample _ -> load.setRowRate(load.getRowRate() + rate);
      }
    }
    groups.values().forEach(load::addColocationGroups);
    addKeys(keys, each, ring, load);
    return load.setRate(keys.size() * each + load.getRangeRate() + load.getRowRate()).build();
  }

  /// @param each the requests per second that one sample stands for
  private static void addKeys(
      List<KeySample> recent, double each, Ring ring, ReplicaLoad.Builder load) {
    Map<Long, Integer> vnodes = new HashMap<>();
    Map<ByteString, Integer> keys = new HashMap<>();
    for (KeySample sample : recent) {
      vnodes.merge(ring.token(ring.entryOf(sample.token())), 1, Integer::sum);
      keys.merge(sample.key(), 1, Integer::sum);
    }
    keys.remove(ByteString.EMPTY);
    vnodes.forEach((token, count) ->
        load.addVnodes(VnodeLoad.newBuilder().setToken(token).setRate(count * each)));
    keys.entrySet().stream()
        .filter(key -> key.getValue() >= Math.max(HOT_SAMPLES_MIN, recent.size() / 100))
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .limit(HOT_KEYS_MAX)
        .forEach(key ->
            load.addHotKeys(
                KeyLoad.newBuilder().setKey(key.getKey()).setRate(key.getValue() * each)));
  }
}
