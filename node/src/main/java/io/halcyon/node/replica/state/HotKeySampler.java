package io.halcyon.node.replica.state;

import com.google.protobuf.ByteString;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.proto.v1.KeyLoad;
import io.halcyon.proto.v1.ReplicaLoad;
import io.halcyon.proto.v1.VnodeLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// Samples the keys that a replica serves, to estimate its load and find hot keys. It keeps the
/// latest random samples in a ring buffer, and computes the statistics on demand. A key with 1% of
/// the requests appears about twenty times in a full buffer.
///
/// Thread-safe. {@link #recordRequest} is on the path of every request and takes a few nanoseconds.
public final class HotKeySampler {
  private static final int ONE_IN = 16;

  /// A power of two.
  private static final int SAMPLES = 2048;

  private static final long WINDOW_NANOS = Duration.ofSeconds(30).toNanos();

  /// Longer keys are sampled by token only, or the buffer could take megabytes.
  private static final int KEY_BYTES_MAX = 256;

  private static final int HOT_KEYS_MAX = 10;

  /// Fewer samples of one key may be chance.
  private static final int HOT_SAMPLES_MIN = 5;

  private record Sample(long atNanos, long token, ByteString key) {}

  private final PhysicalClock clock;
  private final AtomicReferenceArray<@Nullable Sample> samples =
      new AtomicReferenceArray<>(SAMPLES);
  private final AtomicInteger next = new AtomicInteger();

  public HotKeySampler(PhysicalClock clock) {
    this.clock = clock;
  }

  /// Records a request for a stored key.
  void recordRequest(byte[] buffer, int offset, int length) {
    if (Randomness.onceIn(ONE_IN)) {
      ByteString key =
          length <= KEY_BYTES_MAX ? ByteString.copyFrom(buffer, offset, length) : ByteString.EMPTY;
      samples.set(
          next.getAndIncrement() & (SAMPLES - 1),
          new Sample(clock.monotonicNanos(), StoredKey.token(buffer, offset, length), key));
    }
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
    double each = ONE_IN * 1e9 / Math.max(1, span);
    Map<Long, Integer> vnodes = new HashMap<>();
    Map<ByteString, Integer> keys = new HashMap<>();
    for (Sample sample : recent) {
      vnodes.merge(ring.token(ring.entryOf(sample.token())), 1, Integer::sum);
      keys.merge(sample.key(), 1, Integer::sum);
    }
    keys.remove(ByteString.EMPTY);
    ReplicaLoad.Builder load = ReplicaLoad.newBuilder().setRate(recent.size() * each);
    vnodes.forEach((token, count) ->
        load.addVnodes(VnodeLoad.newBuilder().setToken(token).setRate(count * each)));
    keys.entrySet().stream()
        .filter(key -> key.getValue() >= Math.max(HOT_SAMPLES_MIN, recent.size() / 100))
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .limit(HOT_KEYS_MAX)
        .forEach(key ->
            load.addHotKeys(
                KeyLoad.newBuilder().setKey(key.getKey()).setRate(key.getValue() * each)));
    return load.build();
  }
}
