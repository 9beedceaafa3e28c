package io.halcyon.router.sql;

import com.google.protobuf.ByteString;
import io.halcyon.proto.v1.SqlErrorDetail;
import io.halcyon.sql.error.SqlError;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Converts SQL errors to protobuf messages.
final class Errors {
  private static final int CHARS_MAX = 1 << 20;

  // Clients accept 8 KiB of trailers by default. They contain the detail in Base64, and the message
  // again, which percent-encoding can triple.
  private static final int BRIEF_TEXT_BYTES_MAX = 700;
  private static final int BRIEF_NAME_BYTES_MAX = 128;

  private Errors() {}

  /// @param sql the text that the error's position refers to
  static SqlErrorDetail detail(SqlError error, String sql) {
    SqlErrorDetail.Builder detail =
        SqlErrorDetail.newBuilder()
            .setCode(error.sqlState())
            .setMessage(shortened(error.message()))
            .setPosition(error.position(sql));
    set(error.detail(), detail::setDetail);
    set(error.hint(), detail::setHint);
    set(error.context(), detail::setContext);
    SqlError.Subject subject = error.subject();
    if (subject != null) {
      set(subject.schema(), detail::setSchema);
      set(subject.table(), detail::setTable);
      set(subject.column(), detail::setColumn);
      set(subject.dataType(), detail::setDataType);
      set(subject.constraint(), detail::setConstraint);
    }
    return detail.build();
  }

  /// Like {@link #detail}, but small enough for the trailers of a call.
  static SqlErrorDetail brief(SqlError error, String sql) {
    SqlErrorDetail full = detail(error, sql);
    return full.toBuilder()
        .setMessage(cut(full.getMessageBytes(), BRIEF_TEXT_BYTES_MAX))
        .setDetail(cut(full.getDetailBytes(), BRIEF_TEXT_BYTES_MAX))
        .setHint(cut(full.getHintBytes(), BRIEF_TEXT_BYTES_MAX))
        .setContext(cut(full.getContextBytes(), BRIEF_TEXT_BYTES_MAX))
        .setSchema(cut(full.getSchemaBytes(), BRIEF_NAME_BYTES_MAX))
        .setTable(cut(full.getTableBytes(), BRIEF_NAME_BYTES_MAX))
        .setColumn(cut(full.getColumnBytes(), BRIEF_NAME_BYTES_MAX))
        .setDataType(cut(full.getDataTypeBytes(), BRIEF_NAME_BYTES_MAX))
        .setConstraint(cut(full.getConstraintBytes(), BRIEF_NAME_BYTES_MAX))
        .build();
  }

  private static String cut(ByteString utf8, int bytesMax) {
    if (utf8.size() <= bytesMax) {
      return utf8.toStringUtf8();
    }
    int end = bytesMax;
    while ((utf8.byteAt(end) & 0xC0) == 0x80) {
      end--; // inside a character
    }
    return utf8.substring(0, end).toStringUtf8() + "...";
  }

  private static void set(@Nullable String value, Consumer<String> setter) {
    if (value != null) {
      setter.accept(shortened(value));
    }
  }

  /// An error may quote a value of any size, and still has to fit into a message.
  private static String shortened(String text) {
    return text.length() > CHARS_MAX ? text.substring(0, CHARS_MAX) + "..." : text;
  }
}
