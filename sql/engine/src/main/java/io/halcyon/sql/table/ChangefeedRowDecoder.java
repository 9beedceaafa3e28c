package io.halcyon.sql.table;

import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableReplication;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.OutOfLineValues;
import io.halcyon.sql.kernel.JsonBuild;
import io.halcyon.sql.text.scalar.JsonText;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeNames;
import io.halcyon.sql.value.VectorBuilder;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Decodes the stored rows of one table version into JSON for change feeds, in the format of
/// `row_to_json`. Thread-safe.
public final class ChangefeedRowDecoder {
  // The JSON name of the hidden key of a table without a primary key.
  private static final String HIDDEN_KEY = "_rowid";

  private final String name;
  private final SessionContext context;
  private final EntryLayout rows;
  private final List<ColumnDescriptor> columns;
  private final List<Integer> key;
  private final List<Integer> visibleColumns;
  private final int[] slots;

  /// @param name the table name that the feed reports
  /// @param context converts values to text
  public ChangefeedRowDecoder(TableLayout layout, String name, SessionContext context) {
    this.name = name;
    this.context = context;
    this.rows = layout.rows();
    this.columns = layout.table().columns();
    this.key = rows.parts().stream().map(EntryLayout.KeyPart::ordinal).toList();
    this.visibleColumns =
        IntStream.range(0, columns.size())
            .filter(ordinal -> !columns.get(ordinal).hidden())
            .boxed()
            .toList();
    this.slots = new int[columns.size()];
    Arrays.setAll(slots, ordinal -> ordinal);
  }

  public String name() {
    return name;
  }

  public TableDescriptor table() {
    return rows.table();
  }

  /// Returns the key prefix of the table's rows. No other key has this prefix.
  public byte[] prefix() {
    return rows.prefix().toBytes();
  }

  /// Returns whether the table's storage began as a copy of the rows of an earlier version.
  public boolean isRebuildOf(ChangefeedRowDecoder earlier) {
    TableReplication.Rebuild rebuild = table().replication().rebuild();
    return rebuild != null && rebuild.from() == earlier.table().storage();
  }

  /// Returns whether it is such a copy, and the transaction that made it has written no row.
  public boolean hasOnlyRowsOf(ChangefeedRowDecoder earlier) {
    TableReplication.Rebuild rebuild = table().replication().rebuild();
    return rebuild != null && rebuild.alone() && isRebuildOf(earlier);
  }

  /// Returns whether a rebuilt row has the same JSON as before, and the same key after the prefix.
  public boolean isComparableTo(ChangefeedRowDecoder earlier) {
    return !earlier.rows.hasOutdatedKeys()
        && table().keyBlocks().equals(earlier.table().keyBlocks())
        && columns().equals(earlier.columns());
  }

  /// The JSON of a row's primary key and of the whole row.
  public record RowJson(String key, String row) {}

  /// Returns the total size of a stored row's out-of-line values.
  public static long outOfLineBytes(byte[] value) {
    return OutOfLineValues.pointers(value).stream()
        .mapToLong(OutOfLineValues.Pointer::length)
        .sum();
  }

  /// Returns a stored row as JSON.
  ///
  /// @param wholeRow whether the caller needs the whole row rather than only its key
  /// @param reader returns the values of keys as of this version of the row
  /// @throws io.halcyon.sql.error.SqlError if the row is corrupt
  public RowJson read(
      byte[] storedKey,
      byte[] value,
      boolean wholeRow,
      Function<List<byte[]>, List<byte @Nullable []>> reader) {
    VectorBuilder[] cells = new VectorBuilder[columns.size()];
    for (int i = 0; i < cells.length; i++) {
      cells[i] = new VectorBuilder(columns.get(i).sqlType().physicalType(), 1);
    }
    rows.read(
        storedKey,
        value,
        slots,
        cells,
        0,
        (ordinal, where) ->
            wholeRow || key.contains(ordinal)
                ? rows.outOfLine().read(ordinal, where, reader)
                : null);
    @Nullable Object[] values = new @Nullable Object[cells.length];
    Arrays.setAll(values, ordinal -> cells[ordinal].build(1).get(0));
    return new RowJson(json(key, values), json(visibleColumns, values));
  }

  private String json(List<Integer> ordinals, @Nullable Object[] values) {
    StringBuilder json = new StringBuilder("{");
    for (int ordinal : ordinals) {
      SqlType type = columns.get(ordinal).sqlType();
      name(json, columns.get(ordinal));
      JsonBuild.append(json, type, values[ordinal], context);
    }
    return json.append('}').toString();
  }

  private static void name(StringBuilder json, ColumnDescriptor column) {
    if (json.length() > 1) {
      json.append(',');
    }
    JsonText.quote(json, column.hidden() ? HIDDEN_KEY : column.name());
    json.append(':');
  }

  /// Returns the names and types of the columns as JSON.
  public String columns() {
    StringBuilder json = new StringBuilder("{");
    for (ColumnDescriptor column : columns) {
      if (!column.hidden()) {
        name(json, column);
        JsonText.quote(json, TypeNames.display(column.sqlType(), column.modifier()));
      }
    }
    return json.append('}').toString();
  }
}
