package io.halcyon.cli.feed;

import io.halcyon.cli.output.Row;
import io.halcyon.client.FeedEvent;
import java.io.IOException;

/// Where a feed is kept together with its position, so that each change gets there exactly once.
///
/// What was written appears with the next {@link #advance}, or never. Owned by one thread.
interface FeedSink extends AutoCloseable {
  /// Returns where the feed goes on; empty at the beginning.
  String position();

  /// Returns how much was written since the last {@link #advance}.
  long bytes();

  /// Takes the line of a change.
  default void write(FeedEvent event) throws IOException {
    write(FeedLines.json(event));
  }

  /// Takes a line that is for every reader.
  void write(Row line) throws IOException;

  /// Lets what was written appear and moves the position behind it, both or neither.
  void advance(String behind) throws IOException;

  @Override
  void close() throws IOException;
}
