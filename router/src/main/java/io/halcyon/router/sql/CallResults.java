package io.halcyon.router.sql;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnknownFieldSet;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.failure.SqlState;
import io.halcyon.proto.v1.SqlExecuteResponse;
import io.halcyon.proto.v1.SqlNotice;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.proto.v1.SqlResult;
import io.halcyon.proto.v1.SqlRow;
import io.halcyon.proto.v1.SqlRows;
import io.halcyon.proto.v1.SqlValue;
import io.halcyon.proto.v1.SqlValues;
import io.halcyon.router.activity.RequestMemory;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;

/// Collects a session's responses as the response to a unary call. Rows are encoded as they arrive,
/// because their messages take many times the memory. Owned by the call's thread.
final class CallResults {
  private static final int NOTICES_MAX = 100;
  private static final int NOTICE_BYTES_MAX = 64 << 10;

  /// With the notices, just under the 4 MiB that gRPC clients accept by default.
  static final int BYTES_MAX = (4 << 20) - 2 * NOTICE_BYTES_MAX;

  /// A stored response is replicated with its commit, and stays for the retry window.
  static final int STORED_BYTES_MAX = 1 << 20;

  private final int bytesMax;
  private final RequestMemory memory;
  private final List<ByteString> results = new ArrayList<>();
  private final List<SqlNotice> notices = new ArrayList<>();
  // The encoded parts of the result in progress. Protobuf merges concatenated messages.
  private ByteString current = ByteString.EMPTY;
  private long rowCount;
  private long bytes;
  private long reservedBytes = MessageMemoryPool.SMALL_BYTES;
  private long noticeBytes;
  private boolean hasColumns;

  CallResults(int bytesMax, RequestMemory memory) {
    this.bytesMax = bytesMax;
    this.memory = memory;
  }

  /// @throws SqlError 54000 if the response becomes too large
  void add(SqlResponse response) {
    switch (response.getKindCase()) {
      case COLUMNS -> {
        hasColumns |= response.getColumns().getColumnsCount() > 0;
        append(SqlResult.newBuilder().addAllColumns(response.getColumns().getColumnsList()));
      }
      case ROWS -> addRows(response.getRows());
      case DONE -> finish(response.getDone().getTag());
      case NOTICE -> addNotice(response.getNotice());
      default -> {
        // Settings end with the call, and statements with other responses are refused.
      }
    }
  }

  private void addRows(SqlRows rows) {
    SqlResult.Builder part = SqlResult.newBuilder();
    for (int i = 0; i < rows.getCount(); i++) {
      SqlRow.Builder row = SqlRow.newBuilder();
      for (SqlValues column : rows.getColumnsList()) {
        row.addValues(value(column, i));
      }
      part.addRows(row);
    }
    rowCount += rows.getCount();
    append(part);
  }

  private static SqlValue value(SqlValues column, int row) {
    ByteString nulls = column.getNulls();
    if (row >> 3 < nulls.size() && (nulls.byteAt(row >> 3) & (1 << (row & 7))) != 0) {
      return SqlValue.getDefaultInstance();
    }
    SqlValue.Builder value = SqlValue.newBuilder();
    return switch (column.getValuesCase()) {
      case INTEGERS -> value.setInteger(column.getIntegers().getValues(row)).build();
      case DOUBLES -> value.setReal(column.getDoubles().getValues(row)).build();
      case BOOLEANS -> value.setBoolean(column.getBooleans().getValues(row)).build();
      case BLOBS -> value.setBinary(column.getBlobs().getValues(row)).build();
      case TEXTS -> value.setText(column.getTexts().getValues(row)).build();
      case VALUES_NOT_SET -> throw new InvariantViolation("a column has no values");
    };
  }

  private void finish(String tag) {
    String last = tag.substring(tag.lastIndexOf(' ') + 1);
    boolean counts = !last.isEmpty() && Character.isDigit(last.charAt(0));
    // The result's own tag and length count too.
    bytes += 1 + CodedOutputStream.computeUInt32SizeNoTag(current.size() + tag.length() + 16);
    append(
        SqlResult.newBuilder().setTag(tag).setRowCount(counts ? Long.parseLong(last) : rowCount));
    results.add(current);
    current = ByteString.EMPTY;
    rowCount = 0;
  }

  private void append(SqlResult.Builder part) {
    ByteString encoded = part.build().toByteString();
    bytes += encoded.size();
    if (bytes > bytesMax) {
      throw new SqlError(
              SqlState.PROGRAM_LIMIT_EXCEEDED,
              "the response exceeds the limit of %d bytes for a call%s"
                  .formatted(bytesMax, bytesMax == STORED_BYTES_MAX ? " with a request id" : ""))
          .withHint("Return fewer rows, or stream them with Sql.Session.");
    }
    if (bytes > reservedBytes) {
      reservedBytes = Math.min(2 * bytes, bytesMax);
      memory.awaitMessage(reservedBytes);
    }
    current = current.concat(encoded);
  }

  private void addNotice(SqlNotice notice) {
    noticeBytes += notice.getSerializedSize();
    if (notices.size() < NOTICES_MAX && noticeBytes <= NOTICE_BYTES_MAX) {
      notices.add(notice);
    }
  }

  /// Returns the number of statements that are done.
  int count() {
    return results.size();
  }

  boolean hasColumns() {
    return hasColumns;
  }

  /// Returns the response. Its results can be sent, but not read through its getters.
  SqlExecuteResponse response() {
    return withoutNotices().toBuilder().addAllNotices(notices).build();
  }

  SqlExecuteResponse withoutNotices() {
    UnknownFieldSet.Field.Builder encoded = UnknownFieldSet.Field.newBuilder();
    results.forEach(encoded::addLengthDelimited);
    return SqlExecuteResponse.newBuilder()
        .setUnknownFields(
            UnknownFieldSet.newBuilder()
                .addField(SqlExecuteResponse.RESULTS_FIELD_NUMBER, encoded.build())
                .build())
        .build();
  }
}
