package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import java.time.Duration;

/// The consistency level of a read.
public sealed interface ReadOptions {
  /// The default: the read sees every write that was acknowledged before the read began.
  ReadOptions LINEARIZABLE = new Linearizable();

  record Linearizable() implements ReadOptions {}

  /// Reads the snapshot at a timestamp. The snapshot must not have been garbage collected.
  record At(HlcTimestamp timestamp) implements ReadOptions {
    public At {
      if (timestamp.packed() == 0) {
        throw new IllegalArgumentException("a snapshot's timestamp must not be 0");
      }
    }
  }

  /// A bounded-staleness read: any replica may serve data that is at most `staleness` old (1 ms to
  /// 1 day).
  record MaxStaleness(Duration staleness) implements ReadOptions {
    public MaxStaleness {
      if (staleness.compareTo(Duration.ofMillis(1)) < 0
          || staleness.compareTo(Duration.ofDays(1)) > 0) {
        throw new IllegalArgumentException("staleness must be 1 ms to 1 day: " + staleness);
      }
    }
  }

  static ReadOptions at(HlcTimestamp timestamp) {
    return new At(timestamp);
  }

  static ReadOptions maxStaleness(Duration staleness) {
    return new MaxStaleness(staleness);
  }
}
