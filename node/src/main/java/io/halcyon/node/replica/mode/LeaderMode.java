package io.halcyon.node.replica.mode;

import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.write.EntryProposer;
import io.halcyon.txn.participant.IntentHolder;
import io.halcyon.txn.participant.IntentIndex;
import io.halcyon.txn.record.Span;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The way in which a leader evaluates writes (ADR-0012). {@link LeaderModes} holds the current
/// mode and switches between the two.
///
/// The methods declared here tell readers about the mode's locks and intents, and are callable from
/// any thread.
public sealed interface LeaderMode extends EntryProposer.ClosedTimestampSource
    permits PlainMode, ParticipantMode {
  /// Returns whether any transaction holds or awaits a lock here.
  boolean hasLocks();

  /// Returns the transactions that have intents here, as far as this mode has indexed them.
  List<IntentHolder> intentHolders();

  /// Returns the index of intents; null unless there is one for the current term and ownership.
  @Nullable IntentIndex intentIndex();

  /// Returns a timestamp at or below which no transaction will write in the spans any more.
  long completeUpTo(List<Span> spans);

  /// Returns a timestamp up to which all of this leader's writes in the spans are applied; empty if
  /// that is not known yet. Schedules a run if that will improve the next result.
  ///
  /// @param latest the clock, read before this call
  OptionalLong appliedUpTo(LeaderState leader, List<Span> spans, long latest);
}
