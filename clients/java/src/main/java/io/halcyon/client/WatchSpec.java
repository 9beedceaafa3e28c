package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import java.time.Duration;

/// The keys of a watch, and its starting point. Immutable.
///
/// @param key a key or a prefix; an empty prefix matches all keys
/// @param after the watch delivers only changes with a greater timestamp; {@link HlcTimestamp#ZERO}
///   starts at the current time
/// @param progress the interval between batches while nothing changes; 10 ms to 10 minutes
public record WatchSpec(byte[] key, boolean isPrefix, HlcTimestamp after, Duration progress) {
  private static final Duration PROGRESS_DEFAULT = Duration.ofSeconds(1);

  public WatchSpec {
    if (progress.compareTo(Duration.ofMillis(10)) < 0
        || progress.compareTo(Duration.ofMinutes(10)) > 0) {
      throw new IllegalArgumentException("progress must be 10 ms to 10 min: " + progress);
    }
  }

  public static WatchSpec key(byte[] key) {
    return new WatchSpec(key, false, HlcTimestamp.ZERO, PROGRESS_DEFAULT);
  }

  public static WatchSpec key(String key) {
    return key(Text.utf8(key));
  }

  public static WatchSpec prefix(byte[] prefix) {
    return new WatchSpec(prefix, true, HlcTimestamp.ZERO, PROGRESS_DEFAULT);
  }

  public static WatchSpec prefix(String prefix) {
    return prefix(Text.utf8(prefix));
  }

  public WatchSpec after(HlcTimestamp timestamp) {
    return new WatchSpec(key, isPrefix, timestamp, progress);
  }

  public WatchSpec progress(Duration interval) {
    return new WatchSpec(key, isPrefix, after, interval);
  }
}
