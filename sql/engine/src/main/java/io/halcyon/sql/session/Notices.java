package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.settings.Settings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The notices of the current statement. They are buffered until the statement ends, because a
/// retry would send them twice. Owned by the session's thread.
final class Notices {

  /// Bounds the buffer, because a function may raise a notice for each of very many rows.
  private static final long CHARS_MAX = 1 << 20;

  private static final int CHARS_OF_EACH = 100;

  private final Settings settings;
  private final List<Notice> pending = new ArrayList<>();
  private long chars;
  private long leftOut;

  private record Notice(String severity, SqlError what) {}

  Notices(Settings settings) {
    this.settings = settings;
  }

  void add(SqlError notice) {
    add(notice.sqlState().startsWith("01") ? "WARNING" : "NOTICE", notice);
  }

  void add(String severity, SqlError notice) {
    if (chars > CHARS_MAX) {
      leftOut++;
      return;
    }
    chars +=
        CHARS_OF_EACH + notice.message().length() + length(notice.detail()) + length(notice.hint());
    pending.add(new Notice(severity, notice));
  }

  private static long length(@Nullable String text) {
    return text == null ? 0 : text.length();
  }

  void sendTo(Client client) {
    pending.forEach(notice -> settings.notice(client, notice.severity(), notice.what()));
    if (leftOut > 0) {
      settings.warn(
          client, SqlState.PROGRAM_LIMIT_EXCEEDED, leftOut + " more notices are left out");
    }
    clear();
  }

  void clear() {
    pending.clear();
    chars = 0;
    leftOut = 0;
  }
}
