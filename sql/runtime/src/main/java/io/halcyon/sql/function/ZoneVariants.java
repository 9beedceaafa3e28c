package io.halcyon.sql.function;

import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Immutable variants of the stable functions that read nothing of a session but its time zone. A
/// variant has the id of its function, and takes the id of a zone as a constant last argument. SQL
/// cannot name it; it exists so that shards can evaluate such calls.
public final class ZoneVariants {
  private static final String SUFFIX = " in zone";

  private static final Pattern READ_ONLY_THE_ZONE =
      Pattern.compile(
          "timestamptz_(trunc|trunc_zone|part|date|time|timestamp|(pl|mi)_interval)"
              + "|extract_timestamptz|(date|timestamp)_timestamptz"
              + "|(date|timestamp)_(lt|le|eq|ne|ge|gt)_timestamptz"
              + "|timestamptz_(lt|le|eq|ne|ge|gt)_(date|timestamp)");

  private static final Map<Integer, Function> BY_ID =
      Functions.all().stream()
          .filter(each -> READ_ONLY_THE_ZONE.matcher(each.implementation()).matches())
          .collect(Collectors.toUnmodifiableMap(Function::id, ZoneVariants::variant));

  private ZoneVariants() {}

  private static Function variant(Function function) {
    return new Function(
        function.id(),
        function.name(),
        function.kind(),
        function.implementation() + SUFFIX,
        null,
        function.strict(),
        false,
        Function.Volatility.IMMUTABLE,
        function.result(),
        Stream.concat(function.arguments().stream(), Stream.of(Types.TEXT)).toList(),
        function.outputs(),
        List.of(),
        List.of(),
        0,
        null);
  }

  /// Returns the variant of a function; null if it has none.
  public static @Nullable Function of(Function function) {
    return isVariant(function) ? null : BY_ID.get(function.id());
  }

  public static boolean isVariant(Function function) {
    return function.implementation().endsWith(SUFFIX);
  }

  /// Returns the function of which the argument is a variant; otherwise the argument.
  public static Function original(Function function) {
    return isVariant(function) ? Objects.requireNonNull(Functions.find(function.id())) : function;
  }
}
