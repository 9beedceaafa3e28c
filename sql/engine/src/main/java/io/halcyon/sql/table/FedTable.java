package io.halcyon.sql.table;

import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.ValuesApart;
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

/// One version of a table as change feeds tell its rows: stored rows become JSON, as `row_to_json`
/// has it. Thread-safe.
public final class FedTable {
  // The key of a table that has no primary key.
  private static final String HIDDEN_KEY = "_rowid";

  private final String name;
  private final EntryLayout rows;
  private final List<ColumnDescriptor> columns;
  private final List<Integer> key;
  private final List<Integer> seen;
  private final int[] slots;

  /// @param name as it is told
  public FedTable(TableLayout layout, String name) {
    this.name = name;
    this.rows = layout.rows();
    this.columns = layout.table().columns();
    this.key = rows.parts().stream().map(EntryLayout.KeyPart::ordinal).toList();
    this.seen =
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

  /// Returns how the stored keys of all rows begin, and no other keys.
  public byte[] prefix() {
    return rows.prefix().toBytes();
  }

  /// A row's primary key, and all of it.
  public record Texts(String key, String row) {}

  /// Returns how many bytes a stored row has apart.
  public static long bytesApart(byte[] value) {
    return ValuesApart.pointers(value).stream().mapToLong(ValuesApart.Pointer::length).sum();
  }

  /// Returns a stored row as JSON.
  ///
  /// @param all whether more than its key is of interest
  /// @param reader returns what was under keys when the row was so
  /// @throws io.halcyon.sql.error.SqlError if it is damaged
  public Texts read(
      byte[] storedKey,
      byte[] value,
      boolean all,
      Function<List<byte[]>, List<byte @Nullable []>> reader) {
    VectorBuilder[] cells = new VectorBuilder[columns.size()];
    for (int i = 0; i < cells.length; i++) {
      cells[i] = new VectorBuilder(columns.get(i).sqlType().carrier(), 1);
    }
    rows.read(
        storedKey,
        value,
        slots,
        cells,
        0,
        (ordinal, where) ->
            all || key.contains(ordinal) ? rows.apart().read(ordinal, where, reader) : null);
    @Nullable Object[] values = new @Nullable Object[cells.length];
    Arrays.setAll(values, ordinal -> cells[ordinal].build(1).get(0));
    return new Texts(json(key, values), json(seen, values));
  }

  private String json(List<Integer> ordinals, @Nullable Object[] values) {
    StringBuilder json = new StringBuilder("{");
    for (int ordinal : ordinals) {
      SqlType type = columns.get(ordinal).sqlType();
      name(json, columns.get(ordinal));
      JsonBuild.append(json, type, values[ordinal], SessionContext.FOR_TEXTS);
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
