package io.halcyon.sql.encoding;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Removes the dropped fields of composite types and row types from encoded values, at any depth.
///
/// It edits the bytes of {@link io.halcyon.sql.bytes.ValueCodec}, because decoding a value would
/// also lose the fields that were added after the catalog was read. Ranges stay as they are: no
/// field of a stored range's subtype can be dropped. Not thread-safe.
final class DroppedAttributes {
  private final CatalogSnapshot catalog;
  private final Map<Integer, Boolean> possibleByOid = new HashMap<>();
  private final Map<Integer, BitSet> numbersByOid = new HashMap<>();

  DroppedAttributes(CatalogSnapshot catalog) {
    this.catalog = catalog;
  }

  /// Returns the ids of the columns that were dropped from a table.
  static BitSet columnsOf(TableDescriptor table) {
    BitSet dropped = new BitSet();
    dropped.set(1, table.nextColumn());
    table.columns().stream()
        .mapToInt(ColumnDescriptor::id)
        .filter(id -> id > 0)
        .forEach(dropped::clear);
    return dropped;
  }

  /// Returns whether a field has ever been dropped from a type or from one of its members.
  boolean possibleIn(SqlType type) {
    return possibleByOid.computeIfAbsent(
        type.oid(), _ -> Lists.any(type.withMembers(), each -> !numbersOf(each).isEmpty()));
  }

  private BitSet numbersOf(SqlType type) {
    return numbersByOid.computeIfAbsent(
        type.oid(),
        oid -> {
          if (type.isComposite()
              && catalog.find(RowTypes.relation(oid)) instanceof TableDescriptor table) {
            return columnsOf(table);
          }
          BitSet dropped = new BitSet();
          if (catalog.find(oid) instanceof CompositeDescriptor composite) {
            composite.dropped().forEach(dropped::set);
          }
          return dropped;
        });
  }

  /// Returns the value that occupies all of `in`, without its dropped fields.
  byte[] stripped(SqlType type, ByteSource in) {
    if (!possibleIn(type) || type.isRanges()) {
      return in.rest();
    }
    return type.isArray() ? array(Types.elementOf(type), in) : composite(type, in);
  }

  private byte[] array(SqlType element, ByteSource in) {
    ByteSink out = new ByteSink();
    long dimensions = in.unsigned();
    out.unsigned(dimensions);
    for (long i = 0; i < dimensions; i++) {
      out.unsigned(in.unsigned());
      out.signed(in.signed());
    }
    while (in.remaining() > 0) {
      long lengthPlusOne = in.unsigned();
      if (lengthPlusOne == 0) {
        out.unsigned(0);
      } else {
        byte[] value = stripped(element, in.slice((int) lengthPlusOne - 1));
        out.unsigned(value.length + 1L);
        out.bytes(value);
      }
    }
    return out.toBytes();
  }

  private byte[] composite(SqlType type, ByteSource in) {
    BitSet dropped = numbersOf(type);
    List<TypeDetails.Field> fields = type.fields();
    ByteSink out = new ByteSink();
    int at = 0;
    while (in.remaining() > 0) {
      int number = (int) in.unsigned();
      ByteSource stored = in.slice((int) in.unsigned());
      while (at < fields.size() && fields.get(at).number() < number) {
        at++;
      }
      if (!dropped.get(number)) {
        boolean known = at < fields.size() && fields.get(at).number() == number;
        byte[] value = known ? stripped(fields.get(at).type(), stored) : stored.rest();
        out.unsigned(number);
        out.unsigned(value.length);
        out.bytes(value);
      }
    }
    return out.toBytes();
  }
}
