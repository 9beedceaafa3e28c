package io.halcyon.raftstorage.engine.export;

import java.util.function.Predicate;

/// The key range and timestamps of a backup export.
///
/// @param start first key, inclusive
/// @param end key after the last one
/// @param sinceTs 0 for a full export; otherwise only keys written or deleted after it are exported
/// @param readAt packed HLC timestamp whose state is exported
/// @param limitBytes the page ends with the record that reaches this many bytes
/// @param owns whether the shard serves the key; other keys are skipped
public record ExportRange(
    byte[] start, byte[] end, long sinceTs, long readAt, int limitBytes, Predicate<byte[]> owns) {
  public ExportRange {
    if (limitBytes < 1) {
      throw new IllegalArgumentException("limitBytes must be at least 1, not " + limitBytes);
    }
    if (sinceTs < 0 || readAt < sinceTs) {
      throw new IllegalArgumentException("no time lies between " + sinceTs + " and " + readAt);
    }
  }
}
