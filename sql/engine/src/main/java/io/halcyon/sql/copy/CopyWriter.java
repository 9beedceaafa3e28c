package io.halcyon.sql.copy;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;

/// Writes rows as `COPY TO` does. Owned by one thread.
public final class CopyWriter {
  private final CopyFormat format;
  private final ForceOptions forceOptions;
  private final List<OutputColumn> columns;
  private boolean begun;

  public CopyWriter(CopyFormat format, ForceOptions forceOptions, List<OutputColumn> columns) {
    this.forceOptions = forceOptions;
    this.format = format;
    this.columns = columns;
  }

  /// Returns the line with the names of the columns.
  public byte[] header() {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < columns.size(); i++) {
      text.append(i == 0 ? "" : String.valueOf(format.delimiter()));
      field(columns.get(i).name(), false, text);
    }
    return line(text);
  }

  /// Returns the lines of rows.
  public List<byte[]> rows(Batch batch, SessionContext session) {
    List<byte[]> lines = new ArrayList<>(batch.size());
    StringBuilder text = new StringBuilder();
    for (int row = 0; row < batch.size(); row++) {
      text.setLength(0);
      for (int i = 0; i < columns.size(); i++) {
        if (i > 0) {
          text.append(format.delimiter());
        }
        Object value = batch.columns().get(i).get(row);
        if (value == null) {
          text.append(format.nullText());
        } else {
          String written = TextFormats.write(columns.get(i).type(), value, session);
          field(written, forceOptions.quote().contains(i), text);
        }
      }
      lines.add(line(text));
    }
    return lines;
  }

  private byte[] line(StringBuilder text) {
    begun = true;
    return format.encoding().encode(text.append('\n').toString());
  }

  private void field(String value, boolean quoted, StringBuilder text) {
    // Unescaped at the start of the data, this character would be read as a byte-order mark.
    boolean marked = !begun && text.isEmpty() && value.startsWith("\uFEFF");
    if (format.csv()) {
      csv(value, quoted || marked, text);
    } else {
      text.append(marked ? "\\" : "");
      plain(value, text);
    }
  }

  private void plain(String value, StringBuilder text) {
    int unescaped = 0;
    while (unescaped < value.length() && !mayNeedEscape(value.charAt(unescaped))) {
      unescaped++;
    }
    text.append(value.substring(0, unescaped));
    for (int i = unescaped; i < value.length(); i++) {
      char c = value.charAt(i);
      switch (c) {
        case '\\' -> text.append("\\\\");
        case '\b' -> text.append("\\b");
        case '\f' -> text.append("\\f");
        case '\n' -> text.append("\\n");
        case '\r' -> text.append("\\r");
        case '\t' -> text.append("\\t");
        case '\u000b' -> text.append("\\v");
        default -> {
          if (c == format.delimiter()) {
            text.append('\\');
          }
          text.append(c);
        }
      }
    }
  }

  private boolean mayNeedEscape(char c) {
    return c < ' ' || c == '\\' || c == format.delimiter();
  }

  private void csv(String value, boolean quoted, StringBuilder text) {
    boolean quotes =
        quoted
            || value.equals(format.nullText())
            || value.equals("\\.")
            || value.indexOf(format.delimiter()) >= 0
            || value.indexOf(format.quote()) >= 0
            || value.indexOf('\n') >= 0
            || value.indexOf('\r') >= 0;
    if (!quotes) {
      text.append(value);
      return;
    }
    text.append(format.quote());
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (c == format.quote() || c == format.escape()) {
        text.append(format.escape());
      }
      text.append(c);
    }
    text.append(format.quote());
  }
}
