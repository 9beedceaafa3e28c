package io.halcyon.sql.bind;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Binds `xmin` and `xmax`, which are read from a row's stored value. Scans normally have no column
/// for that value, and their widths are fixed before expressions are bound. The rare statement that
/// references one is therefore bound a second time, with the stored values. One instance per
/// binding.
final class SystemColumns {
  private static final Set<String> REFUSED = Set.of("ctid", "cmin", "cmax");
  private static final Map<String, Function> VERSIONS =
      Map.of("xmin", reader("xmin"), "xmax", reader("xmax"));

  private final boolean available;
  private boolean missed;

  /// @param available whether scans have the stored values
  SystemColumns(boolean available) {
    this.available = available;
  }

  private static Function reader(String name) {
    return Function.internal(
        name, "row_" + name, true, Function.Volatility.STABLE, List.of(Types.OID, Types.BYTEA));
  }

  /// Binds a statement, and binds it again if it needs the stored values.
  static <T> T asNeeded(java.util.function.Function<SystemColumns, T> binding) {
    SystemColumns without = new SystemColumns(false);
    try {
      return binding.apply(without);
    } catch (SqlError e) {
      if (!without.missed) {
        throw e;
      }
      return binding.apply(new SystemColumns(true));
    }
  }

  static boolean has(String name) {
    return VERSIONS.containsKey(name) || REFUSED.contains(name);
  }

  /// Returns the relation to scan, with the stored value column if that is enabled.
  RelationDescriptor scanned(RelationDescriptor relation) {
    return available && relation.definition() == null && !relation.kind().computed()
        ? relation.withStoredValues()
        : relation;
  }

  /// Returns the value of a system column.
  ///
  /// @param stored the row's stored value; null if it is not available
  BoundExpression read(
      String name, BoundExpression tableOid, @Nullable BoundExpression stored, Position at) {
    Function reader = VERSIONS.get(name);
    if (reader == null) {
      throw SqlError.unsupported("system column \"%s\"".formatted(name), at)
          .withHint("Identify a row by its primary key, and its version by xmin.");
    }
    if (stored == null) {
      missed = true;
      throw SqlError.unsupported("system column \"%s\" in this position".formatted(name), at);
    }
    return new BoundExpression.Call(at, reader, Types.XID, -1, List.of(tableOid, stored), false);
  }
}
