package io.halcyon.client;

import static io.halcyon.client.HalcyonClientIT.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.proto.v1.SqlErrorDetail;
import io.halcyon.proto.v1.SqlExecuteRequest;
import io.halcyon.proto.v1.SqlExecuteResponse;
import io.halcyon.proto.v1.SqlGrpc;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// How SQL calls with a request id retry, and what they report.
class SqlRequestIdIT {
  private final List<SqlExecuteRequest> received = new CopyOnWriteArrayList<>();
  private final Queue<StatusRuntimeException> failures = new ConcurrentLinkedQueue<>();

  @RegisterExtension
  final Connected connected =
      new Connected(
          new SqlGrpc.SqlImplBase() {
            @Override
            public void execute(
                SqlExecuteRequest request, StreamObserver<SqlExecuteResponse> responses) {
              received.add(request);
              StatusRuntimeException failure = failures.poll();
              if (failure != null) {
                responses.onError(failure);
                return;
              }
              SqlExecuteResponse.Builder response = SqlExecuteResponse.newBuilder();
              response.addResultsBuilder().setRowCount(7);
              responses.onNext(response.build());
              responses.onCompleted();
            }
          });

  private static StatusRuntimeException sqlError(String sqlState) {
    return sqlError(sqlState, false);
  }

  private static StatusRuntimeException sqlError(String sqlState, boolean stored) {
    Metadata trailers = new Metadata();
    trailers.put(
        Metadata.Key.of("halcyon-sql-error-bin", Metadata.BINARY_BYTE_MARSHALLER),
        SqlErrorDetail.newBuilder().setCode(sqlState).setStored(stored).build().toByteArray());
    return Status.ABORTED.asRuntimeException(trailers);
  }

  private long update() {
    SqlClient sql = connected.client().sql();
    return sql.update(sql.newRequestId(), "UPDATE t SET n = $1", 1);
  }

  @Test
  void lostAnswersAndTransientErrorsAreRetriedWithTheSameRequest() {
    failures.addAll(
        List.of(Status.UNAVAILABLE.asRuntimeException(), sqlError("40003"), sqlError("40001")));
    assertThat(update()).isEqualTo(7);
    assertThat(received).hasSize(4).containsOnly(received.getFirst());
    assertThat(received.getFirst().hasRequestId()).isTrue();
  }

  @Test
  void anErrorIsFinalUnlessAnEarlierAttemptMayCommit() {
    failures.addAll(List.of(sqlError("40001"), sqlError("23505")));
    assertThatThrownBy(this::update).isInstanceOf(SqlException.class).hasMessageContaining("23505");

    failures.addAll(List.of(Status.UNAVAILABLE.asRuntimeException(), sqlError("42501")));
    Failure failure = failureOf(this::update);
    assertThat(failure).isInstanceOf(Failure.Ambiguous.class);
    assertThat(failure.message()).contains("42501");
  }

  @Test
  void aStoredErrorHoldsForAllAttempts() {
    failures.addAll(List.of(Status.UNAVAILABLE.asRuntimeException(), sqlError("40001", true)));
    assertThatThrownBy(this::update).isInstanceOf(SqlException.class).hasMessageContaining("40001");
  }

  @Test
  void aRouterWithoutTheCallHasRunNothing() {
    failures.add(Status.UNIMPLEMENTED.asRuntimeException());
    assertThat(failureOf(this::update)).isInstanceOf(Failure.Unsupported.class);
  }

  @Test
  void anIdSurvivesAsText() {
    SqlRequestId id = connected.client().sql().newRequestId();
    assertThat(SqlRequestId.parse(id.toString())).isEqualTo(id);
    assertThat(connected.client().sql().newRequestId()).isNotEqualTo(id);
    assertThatThrownBy(() -> SqlRequestId.parse("order-1")).hasMessageContaining("48 hexadecimal");
  }
}
