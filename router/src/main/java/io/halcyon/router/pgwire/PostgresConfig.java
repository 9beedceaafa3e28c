package io.halcyon.router.pgwire;

import io.halcyon.core.config.Describe;
import java.time.Duration;

/// Settings of SQL over the PostgreSQL protocol, prefix `router.postgres`.
///
/// @param enabled whether it is served
/// @param connectionsMax connections at a time, at most
/// @param messageBytesMax bytes of one message of a client, at most
/// @param notificationBytesMax bytes of notifications that wait for one client, at most
/// @param startupTimeout how long a client may take to say who it is
/// @param keepAlive how long a connection may be silent before TCP probes it
@Describe("SQL over the PostgreSQL protocol.")
public record PostgresConfig(
    @Describe("Whether SQL is served over the PostgreSQL protocol.") boolean enabled,
    @Describe("Maximum concurrent connections; more are rejected (53300).") int connectionsMax,
    @Describe("Maximum size of a client message; capped at one sixteenth of the heap.")
        int messageBytesMax,
    @Describe(
            "Maximum bytes of notifications queued for one client; beyond that it is "
                + "disconnected (53400).")
        int notificationBytesMax,
    @Describe("Timeout for connection startup and authentication.") Duration startupTimeout,
    @Describe(
            "Idle time before TCP keepalive probes start. If they go unanswered for the same "
                + "time again, the session is closed.")
        Duration keepAlive) {
  public static final PostgresConfig DEFAULT =
      new PostgresConfig(
          true, 1_000, 64 << 20, 8 << 20, Duration.ofSeconds(10), Duration.ofSeconds(30));

  public PostgresConfig {
    if (connectionsMax < 1) {
      throw new IllegalArgumentException(
          "router.postgres.connections-max must be positive: " + connectionsMax);
    }
    if (messageBytesMax < 1 << 16) {
      throw new IllegalArgumentException(
          "router.postgres.message-bytes-max must be at least 64 KiB: " + messageBytesMax);
    }
    if (notificationBytesMax < 1 << 16) {
      throw new IllegalArgumentException(
          "router.postgres.notification-bytes-max must be at least 64 KiB: "
              + notificationBytesMax);
    }
    if (startupTimeout.isNegative() || startupTimeout.isZero()) {
      throw new IllegalArgumentException(
          "router.postgres.startup-timeout must be positive: " + startupTimeout);
    }
    if (keepAlive.toSeconds() < KeepAlive.PROBES || keepAlive.toHours() > 8) {
      throw new IllegalArgumentException(
          "router.postgres.keep-alive must be between 3 seconds and 8 hours: " + keepAlive);
    }
  }
}
