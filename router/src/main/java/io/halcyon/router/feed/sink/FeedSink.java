package io.halcyon.router.feed.sink;

import io.halcyon.proto.v1.FeedEvent;
import java.io.IOException;
import java.time.Duration;

/// A change feed destination that stores the feed's position with the changes, for exactly-once
/// delivery.
///
/// Writes become visible only with the next {@link #advance}. Not thread-safe.
public interface FeedSink extends AutoCloseable {
  /// How often a sink's position is protected, which changes the cluster state.
  Duration PROTECTION_INTERVAL = Duration.ofMinutes(1);

  /// Opens a sink.
  interface Opener {
    /// @param again whether this attempt is a retry
    FeedSink open(boolean again) throws IOException;
  }

  /// Returns the position from which the feed resumes; empty for a new feed.
  String position();

  /// Returns the number of bytes written since the last {@link #advance}.
  long bytes();

  /// Writes the line of a change.
  default void write(FeedEvent event) throws IOException {
    write(FeedLines.change(event));
  }

  /// Writes a line that every consumer must receive.
  void write(String line) throws IOException;

  /// Atomically commits the pending writes and the position that follows them.
  void advance(String behind) throws IOException;

  @Override
  void close() throws IOException;
}
