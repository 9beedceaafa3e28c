package io.halcyon.client;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.proto.v1.SqlDone;
import io.halcyon.proto.v1.SqlEnd;
import io.halcyon.proto.v1.SqlErrorDetail;
import io.halcyon.proto.v1.SqlGrpc;
import io.halcyon.proto.v1.SqlParameter;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/// A SQL service that records its requests. A text with "slow" runs until it is canceled, and one
/// with "silent" is never answered. One that starts with "SELECT n" returns the rows 1, 2 and 3.
class FakeSql extends SqlGrpc.SqlImplBase {
  /// The texts, and the kinds of other requests.
  final List<String> received = new CopyOnWriteArrayList<>();

  /// Whether the router confirms a reset that comes with a request.
  volatile boolean resets = true;

  volatile String failing = "nothing";

  /// The texts that are never answered, and those that fail with 57P03.
  volatile Predicate<String> ignores = _ -> false;

  volatile Predicate<String> refuses = _ -> false;

  /// The role's connection limit.
  volatile int sessionsMax = Integer.MAX_VALUE;

  volatile Failure refusal =
      new Failure.Overloaded("too many connections for role", Duration.ofMillis(500));

  volatile boolean answersOpen = true;

  /// Whether a request may carry its `BEGIN`. One with the `failing` text fails before that.
  volatile boolean supportsBegin;

  /// How many more texts with "lost" break their session.
  final AtomicInteger losses = new AtomicInteger();

  final List<SqlParameter> parameters = new CopyOnWriteArrayList<>();
  final AtomicInteger sessions = new AtomicInteger();
  final AtomicInteger refusals = new AtomicInteger();

  @Override
  public StreamObserver<SqlRequest> session(StreamObserver<SqlResponse> responses) {
    if (sessions.get() >= sessionsMax) {
      refusals.incrementAndGet();
      responses.onError(Failures.exception(refusal));
      return new Ignoring();
    }
    sessions.incrementAndGet();
    var call = (ServerCallStreamObserver<SqlResponse>) responses;
    call.setOnCancelHandler(sessions::decrementAndGet);
    return new StreamObserver<>() {
      private SqlRequest running = SqlRequest.getDefaultInstance();
      private boolean inTransaction;

      @Override
      public void onNext(SqlRequest request) {
        String sql = request.getExecute().getSql();
        boolean begins = request.getExecute().getBegin();
        received.add(
            request.hasExecute() ? (begins ? "BEGIN + " : "") + sql : request.getKindCase().name());
        parameters.addAll(request.getExecute().getParametersList());
        if (request.hasCancel()) {
          if (running.getExecute().getSql().contains("slow")) {
            end("57014");
            running = SqlRequest.getDefaultInstance();
          }
          return;
        }
        if (request.hasOpen() && !answersOpen) {
          return;
        }
        running = request;
        if (ignores.test(sql)) {
          return;
        }
        if (begins && !sql.equals(failing)) {
          inTransaction = true;
          send(SqlResponse.newBuilder().setDone(SqlDone.newBuilder().setTag("BEGIN")));
        }
        inTransaction = sql.equals("BEGIN") || (inTransaction && !sql.matches("COMMIT|ROLLBACK"));
        if (sql.startsWith("BEGIN; INSERT")) {
          send(SqlResponse.newBuilder().setDone(SqlDone.newBuilder().setTag("BEGIN")));
        }
        if (sql.contains("COMMIT")) {
          send(SqlResponse.newBuilder().setDone(SqlDone.newBuilder().setTag("COMMIT")));
        }
        if (sql.startsWith("SELECT n")) {
          sendRows();
        }
        if (sql.contains("lost") && losses.getAndDecrement() > 0) {
          sessions.decrementAndGet();
          responses.onError(Failures.exception(new Failure.Unavailable("the router is gone")));
        } else if (refuses.test(sql)) {
          end("57P03");
        } else if (!sql.contains("slow") && !sql.contains("silent")) {
          end(request.hasExecute() && sql.equals(failing) ? "57014" : "");
        }
      }

      private void sendRows() {
        SqlResponse.Builder columns = SqlResponse.newBuilder();
        columns.getColumnsBuilder().addColumnsBuilder().setName("n");
        send(columns);
        for (int n = 1; n <= 3; n++) {
          SqlResponse.Builder rows = SqlResponse.newBuilder();
          rows.getRowsBuilder().setCount(1).addColumnsBuilder().getIntegersBuilder().addValues(n);
          send(rows);
        }
      }

      private void end(String sqlState) {
        SqlEnd.Builder end =
            SqlEnd.newBuilder().setSupportsBegin(supportsBegin && running.hasOpen());
        if (inTransaction) {
          end.setTransaction(SqlEnd.Transaction.OPEN);
        } else {
          end.setSessionReset(resets && running.getExecute().getResetSession());
        }
        if (!sqlState.isEmpty()) {
          end.setError(SqlErrorDetail.newBuilder().setCode(sqlState));
        }
        send(SqlResponse.newBuilder().setEnd(end));
      }

      private void send(SqlResponse.Builder response) {
        responses.onNext(response.setId(running.getId()).build());
      }

      @Override
      public void onError(Throwable thrown) {}

      @Override
      public void onCompleted() {
        sessions.decrementAndGet();
        responses.onCompleted();
      }
    };
  }

  private static final class Ignoring implements StreamObserver<SqlRequest> {
    @Override
    public void onNext(SqlRequest request) {}

    @Override
    public void onError(Throwable thrown) {}

    @Override
    public void onCompleted() {}
  }
}
