/// Writes a change feed to files or Kafka exactly once, for a feed's job and for `halcyon feed`.
/// Knows neither where the changes come from nor who retries. Start with `FeedSink`.
@NullMarked
package io.halcyon.router.feed.sink;

import org.jspecify.annotations.NullMarked;
