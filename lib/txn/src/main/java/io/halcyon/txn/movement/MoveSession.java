package io.halcyon.txn.movement;

import java.util.Comparator;

/// Identifies one attempt of one token move. The target accepts records only in the latest session
/// that it has admitted.
public record MoveSession(long move, int attempt) implements Comparable<MoveSession> {
  private static final Comparator<MoveSession> ORDER =
      Comparator.comparingLong(MoveSession::move).thenComparingInt(MoveSession::attempt);

  /// Sorts before every real session.
  public static final MoveSession NONE = new MoveSession(0, 0);

  @Override
  public int compareTo(MoveSession other) {
    return ORDER.compare(this, other);
  }
}
