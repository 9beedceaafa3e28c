package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.coercion.TypeModifierCoercion;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.copy.BinaryCopyReader;
import io.halcyon.sql.copy.CopyFormat;
import io.halcyon.sql.copy.CopyReader;
import io.halcyon.sql.copy.ForceOptions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.statement.RowSink;
import io.halcyon.sql.text.BinaryFormats;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Reads the data of one `COPY FROM` from the client, converts its fields and inserts them in
/// batches. An error names the line on which its row begins. Owned by the session's thread.
final class CopyFrom {
  private static final int BATCH_BYTES_MAX = 4 << 20;

  private final Settings settings;
  private final Client client;
  private final SessionExecutor executor;
  private final SessionContext context;
  private final CopyFormat format;
  private final RowSink sink;
  private final String table;
  private final List<OutputColumn> columns;
  private final List<Boolean> namesObjects;
  // Whether reading a value checks the domains of its fields or bounds, which may call functions.
  private final List<Boolean> hasDomains;
  private final List<@Nullable Object[]> rows = new ArrayList<>();
  private final long[] lines = new long[Batch.ROWS];
  // Applies each column's type modifier. Recreated for each batch, because their memory budget is
  // never released.
  private List<UnaryOperator<Object>> modifiers = List.of();
  private long bytes;

  CopyFrom(
      Settings settings,
      SessionExecutor executor,
      Client client,
      CopyFormat format,
      RowSink sink,
      String table) {
    this.settings = settings;
    this.client = client;
    this.executor = executor;
    this.context = executor.context();
    this.format = format;
    this.sink = sink;
    this.table = table;
    this.columns = sink.columns();
    this.namesObjects = Lists.map(columns, each -> Types.containsObjectNames(each.type()));
    this.hasDomains =
        Lists.map(
            columns,
            each ->
                each.type().isContainer()
                    && Lists.any(each.type().withMembers(), member -> member.domain() != null));
  }

  /// @return how many rows were inserted
  long run(ForceOptions forceOptions) {
    client.copyIn(columns.size(), format.binary());
    if (format.binary()) {
      readBinary();
    } else {
      readText(forceOptions);
    }
    flush();
    return sink.finish();
  }

  private void readBinary() {
    BinaryCopyReader reader = new BinaryCopyReader(client::copyData, columns.size());
    for (long number = 1; ; number++) {
      List<byte @Nullable []> row;
      try {
        row = reader.row();
      } catch (SqlError e) {
        throw e.withContext(place(number));
      }
      if (row == null) {
        return;
      }
      add(row, number);
    }
  }

  private void readText(ForceOptions forceOptions) {
    CopyReader reader =
        new CopyReader(
            format,
            forceOptions,
            new CopyReader.Rows() {
              @Override
              public void header(List<@Nullable String> names) {
                requireNames(names);
              }

              @Override
              public void row(List<@Nullable String> fields, long line) {
                add(fields, line);
              }
            },
            (error, line) -> error.withContext(place(line)));
    for (byte[] piece = client.copyData(); piece != null; piece = client.copyData()) {
      reader.add(piece);
    }
    reader.finish();
    if (reader.skippedMark()) {
      sendNotice("the byte-order mark at the start of the COPY data was skipped");
    }
  }

  private void sendNotice(String message) {
    settings.notice(client, "NOTICE", new SqlError(SqlState.SUCCESSFUL_COMPLETION, message));
  }

  private void requireNames(List<@Nullable String> names) {
    if (names.size() != columns.size()) {
      throw malformed(
          "wrong number of fields in header line: got %d, expected %d"
              .formatted(names.size(), columns.size()),
          names,
          1);
    }
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      if (!columns.get(i).name().equals(name)) {
        String got =
            name == null ? "null value (\"" + format.nullText() + "\")" : "\"" + name + "\"";
        throw malformed(
            "column name mismatch in header line field %d: got %s, expected \"%s\""
                .formatted(i + 1, got, columns.get(i).name()),
            names,
            1);
      }
    }
  }

  /// @param fields each a text, the bytes of the binary format, or null
  private void add(List<?> fields, long line) {
    if (fields.size() > columns.size() && !(columns.isEmpty() && isEmptyLine(fields))) {
      throw malformed("extra data after last expected column", fields, line);
    }
    if (fields.size() < columns.size()) {
      throw malformed(
          "missing data for column \"%s\"".formatted(columns.get(fields.size()).name()),
          fields,
          line);
    }
    if (rows.isEmpty()) {
      modifiers =
          columns.stream()
              .map(each -> TypeModifierCoercion.coercer(each.type(), each.modifier(), context))
              .toList();
    }
    @Nullable Object[] row = new @Nullable Object[columns.size()];
    for (int i = 0; i < row.length; i++) {
      Object field = fields.get(i);
      int index = i;
      row[i] =
          field == null
              ? null
              : hasDomains.get(i)
                  ? sink.convert(session -> value(index, field, line, session))
                  : value(i, field, line, context);
    }
    lines[rows.size()] = line;
    rows.add(row);
    if (rows.size() == Batch.ROWS || bytes >= BATCH_BYTES_MAX) {
      flush();
    }
  }

  private Object value(int index, Object field, long line, SessionContext session) {
    OutputColumn column = columns.get(index);
    SqlType type = column.type();
    try {
      Object read;
      if (field instanceof String text) {
        bytes += text.length();
        read =
            namesObjects.get(index)
                ? executor.lookUp(names -> TextFormats.read(type, column.modifier(), text, names))
                : TextFormats.read(type, column.modifier(), text, session);
      } else {
        bytes += ((byte[]) field).length;
        read = BinaryFormats.read(type, (byte[]) field, format.encoding());
        TypeModifierCoercion.requireFields(type, read, session);
      }
      return modifiers.get(index).apply(read);
    } catch (SqlError e) {
      String shown = field instanceof String text ? ": \"" + Excerpts.of(text) + "\"" : "";
      throw e.withContext(place(line) + ", column " + column.name() + shown);
    }
  }

  private void flush() {
    if (rows.isEmpty()) {
      return;
    }
    Batch batch = Batches.of(rows, columns);
    long[] ofBatch = Arrays.copyOf(lines, rows.size());
    rows.clear();
    bytes = 0;
    sink.add(batch, row -> place(ofBatch[row]));
  }

  private String place(long line) {
    return "COPY " + table + ", line " + line;
  }

  /// Returns the error for a line with the wrong fields, with a hint at the likely cause.
  private SqlError malformed(String message, List<?> fields, long line) {
    SqlError error = new SqlError(SqlState.BAD_COPY_FILE_FORMAT, message).withContext(place(line));
    if (isEmptyLine(fields)) {
      return error.withHint("The line is empty. Remove it.");
    }
    for (char other : new char[] {';', '\t', ',', '|'}) {
      if (other != format.delimiter()
          && fields.size() < columns.size()
          && Lists.any(fields, field -> field instanceof String text && text.indexOf(other) >= 0)) {
        return error.withHint(
            "The fields may have another separator. Try DELIMITER %s."
                .formatted(other == '\t' ? "E'\\t'" : "'" + other + "'"));
      }
    }
    return error;
  }

  private boolean isEmptyLine(List<?> fields) {
    return fields.size() == 1
        && (fields.getFirst() == null ? format.nullText() : fields.getFirst()).equals("");
  }
}
