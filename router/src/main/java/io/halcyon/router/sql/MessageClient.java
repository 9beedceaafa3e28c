package io.halcyon.router.sql;

import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.SqlState;
import io.halcyon.proto.v1.SqlCopyData;
import io.halcyon.proto.v1.SqlCopyIn;
import io.halcyon.proto.v1.SqlDone;
import io.halcyon.proto.v1.SqlMayWrite;
import io.halcyon.proto.v1.SqlNotice;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.proto.v1.SqlSetting;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Batch;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Encodes a session's output as gRPC messages. Owned by the session's thread.
final class MessageClient implements Client {
  private static final int COPY_BYTES = 1 << 20;

  private final Consumer<SqlResponse> sink;
  private final Supplier<SqlRequest> requests;
  private final Supplier<SessionContext> context;
  private final UnreadResults unread;
  private long id;
  private boolean asText;
  private boolean confirmBeforeWriting;
  private boolean discardsRows;

  /// @param requests blocks until the client's next request arrives
  MessageClient(
      Consumer<SqlResponse> sink,
      Supplier<SqlRequest> requests,
      Supplier<SessionContext> context,
      UnreadResults unread) {
    this.unread = unread;
    this.sink = sink;
    this.requests = requests;
    this.context = context;
  }

  /// Sets the request that later responses belong to, and applies its output options.
  void respondTo(SqlRequest request) {
    id = request.getId();
    asText = request.getExecute().getAsText();
    discardsRows = request.getExecute().getMoreExecutionsCount() > 0;
    confirmBeforeWriting = request.getExecute().getAskBeforeWriting() && !discardsRows;
  }

  @Override
  public void mayWrite() {
    if (!confirmBeforeWriting) {
      return;
    }
    confirmBeforeWriting = false;
    send(SqlResponse.newBuilder().setMayWrite(SqlMayWrite.getDefaultInstance()));
    SqlRequest answer = requests.get();
    if (answer.getId() != id || !answer.hasMayWrite()) {
      throw new OutOfOrder("request %d waits to be told that it may write".formatted(id));
    }
  }

  @Override
  public void cancellable(boolean cancellable) {
    unread.markCancellable(id, cancellable);
  }

  @Override
  public boolean wantsRows() {
    return !unread.isUnread(id);
  }

  void send(SqlResponse.Builder response) {
    sink.accept(response.setId(id).build());
  }

  @Override
  public void columns(List<OutputColumn> columns) {
    if (!discardsRows) {
      send(SqlResponse.newBuilder().setColumns(RowMessages.describe(columns)));
    }
  }

  @Override
  public void rows(List<OutputColumn> columns, Batch rows) {
    if (!discardsRows) {
      new RowMessages(columns, asText, context.get())
          .send(rows, message -> send(SqlResponse.newBuilder().setRows(message)));
    }
  }

  @Override
  public void done(String tag) {
    send(SqlResponse.newBuilder().setDone(SqlDone.newBuilder().setTag(tag)));
  }

  @Override
  public void emptyQuery() {
    done("");
  }

  @Override
  public void notice(String severity, SqlError notice) {
    send(
        SqlResponse.newBuilder()
            .setNotice(
                SqlNotice.newBuilder()
                    .setSeverity(severity)
                    .setMessage(Errors.detail(notice, ""))));
  }

  @Override
  public void setting(String name, String value) {
    send(
        SqlResponse.newBuilder().setSetting(SqlSetting.newBuilder().setName(name).setValue(value)));
  }

  @Override
  public void copyIn(int columns, boolean binary) {
    send(SqlResponse.newBuilder().setCopyIn(SqlCopyIn.newBuilder().setColumns(columns)));
  }

  @Override
  public byte @Nullable [] copyData() {
    SqlRequest request = requests.get();
    if (request.getId() == id) {
      switch (request.getKindCase()) {
        case COPY_DATA -> {
          return request.getCopyData().getData().toByteArray();
        }
        case COPY_END -> {
          String failure = request.getCopyEnd().getFailure();
          if (failure.isEmpty()) {
            return null;
          }
          throw new SqlError(SqlState.QUERY_CANCELED, "COPY from stdin failed: " + failure);
        }
        default -> {
          // Reported below.
        }
      }
    }
    throw new OutOfOrder(
        "request %d (%s) came during the COPY of request %d"
            .formatted(request.getId(), request.getKindCase(), id));
  }

  @Override
  public void copyOut(int columns, boolean binary) {
    // The data messages imply the start of the copy.
  }

  @Override
  public void copyData(List<byte[]> rows) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    rows.forEach(all::writeBytes);
    byte[] bytes = all.toByteArray();
    for (int from = 0; from < bytes.length; from += COPY_BYTES) {
      int length = Math.min(COPY_BYTES, bytes.length - from);
      send(
          SqlResponse.newBuilder()
              .setCopyOut(
                  SqlCopyData.newBuilder()
                      .setData(UnsafeByteOperations.unsafeWrap(bytes, from, length))));
    }
  }

  @Override
  public void copyDone() {
    // `done` follows.
  }

  /// The client sent a request that is invalid in the current state. It ends the call.
  static final class OutOfOrder extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OutOfOrder(String message) {
      super(message);
    }
  }
}
