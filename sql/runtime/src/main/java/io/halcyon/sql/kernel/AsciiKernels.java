package io.halcyon.sql.kernel;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.regex.Regex;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The variants of functions for a collation that knows only ASCII letters, such as `C`. Stateless.
public final class AsciiKernels {
  private AsciiKernels() {}

  /// Returns the argument types of a user-defined function with the character classes that the
  /// binder has chosen, whatever the optimizer has made of the arguments.
  public static List<SqlType> argumentTypes(Function function, List<SqlType> types) {
    Collation wanted =
        function.asciiOnly() ? Collation.C.withOwnCharacterClasses() : Collation.DEFAULT;
    return Lists.map(
        types,
        each ->
            each.collatable()
                    && !each.hasLinguisticOrder()
                    && Collation.isAsciiOnly(each.collation()) != function.asciiOnly()
                ? each.collated(wanted)
                : each);
  }

  /// @param general the function's implementation for other collations
  static RowFunction of(String implementation, @Nullable RowFunction general) {
    return switch (implementation) {
      case "lower" -> (a, _) -> mapped(a[0], false, false);
      case "upper" -> (a, _) -> mapped(a[0], true, true);
      case "initcap" -> (a, _) -> mapped(a[0], true, false);
      case "texticlike", "nameiclike" -> (a, _) -> isLike(a);
      case "texticnlike", "nameicnlike" -> (a, _) -> !isLike(a);
      default -> {
        RowFunction regex = Objects.requireNonNull(general, implementation);
        yield (a, session) -> regex.apply(withAsciiPattern(a), session);
      }
    };
  }

  /// The pattern is the second argument of all functions of regular expressions.
  static @Nullable Object[] withAsciiPattern(@Nullable Object[] arguments) {
    @Nullable Object[] changed = arguments.clone();
    changed[1] = arguments[1] instanceof String pattern ? Regex.asciiOnly(pattern) : null;
    return changed;
  }

  private static boolean isLike(@Nullable Object[] arguments) {
    return LikeFunctions.matches(
        mapped(arguments[0], false, false), mapped(arguments[1], false, false));
  }

  /// @param upperFirst the case of the first letter of each word
  /// @param upperRest the case of the other letters
  private static String mapped(@Nullable Object text, boolean upperFirst, boolean upperRest) {
    char[] characters = ((String) Objects.requireNonNull(text)).toCharArray();
    boolean inWord = false;
    for (int i = 0; i < characters.length; i++) {
      char c = characters[i];
      if (c < 128) {
        boolean upper = inWord ? upperRest : upperFirst;
        characters[i] = upper ? Character.toUpperCase(c) : Character.toLowerCase(c);
      }
      inWord = c < 128 && Character.isLetterOrDigit(c);
    }
    return new String(characters);
  }
}
