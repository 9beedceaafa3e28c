package io.halcyon.simulation;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.coordinator.Effect;
import io.halcyon.txn.coordinator.SnapshotReader;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Version;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An autocommit query without a coordinator, which drives the production {@link SnapshotReader}.
/// It stops where production would fall back to a coordinator.
final class TxnSnapshotQuery {
  private final TxnRouter router;
  private final TxnSimulationContext context;
  private final TxnRouting routing;
  private final SnapshotReader reader;
  private final long shownAtBegin;

  /// @param shownAtBegin the greatest timestamp that any response has shown so far
  TxnSnapshotQuery(TxnRouter router, long shownAtBegin) {
    this.router = router;
    this.context = router.context();
    this.routing = new TxnRouting(context, context.ring()::current, true);
    this.reader = new SnapshotReader(routing);
    this.shownAtBegin = shownAtBegin;
  }

  void run(List<TxnCommand> reads) {
    routing.statement();
    SnapshotReader.Round round = reads.isEmpty() ? null : reader.start(reads.getFirst());
    if (round == null) {
      return;
    }
    List<@Nullable Response> responses = new ArrayList<>();
    Runnable finishIfAnswered =
        () -> {
          TxnResult.Rows rows =
              responses.size() < round.sends().size() ? null : round.finish(responses);
          if (rows != null) {
            check(reads.getFirst(), rows);
            run(reads.subList(1, reads.size()));
          }
        };
    for (Effect.Send send : round.sends()) {
      router.call(
          send.shard(),
          send.request(),
          response -> {
            responses.add(
                response == null
                    ? null
                    : TxnIndexReads.rewritten(
                        context, response, TxnMutation.QUERY_KEEPS_NEWER_ANSWER));
            finishIfAnswered.run();
          });
    }
    finishIfAnswered.run();
  }

  /// Checks T5, and T2 for all keys that the result covers.
  private void check(TxnCommand read, TxnResult.Rows answer) {
    TxnOracle.check(
        answer.readAt() >= shownAtBegin,
        "a snapshot below what was shown at " + shownAtBegin,
        answer);
    List<Row> rows = new ArrayList<>(answer.rows());
    List<Key> keys = Lists.map(rows, Row::key);
    if (read instanceof TxnCommand.Scan scan) {
      List<Key> covered =
          Lists.filter(
              scan.reverse() ? TxnSimulationContext.KEYS.reversed() : TxnSimulationContext.KEYS,
              scan.span()::contains);
      int count = keys.size() < scan.limit() ? covered.size() : covered.indexOf(keys.getLast());
      covered.stream()
          .limit(count)
          .filter(key -> !keys.contains(key))
          .forEach(key -> rows.add(new Row(key, Version.ABSENT)));
    } else {
      TxnOracle.check(keys.equals(((TxnCommand.Get) read).keys()), "rows of other keys", answer);
    }
    context.oracle().queried(rows, answer.readAt());
  }
}
