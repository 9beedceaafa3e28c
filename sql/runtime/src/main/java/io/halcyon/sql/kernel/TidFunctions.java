package io.halcyon.sql.kernel;

import io.halcyon.sql.bound.RowIdentifiers;
import io.halcyon.sql.bytes.TidColumns;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Tid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The functions of `tid`, and the internal ones that {@link RowIdentifiers} calls.
final class TidFunctions {
  private TidFunctions() {}

  static void define(KernelTable table) {
    table.two("bttidcmp", (Tid a, Tid b) -> a.compareTo(b));
    table.two("tidlarger", (Tid a, Tid b) -> a.compareTo(b) >= 0 ? a : b);
    table.two("tidsmaller", (Tid a, Tid b) -> a.compareTo(b) <= 0 ? a : b);
    table.any("row_ctid", TidFunctions::ofRow);
    table.typed("tid_key", types -> (a, _) -> key(types.result(), a[0], a[1]));
    table.typed(
        "tid_keys",
        types ->
            (a, _) -> {
              SqlType element = Types.elementOf(types.result());
              @Nullable Object[] keys =
                  ((SqlArray) Objects.requireNonNull(a[0])).elements().clone();
              Arrays.setAll(keys, i -> key(element, keys[i], a[1]));
              return SqlArray.of(element, keys);
            });
  }

  /// An unmatched row of an outer join has no stored value, and no identifier.
  private static @Nullable Tid ofRow(@Nullable Object[] arguments, SessionContext session) {
    if (!(arguments[0] instanceof Long oid && arguments[1] instanceof Bytes stored)) {
      return null;
    }
    long digest = session.services().transaction().rowDigest(oid, stored);
    TableDescriptor table =
        Objects.requireNonNull(session.services().lastCatalogView())
            .snapshot()
            .table(oid.intValue());
    List<@Nullable Object> names = ((SqlArray) Objects.requireNonNull(arguments[2])).list();
    List<byte[]> key = new ArrayList<>();
    for (ColumnDescriptor column : table.identifyingColumns()) {
      int given = names.indexOf(column.visibleName());
      Object value = given < 0 ? null : arguments[RowIdentifiers.FIRST_COLUMN + given];
      if (value == null) {
        throw SqlError.unsupported(
            "ctid of table \"%s\" while its primary key changes".formatted(table.name()));
      }
      key.add(TidColumns.write(column.sqlType(), value));
    }
    return Tid.of(table.id(), key, digest);
  }

  private static @Nullable Object key(
      SqlType type, @Nullable Object tid, @Nullable Object position) {
    byte[] bytes =
        tid == null ? null : ((Tid) tid).keyColumn((Integer) Objects.requireNonNull(position));
    return bytes == null ? null : TidColumns.read(type, bytes);
  }
}
