package io.halcyon.sql.encoding;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.OutOfLineValues.Pointer;
import io.halcyon.sql.type.SqlType;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Removes the values that `DROP COLUMN` and `DROP ATTRIBUTE` leave in a table's rows and index
/// entries: its own dropped columns, and the {@link DroppedAttributes} of the others. Row versions
/// and fields that are newer than the catalog are preserved. Not thread-safe.
public final class DroppedFields {
  private final TableDescriptor table;
  private final BitSet dropped;
  private final DroppedAttributes attributes;
  private final RowCodec codec;
  private final OutOfLineValues outOfLine;

  /// The types that have lost a field, by the id of the column that has them.
  private final Map<Integer, SqlType> narrowed = new HashMap<>();

  public DroppedFields(TableDescriptor table, CatalogSnapshot catalog) {
    this.table = table;
    this.dropped = DroppedAttributes.columnsOf(table);
    this.attributes = new DroppedAttributes(catalog);
    this.codec = new RowCodec(table, new Object[table.columns().size()]);
    this.outOfLine = new OutOfLineValues(table, codec);
    for (ColumnDescriptor column : table.columns()) {
      if (attributes.possibleIn(column.sqlType())) {
        narrowed.put(column.id(), column.sqlType());
      }
    }
  }

  /// Returns whether a column of the table has ever been dropped.
  public boolean hasDroppedColumns() {
    return !dropped.isEmpty();
  }

  /// Returns the indexes whose entries may hold dropped values, the primary one first. Keys hold
  /// none, because dropping a field of a key rewrites the table.
  public List<EntryLayout> affectedIndexes() {
    return table.indexes().stream()
        .filter(this::isAffected)
        .map(index -> new EntryLayout(table, index, codec))
        .toList();
  }

  private boolean isAffected(IndexDescriptor index) {
    if (index.primary()) {
      return hasDroppedColumns() || !narrowed.isEmpty();
    }
    return Lists.any(
        index.vector() == null ? index.include() : index.vector().columns(), narrowed::containsKey);
  }

  /// Returns whether a row or an entry holds dropped values, or points to some. Out-of-line values
  /// of live columns are not examined; see {@link #needsOutOfLineValues}.
  public boolean foundIn(byte[] value) {
    for (StoredFields field = new StoredFields(value);
        field.id() != StoredFields.END;
        field.next()) {
      SqlType type = narrowed.get((int) field.id());
      if (dropped.get((int) field.id())) {
        return true;
      }
      if (type != null && field.kind() == RowCodec.BYTES) {
        ByteSource stored = inline(field);
        if (stored.remaining() > attributes.stripped(type, stored).length) {
          return true;
        }
      }
    }
    return false;
  }

  /// Returns whether {@link #stripped} has to read out-of-line values of a row.
  public boolean needsOutOfLineValues(byte[] row) {
    return Lists.any(OutOfLineValues.pointers(row), value -> narrowed.containsKey(value.column()));
  }

  /// Returns a row or an entry without its dropped values, and updates the out-of-line chunks.
  ///
  /// @param reader returns the values of keys at the snapshot from which the row was read
  /// @param chunks writes a chunk, or with null deletes it
  public byte[] stripped(
      byte[] key,
      byte[] value,
      Function<List<byte[]>, List<byte @Nullable []>> reader,
      BiConsumer<byte[], byte @Nullable []> chunks) {
    ByteSink out = new ByteSink();
    out.octet(RowCodec.FORMAT_WITH_OUT_OF_LINE_VALUES);
    long last = 0;
    for (StoredFields field = new StoredFields(value);
        field.id() != StoredFields.END;
        field.next()) {
      int column = (int) field.id();
      SqlType type = narrowed.get(column);
      Pointer pointer =
          field.kind() == RowCodec.OUT_OF_LINE ? OutOfLineValues.pointer(field) : null;
      if (dropped.get(column)) {
        if (pointer != null) {
          outOfLine.keys(pointer).forEach(chunk -> chunks.accept(chunk, null));
        }
        continue;
      }
      if (type != null && pointer != null) {
        byte[] kept =
            attributes.stripped(type, outOfLine.bytes(table.ordinal(column), pointer, reader));
        replace(key, pointer, kept, last, out, chunks);
      } else if (type != null && field.kind() == RowCodec.BYTES) {
        appendInline(column - last, attributes.stripped(type, inline(field)), out);
      } else {
        var _ = field.copyTo(out, last);
      }
      last = column;
    }
    byte[] stripped = out.toBytes();
    if (OutOfLineValues.pointers(stripped).isEmpty()) {
      stripped[0] = RowCodec.FORMAT;
    }
    return stripped;
  }

  /// A value moves into its row only if it is no longer than its pointer, so the row cannot grow.
  private void replace(
      byte[] key,
      Pointer old,
      byte[] kept,
      long last,
      ByteSink out,
      BiConsumer<byte[], byte @Nullable []> chunks) {
    if (kept.length <= OutOfLineValues.NAME_BYTES) {
      appendInline(old.column() - last, kept, out);
    } else {
      ByteSource bytes = new ByteSource(kept);
      Pointer pointer = OutOfLineValues.appendPointer(key, old.column(), bytes, last, out);
      if (pointer.equals(old)) {
        return;
      }
      outOfLine.writeChunks(pointer, bytes, chunks);
    }
    outOfLine.keys(old).forEach(chunk -> chunks.accept(chunk, null));
  }

  private static ByteSource inline(StoredFields field) {
    ByteSource payload = field.payload();
    return payload.slice((int) payload.unsigned());
  }

  private static void appendInline(long idStep, byte[] value, ByteSink out) {
    out.unsigned(idStep << 3 | RowCodec.BYTES);
    out.unsigned(value.length);
    out.bytes(value);
  }
}
