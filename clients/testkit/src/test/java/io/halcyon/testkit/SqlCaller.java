package io.halcyon.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.halcyon.proto.v1.SqlErrorDetail;
import io.halcyon.proto.v1.SqlExecuteRequest;
import io.halcyon.proto.v1.SqlExecuteResponse;
import io.halcyon.proto.v1.SqlGrpc;
import io.halcyon.proto.v1.SqlStatement;
import io.halcyon.proto.v1.SqlValue;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.tls.Tls;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Makes unary SQL calls with the generated stub, on one connection.
public final class SqlCaller implements AutoCloseable {
  private static final Metadata.Key<String> SQLSTATE =
      Metadata.Key.of("halcyon-sqlstate", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<SqlErrorDetail> DETAIL =
      Metadata.Key.of(
          "halcyon-sql-error-bin",
          ProtoUtils.metadataMarshaller(SqlErrorDetail.getDefaultInstance()));

  private final EventLoops loops;
  private final ManagedChannel channel;

  public SqlCaller(String address, @Nullable Tls tls) {
    this.loops = EventLoops.start(1, tls);
    this.channel = Channels.open(address, loops);
  }

  public ManagedChannel channel() {
    return channel;
  }

  public static SqlExecuteRequest.Builder request(String sql, @Nullable Object... parameters) {
    return SqlExecuteRequest.newBuilder().setSql(sql).addAllParameters(sqlValues(parameters));
  }

  public static SqlStatement statement(String sql, @Nullable Object... parameters) {
    return SqlStatement.newBuilder().setSql(sql).addAllParameters(sqlValues(parameters)).build();
  }

  public static SqlExecuteRequest.Builder batch(SqlStatement... statements) {
    return SqlExecuteRequest.newBuilder().addAllBatch(List.of(statements));
  }

  public static List<SqlValue> sqlValues(@Nullable Object... objects) {
    List<SqlValue> values = new ArrayList<>();
    for (Object each : objects) {
      SqlValue.Builder value = SqlValue.newBuilder();
      values.add(
          (switch (each) {
                case null -> value;
                case Double real -> value.setReal(real);
                case Number integer -> value.setInteger(integer.longValue());
                case Boolean truth -> value.setBoolean(truth);
                case byte[] bytes -> value.setBinary(ByteString.copyFrom(bytes));
                default -> value.setText(each.toString());
              })
              .build());
    }
    return values;
  }

  public SqlExecuteResponse call(SqlExecuteRequest.Builder request) {
    return SqlGrpc.newBlockingStub(channel).execute(request.build());
  }

  public void run(String... statements) {
    for (String sql : statements) {
      var _ = call(request(sql));
    }
  }

  /// Returns the first value of the first row, as text.
  public String value(String sql) {
    return value(request(sql));
  }

  public String value(SqlExecuteRequest.Builder request) {
    return call(request.setAsText(true)).getResults(0).getRows(0).getValues(0).getText();
  }

  /// Asserts that a call fails with an SQLSTATE.
  public StatusRuntimeException fails(String sqlState, SqlExecuteRequest.Builder request) {
    var thrown = catchThrowableOfType(StatusRuntimeException.class, () -> call(request));
    assertThat(thrown).as("the error %s of %s", sqlState, request.getSql()).isNotNull();
    assertThat(sqlState(thrown)).as(thrown.getMessage()).isEqualTo(sqlState);
    return thrown;
  }

  /// Returns the empty string for a failure of the transport.
  public static String sqlState(StatusRuntimeException thrown) {
    Metadata trailers = thrown.getTrailers();
    return trailers == null ? "" : Objects.requireNonNullElse(trailers.get(SQLSTATE), "");
  }

  public static SqlErrorDetail detail(StatusRuntimeException thrown) {
    return Objects.requireNonNull(Objects.requireNonNull(thrown.getTrailers()).get(DETAIL));
  }

  @Override
  public void close() {
    channel.shutdownNow();
    loops.close();
  }
}
