package io.halcyon.sql.encoding;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.Ranges;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.VectorBuilder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The types whose keys merge unequal values (docs/internals/sql-execution.md#lossy-keys). The key
/// of a `char(n)` drops all trailing white space, though only spaces are insignificant. That of an
/// array drops its lower bound. Keys are stored, so their readers make up for this. Stateless.
public final class LossyKeys {
  private static final @Nullable Object[] NO_VALUES = {};

  private LossyKeys() {}

  /// Returns whether unequal values of a type may have the same key.
  public static boolean isLossy(SqlType type) {
    return type.isArray()
        || isPadded(type)
        || (type.details() != null && Lists.any(type.members(), LossyKeys::isLossy));
  }

  /// Returns whether a type is a `char(n)` whose keys are texts. Such a key is a prefix of its
  /// value, and so never greater.
  public static boolean isPadded(SqlType type) {
    return type.oid() == Types.BPCHAR_OID && !type.hasLinguisticOrder();
  }

  /// Returns whether the key of a value drops something significant. Other values have distinct
  /// keys, in their own order.
  public static boolean loses(SqlType type, @Nullable Object value) {
    return switch (value) {
      case String text when isPadded(type) -> {
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == ' ') {
          end--;
        }
        yield end > 0 && Character.isWhitespace(text.charAt(end - 1));
      }
      case SqlArray array ->
          (array.dimensions() > 0 && array.lowerBounds()[0] != 1)
              || array.list().stream().anyMatch(each -> loses(Types.elementOf(type), each));
      case Row row ->
          IntStream.range(0, Math.min(row.values().length, type.fields().size()))
              .anyMatch(i -> loses(type.fields().get(i).type(), row.values()[i]));
      case Ranges ranges -> {
        SqlType subtype = RangeType.of(type).subtype();
        yield Lists.any(
            ranges.parts(),
            part -> loses(subtype, part.lower().value()) || loses(subtype, part.upper().value()));
      }
      case null, default -> false;
    };
  }

  /// Returns a row of the table in which the lossy key columns of `index` have their stored values.
  ///
  /// @param holder the index that the entry belongs to: `index`, or the primary index
  public static @Nullable Object[] stored(
      EntryLayout index, EntryLayout holder, byte[] key, byte[] value) {
    if (index.lossyParts().isEmpty()) {
      return NO_VALUES;
    }
    List<KeyPart> columns = Lists.filter(index.lossyParts(), part -> part.ordinal() >= 0);
    int[] slots = new int[index.table().columns().size()];
    Arrays.fill(slots, -1);
    VectorBuilder[] values = new VectorBuilder[slots.length];
    for (KeyPart part : columns) {
      slots[part.ordinal()] = part.ordinal();
      values[part.ordinal()] = new VectorBuilder(PhysicalType.OBJECT, 1);
    }
    holder.read(key, value, slots, values, 0, (_, _) -> null);
    @Nullable Object[] row = new @Nullable Object[slots.length];
    columns.forEach(part -> row[part.ordinal()] = values[part.ordinal()].build(1).get(0));
    return row;
  }

  /// Returns whether two rows that have the same key in an index differ in its columns.
  public static boolean differ(
      EntryLayout index, @Nullable Object[] one, @Nullable Object[] other) {
    for (KeyPart part : index.lossyParts()) {
      Object first = part.ordinal() < 0 ? null : one[part.ordinal()];
      Object second = part.ordinal() < 0 ? null : other[part.ordinal()];
      if (first != null && second != null && Order.of(part.type()).compare(first, second) != 0) {
        return true;
      }
    }
    return false;
  }

  /// Checks that rows which share a key of a unique index, with each other or with an entry, are
  /// duplicates.
  ///
  /// @param keys null for a row that claims no key
  /// @param read the keys that were looked up
  /// @param values the value of each of those; null if it is absent
  /// @throws SqlError 0A000
  public static void requireNoCollision(
      EntryLayout index,
      Batch rows,
      List<byte @Nullable []> keys,
      List<byte[]> read,
      List<byte @Nullable []> values) {
    Map<Bytes, byte @Nullable []> entries = new HashMap<>();
    for (int i = 0; i < read.size(); i++) {
      entries.put(new Bytes(read.get(i)), values.get(i));
    }
    Map<Bytes, @Nullable Object[]> holders = new HashMap<>();
    for (int row = 0; row < rows.size(); row++) {
      byte[] key = keys.get(row);
      if (key != null) {
        byte[] entry = entries.get(new Bytes(key));
        @Nullable Object[] holder =
            entry == null
                ? holders.putIfAbsent(new Bytes(key), rows.row(row))
                : stored(index, index, key, entry);
        if (holder != null && differ(index, holder, rows.row(row))) {
          throw indistinct(index);
        }
      }
    }
  }

  /// Checks the parts of a constraint whose conflicts are found from keys alone: the expressions of
  /// a unique index, and all parts of an exclusion constraint.
  ///
  /// @throws SqlError 0A000 if one of their keys {@link #loses} something
  public static void requireKept(
      EntryLayout index, @Nullable Object[] row, @Nullable Object[] expressions) {
    for (KeyPart part : index.lossyParts()) {
      boolean computed = part.ordinal() < 0;
      if ((index.index().excludes() || (computed && index.index().unique()))
          && loses(part.type(), computed ? expressions[part.expression()] : row[part.ordinal()])) {
        throw indistinct(index);
      }
    }
  }

  /// Returns the error for a value whose key is that of an unequal one.
  public static SqlError indistinct(EntryLayout index) {
    return new SqlError(
            SqlState.FEATURE_NOT_SUPPORTED,
            "index \"%s\" cannot tell this value from an unequal one"
                .formatted(index.index().name()))
        .withDetail(
            "Keys ignore the lower bounds of arrays, and all trailing white space of char(n).")
        .withHint("Use text instead of char(n), and arrays that begin at 1.");
  }
}
