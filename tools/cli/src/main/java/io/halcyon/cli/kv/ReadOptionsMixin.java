package io.halcyon.cli.kv;

import io.halcyon.cli.connection.Timestamps;
import io.halcyon.client.ReadOptions;
import io.halcyon.core.hlc.HlcTimestamp;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of commands that read.
final class ReadOptionsMixin {
  @Option(
      names = "--at",
      paramLabel = "TIMESTAMP",
      description =
          "Read the snapshot at this time: as printed by the commands (1764000000000.3), or"
              + " 2026-01-31T12:00:00Z.")
  @Nullable String at;

  @Option(
      names = "--max-staleness",
      paramLabel = "TIME",
      description = "Allow a follower read that is at most this stale, for instance 5s.")
  @Nullable String staleness;

  ReadOptions options(KvOptions options) {
    if (at != null && staleness != null) {
      throw options.wrong("--at and --max-staleness exclude each other");
    }
    if (at != null) {
      return ReadOptions.at(timestamp(at, options));
    }
    return staleness == null
        ? ReadOptions.LINEARIZABLE
        : ReadOptions.maxStaleness(options.duration("--max-staleness", staleness));
  }

  static HlcTimestamp timestamp(String typed, KvOptions options) {
    try {
      return Timestamps.read(typed);
    } catch (IllegalArgumentException e) {
      throw options.wrong(String.valueOf(e.getMessage()));
    }
  }
}
