package io.halcyon.simulation;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.RequestId;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.IndexJoin;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/// Index joins and provisional reads in the simulation. Every key is also an index entry, whose row
/// is the key a given number of places further on.
final class TxnIndexReads {
  private TxnIndexReads() {}

  static List<Key> ownedRows(
      TxnSimulationContext context, Set<Key> owned, Value mapping, List<Row> entries) {
    return entries.stream()
        .map(entry -> key(TxnSimulationContext.KEYS.indexOf(entry.key()) + mapping.bytes()[0]))
        .filter(
            row -> owned.contains(row) || context.hasMutation(TxnMutation.JOIN_IGNORES_OWNERSHIP))
        .toList();
  }

  private static Key key(int place) {
    return TxnSimulationContext.KEYS.get(place % TxnSimulationContext.KEYS.size());
  }

  /// Returns a read of the entries among three adjacent keys, and the read of their rows.
  static List<TxnCommand> lookup(RandomGenerator random) {
    int first = random.nextInt(TxnSimulationContext.KEYS.size() - 2);
    int distance = random.nextInt(1, TxnSimulationContext.KEYS.size());
    IndexJoin join =
        new IndexJoin(new Value(new byte[] {(byte) distance}, 0), random.nextInt(1, 4));
    Span span = new Span(key(first), key(first + 2).next());
    int limit = random.nextInt(1, 6);
    TxnCommand entries =
        switch (random.nextInt(3)) {
          case 0 ->
              new TxnCommand.Get(
                  three(first), Long.MAX_VALUE, TxnCommand.Validation.BY_ISOLATION, join);
          case 1 ->
              new TxnCommand.Scan(
                  span, limit, random.nextBoolean(), Long.MAX_VALUE, false, false, join);
          default -> {
            Key middle = key(first + random.nextInt(3));
            List<Span> spans =
                middle.equals(span.start())
                    ? List.of(span)
                    : List.of(new Span(span.start(), middle), new Span(middle, span.end()));
            boolean reverse = random.nextBoolean();
            yield new TxnCommand.Ranges(
                reverse ? spans.reversed() : spans,
                random.nextBoolean() ? 1 : 10,
                limit,
                reverse,
                false,
                join);
          }
        };
    return List.of(entries, new TxnCommand.Get(three(first + distance)));
  }

  private static List<Key> three(int first) {
    return List.of(key(first), key(first + 1), key(first + 2));
  }

  /// Returns a program that looks up rows, perhaps with a lock or a write in between, and may
  /// write.
  static TxnProgram program(RequestId request, RandomGenerator random) {
    List<TxnCommand> reads = lookup(random);
    Key own = key(random.nextInt(TxnSimulationContext.KEYS.size()));
    List<TxnProgram.Step> steps = new ArrayList<>();
    steps.add(new TxnProgram.Step.Say(reads.getFirst()));
    switch (random.nextInt(4)) {
      case 0 -> steps.add(new TxnProgram.Step.Write(own));
      case 1 ->
          steps.add(
              new TxnProgram.Step.Say(
                  new TxnCommand.Lock(List.of(own), LockMode.EXCLUSIVE, Request.WaitPolicy.WAIT)));
      default -> {}
    }
    steps.add(new TxnProgram.Step.Say(reads.getLast()));
    if (random.nextBoolean()) {
      steps.add(new TxnProgram.Step.Write(own));
    }
    return new TxnProgram(request, own, Isolation.SERIALIZABLE, steps);
  }

  /// Returns a response with the enabled mutations applied.
  ///
  /// @param keepsNewer the mutation that makes the receiver keep a result newer than the snapshot
  static Response rewritten(
      TxnSimulationContext context, Response response, TxnMutation keepsNewer) {
    // Only the response to a provisional read has an `unchangedSince` timestamp.
    if (!(response instanceof Response.Rows rows) || rows.unchangedSince() == 0) {
      return response;
    }
    long readAt = rows.readAt();
    if (context.hasMutation(TxnMutation.SNAPSHOT_ABOVE_LEAST_CLOCK)) {
      readAt += HlcTimestamp.packMillis(20);
    } else if (context.hasMutation(TxnMutation.SNAPSHOT_AT_NEWEST_VERSION)) {
      readAt = rows.unchangedSince();
    }
    long since = context.hasMutation(keepsNewer) ? 0 : rows.unchangedSince();
    return new Response.Rows(readAt, rows.rows(), rows.rest(), rows.joined(), since);
  }
}
