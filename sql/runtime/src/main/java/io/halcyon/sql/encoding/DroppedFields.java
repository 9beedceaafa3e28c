package io.halcyon.sql.encoding;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import java.util.BitSet;
import java.util.List;

/// Removes the values of dropped columns from stored rows, which `DROP COLUMN` does not rewrite.
/// Thread-safe.
public final class DroppedFields {
  private final BitSet dropped = new BitSet();
  private final OutOfLineValues outOfLine;

  public DroppedFields(TableDescriptor table) {
    dropped.set(1, table.nextColumn());
    table.columns().stream()
        .mapToInt(ColumnDescriptor::id)
        .filter(id -> id > 0)
        .forEach(dropped::clear);
    this.outOfLine =
        new OutOfLineValues(table, new RowCodec(table, new Object[table.columns().size()]));
  }

  /// Returns whether a column of the table has ever been dropped.
  public boolean possible() {
    return !dropped.isEmpty();
  }

  /// Returns a row without its dropped columns. The row version and columns newer than the
  /// descriptor are preserved.
  public byte[] stripped(byte[] row) {
    boolean keepsApart =
        Lists.any(OutOfLineValues.pointers(row), value -> !dropped.get(value.column()));
    ByteSink out = new ByteSink();
    out.octet(keepsApart ? RowCodec.FORMAT_WITH_OUT_OF_LINE_VALUES : RowCodec.FORMAT);
    long last = 0;
    for (StoredFields field = new StoredFields(row); field.id() != StoredFields.END; field.next()) {
      if (!dropped.get((int) field.id())) {
        last = field.copyTo(out, last);
      }
    }
    return out.toBytes();
  }

  /// Returns the keys of the out-of-line chunks of a row's dropped columns.
  public List<byte[]> pieces(byte[] row) {
    return OutOfLineValues.pointers(row).stream()
        .filter(value -> dropped.get(value.column()))
        .flatMap(value -> outOfLine.keys(value).stream())
        .toList();
  }
}
