package io.halcyon.sql.encoding;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.KeyCodecException;
import io.halcyon.core.key.KeyDecoder;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.KeyType;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.VectorIndexOptions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The storage layout of one index's entries; for the primary index, of the rows.
///
/// Key: `table | index | parts | primary key | trailer`. The primary key is omitted if the index is
/// unique and no part is NULL (or NULLs are not distinct). So two rows have the same key exactly if
/// they violate uniqueness. Value: the entry's columns that cannot be recovered exactly from the
/// key, encoded by {@link RowCodec}.
///
/// The only part of an inverted index is a term, and its entries only point to their rows. Entries
/// of a vector index also contain the vector.
///
/// Thread-safe.
public final class EntryLayout {
  /// The value of an inverted index's entries.
  public static final byte[] NO_VALUE = {};

  private static final KeyPart TERM =
      new KeyPart(-1, 0, Types.INT8, KeyType.Scalar.INT8, KeyOrder.ASC_NULLS_LAST, true);

  /// A column or expression in a key.
  ///
  /// @param ordinal the column's ordinal; -1 for an expression
  /// @param expression its position among the index's expressions; -1 for a column
  public record KeyPart(
      int ordinal, int expression, SqlType type, KeyType keyType, KeyOrder order, boolean exact) {

    /// Returns whether it is the same column as another part, in the same collation.
    boolean encodesLike(KeyPart other) {
      return ordinal == other.ordinal && type.collatesLike(other.type);
    }
  }

  private final TableDescriptor table;
  private final IndexDescriptor index;
  private final RowCodec codec;
  private final OutOfLineValues outOfLine;
  private final List<KeyPart> parts;
  private final List<KeyPart> lossyParts;
  private final List<KeyPart> suffix;
  private final List<KeyPart> keyParts;
  private final List<KeyPart> order;
  private final BlockLayout blocks;
  private final boolean[] stored;
  private final boolean[] held;

  public EntryLayout(TableDescriptor table, IndexDescriptor index, RowCodec codec) {
    this.table = table;
    this.index = index;
    this.codec = codec;
    this.outOfLine = new OutOfLineValues(table, codec);
    this.parts = index.inverted() ? List.of(TERM) : parts(table, index);
    this.lossyParts = Lists.filter(parts, part -> LossyKeys.isLossy(part.type()));
    this.suffix = index.primary() ? List.of() : suffix(table, parts, index.repeatedColumns());
    this.keyParts = Stream.concat(parts.stream(), suffix.stream()).toList();
    this.order = Stream.concat(parts.stream(), suffix(table, parts, 0).stream()).toList();
    this.blocks = blocks(table, index, parts.getFirst());
    this.stored = new boolean[table.columns().size()];
    this.held = new boolean[stored.length];
    hold();
  }

  private static List<KeyPart> parts(TableDescriptor table, IndexDescriptor index) {
    List<KeyPart> parts = new ArrayList<>();
    int expressions = 0;
    for (IndexDescriptor.Part part : index.parts()) {
      boolean expression = part.expression() != null;
      int ordinal = expression ? -1 : table.ordinal(part.column());
      SqlType type = part.typeIn(table);
      parts.add(
          new KeyPart(
              ordinal,
              expression ? expressions++ : -1,
              type,
              KeyColumns.keyType(type),
              part.order(),
              KeyColumns.exact(type)));
    }
    return List.copyOf(parts);
  }

  /// Returns the primary key's columns that are not among the parts, and always its first
  /// `repeated` columns.
  private static List<KeyPart> suffix(TableDescriptor table, List<KeyPart> parts, int repeated) {
    List<KeyPart> suffix = new ArrayList<>();
    for (KeyPart primary : parts(table, table.primary())) {
      if (suffix.size() < repeated || parts.stream().noneMatch(primary::encodesLike)) {
        suffix.add(primary);
      }
    }
    return List.copyOf(suffix);
  }

  private static BlockLayout blocks(TableDescriptor table, IndexDescriptor index, KeyPart first) {
    if (!table.hasKeyBlocks(index)) {
      return BlockLayout.NONE;
    }
    if (index.partFrom() > 0) {
      return BlockLayout.TRAILING;
    }
    return first.keyType() == KeyType.Scalar.INT8 ? BlockLayout.INT8 : BlockLayout.INT4;
  }

  private void hold() {
    if (index.primary()) {
      for (int i = 0; i < stored.length; i++) {
        held[i] = true;
        stored[i] = true;
      }
    }
    for (KeyPart part : parts) {
      if (part.ordinal() >= 0) {
        held[part.ordinal()] = true;
        stored[part.ordinal()] = !part.exact();
      }
    }
    for (KeyPart part : suffix) {
      held[part.ordinal()] = true;
      stored[part.ordinal()] = index.unique() || !part.exact();
    }
    // A column may occur in several collations, of which only some are exact.
    for (KeyPart part : keyParts) {
      if (part.ordinal() >= 0 && !part.exact()) {
        stored[part.ordinal()] = true;
      }
    }
    VectorIndexOptions vector = index.vector();
    for (int column : vector == null ? index.include() : vector.columns()) {
      int ordinal = table.ordinal(column);
      if (!held[ordinal]) {
        held[ordinal] = true;
        stored[ordinal] = true;
      }
    }
  }

  public IndexDescriptor index() {
    return index;
  }

  public TableDescriptor table() {
    return table;
  }

  public BlockLayout blocks() {
    return blocks;
  }

  public OutOfLineValues outOfLine() {
    return outOfLine;
  }

  public List<KeyPart> parts() {
    return parts;
  }

  /// Returns the {@link #parts} whose keys may {@linkplain LossyKeys merge unequal values}.
  public List<KeyPart> lossyParts() {
    return lossyParts;
  }

  /// Returns the sort order of entries: the parts, then the rest of the primary key. A unique index
  /// omits that rest only where no other entry has the same parts, except for the displaced entries
  /// of a deferrable index.
  public List<KeyPart> order() {
    return index.deferrable() ? parts : order;
  }

  /// Returns whether a different ICU version produced the stored keys, so that they cannot be
  /// recomputed.
  public boolean hasOutdatedKeys() {
    return Lists.any(parts, part -> part.type().hasOutdatedKeys());
  }

  /// Returns whether entries contain the table column with this ordinal.
  public boolean holds(int ordinal) {
    return held[ordinal];
  }

  /// Returns all columns of a key that includes the primary key.
  public List<KeyPart> keyParts() {
    return keyParts;
  }

  /// Returns the storage id of the entries.
  public int storage() {
    return index.storage() == 0 ? table.storage() : index.storage();
  }

  /// Returns the common prefix of all keys.
  public KeyEncoder prefix() {
    return new KeyEncoder().tablePrefix(storage(), index.number());
  }

  /// Returns the range of all keys.
  public KeyRange all() {
    return KeyRange.of(prefix().toBytes()).in(blocks);
  }

  /// Returns the key of a row's entry.
  ///
  /// @param row all columns of the table
  /// @param expressions values of the index's expressions for the row
  public byte[] key(@Nullable Object[] row, @Nullable Object[] expressions) {
    return key(row, expressions, index.unique());
  }

  /// The two keys that a row's entry can have. They are equal if the entry cannot conflict with
  /// another.
  public record Places(byte[] shared, byte[] own) {}

  /// Returns the possible keys of a row's entry in a deferrable index, which has no expressions.
  public Places places(@Nullable Object[] row) {
    return new Places(key(row, row, true), key(row, row, false));
  }

  private byte[] key(@Nullable Object[] row, @Nullable Object[] expressions, boolean shared) {
    KeyEncoder key = prefix();
    int partStart = 0;
    int partEnd = 0;
    boolean anyNull = false;
    try {
      int start = key.length();
      for (int i = 0; i < keyParts.size(); i++) {
        if (i == parts.size() && shared && (!anyNull || index.nullsNotDistinct())) {
          break;
        }
        KeyPart part = keyParts.get(i);
        if (i == index.partFrom()) {
          partStart = key.length() - start;
        }
        Object value = part.ordinal() >= 0 ? row[part.ordinal()] : expressions[part.expression()];
        anyNull |= value == null;
        append(key, part, value);
        if (i == index.partFrom() + index.partCount() - 1) {
          partEnd = key.length() - start;
        }
      }
      return key.distributedBy(partStart, blocks.partBytes(partEnd - partStart)).toBytes();
    } catch (KeyCodecException e) {
      throw tooLarge(e);
    }
  }

  public static void append(KeyEncoder key, KeyPart part, @Nullable Object value) {
    key.append(
        part.keyType(), value == null ? null : KeyColumns.toKey(part.type(), value), part.order());
  }

  /// Returns the error for an entry whose row does not exist.
  public SqlError entryWithoutRow() {
    return new SqlError(
        SqlState.DATA_CORRUPTED, "index \"%s\" has an entry without a row".formatted(index.name()));
  }

  private SqlError tooLarge(KeyCodecException cause) {
    return switch (cause.reason()) {
      case UNSUPPORTED_TYPE -> SqlError.unsupported(cause.getMessage() + " of an index");
      case TOO_LONG, OUT_OF_RANGE, MALFORMED ->
          new SqlError(
                  SqlState.PROGRAM_LIMIT_EXCEEDED,
                  "index row of index \"%s\" is too large".formatted(index.name()))
              .withDetail(String.valueOf(cause.getMessage()));
    };
  }

  /// Returns the value of a row's entry. For the primary index this is the row before any value is
  /// moved {@linkplain #outOfLine out of line}.
  ///
  /// @param before the value that it replaces; null if there is none
  /// @throws SqlError 54000 if it is too large
  public byte[] value(@Nullable Object[] row, byte @Nullable [] before) {
    return value(row, before, RowVersions.NONE);
  }

  /// Returns the value of a row's entry, including the row version in the primary index.
  public byte[] value(@Nullable Object[] row, byte @Nullable [] before, int version) {
    byte[] value =
        index.inverted() && index.vector() == null
            ? NO_VALUE
            : codec.encode(row, stored, before, index.primary() ? version : RowVersions.NONE);
    if (value.length > StoredKey.VALUE_BYTES_MAX && !index.primary() && !table.temporary()) {
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "index row size %d exceeds maximum %d for index \"%s\""
              .formatted(value.length, StoredKey.VALUE_BYTES_MAX, index.name()));
    }
    return value;
  }

  /// Returns whether the entries' values may contain a composite value, at any depth.
  public boolean storesComposites() {
    return !(index.inverted() && index.vector() == null)
        && IntStream.range(0, stored.length)
            .filter(ordinal -> stored[ordinal])
            .mapToObj(ordinal -> table.columns().get(ordinal).sqlType())
            .anyMatch(type -> Lists.any(type.withMembers(), SqlType::isComposite));
  }

  /// Returns the value of a secondary entry as it would be written now: without dropped attributes.
  public byte[] reencoded(byte[] value) {
    int[] slots = new int[stored.length];
    Arrays.setAll(slots, ordinal -> stored[ordinal] ? ordinal : -1);
    VectorBuilder[] columns =
        table.columns().stream()
            .map(column -> new VectorBuilder(column.sqlType().physicalType(), 1))
            .toArray(VectorBuilder[]::new);
    codec.decode(new ByteSource(value), slots, stored, columns, 0);
    @Nullable Object[] row = new @Nullable Object[stored.length];
    Arrays.setAll(row, ordinal -> stored[ordinal] ? columns[ordinal].build(1).get(0) : null);
    return value(row, null);
  }

  public RowCodec codec() {
    return codec;
  }

  /// Reads columns of an entry into one row of vectors.
  ///
  /// @param slots for each table ordinal, the target index in `out`; -1 to skip the column. Only
  ///   columns that entries contain may be requested
  /// @param outOfLineReader fetches the out-of-line value of the column with a given ordinal
  public void read(
      byte[] key,
      byte[] value,
      int[] slots,
      VectorBuilder[] out,
      int row,
      BiFunction<Integer, OutOfLineValues.Pointer, @Nullable Object> outOfLineReader) {
    int[] inlineSlots = slots;
    if (OutOfLineValues.hasOutOfLineValues(value)) {
      inlineSlots = slots.clone();
      for (Map.Entry<Integer, OutOfLineValues.Pointer> column :
          outOfLine.pointersOfColumns(value, slots).entrySet()) {
        int ordinal = column.getKey();
        inlineSlots[ordinal] = -1;
        out[slots[ordinal]].set(row, outOfLineReader.apply(ordinal, column.getValue()));
      }
    }
    read(key, key.length, new ByteSource(value), inlineSlots, out, row);
  }

  /// Reads columns of an entry whose key is at the beginning of a buffer.
  public void read(
      byte[] key, int keyLength, ByteSource value, int[] slots, VectorBuilder[] out, int row) {
    try {
      codec.decode(value, slots, stored, out, row);
      readKey(key, keyLength, slots, out, row);
    } catch (KeyCodecException e) {
      throw new SqlError(
          SqlState.DATA_CORRUPTED,
          "a key of index \"%s\" is damaged: %s".formatted(index.name(), e.getMessage()));
    }
  }

  private void readKey(byte[] key, int keyLength, int[] slots, VectorBuilder[] out, int row) {
    int last = lastWanted(parts, slots);
    int lastOfSuffix = index.unique() ? -1 : lastWanted(suffix, slots);
    if (last < 0 && lastOfSuffix < 0) {
      return;
    }
    KeyDecoder decoder = new KeyDecoder(key, 0, keyLength);
    decoder.tablePrefix(index.number());
    read(decoder, parts, lastOfSuffix >= 0 ? parts.size() - 1 : last, slots, out, row);
    read(decoder, suffix, lastOfSuffix, slots, out, row);
  }

  private void read(
      KeyDecoder decoder,
      List<KeyPart> columns,
      int last,
      int[] slots,
      VectorBuilder[] out,
      int row) {
    for (int i = 0; i <= last; i++) {
      KeyPart part = columns.get(i);
      Object value = decoder.next(part.keyType(), part.order());
      if (fromKey(part) && slots[part.ordinal()] >= 0) {
        out[slots[part.ordinal()]].set(row, value == null ? null : KeyColumns.fromKey(value));
      }
    }
  }

  private boolean fromKey(KeyPart part) {
    return part.ordinal() >= 0 && !stored[part.ordinal()];
  }

  private int lastWanted(List<KeyPart> columns, int[] slots) {
    for (int i = columns.size() - 1; i >= 0; i--) {
      KeyPart part = columns.get(i);
      if (fromKey(part) && slots[part.ordinal()] >= 0) {
        return i;
      }
    }
    return -1;
  }

  /// Returns whether the entries contain all the given columns, so that no row has to be fetched.
  public boolean covers(Set<Integer> ordinals) {
    if (index().primary()) {
      return true;
    }
    int width = table().columns().size();
    return !Lists.any(ordinals, ordinal -> ordinal >= width || !holds(ordinal));
  }
}
