package io.halcyon.txn.movement;

import java.util.Comparator;

/// Identifies one attempt of one token move. The target accepts records only in the latest session
/// that it has admitted.
public record Session(long move, int attempt) implements Comparable<Session> {
  private static final Comparator<Session> ORDER =
      Comparator.comparingLong(Session::move).thenComparingInt(Session::attempt);

  /// Sorts before every real session.
  public static final Session NONE = new Session(0, 0);

  @Override
  public int compareTo(Session other) {
    return ORDER.compare(this, other);
  }
}
