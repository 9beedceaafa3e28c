package io.halcyon.router.erasure;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.proto.internal.v1.OldReaders;
import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterQuestion;
import io.halcyon.proto.v1.HistoryHold;
import io.halcyon.router.peers.PeerRouters;
import io.halcyon.router.txn.admin.TransactionViews;
import java.util.List;
import java.util.Optional;

/// Names the transactions, backups, feeds and scans that an erasure waits for. Thread-safe; blocks.
///
/// @param routers all routers, including this one
record ErasureBlockers(PeerRouters routers) {
  /// Returns an obstacle for each reader that keeps a router's protected timestamp below the
  /// horizon.
  List<String> ofHistory(List<HistoryHold> holds, long horizon) {
    List<HistoryHold> older =
        holds.stream()
            .filter(hold -> isOlder(hold.getTimestamp(), hold.getRequestMillis(), horizon))
            .toList();
    if (older.isEmpty()) {
      return List.of();
    }
    List<RouterAnswer> answers =
        broadcast(
            RouterQuestion.newBuilder()
                .setListOldReaders(RouterQuestion.ListOldReaders.getDefaultInstance()));
    return older.stream()
        .flatMap(hold ->
            readers(hold, answers, horizon).stream()
                .map(reader ->
                    "router %s holds older history for %s".formatted(hold.getHolder(), reader)))
        .toList();
  }

  private static List<String> readers(HistoryHold hold, List<RouterAnswer> answers, long horizon) {
    Optional<OldReaders> answer =
        answers.stream()
            .map(RouterAnswer::getOldReaders)
            .filter(readers -> readers.getRouter() == hold.getId())
            .findAny();
    if (answer.isEmpty()) {
      return List.of(
          "a transaction, backup or feed, and has stopped or is too old to name it (--force fails it)");
    }
    List<String> names =
        answer.get().getReadersList().stream()
            .filter(reader -> isOlder(reader.getTimestamp(), reader.getRequestMillis(), horizon))
            .map(reader -> reader.getName() + " (--force fails it)")
            .distinct()
            .toList();
    return names.isEmpty() ? List.of("a reader that has ended (for at most 2 more min)") : names;
  }

  private static boolean isOlder(long timestamp, long requestMillis, long horizon) {
    return (timestamp > 0 && timestamp < horizon)
        || (requestMillis > 0 && requestMillis < HlcTimestamp.millisOf(horizon));
  }

  /// Returns an obstacle for each open transaction from before the horizon that may have intents.
  List<String> ofIntents(long horizon) {
    return broadcast(
            RouterQuestion.newBuilder()
                .setListTransactions(RouterQuestion.ListTransactions.getDefaultInstance()))
        .stream()
        .flatMap(answer -> answer.getTransactionsList().stream())
        .filter(txn -> txn.getWrites() > 0 || txn.getLocks() > 0)
        .filter(txn -> isOlder(0, txn.getRequestId().getCreatedMillis(), horizon))
        .map(txn -> TransactionViews.describe(txn) + " is open (halcyon admin txn abort ends it)")
        .toList();
  }

  private List<RouterAnswer> broadcast(RouterQuestion.Builder question) {
    return routers.broadcast(question.build(), _ -> false).responses();
  }
}
