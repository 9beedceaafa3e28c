package io.halcyon.client;

import java.time.Duration;

/// The settings of the session pool that all pooled SQL calls of a client share.
///
/// @param sessionsMax the maximum number of sessions, in use or idle. Further calls wait in order
///   of arrival, within the client's timeout. Sessions from [SqlClient#open] do not count
/// @param idleTimeout how long an unused session stays open; 1 ms to 1 day
public record SqlPoolConfig(int sessionsMax, Duration idleTimeout) {
  /// The size is ten times a router's default limit, so the limits of the routers and of the role
  /// apply first.
  public static final SqlPoolConfig DEFAULT = new SqlPoolConfig(10_000, Duration.ofMinutes(1));

  public SqlPoolConfig {
    if (sessionsMax < 1) {
      throw new IllegalArgumentException("sessionsMax must be at least 1: " + sessionsMax);
    }
    if (idleTimeout.compareTo(Duration.ofMillis(1)) < 0
        || idleTimeout.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException("idleTimeout must be 1 ms to 1 day: " + idleTimeout);
    }
  }

  public SqlPoolConfig sessionsMax(int sessions) {
    return new SqlPoolConfig(sessions, idleTimeout);
  }

  public SqlPoolConfig idleTimeout(Duration timeout) {
    return new SqlPoolConfig(sessionsMax, timeout);
  }
}
