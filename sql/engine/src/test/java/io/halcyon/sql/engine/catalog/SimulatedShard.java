package io.halcyon.sql.engine.catalog;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.sql.engine.catalog.SimulatedThreads.Host;
import io.halcyon.sql.value.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The catalog's shard and the network to it. It keeps all versions of its keys, and the last read
/// of each range. A transaction commits as early as those allow, or at the present.
final class SimulatedShard {
  private static final long START_MILLIS = 1_000_000;
  static final int FAST_MICROS = 3_000;
  private static final int STALL_MAX_MILLIS = 1_500;
  private static final int LATE_MAX_MILLIS = 8_000;

  private final SimulatedThreads threads;
  private final RandomGenerator random;
  private final Host network;
  // An empty value is a deletion.
  private final NavigableMap<byte[], NavigableMap<Long, byte[]>> versions =
      new TreeMap<>(Arrays::compareUnsigned);
  private final Map<Span, Long> lastReads = new HashMap<>();
  private long jumpedMillis;
  private long lastTimestamp;

  /// The share of requests that stall, and also of those that fail.
  double faultRate;

  /// The longest time of a message that does not stall.
  int delayMaxMicros = FAST_MICROS;

  record Span(Bytes start, Bytes end) {
    Span(byte[] start, byte[] end) {
      this(new Bytes(start), new Bytes(end));
    }

    static Span of(byte[] key) {
      return new Span(key, Arrays.copyOf(key, key.length + 1));
    }

    boolean contains(byte[] key) {
      return Arrays.compareUnsigned(start.array(), key) <= 0
          && Arrays.compareUnsigned(key, end.array()) < 0;
    }
  }

  SimulatedShard(SimulatedThreads threads, RandomGenerator random, Map<byte[], byte[]> initial) {
    this.threads = threads;
    this.random = random;
    this.network = threads.new Host(0, 1, () -> 0);
    initial.forEach((key, value) -> versions.put(key, new TreeMap<>(Map.of(1L, value))));
  }

  /// Returns a timestamp above all earlier ones.
  long timestamp() {
    long millis = START_MILLIS + jumpedMillis + threads.now().toMillis();
    lastTimestamp = Math.max(lastTimestamp + 1, HlcTimestamp.packMillis(millis));
    return lastTimestamp;
  }

  /// Moves database time forward, as a node with a fast wall clock does.
  void jump(Duration time) {
    jumpedMillis += time.toMillis();
  }

  /// Waits for one message to or from the shard.
  void travel(Host host) {
    host.sleep(
        isFaulty()
            ? Duration.ofMillis(random.nextInt(STALL_MAX_MILLIS))
            : Duration.ofNanos(1_000L * random.nextInt(1, delayMaxMicros)));
  }

  private boolean isFaulty() {
    return random.nextDouble() < faultRate;
  }

  /// Sends a read, which the caller then evaluates.
  void sendRead(Host host) {
    travel(host);
    if (random.nextBoolean() && isFaulty()) {
      throw new HalcyonException(new Failure.Unavailable("a read was lost"));
    }
  }

  /// Sends a commit. It may be lost, lose its reply, or arrive after its sender has given up.
  void sendCommit(Host host, Runnable commit) {
    travel(host);
    // Commits fail twice as often as reads stall.
    if (IntStream.range(0, 2).noneMatch(_ -> isFaulty())) {
      commit.run();
      travel(host);
      return;
    }
    int outcome = random.nextInt(4);
    if (outcome > 0) {
      long lateMillis = outcome == 1 ? 0 : random.nextInt(random.nextInt(1, LATE_MAX_MILLIS));
      var _ = network.start(() -> commitLate(commit, Duration.ofMillis(lateMillis)));
    }
    travel(host);
    throw new HalcyonException(new Failure.Ambiguous("a commit was not answered"));
  }

  /// Fails a commit at once, and lets it arrive after a delay.
  void sendLateCommit(Runnable commit, Duration delay) {
    var _ = network.start(() -> commitLate(commit, delay));
    throw new HalcyonException(new Failure.Ambiguous("a commit was not answered"));
  }

  private void commitLate(Runnable commit, Duration delay) {
    network.sleep(delay);
    try {
      commit.run();
    } catch (HalcyonException _) {
      // Its sender no longer waits for the refusal.
    }
  }

  /// Returns the entries of a span at a timestamp, in key order.
  List<Map.Entry<byte[], byte[]>> read(Span span, long timestamp) {
    List<Map.Entry<byte[], byte[]>> found = new ArrayList<>();
    within(span)
        .forEach((key, history) -> {
          Map.Entry<Long, byte[]> version = history.floorEntry(timestamp);
          if (version != null && version.getValue().length > 0) {
            found.add(Map.entry(key, version.getValue()));
          }
        });
    return found;
  }

  /// Keeps later writes of a span above a timestamp.
  void recordRead(Span span, long timestamp) {
    lastReads.merge(span, timestamp, Math::max);
  }

  private Map<byte[], NavigableMap<Long, byte[]>> within(Span span) {
    return versions.subMap(span.start().array(), span.end().array());
  }

  /// Applies writes, and returns their timestamp.
  ///
  /// @param readAt 0 if the transaction has not read
  /// @param validated the spans that must be unchanged from then until the commit
  long commit(
      Map<byte[], byte @Nullable []> writes, long readAt, List<Span> validated, long notAfter) {
    long at = readAt == 0 || random.nextBoolean() ? timestamp() : readAt;
    for (byte[] key : writes.keySet()) {
      NavigableMap<Long, byte[]> history = versions.get(key);
      at = Math.max(at, history == null ? 0 : history.lastKey() + 1);
      for (Map.Entry<Span, Long> read : lastReads.entrySet()) {
        at = read.getValue() >= at && read.getKey().contains(key) ? read.getValue() + 1 : at;
      }
    }
    lastTimestamp = Math.max(lastTimestamp, at);
    if (at > notAfter) {
      throw conflict(TxnConflict.Cause.TOO_LATE);
    }
    for (Span span : validated) {
      for (NavigableMap<Long, byte[]> history : within(span).values()) {
        if (!history.subMap(readAt, false, at, true).isEmpty()) {
          throw conflict(TxnConflict.Cause.WRITE_CHANGED);
        }
      }
    }
    for (Span span : validated) {
      recordRead(span, at);
    }
    for (Map.Entry<byte[], byte @Nullable []> write : writes.entrySet()) {
      byte[] value = write.getValue();
      versions
          .computeIfAbsent(write.getKey(), _ -> new TreeMap<>())
          .put(at, value == null ? new byte[0] : value);
    }
    return at;
  }

  static HalcyonException conflict(TxnConflict.Cause cause) {
    return new HalcyonException(
        new Failure.MustRestart(new TxnConflict(cause, "", new byte[0], 0, "")));
  }
}
