package io.halcyon.sql.kernel;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails.Label;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The enum support functions, which depend on the argument's type.
final class EnumFunctions {
  private EnumFunctions() {}

  static void define(KernelTable table) {
    table.typed(
        "enum_first", types -> (_, _) -> labels(types.arguments().getFirst()).getFirst().place());
    table.typed(
        "enum_last", types -> (_, _) -> labels(types.arguments().getFirst()).getLast().place());
    table.typed(
        "enum_range_all", types -> (_, _) -> range(types.arguments().getFirst(), null, null));
    table.typed(
        "enum_range_bounds", types -> (a, _) -> range(types.arguments().getFirst(), a[0], a[1]));
  }

  private static List<Label> labels(SqlType type) {
    return type.labels().labels();
  }

  private static SqlArray range(SqlType type, @Nullable Object from, @Nullable Object to) {
    List<Double> places = new ArrayList<>();
    for (Label label : labels(type)) {
      boolean above = from == null || label.place() >= (Double) from;
      if (above && (to == null || label.place() <= (Double) to)) {
        places.add(label.place());
      }
    }
    return SqlArray.of(type.kind() == SqlType.Kind.ENUM ? type : Types.ANYENUM, places);
  }
}
