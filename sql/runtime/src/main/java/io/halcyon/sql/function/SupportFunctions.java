package io.halcyon.sql.function;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.type.CatalogResource;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The input, output, conversion and handler functions that catalogs refer to. Drivers choose
/// codecs by their names; SQL cannot call them. Immutable.
public final class SupportFunctions {
  private static final Map<Integer, Function> BY_ID = new TreeMap<>();

  static {
    for (String[] row : CatalogResource.rows("support-functions")) {
      int id = Integer.parseInt(row[0]);
      BY_ID.put(
          id,
          new Function(
              id,
              row[1],
              Function.Kind.FUNCTION,
              row[1],
              null,
              true,
              false,
              Functions.volatility(row[4].charAt(0)),
              type(row[2]),
              row[3].isEmpty()
                  ? List.of()
                  : Stream.of(row[3].split(" ")).map(SupportFunctions::type).toList(),
              List.of(),
              List.of(),
              List.of(),
              0,
              null));
    }
  }

  private SupportFunctions() {}

  private static SqlType type(String oid) {
    return Types.byOid(Integer.parseInt(oid));
  }

  public static List<Function> all() {
    return List.copyOf(BY_ID.values());
  }

  /// Returns the built-in function of an OID, callable or not; null if there is none.
  public static @Nullable Function orCallable(int id) {
    Function callable = Functions.find(id);
    return callable == null ? BY_ID.get(id) : callable;
  }

  /// Returns the built-in functions of a name, callable or not.
  public static List<Function> orCallable(String name) {
    List<Function> callable = Functions.named(name);
    return callable.isEmpty() ? Lists.filter(all(), each -> each.name().equals(name)) : callable;
  }
}
