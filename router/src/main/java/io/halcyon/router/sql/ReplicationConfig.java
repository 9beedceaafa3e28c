package io.halcyon.router.sql;

import io.halcyon.core.config.Describe;
import io.halcyon.sql.subscription.SubscriberTimeouts;
import java.time.Duration;

/// Settings of slots and subscriptions, prefix `router.sql.replication`.
@Describe("Logical replication. Give all routers the same values.")
public record ReplicationConfig(
    @Describe("How long the session of a dead router keeps a replication slot from other readers.")
        Duration slotLease,
    @Describe(
            "How long a subscription waits for a silent publisher before it connects again, like "
                + "PostgreSQL's wal_receiver_timeout.")
        Duration receiverTimeout,
    @Describe(
            "Pause of a subscription after an error that needs a user's action, like PostgreSQL's "
                + "wal_retrieve_retry_interval.")
        Duration retryInterval) {
  public static final ReplicationConfig DEFAULT =
      new ReplicationConfig(
          Duration.ofSeconds(15),
          SubscriberTimeouts.DEFAULT.receiverTimeout(),
          SubscriberTimeouts.DEFAULT.retryInterval());

  public ReplicationConfig {
    // A lease is renewed up to a second late, and timestamps may be a second ahead.
    requireSeconds("slot-lease", slotLease, 5, 60);
    requireSeconds("receiver-timeout", receiverTimeout, 5, 3_600);
    requireSeconds("retry-interval", retryInterval, 1, 3_600);
  }

  public SubscriberTimeouts subscriber() {
    return new SubscriberTimeouts(receiverTimeout, retryInterval);
  }

  private static void requireSeconds(String key, Duration value, int min, int max) {
    if (value.compareTo(Duration.ofSeconds(min)) < 0
        || value.compareTo(Duration.ofSeconds(max)) > 0) {
      throw new IllegalArgumentException(
          "router.sql.replication.%s must be between %ds and %ds: %s"
              .formatted(key, min, max, value));
    }
  }
}
