/// `halcyon feed`: streams a change feed to standard output, or resumably to files or Kafka. Start
/// reading at {@link io.halcyon.cli.feed.FeedCommand}.
@NullMarked
package io.halcyon.cli.feed;

import org.jspecify.annotations.NullMarked;
