package io.halcyon.sql.subscription;

import java.time.Duration;

/// How long the job of a subscription waits.
///
/// @param receiverTimeout for a silent source, before it connects again
/// @param retryInterval after an error that is not temporary
public record SubscriberTimeouts(Duration receiverTimeout, Duration retryInterval) {
  /// PostgreSQL's `wal_receiver_timeout` and `wal_retrieve_retry_interval`.
  public static final SubscriberTimeouts DEFAULT =
      new SubscriberTimeouts(Duration.ofSeconds(60), Duration.ofSeconds(5));
}
