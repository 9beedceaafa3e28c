package io.halcyon.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.proto.v1.SqlExecuteRequest;
import io.halcyon.proto.v1.SqlExecuteResponse;
import io.halcyon.proto.v1.TxnRequest;
import io.halcyon.rpc.EventLoops;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A client of two routers. The one that gets the first call is cut off at that moment: it leaves
/// the call unanswered, and reports that it does not serve.
@Timeout(30)
class LostRouterIT {
  private final EventLoops loops = EventLoops.start(1);
  private final List<FakeRouter> routers = new ArrayList<>();
  private final List<FakeSql> sql = new ArrayList<>();
  private final List<FakeTransactions> transactions = new ArrayList<>();
  private final FakeTransactions.Cluster cluster = new FakeTransactions.Cluster();
  private final AtomicBoolean cut = new AtomicBoolean();
  private final List<Integer> calls = new CopyOnWriteArrayList<>();

  @SuppressWarnings("NullAway.Init") // by start
  private HalcyonClient client;

  @BeforeEach
  void start() throws IOException {
    for (int i = 0; i < 2; i++) {
      int router = i;
      FakeSql served =
          new FakeSql() {
            @Override
            public void execute(SqlExecuteRequest request, StreamObserver<SqlExecuteResponse> to) {
              ((ServerCallStreamObserver<?>) to).setOnCancelHandler(() -> {});
              if (!isCutOff(router)) {
                SqlExecuteResponse.Builder response = SqlExecuteResponse.newBuilder();
                response.addResultsBuilder().setRowCount(7);
                to.onNext(response.build());
                to.onCompleted();
              }
            }
          };
      served.ignores = text -> text.contains("cut") && isCutOff(router);
      sql.add(served);
      transactions.add(new FakeTransactions(cluster));
      routers.add(new FakeRouter(loops, new FakeStore(), 0, served, transactions.get(i)));
    }
    client =
        HalcyonClient.connect(routers.stream().map(FakeRouter::address).toArray(String[]::new));
  }

  private boolean isCutOff(int router) {
    calls.add(router);
    if (cut.compareAndSet(false, true)) {
      routers.get(router).serving(false);
    }
    return router == calls.getFirst();
  }

  @AfterEach
  void close() {
    client.close();
    routers.forEach(FakeRouter::close);
    loops.close();
  }

  private long updateOnce() {
    return client.sql().update(client.sql().newRequestId(), "UPDATE t SET n = 1");
  }

  @Test
  void aCallWithARequestIdMovesAndLaterCallsOfAllKindsAvoidTheRouter() {
    for (int i = 0; i < 10; i++) {
      assertThat(updateOnce()).isEqualTo(7);
      client.put("k", "v");
      client.transact(txn -> txn.get("k"));
      client.sql().query("SELECT n");
    }

    int lost = calls.getFirst();
    assertThat(calls).containsOnlyOnce(lost);
    assertThat(routers.get(lost).received).isEmpty();
    assertThat(transactions.get(lost).received).isEmpty();
    assertThat(sql.get(lost).received).isEmpty();
  }

  @Test
  void aPooledQueryMoves() {
    assertThat(client.sql().query("SELECT n FROM cut")).hasSize(3);
  }

  @Test
  void aSqlTransactionMovesBeforeItsCommit() {
    client.sql().transact(session -> session.update("UPDATE cut SET n = 1"));

    assertThat(sql.get(calls.getFirst()).received).doesNotContain("COMMIT");
    assertThat(sql.get(calls.getLast()).received).containsOnlyOnce("COMMIT");
  }

  @Test
  void aKeyValueTransactionMovesDuringItsCommit() {
    for (int i = 0; i < 2; i++) {
      int router = i;
      transactions
          .get(i)
          .next(
              TxnRequest.KindCase.COMMIT,
              (conversation, request) -> {
                if (!isCutOff(router)) {
                  conversation.serve(request);
                }
              });
    }

    client.transact(txn -> {
      txn.put("k", "v");
      return 1;
    });

    assertThat(cluster.snapshot()).containsEntry("k", "v");
  }

  @Test
  void aWriteWithoutARequestIdIsNotRepeated() {
    assertThatThrownBy(
            () -> client.withTimeout(Duration.ofSeconds(2)).sql().update("UPDATE cut SET n = 1"))
        .hasMessageContaining("may have committed");

    assertThat(calls).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE t SET n = 1",
        "NOTIFY news",
        "(SELECT 1)",
        "EXPLAIN SELECT 1",
        "TABLE t;",
        "SET LOCAL a.b = 1; INSERT INTO t VALUES (1)",
        "BEGIN; INSERT INTO t VALUES (1); END"
      })
  void aRefusedTextThatHasCommittedNothingMoves(String refused) {
    sql.forEach(each -> each.refuses = text -> text.equals(refused) && !cut.getAndSet(true));

    client.sql().update(refused);

    assertThat(sql).allSatisfy(each -> assertThat(each.received).containsOnlyOnce(refused));
  }

  @Test
  void aRefusedTextThatMayHaveCommittedAPartIsNotRepeated() {
    for (String text :
        List.of("CALL p()", "CREATE INDEX ON t (n)", "DELETE FROM t; COMMIT; TABLE t")) {
      sql.forEach(each -> each.refuses = text::equals);

      assertThatThrownBy(() -> client.sql().update(text)).hasMessageContaining("57P03");

      assertThat(sql.stream().flatMap(each -> each.received.stream())).containsOnlyOnce(text);
    }
  }

  @Test
  void aTransactionBeginsOnTheRouterThatAnswers() {
    for (FakeTransactions each : transactions) {
      each.next(
          TxnRequest.KindCase.BEGIN,
          (conversation, request) -> {
            if (cut.getAndSet(true)) {
              conversation.serve(request);
            }
          });
    }

    try (Transaction txn = client.begin(TransactionOptions.DEFAULT)) {
      assertThat(txn.get("k")).isEmpty();
    }
  }
}
