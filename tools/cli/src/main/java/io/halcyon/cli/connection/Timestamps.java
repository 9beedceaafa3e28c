package io.halcyon.cli.connection;

import io.halcyon.core.hlc.HlcTimestamp;

/// Parses timestamps given on the command line.
public final class Timestamps {
  private Timestamps() {}

  /// See {@link HlcTimestamp#parse}.
  public static HlcTimestamp read(String typed) {
    return HlcTimestamp.parse(typed);
  }
}
