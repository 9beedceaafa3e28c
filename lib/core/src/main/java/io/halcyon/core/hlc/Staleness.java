package io.halcyon.core.hlc;

/// Converts a staleness bound to the age of a snapshot. The timestamp of an acknowledged write can
/// be ahead of the reader's clock, so the snapshot must be younger than the bound. Stateless.
public final class Staleness {
  private static final long LEAD_MILLIS = ClockConfig.DEFAULT.acceptedLead().toMillis();

  private Staleness() {}

  /// Returns the greatest age that keeps a bound. It is 0, for a read of the present at the leader,
  /// if the lead would take more than half of the bound.
  public static long ageMaxMillis(long boundMillis) {
    return boundMillis < 2 * LEAD_MILLIS ? 0 : boundMillis - LEAD_MILLIS;
  }
}
