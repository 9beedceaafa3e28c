package io.halcyon.router.sql;

import io.halcyon.proto.v1.SqlErrorDetail;
import io.halcyon.sql.error.SqlError;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Converts SQL errors to protobuf messages.
final class Errors {
  private static final int CHARS_MAX = 1 << 20;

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
