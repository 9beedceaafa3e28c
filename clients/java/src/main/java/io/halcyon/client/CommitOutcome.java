package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.RequestId;
import java.util.Optional;

/// The outcome of a commit.
public sealed interface CommitOutcome {
  /// The transaction committed atomically.
  ///
  /// @param timestamp the commit timestamp; zero if nothing was written and no outcome was recorded
  /// @param answer the bytes stored with the commit
  /// @param byOtherAttempt whether a different attempt of the same request committed, instead of
  ///   this one
  record Committed(HlcTimestamp timestamp, byte[] answer, boolean byOtherAttempt)
      implements CommitOutcome {}

  /// The attempt had a conflict and did not commit. Call {@link Transaction#restart} and execute
  /// the statements again, or roll back.
  record MustRestart(TxnConflict conflict) implements CommitOutcome {}

  /// The transaction was aborted and had no effect.
  record Failed(Failure failure) implements CommitOutcome {}

  /// The transaction may or may not have committed. Pass `request` and `anchor` to {@link
  /// HalcyonClient#transactionStatus} to find out.
  ///
  /// @param anchor the anchor key; empty if the transaction neither locked nor wrote a key
  record Ambiguous(RequestId request, Optional<byte[]> anchor, String detail)
      implements CommitOutcome {}
}
