package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// The tables and keys of a change feed, and its starting point. Immutable.
///
/// @param tables table names in SQL syntax
/// @param keyPrefixes prefixes of key-value keys; an empty prefix matches all keys
/// @param position the position of an earlier feed of the same tables and keys; empty for none. It
///   takes precedence over `after`
/// @param after the feed delivers only changes committed after this timestamp; {@link
///   HlcTimestamp#ZERO} starts at the current time
/// @param initialScan whether the feed first delivers all existing rows and pairs
/// @param before whether events include the previous row or value
/// @param progress the interval between batches while nothing changes; 10 ms to 10 minutes
public record FeedSpec(
    List<String> tables,
    List<byte[]> keyPrefixes,
    String position,
    HlcTimestamp after,
    boolean initialScan,
    boolean before,
    Duration progress) {
  private static final Duration PROGRESS_DEFAULT = Duration.ofSeconds(1);

  public FeedSpec {
    tables = List.copyOf(tables);
    keyPrefixes = List.copyOf(keyPrefixes);
    if (progress.compareTo(Duration.ofMillis(10)) < 0
        || progress.compareTo(Duration.ofMinutes(10)) > 0) {
      throw new IllegalArgumentException("progress must be 10 ms to 10 min: " + progress);
    }
  }

  /// Returns a specification for the given tables and key prefixes.
  public static FeedSpec of(List<String> tables, List<byte[]> keyPrefixes) {
    return new FeedSpec(tables, keyPrefixes, "", HlcTimestamp.ZERO, false, false, PROGRESS_DEFAULT);
  }

  public static FeedSpec tables(String... names) {
    return of(List.of(names), List.of());
  }

  public static FeedSpec keys(String... prefixes) {
    return of(List.of(), Stream.of(prefixes).map(Text::utf8).toList());
  }

  /// Returns a copy that resumes from the position of an earlier feed's batch.
  public FeedSpec from(String earlier) {
    return new FeedSpec(tables, keyPrefixes, earlier, after, initialScan, before, progress);
  }

  public FeedSpec after(HlcTimestamp timestamp) {
    return new FeedSpec(tables, keyPrefixes, position, timestamp, initialScan, before, progress);
  }

  /// Returns a copy that first delivers all existing rows and pairs.
  public FeedSpec withInitialScan() {
    return new FeedSpec(tables, keyPrefixes, position, after, true, before, progress);
  }

  /// Returns a copy whose events include the previous row or value.
  public FeedSpec withBefore() {
    return new FeedSpec(tables, keyPrefixes, position, after, initialScan, true, progress);
  }

  public FeedSpec progress(Duration interval) {
    return new FeedSpec(tables, keyPrefixes, position, after, initialScan, before, interval);
  }
}
