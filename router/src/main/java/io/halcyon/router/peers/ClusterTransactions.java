package io.halcyon.router.peers;

import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterQuestion;
import io.halcyon.proto.v1.AbortTransactionRequest;
import io.halcyon.proto.v1.AbortTransactionResponse;
import io.halcyon.proto.v1.GetTransactionRequest;
import io.halcyon.proto.v1.GetTransactionResponse;
import io.halcyon.proto.v1.ListTransactionsRequest;
import io.halcyon.proto.v1.ListTransactionsResponse;
import io.halcyon.proto.v1.TxnInfo;
import io.halcyon.router.txn.admin.TransactionAdmin;
import io.halcyon.router.txn.admin.TransactionLists;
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

  private final PeerRouters routers;
  private final TransactionAdmin transactionAdmin;

  public ClusterTransactions(
      PeerRequestHandler localHandler, PeerRouters peers, TransactionAdmin transactionAdmin) {
    this.routers = peers.withLocal(localHandler);
    this.transactionAdmin = transactionAdmin;
  }

  public ListTransactionsResponse list(ListTransactionsRequest request) {
    PeerRouters.Responses responses = routers.broadcast(LIST, _ -> false);
    return TransactionLists.page(request, responses.all(RouterAnswer::getTransactionsList))
        .toBuilder()
        .addAllSilent(responses.unresponsive())
        .build();
  }

  /// @param millis the timeout for a request to the anchor; 0 if the client set none
  public GetTransactionResponse get(GetTransactionRequest request, long millis) {
    List<TxnInfo> found =
        routers
            .broadcast(
                RouterQuestion.newBuilder().setGetTransaction(request).build(),
                answer -> answer.getTransactionsCount() > 0)
            .all(RouterAnswer::getTransactionsList);
    return found.isEmpty()
        ? BlockingReply.await(
            reply -> transactionAdmin.get(request.getTransaction(), millis, reply))
        : GetTransactionResponse.newBuilder().setInfo(found.getFirst()).build();
  }

  /// @param millis as for {@link #get}
  public AbortTransactionResponse abort(AbortTransactionRequest request, long millis) {
    RouterQuestion question = RouterQuestion.newBuilder().setAbortTransaction(request).build();
    for (RouterAnswer answer : routers.broadcast(question, RouterAnswer::hasEnd).responses()) {
      if (answer.hasEnd()) {
        return AbortTransactionResponse.newBuilder().setEnd(answer.getEnd()).build();
      }
    }
    return BlockingReply.await(
        reply -> transactionAdmin.abort(request.getTransaction(), millis, reply));
  }
}
