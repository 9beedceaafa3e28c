package io.halcyon.sql.encoding;

import io.halcyon.core.key.IntervalKey;
import io.halcyon.core.key.KeyCodecException;
import io.halcyon.core.key.KeyDecoder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Interval;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A stored key of a table, decoded for display.
///
/// @param index null if the key is of an out-of-line value or a dropped index
/// @param columns as `id=7`; none if the key is the bound of a range
public record DecodedKey(
    TableDescriptor table, @Nullable IndexDescriptor index, List<String> columns) {
  private static final int VALUE_CHARS_MAX = 100;

  /// Returns the storage id in a key; 0 if it is not a SQL key.
  public static int storageOf(byte[] key) {
    return key.length >= StoredKey.SQL_PREFIX_BYTES && key[0] == StoredKey.SQL
        ? ByteBuffer.wrap(key).getInt(1)
        : 0;
  }

  /// Returns null unless the key belongs to a table of the catalog.
  public static @Nullable DecodedKey of(CatalogSnapshot catalog, byte[] key) {
    int storage = storageOf(key);
    if (storage == 0) {
      return null;
    }
    int number = Short.toUnsignedInt(ByteBuffer.wrap(key).getShort(1 + Integer.BYTES));
    for (Descriptor candidate : catalog.withPart(storage)) {
      if (candidate instanceof TableDescriptor table) {
        IndexDescriptor index = table.indexNumbered(number);
        if (storage
            == (index == null || index.storage() == 0 ? table.storage() : index.storage())) {
          return new DecodedKey(
              table,
              index,
              index == null || index.inverted() || index.excludes()
                  ? List.of()
                  : columns(table, index, key));
        }
      }
    }
    return null;
  }

  private static List<String> columns(TableDescriptor table, IndexDescriptor index, byte[] key) {
    List<String> columns = new ArrayList<>();
    KeyDecoder decoder = new KeyDecoder(key);
    var _ = decoder.tablePrefix(index.number());
    for (IndexDescriptor.Part part : index.parts()) {
      SqlType type = part.typeIn(table);
      Object value;
      try {
        value = decoder.next(KeyColumns.keyType(type), part.order());
      } catch (KeyCodecException _) {
        // The bound of a range may end anywhere.
        return List.of();
      }
      String name =
          part.column() == 0
              ? part.expression()
              : QuotedName.of(table.columnById(part.column()).name());
      columns.add(name + "=" + (value == null ? "NULL" : literal(type, value)));
    }
    // A range bound has no trailer, or one extra byte after it. It does not identify the changed
    // row.
    int rest = key.length - decoder.position() - StoredKey.SQL_TRAILER_BYTES;
    return rest == 0 || (rest > 1 && !index.primary()) ? List.copyOf(columns) : List.of();
  }

  /// Returns `?` for a value that cannot be recovered from its sort key.
  private static String literal(SqlType type, Object decoded) {
    if (type.isArray() || (decoded instanceof byte[] && !KeyColumns.exact(type))) {
      return "?";
    }
    if (decoded instanceof Boolean) {
      return decoded.toString();
    }
    Object value =
        decoded instanceof IntervalKey(int months, int days, long micros)
            ? new Interval(months, days, micros)
            : KeyColumns.fromKey(decoded);
    String text;
    try {
      text = TextFormats.write(type, value, SessionContext.FOR_TEXTS);
    } catch (RuntimeException _) {
      // A bound need not be a value of the type, and an enum's label may be newer than the catalog.
      return "?";
    }
    if (text.codePointCount(0, text.length()) > VALUE_CHARS_MAX) {
      text = text.substring(0, text.offsetByCodePoints(0, VALUE_CHARS_MAX)) + "...";
    }
    return !(value instanceof String) && text.matches("-?[0-9.]+") ? text : QuotedLiteral.of(text);
  }
}
