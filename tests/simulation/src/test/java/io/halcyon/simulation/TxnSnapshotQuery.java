package io.halcyon.simulation;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.coordinator.Effect;
import io.halcyon.txn.coordinator.SnapshotReader;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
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
    this.routing = new TxnRouting(context, context.ring()::current);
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
            responses.add(response == null ? null : mutated(reads.getFirst(), response));
            finishIfAnswered.run();
          });
    }
    finishIfAnswered.run();
  }

  private Response mutated(TxnCommand read, Response response) {
    if (read instanceof TxnCommand.Ranges
        && response instanceof Response.Rows rows
        && context.hasMutation(TxnMutation.QUERY_IGNORES_UNREAD_RANGES)) {
      return new Response.Rows(
          rows.readAt(), rows.rows(), List.of(), rows.joined(), rows.unchangedSince());
    }
    return TxnIndexReads.rewritten(context, response, TxnMutation.QUERY_KEEPS_NEWER_ANSWER);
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
      rows.addAll(absent(scan.span()::contains, keys, scan.limit(), scan.reverse()));
    } else if (read instanceof TxnCommand.Ranges ranges) {
      for (Span span : ranges.spans()) {
        rows.addAll(
            absent(
                key -> span.contains(key) && !Lists.any(answer.rest(), rest -> rest.contains(key)),
                Lists.filter(keys, span::contains),
                ranges.limitEach(),
                ranges.reverse()));
      }
    } else {
      TxnOracle.check(keys.equals(((TxnCommand.Get) read).keys()), "rows of other keys", answer);
    }
    context.oracle().queried(rows, answer.readAt());
  }

  /// Returns the rows that a page of a range reports as absent, by omitting them.
  private static List<Row> absent(
      Predicate<Key> range, List<Key> page, int limit, boolean reverse) {
    List<Key> covered =
        Lists.filter(
            reverse ? TxnSimulationContext.KEYS.reversed() : TxnSimulationContext.KEYS, range);
    int count = page.size() < limit ? covered.size() : covered.indexOf(page.getLast());
    return covered.stream()
        .limit(count)
        .filter(key -> !page.contains(key))
        .map(key -> new Row(key, Version.ABSENT))
        .toList();
  }
}
