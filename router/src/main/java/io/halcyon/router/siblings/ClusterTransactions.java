package io.halcyon.router.siblings;

import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterQuestion;
import io.halcyon.proto.v1.AbortTransactionRequest;
import io.halcyon.proto.v1.AbortTransactionResponse;
import io.halcyon.proto.v1.GetTransactionRequest;
import io.halcyon.proto.v1.GetTransactionResponse;
import io.halcyon.proto.v1.ListTransactionsRequest;
import io.halcyon.proto.v1.ListTransactionsResponse;
import io.halcyon.proto.v1.TxnInfo;
import io.halcyon.router.transact.TransactionDesk;
import io.halcyon.router.transact.TransactionLists;
import java.util.List;

/// Lists, describes and aborts the transactions of all routers, for operators. If a transaction's
/// router does not respond, the request goes to its anchor.
///
/// Thread-safe; blocks. Every method may throw {@link io.halcyon.core.failure.HalcyonException}.
public final class ClusterTransactions {
  static final RouterQuestion LIST =
      RouterQuestion.newBuilder()
          .setListTransactions(RouterQuestion.ListTransactions.getDefaultInstance())
          .build();

  private final Siblings routers;
  private final TransactionDesk desk;

  public ClusterTransactions(OwnAnswers own, Siblings others, TransactionDesk desk) {
    this.routers = others.after(own);
    this.desk = desk;
  }

  public ListTransactionsResponse list(ListTransactionsRequest request) {
    Siblings.Answers answers = routers.ask(LIST, _ -> false);
    return TransactionLists.page(request, answers.all(RouterAnswer::getTransactionsList))
        .toBuilder()
        .addAllSilent(answers.silent())
        .build();
  }

  /// @param millis the timeout for a request to the anchor; 0 if the client set none
  public GetTransactionResponse get(GetTransactionRequest request, long millis) {
    List<TxnInfo> found =
        routers
            .ask(
                RouterQuestion.newBuilder().setGetTransaction(request).build(),
                answer -> answer.getTransactionsCount() > 0)
            .all(RouterAnswer::getTransactionsList);
    return found.isEmpty()
        ? Awaited.of(reply -> desk.get(request.getTransaction(), millis, reply))
        : GetTransactionResponse.newBuilder().setInfo(found.getFirst()).build();
  }

  /// @param millis as for {@link #get}
  public AbortTransactionResponse abort(AbortTransactionRequest request, long millis) {
    RouterQuestion question = RouterQuestion.newBuilder().setAbortTransaction(request).build();
    for (RouterAnswer answer : routers.ask(question, RouterAnswer::hasEnd).answers()) {
      if (answer.hasEnd()) {
        return AbortTransactionResponse.newBuilder().setEnd(answer.getEnd()).build();
      }
    }
    return Awaited.of(reply -> desk.abort(request.getTransaction(), millis, reply));
  }
}
