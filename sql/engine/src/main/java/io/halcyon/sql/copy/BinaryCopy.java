package io.halcyon.sql.copy;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.text.BinaryFormats;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.value.Batch;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/// Writes the binary format of `COPY` (PostgreSQL's manual, "COPY", "Binary Format"); {@link
/// BinaryCopyReader} reads it.
///
/// Layout, big-endian: `signature (11) | flags (4) | length of an extension (4) | extension | rows
/// | -1 (2)`. A row is `count of fields (2)`, and for each `length (4), -1 for NULL | bytes`.
///
/// Owned by one thread.
public final class BinaryCopy {
  static final byte[] SIGNATURE = {'P', 'G', 'C', 'O', 'P', 'Y', '\n', (byte) 0xFF, '\r', '\n', 0};

  private final List<OutputColumn> columns;
  private final Encoding encoding;
  // The header is sent with the first row, where clients expect it.
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  public BinaryCopy(List<OutputColumn> columns, Encoding encoding) {
    this.encoding = encoding;
    this.columns = columns;
    out.writeBytes(SIGNATURE);
    number(0, Integer.BYTES);
    number(0, Integer.BYTES);
  }

  /// Returns the bytes of each row.
  public List<byte[]> rows(Batch batch) {
    List<byte[]> rows = new ArrayList<>(batch.size());
    for (int row = 0; row < batch.size(); row++) {
      number(columns.size(), Short.BYTES);
      for (int i = 0; i < columns.size(); i++) {
        Object value = batch.columns().get(i).get(row);
        if (value == null) {
          number(-1, Integer.BYTES);
        } else {
          byte[] bytes = BinaryFormats.write(columns.get(i).type(), value, encoding);
          number(bytes.length, Integer.BYTES);
          out.writeBytes(bytes);
        }
      }
      rows.add(out.toByteArray());
      out.reset();
    }
    return rows;
  }

  /// Returns the trailer that follows the last row.
  public byte[] end() {
    number(-1, Short.BYTES);
    return out.toByteArray();
  }

  private void number(int value, int bytes) {
    for (int i = bytes - 1; i >= 0; i--) {
      out.write(value >> (Byte.SIZE * i));
    }
  }
}
