package io.halcyon.sql.kernel;

import io.halcyon.sql.function.CollationUse;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Icu;
import io.halcyon.sql.value.Order;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The kernels of functions whose arguments have a linguistic collation. The binder has given all
/// arguments the same one.
final class CollatedKernels {
  private CollatedKernels() {}

  /// Returns null where the ordinary kernel gives the right result.
  static @Nullable Kernel of(Function function, CallTypes types) {
    if (types.arguments().isEmpty() || !types.arguments().getFirst().hasLinguisticOrder()) {
      return null;
    }
    SqlType type = types.arguments().getFirst();
    String name = function.implementation();
    RowFunction rows =
        switch (CollationUse.of(function)) {
          case null -> null;
          case ELEMENTS, BUCKETS, LIKE, REGEX, SEARCH -> null;
          case COMPARISON -> comparison(name, type);
          case CASE_MAPPING, ILIKE -> caseMapping(name, Objects.requireNonNull(type.collation()));
        };
    return rows == null
        ? null
        : new RowKernel(rows, function.strict(), types.result().physicalType());
  }

  private static @Nullable RowFunction comparison(String name, SqlType type) {
    Comparison comparison =
        Objects.requireNonNull(
            ComparisonFunctions.ENDINGS.get(
                name.replaceAll("citext|text|bpchar|name|array|_", "")));
    if (!type.isNondeterministic()
        && (comparison == Comparison.EQUAL || comparison == Comparison.UNEQUAL)) {
      return null;
    }
    Comparator<Object> order = Order.of(type);
    return (a, _) ->
        comparison.holds(order.compare(Objects.requireNonNull(a[0]), Objects.requireNonNull(a[1])));
  }

  private static @Nullable RowFunction caseMapping(String name, Collation collation) {
    // The C library maps each character by itself, and only Turkic locales change that mapping.
    if (collation.provider() == Collation.Provider.LIBC
        && !collation.locale().matches("(tr|az)_.*")) {
      return null;
    }
    Icu rules = Icu.of(collation);
    boolean negated = name.endsWith("nlike");
    return switch (name) {
      case "lower" -> (a, _) -> rules.lower(text(a[0]));
      case "upper" -> (a, _) -> rules.upper(text(a[0]));
      case "initcap" -> (a, _) -> rules.title(text(a[0]));
      default ->
          (a, _) ->
              LikeFunctions.matches(rules.lower(text(a[0])), rules.lower(text(a[1]))) != negated;
    };
  }

  private static String text(@Nullable Object argument) {
    return (String) Objects.requireNonNull(argument);
  }
}
