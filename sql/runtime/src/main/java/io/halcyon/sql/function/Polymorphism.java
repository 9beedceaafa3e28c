package io.halcyon.sql.function;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Resolves polymorphic types, by the rules of section 38.2.5 of PostgreSQL's manual.
///
/// Each polymorphic type denotes its family's element type in some shape, such as an array. Every
/// argument implies an element type. The element types of a family are unified, and the result is
/// substituted into each parameter's shape.
public final class Polymorphism {
  private enum Family {
    /// All arguments imply the same element type.
    EXACT,
    /// The arguments are converted to a common element type.
    COMPATIBLE
  }

  private enum Shape {
    ELEMENT,
    NON_ARRAY,
    ENUM,
    ARRAY,
    RANGE,
    MULTIRANGE;

    /// Returns the element type that an argument implies; null if it has another shape.
    @Nullable SqlType element(SqlType given) {
      return switch (this) {
        case ELEMENT, NON_ARRAY, ENUM -> given;
        case ARRAY -> given.isArray() ? Types.elementOf(given) : null;
        case RANGE -> given.kind() == SqlType.Kind.RANGE ? subtype(given) : null;
        case MULTIRANGE -> given.kind() == SqlType.Kind.MULTIRANGE ? subtype(given) : null;
      };
    }

    private static SqlType subtype(SqlType ranges) {
      return RangeType.of(ranges).subtype().declaredAs(null).collated(null);
    }

    boolean allows(SqlType element) {
      return switch (this) {
        case NON_ARRAY -> !element.isArray();
        case ENUM -> element.kind() == SqlType.Kind.ENUM;
        case ELEMENT, ARRAY, RANGE, MULTIRANGE -> true;
      };
    }
  }

  private record Pseudo(Family family, Shape shape) {}

  private static final Map<SqlType, Pseudo> PSEUDO =
      Map.ofEntries(
          Map.entry(Types.ANYELEMENT, new Pseudo(Family.EXACT, Shape.ELEMENT)),
          Map.entry(Types.ANYNONARRAY, new Pseudo(Family.EXACT, Shape.NON_ARRAY)),
          Map.entry(Types.ANYENUM, new Pseudo(Family.EXACT, Shape.ENUM)),
          Map.entry(Types.ANYARRAY, new Pseudo(Family.EXACT, Shape.ARRAY)),
          Map.entry(Types.ANYRANGE, new Pseudo(Family.EXACT, Shape.RANGE)),
          Map.entry(Types.ANYMULTIRANGE, new Pseudo(Family.EXACT, Shape.MULTIRANGE)),
          Map.entry(Types.ANYCOMPATIBLE, new Pseudo(Family.COMPATIBLE, Shape.ELEMENT)),
          Map.entry(Types.ANYCOMPATIBLENONARRAY, new Pseudo(Family.COMPATIBLE, Shape.NON_ARRAY)),
          Map.entry(Types.ANYCOMPATIBLEARRAY, new Pseudo(Family.COMPATIBLE, Shape.ARRAY)),
          Map.entry(Types.ANYCOMPATIBLERANGE, new Pseudo(Family.COMPATIBLE, Shape.RANGE)),
          Map.entry(
              Types.ANYCOMPATIBLEMULTIRANGE, new Pseudo(Family.COMPATIBLE, Shape.MULTIRANGE)));

  private Polymorphism() {}

  /// The concrete types of a call.
  ///
  /// @param arguments the types to coerce the arguments to
  public record Solution(List<SqlType> arguments, SqlType result) {}

  /// The reason why a call has no solution.
  ///
  /// @param indeterminate whether the arguments are consistent but do not determine the types
  public record Failure(String sqlState, String message, boolean indeterminate) {
    public SqlError error() {
      return new SqlError(sqlState, message);
    }
  }

  /// Returns whether a type is polymorphic.
  public static boolean isPolymorphic(SqlType type) {
    return PSEUDO.containsKey(type);
  }

  /// Returns whether an argument of one declared type determines a polymorphic result type.
  public static boolean determines(SqlType argument, SqlType result) {
    return isRange(result)
        ? isRange(argument)
        : isPolymorphic(argument) && family(argument) == family(result);
  }

  private static @Nullable Family family(SqlType type) {
    Pseudo pseudo = PSEUDO.get(type);
    return pseudo == null ? null : pseudo.family();
  }

  /// Returns whether a type is `anyrange` or `anymultirange`.
  public static boolean isRange(SqlType type) {
    return type.equals(Types.ANYRANGE) || type.equals(Types.ANYMULTIRANGE);
  }

  /// Returns whether a type is polymorphic and supported in functions.
  public static boolean isSupported(SqlType type) {
    return isPolymorphic(type)
        && !type.equals(Types.ANYCOMPATIBLERANGE)
        && !type.equals(Types.ANYCOMPATIBLEMULTIRANGE);
  }

  /// Returns whether the actual types are consistent with the polymorphic types in `wanted`.
  static boolean consistent(List<SqlType> actual, List<SqlType> wanted) {
    return !(solve(actual, wanted, Types.VOID) instanceof Failure failure)
        || failure.indeterminate();
  }

  /// Resolves the polymorphic types of a call. Returns a `Solution` or a `Failure`.
  public static Record solve(List<SqlType> actual, List<SqlType> wanted, SqlType result) {
    if (!isPolymorphic(result) && !Lists.any(wanted, Polymorphism::isPolymorphic)) {
      return new Solution(wanted, result);
    }
    Map<Family, SqlType> elements = new EnumMap<>(Family.class);
    for (Family family : Family.values()) {
      List<SqlType> implied = new ArrayList<>();
      SqlType ranges = null;
      for (int i = 0; i < wanted.size(); i++) {
        Pseudo pseudo = PSEUDO.get(wanted.get(i));
        if (pseudo != null && pseudo.family() == family && !actual.get(i).equals(Types.UNKNOWN)) {
          SqlType element = pseudo.shape().element(actual.get(i));
          if (element == null) {
            return mismatch(
                "argument declared %s cannot be of type %s", wanted.get(i), actual.get(i));
          }
          implied.add(element);
          // Several range types may have the same subtype.
          if (pseudo.shape() == Shape.RANGE || pseudo.shape() == Shape.MULTIRANGE) {
            if (ranges != null && !RangeType.of(ranges).equals(RangeType.of(actual.get(i)))) {
              return mismatch(
                  "polymorphic arguments of types %s and %s do not match", ranges, actual.get(i));
            }
            ranges = actual.get(i);
          }
        }
      }
      SqlType unified = unified(family, implied);
      if (unified != null) {
        elements.put(family, unified);
      } else if (!implied.isEmpty()) {
        return mismatch(
            "polymorphic arguments of types %s and %s do not match",
            implied.getFirst(), implied.getLast());
      }
    }
    return substituted(actual, wanted, result, elements);
  }

  private static Failure mismatch(String message, SqlType first, SqlType second) {
    return new Failure(SqlState.DATATYPE_MISMATCH, message.formatted(first, second), false);
  }

  /// Returns the element type of a family; null if its arguments conflict or do not determine it.
  private static @Nullable SqlType unified(Family family, List<SqlType> implied) {
    if (implied.isEmpty()) {
      return family == Family.COMPATIBLE ? Types.TEXT : null;
    }
    if (family == Family.COMPATIBLE) {
      return CommonType.of(implied);
    }
    SqlType chosen =
        implied.stream().filter(SqlType::isComposite).findFirst().orElse(implied.getFirst());
    // The row of a temporary table, or in a variable, may be a record, unlike in PostgreSQL.
    boolean alike =
        implied.stream()
            .allMatch(each ->
                each.equals(chosen) || (each.isLabelledRecord() && each.hasFieldsOf(chosen)));
    return alike ? chosen : null;
  }

  private static Record substituted(
      List<SqlType> actual, List<SqlType> wanted, SqlType result, Map<Family, SqlType> elements) {
    List<SqlType> declared = Stream.concat(wanted.stream(), Stream.of(result)).toList();
    for (SqlType type : declared) {
      Pseudo pseudo = PSEUDO.get(type);
      SqlType element = pseudo == null ? null : elements.get(pseudo.family());
      if (pseudo != null && element != null && !pseudo.shape().allows(element)) {
        return mismatch("type matched to %s cannot be %s", type, element);
      }
    }
    List<SqlType> solved = new ArrayList<>();
    for (SqlType type : declared) {
      Pseudo pseudo = PSEUDO.get(type);
      SqlType element = pseudo == null ? type : elements.get(pseudo.family());
      if (element == null) {
        return undetermined("");
      }
      SqlType shaped = pseudo == null ? type : shaped(pseudo, element, actual, wanted);
      if (shaped == null) {
        return isRange(type)
            ? undetermined(" anyrange")
            : new Failure(
                SqlState.UNDEFINED_OBJECT,
                "could not find array type for data type " + element,
                true);
      }
      solved.add(shaped);
    }
    return new Solution(List.copyOf(solved.subList(0, wanted.size())), solved.getLast());
  }

  private static Failure undetermined(String which) {
    return new Failure(
        SqlState.DATATYPE_MISMATCH,
        "could not determine polymorphic type%s because input has type unknown".formatted(which),
        true);
  }

  /// Returns the type of a shape over an element type; null if there is none, or no argument
  /// determines it.
  private static @Nullable SqlType shaped(
      Pseudo pseudo, SqlType element, List<SqlType> actual, List<SqlType> wanted) {
    Stream<SqlType> containers =
        IntStream.range(0, wanted.size())
            .filter(i -> family(wanted.get(i)) == pseudo.family())
            .mapToObj(i -> actual.get(i).declaredAs(null))
            .filter(given -> !given.equals(element));
    return switch (pseudo.shape()) {
      case ELEMENT, NON_ARRAY, ENUM -> element;
      // The system catalogs' vector types keep their type.
      case ARRAY ->
          containers
              .filter(given -> pseudo.family() == Family.EXACT && Types.isVector(given))
              .findFirst()
              .orElse(Types.arrayOf(element));
      case RANGE, MULTIRANGE ->
          containers
              .filter(SqlType::isRanges)
              .map(RangeType::of)
              .map(range -> pseudo.shape() == Shape.RANGE ? range.range() : range.multirange())
              .findFirst()
              .orElse(null);
    };
  }
}
