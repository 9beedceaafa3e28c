package io.halcyon.sql.encoding;

import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.VectorBuilder;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Encodes columns as the value of a stored row or index entry.
///
/// Layout: `format 01 | fields`, in ascending order of column ids. A field is a varint of `(id - id
/// of the previous field) << 3 | kind`, followed by a payload:
///
/// | kind | payload |
/// |---|---|
/// | 0 | none: NULL, in a column whose missing value is not NULL |
/// | 1 | zigzag varint |
/// | 2 | 8 bytes, a double |
/// | 3, 4 | none: false, true |
/// | 5 | varint of a length, and bytes encoded by {@link ValueCodec} |
/// | 7 | varint of a length, and the name under which the bytes are stored {@linkplain OutOfLineValues out of line} |
///
/// The format is 02 if a field is of kind 7. A row may end with its {@linkplain RowVersions
/// version}.
///
/// A column without a field is NULL or has its missing value, the value for rows that predate the
/// column. Fields of unknown columns can be skipped. Fields of columns newer than this version of
/// the table are preserved when a row is rewritten. A column can therefore be added and dropped
/// without touching rows.
///
/// Thread-safe.
public final class RowCodec {
  public static final int FORMAT = 1;
  static final int FORMAT_WITH_OUT_OF_LINE_VALUES = 2;

  static final int BYTES = 5;

  /// Only in a {@link RowPatch}: removes the column's field.
  static final int NONE = 6;

  static final int OUT_OF_LINE = 7;

  private static final int NULL = 0;
  private static final int INTEGER = 1;
  private static final int DOUBLE = 2;
  private static final int FALSE = 3;
  private static final int TRUE = 4;

  private final TableDescriptor table;
  private final List<ColumnDescriptor> columns;
  private final SqlType[] types;
  private final @Nullable Object[] missing;
  // by column id; -1 where there is none
  private final int[] ordinals;
  // ordinals by ascending id
  private final int[] byId;
  private final int nextColumn;

  /// @param missing for each column, its value in rows stored before it was added
  public RowCodec(TableDescriptor table, @Nullable Object[] missing) {
    this.table = table;
    this.columns = table.columns();
    this.missing = missing.clone();
    this.nextColumn = table.nextColumn();
    this.types = columns.stream().map(ColumnDescriptor::sqlType).toArray(SqlType[]::new);
    this.ordinals = new int[nextColumn];
    Arrays.fill(ordinals, -1);
    for (int i = 0; i < columns.size(); i++) {
      // System columns have negative ids, and are never stored.
      if (columns.get(i).id() >= 0) {
        ordinals[columns.get(i).id()] = i;
      }
    }
    this.byId = Arrays.stream(ordinals).filter(ordinal -> ordinal >= 0).toArray();
  }

  /// Returns the value of a row or entry.
  ///
  /// @param row all columns of the table
  /// @param stored which of them are stored
  /// @param before the value being replaced; null if there is none
  byte[] encode(@Nullable Object[] row, boolean[] stored, byte @Nullable [] before, int version) {
    ByteSink out = new ByteSink();
    out.octet(FORMAT);
    int last = 0;
    for (int ordinal : byId) {
      if (stored[ordinal]) {
        last = field(ordinal, row[ordinal], last, out);
      }
    }
    RowVersions.append(version, before == null ? last : keepNewer(before, last, out), out);
    return out.toBytes();
  }

  /// Returns the {@link RowPatch} that sets columns.
  ///
  /// @param values by ordinal
  public byte[] patch(Map<Integer, @Nullable Object> values, int version) {
    ByteSink out = new ByteSink();
    out.octet(FORMAT);
    int last = 0;
    for (int ordinal : byId) {
      if (values.containsKey(ordinal)) {
        int id = columns.get(ordinal).id();
        if (field(ordinal, values.get(ordinal), last, out) != id) {
          out.unsigned((long) (id - last) << 3 | NONE);
        }
        last = id;
      }
    }
    RowVersions.append(version, last, out);
    return out.toBytes();
  }

  /// @return the id of the last field that was written
  private int field(int ordinal, @Nullable Object value, int last, ByteSink out) {
    if (value == null && missing[ordinal] == null) {
      return last;
    }
    int id = columns.get(ordinal).id();
    field((long) (id - last) << 3, types[ordinal], value, table, out);
    return id;
  }

  /// @param delta the field's header without its kind
  /// @param table the table whose row size limit applies; null for none
  static void field(
      long delta,
      SqlType type,
      @Nullable Object value,
      @Nullable TableDescriptor table,
      ByteSink out) {
    switch (value) {
      case null -> out.unsigned(delta | NULL);
      case Integer number -> {
        out.unsigned(delta | INTEGER);
        out.signed(number);
      }
      case Long number -> {
        out.unsigned(delta | INTEGER);
        out.signed(number);
      }
      case Double number -> {
        out.unsigned(delta | DOUBLE);
        out.fixed64(Double.doubleToRawLongBits(number));
      }
      case Boolean truth -> out.unsigned(delta | (truth ? TRUE : FALSE));
      default -> {
        out.unsigned(delta | BYTES);
        ByteSink bytes = new ByteSink();
        ValueCodec.write(type, value, bytes);
        if (table != null && !table.temporary()) {
          // Check the size before the value is copied again.
          OutOfLineValues.requireRow(table, (long) out.length() + bytes.length());
        }
        out.unsigned(bytes.length());
        out.append(bytes);
      }
    }
  }

  public ComputedPatch.Input input(int ordinal) {
    return new ComputedPatch.Input(columns.get(ordinal).id(), types[ordinal], missing[ordinal]);
  }

  /// @return the id of the last field that was written
  private long keepNewer(byte[] before, int last, ByteSink out) {
    long written = last;
    for (StoredFields field = new StoredFields(before);
        field.id() != StoredFields.END;
        field.next()) {
      if (field.id() >= nextColumn && field.id() != RowVersions.FIELD) {
        if (field.kind() == OUT_OF_LINE) {
          // The out-of-line value's name depends on the row's key, which may have changed.
          throw SchemaConflicts.changedMeanwhile();
        }
        written = field.copyTo(out, written);
      }
    }
    return written;
  }

  /// Returns the ordinal of a column; -1 if this version of the table has none of that id.
  int ordinal(int id) {
    return id < nextColumn ? ordinals[id] : -1;
  }

  /// Reads and validates the format byte of a value.
  static ByteSource opened(ByteSource in) {
    int format = in.octet();
    if (format != FORMAT && format != FORMAT_WITH_OUT_OF_LINE_VALUES) {
      throw ValueCodec.corrupted("row");
    }
    return in;
  }

  /// Decodes columns into one row of vectors.
  ///
  /// @param slots the index in `out` for each column ordinal; -1 for unwanted and out-of-line
  ///   columns
  /// @param stored which columns the value has; others are not touched
  /// @param row the target row in the vectors
  void decode(ByteSource value, int[] slots, boolean[] stored, VectorBuilder[] out, int row) {
    ByteSource in = opened(value);
    int id = 0;
    // A bitmap of the slots that had a field. Most tables need only the first word.
    long seen = 0;
    BitSet seenBeyond = null;
    while (in.remaining() > 0) {
      long head = in.unsigned();
      id += (int) (head >>> 3);
      int kind = (int) head & 7;
      int ordinal = ordinal(id);
      int slot = ordinal < 0 ? -1 : slots[ordinal];
      if (slot < 0) {
        skip(kind, in);
        continue;
      }
      if (kind == INTEGER && out[slot].holdsIntegers()) {
        out[slot].setInteger(row, in.signed());
      } else {
        out[slot].set(row, value(kind, types[ordinal], in));
      }
      if (slot < Long.SIZE) {
        seen |= 1L << slot;
      } else {
        seenBeyond = seenBeyond == null ? new BitSet(out.length) : seenBeyond;
        seenBeyond.set(slot);
      }
    }
    absent(slots, stored, out, row, seen, seenBeyond);
  }

  /// Fills in the columns that have no field.
  private void absent(
      int[] slots,
      boolean[] stored,
      VectorBuilder[] out,
      int row,
      long seen,
      @Nullable BitSet seenBeyond) {
    for (int ordinal = 0; ordinal < slots.length; ordinal++) {
      int slot = slots[ordinal];
      if (slot < 0 || !stored[ordinal]) {
        continue;
      }
      boolean found =
          slot < Long.SIZE ? (seen >>> slot & 1) != 0 : seenBeyond != null && seenBeyond.get(slot);
      if (!found) {
        out[slot].set(row, missing[ordinal]);
      }
    }
  }

  static @Nullable Object value(StoredFields field, SqlType type) {
    return field.kind() == INTEGER
        ? ValueCodec.readAny(type, field.payload())
        : value(field.kind(), type, field.payload());
  }

  /// Reads the payload of a field that must hold a value of a type.
  static Object nonNull(int kind, SqlType type, ByteSource in) {
    Object value =
        switch (type.physicalType()) {
          case INT -> kind == INTEGER ? Integer.valueOf((int) in.signed()) : null;
          case LONG -> kind == INTEGER ? Long.valueOf(in.signed()) : null;
          case DOUBLE -> kind == DOUBLE ? value(kind, type, in) : null;
          case BOOLEAN -> kind == FALSE || kind == TRUE ? value(kind, type, in) : null;
          case OBJECT -> kind == BYTES ? value(kind, type, in) : null;
        };
    if (value == null) {
      throw ValueCodec.corrupted("row");
    }
    return value;
  }

  private static @Nullable Object value(int kind, SqlType type, ByteSource in) {
    return switch (kind) {
      case NULL -> null;
      case DOUBLE -> Double.longBitsToDouble(in.fixed64());
      case FALSE -> false;
      case TRUE -> true;
      case BYTES -> ValueCodec.read(type, in.slice((int) in.unsigned()));
      default -> throw ValueCodec.corrupted("row");
    };
  }

  static void skip(int kind, ByteSource in) {
    switch (kind) {
      case NULL, FALSE, TRUE -> {
        // Nothing follows.
      }
      case INTEGER -> in.unsigned();
      case DOUBLE -> in.skip(Double.BYTES);
      case BYTES -> in.skip((int) in.unsigned());
      case OUT_OF_LINE -> {
        in.unsigned();
        in.skip(OutOfLineValues.NAME_BYTES);
      }
      default -> throw ValueCodec.corrupted("row");
    }
  }
}
