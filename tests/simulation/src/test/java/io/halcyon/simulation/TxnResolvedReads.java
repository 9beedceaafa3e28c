package io.halcyon.simulation;

import io.halcyon.txn.participant.IntentIndex;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import java.util.List;
import java.util.stream.Stream;

/// The readers that take versions from a leader's store without the participant: feeds, which
/// follow the resolved timestamp, and exports. Both use the production {@link IntentIndex}. The
/// oracle rejects rows that miss a commit, and any later commit below them.
record TxnResolvedReads(TxnSimulationContext context, TxnState state, IntentIndex index) {
  /// Reads all keys, and each key alone, when the leader has closed a timestamp.
  void read(long closed) {
    Stream.concat(
            Stream.of(TxnSimulationContext.ALL),
            TxnSimulationContext.KEYS.stream().map(Span::point))
        .forEach(span -> {
          emit(span, Math.min(closed, earliestIntent(span) - 1));
          if (!blocksExport(span, closed)) {
            emit(span, closed);
          }
        });
  }

  private long earliestIntent(Span span) {
    return context.hasMutation(TxnMutation.RESOLVED_TIMESTAMP_IGNORES_BATCHES)
        ? state.unbatchedIntents(span).mapToLong(Intent::preparedAt).min().orElse(Long.MAX_VALUE)
        : index.earliest(List.of(span));
  }

  private boolean blocksExport(Span range, long readAt) {
    Span span = index.narrow(range, readAt, null);
    if (span == null) {
      return false;
    }
    Stream<Intent> intents =
        context.hasMutation(TxnMutation.EXPORT_IGNORES_BATCHES)
            ? state.unbatchedIntents(span)
            : state.intents(span, false);
    return intents.anyMatch(
        intent -> intent.preparedAt() <= readAt && !index.isPushedAbove(intent.txn().id(), readAt));
  }

  private void emit(Span span, long at) {
    List<Row> rows =
        TxnSimulationContext.KEYS.stream()
            .filter(key -> span.contains(key) && state.owned().contains(key))
            .map(key -> new Row(key, state.at(key, at)))
            .toList();
    context.oracle().queried(rows, at);
  }
}
