package io.halcyon.cli.admin.rpc;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.AbortTransactionRequest;
import io.halcyon.proto.v1.GetTransactionRequest;
import io.halcyon.proto.v1.GetTransactionResponse;
import io.halcyon.proto.v1.ListTransactionsRequest;
import io.halcyon.proto.v1.ListTransactionsResponse;
import io.halcyon.proto.v1.TransactionsGrpc;
import io.halcyon.proto.v1.TxnEnd;
import io.halcyon.proto.v1.TxnInfo;
import io.halcyon.rpc.Endpoints;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Calls the administrative methods of the Transactions service of the first of several routers
/// that responds.
///
/// Every method may throw {@link HalcyonException}. Thread-safe.
public final class TxnConnection implements AutoCloseable {
  private static final int PAGE = 1_000;

  private final RouterCalls calls;

  /// @throws IllegalArgumentException if an address is not `host:port`
  public TxnConnection(Endpoints routers, Duration timeout) {
    this.calls = new RouterCalls(routers, timeout);
  }

  /// @param unresponsive the servers that did not respond, whose transactions may be missing
  public record Listing(List<TxnInfo> transactions, List<String> unresponsive) {}

  /// Lists the open transactions of all routers, oldest first.
  ///
  /// @param limit the maximum number to return
  public Listing list(Duration minAge, boolean onlyBlocked, int limit) {
    List<TxnInfo> all = new ArrayList<>();
    Set<String> silent = new LinkedHashSet<>();
    ListTransactionsRequest.Builder request =
        ListTransactionsRequest.newBuilder()
            .setMinAgeMillis(minAge.toMillis())
            .setOnlyBlockedOrBlocking(onlyBlocked);
    while (all.size() < limit) {
      ListTransactionsRequest page = request.setLimit(Math.min(PAGE, limit - all.size())).build();
      ListTransactionsResponse response =
          calls.call(TransactionsGrpc::newBlockingStub, stub -> stub.listTransactions(page));
      all.addAll(response.getTransactionsList());
      silent.addAll(response.getSilentList());
      if (response.getNextPageToken().isEmpty()) {
        break;
      }
      request.setPageToken(response.getNextPageToken());
    }
    return new Listing(all, List.copyOf(silent));
  }

  public GetTransactionResponse get(String transaction) {
    GetTransactionRequest request =
        GetTransactionRequest.newBuilder().setTransaction(transaction).build();
    return calls.call(TransactionsGrpc::newBlockingStub, stub -> stub.getTransaction(request));
  }

  /// Aborts a transaction that is still undecided.
  ///
  /// @return its outcome, which may have been decided earlier
  public TxnEnd abort(String transaction) {
    AbortTransactionRequest request =
        AbortTransactionRequest.newBuilder().setTransaction(transaction).build();
    return calls
        .call(TransactionsGrpc::newBlockingStub, stub -> stub.abortTransaction(request))
        .getEnd();
  }

  @Override
  public void close() {
    calls.close();
  }
}
