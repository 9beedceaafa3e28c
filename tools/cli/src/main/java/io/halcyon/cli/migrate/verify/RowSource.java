package io.halcyon.cli.migrate.verify;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.postgresql.copy.CopyOut;

/// A table's rows at one snapshot, which can be read repeatedly and in any order.
interface RowSource {
  void forEach(Consumer<List<@Nullable String>> action);

  /// Streams the rows with `COPY`, in the session's open transaction.
  static RowSource copying(Database database, Layout layout) {
    String copy =
        "copy (select %s from only %s) to stdout"
            .formatted(Sql.names(layout.columnNames()), layout.table().sql());
    return action -> {
      try {
        CopyOut out = database.driver().getCopyAPI().copyOut(copy);
        for (byte[] line = out.readFromCopy(); line != null; line = out.readFromCopy()) {
          action.accept(values(line).subList(0, layout.width()));
        }
      } catch (SQLException e) {
        throw database.failure(e);
      }
    };
  }

  /// Decodes a line of `COPY`'s text format. A server sends one line in each message.
  static List<@Nullable String> values(byte[] line) {
    List<@Nullable String> values = new ArrayList<>();
    for (String field :
        new String(line, 0, line.length - 1, StandardCharsets.UTF_8).split("\t", -1)) {
      values.add(field.equals("\\N") ? null : unescape(field));
    }
    return values;
  }

  private static String unescape(String field) {
    StringBuilder text = new StringBuilder(field.length());
    int at = 0;
    for (int slash = field.indexOf('\\'); slash >= 0; slash = field.indexOf('\\', at)) {
      char escaped = field.charAt(slash + 1);
      int control = "btnvfr".indexOf(escaped);
      text.append(field, at, slash).append(control < 0 ? escaped : (char) ('\b' + control));
      at = slash + 2;
    }
    return at == 0 ? field : text.append(field, at, field.length()).toString();
  }
}
