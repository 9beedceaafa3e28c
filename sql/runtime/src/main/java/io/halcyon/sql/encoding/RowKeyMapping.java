package io.halcyon.sql.encoding;

import io.halcyon.core.key.KeyCodecException;
import io.halcyon.core.key.KeyDecoder;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.KeyType;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.TypeCodec;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Derives a row's key from its entry in a secondary index, at a shard, which has no catalog.
///
/// Layout, in varints: `table | count of shard key columns | count | columns of the entry's key |
/// count | columns of the primary key`. A column is `type | order`. One of the primary key is
/// followed by its source: its position in the entry's key, or the negated id of its field in the
/// entry's value. A last byte, 1, follows if the rows have key blocks. Thread-safe.
public final class RowKeyMapping {
  private static final int COLUMNS_MAX = 4_096;

  /// The position is the stored code.
  private static final List<KeyOrder> ORDERS =
      List.of(
          KeyOrder.ASC_NULLS_LAST,
          KeyOrder.ASC_NULLS_FIRST,
          KeyOrder.DESC_NULLS_FIRST,
          KeyOrder.DESC_NULLS_LAST);

  private record Column(SqlType type, KeyType keyType, KeyOrder order) {}

  private final int table;
  private final int shardKeyColumns;
  private final List<Column> entryColumns = new ArrayList<>();
  private final List<Column> rowColumns = new ArrayList<>();
  private final long[] sources;
  private final boolean hasBlocks;

  /// @throws SqlError if the bytes are not a valid mapping
  public RowKeyMapping(byte[] encoded) {
    ByteSource in = new ByteSource(encoded);
    table = (int) in.signed();
    shardKeyColumns = below(COLUMNS_MAX, in);
    for (int i = below(COLUMNS_MAX, in); i > 0; i--) {
      entryColumns.add(column(in));
    }
    sources = new long[below(COLUMNS_MAX, in)];
    for (int i = 0; i < sources.length; i++) {
      Column column = column(in);
      rowColumns.add(column);
      long source = in.signed();
      if (source >= entryColumns.size()
          || (source >= 0 && !entryColumns.get((int) source).keyType().equals(column.keyType()))) {
        throw malformed();
      }
      sources[i] = source;
    }
    hasBlocks = in.remaining() > 0 && in.octet() == 1;
  }

  /// Returns the mapping from the entries of an ordered secondary index to the table's rows.
  public static byte[] encode(EntryLayout index, EntryLayout rows) {
    ByteSink out = new ByteSink();
    out.signed(rows.storage());
    out.unsigned(rows.index().partCount());
    // Entries of a unique index have the rest of the primary key in their values.
    List<KeyPart> inKey = index.index().unique() ? index.parts() : index.keyParts();
    out.unsigned(inKey.size());
    inKey.forEach(part -> write(part, out));

    out.unsigned(rows.parts().size());
    for (KeyPart part : rows.parts()) {
      write(part, out);
      int position = Lists.map(inKey, part::encodesLike).indexOf(true);
      out.signed(position >= 0 ? position : -rows.table().columns().get(part.ordinal()).id());
    }
    if (rows.blocks() != BlockLayout.NONE) {
      out.octet(1);
    }
    return out.toBytes();
  }

  /// An enum is stored as its sort position, a `float8`.
  private static void write(KeyPart part, ByteSink out) {
    SqlType type = part.type();
    SqlType element = type.isArray() ? Types.elementOf(type) : type;
    SqlType stored = element.kind() == SqlType.Kind.ENUM ? Types.FLOAT8 : element;
    TypeCodec.write(type.isArray() ? Objects.requireNonNull(Types.arrayOf(stored)) : stored, out);
    out.unsigned(ORDERS.indexOf(part.order()));
  }

  private static Column column(ByteSource in) {
    SqlType type = TypeCodec.read(in);
    return new Column(type, KeyColumns.keyType(type), ORDERS.get(below(ORDERS.size(), in)));
  }

  private static int below(int bound, ByteSource in) {
    long number = in.unsigned();
    if (number < 0 || number >= bound) {
      throw malformed();
    }
    return (int) number;
  }

  private static SqlError malformed() {
    return ValueCodec.corrupted("row key mapping");
  }

  /// Returns the key of an entry's row.
  ///
  /// @throws SqlError or {@link KeyCodecException} if the entry does not fit the mapping
  public byte[] rowKey(byte[] entryKey, byte[] entryValue) {
    int start = StoredKey.SQL_PREFIX_BYTES;
    KeyDecoder decoder = new KeyDecoder(entryKey, start, entryKey.length - start);
    List<@Nullable Object> decoded = new ArrayList<>(entryColumns.size());
    entryColumns.forEach(column -> decoded.add(decoder.next(column.keyType(), column.order())));
    KeyEncoder key = new KeyEncoder().tablePrefix(table, IndexDescriptor.PRIMARY);
    int shardKeyBytes = 0;
    for (int i = 0; i < sources.length; i++) {
      Column column = rowColumns.get(i);
      Object value =
          sources[i] >= 0
              ? decoded.get((int) sources[i])
              : KeyColumns.toKey(column.type(), field(entryValue, -sources[i], column.type()));
      key.append(column.keyType(), value, column.order());
      if (i < shardKeyColumns) {
        shardKeyBytes = key.length() - start - (hasBlocks ? 1 : 0);
      }
    }
    return key.distributedBy(0, shardKeyBytes).toBytes();
  }

  private static Object field(byte[] value, long id, SqlType type) {
    for (StoredFields field = new StoredFields(value);
        field.id() != StoredFields.END;
        field.next()) {
      if (field.id() == id) {
        return RowCodec.nonNull(field.kind(), type, field.payload());
      }
    }
    throw ValueCodec.corrupted("index entry");
  }
}
