package io.halcyon.cli.feed;

import io.halcyon.cli.output.Row;
import io.halcyon.client.FeedEvent;
import java.io.IOException;

/// A change feed destination that stores the feed's position with the changes, for exactly-once
/// delivery.
///
/// Writes become visible only with the next {@link #advance}. Not thread-safe.
interface FeedSink extends AutoCloseable {
  /// Returns the position from which the feed resumes; empty for a new feed.
  String position();

  /// Returns the number of bytes written since the last {@link #advance}.
  long bytes();

  /// Writes the line of a change.
  default void write(FeedEvent event) throws IOException {
    write(FeedLines.json(event));
  }

  /// Writes a line that every consumer must receive.
  void write(Row line) throws IOException;

  /// Atomically commits the pending writes and the position that follows them.
  void advance(String behind) throws IOException;

  @Override
  void close() throws IOException;
}
