package io.halcyon.sql.retry;

import java.time.Duration;

/// What the attempts of a transaction have lost to other transactions' reads, writes and locks.
///
/// @param lastAttempt whether that has ended the last attempt
/// @param conflicts how many attempts it has ended at a table
/// @param scanConflicts those of them that had scanned the table
/// @param wasted the time of these attempts, unless they have waited for their client
/// @param mayBlockWriters whether the next attempt could make the tables' writers wait
public record Contention(
    boolean lastAttempt,
    int conflicts,
    int scanConflicts,
    Duration wasted,
    boolean mayBlockWriters) {
  public static final Contention NONE = new Contention(false, 0, 0, Duration.ZERO, false);
}
