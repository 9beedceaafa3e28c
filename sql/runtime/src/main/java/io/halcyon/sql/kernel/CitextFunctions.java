package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.LetterCase;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The `citext` functions that differ from those of `text`, apart from comparisons and `LIKE`.
/// `split_part` and `translate` are declared without a kernel. Otherwise a call would resolve to
/// the `text` function and be silently case-sensitive.
final class CitextFunctions {
  private CitextFunctions() {}

  /// The regular expression functions must be defined first.
  static void define(KernelTable table) {
    for (String name : List.of("regexp_match", "regexp_split_to_array")) {
      RowFunction ofText = Objects.requireNonNull(table.function(name));
      table.any("citext_" + name, (a, session) -> ofText.apply(withFlags(a, 3), session));
    }
    for (String name : List.of("regexp_matches", "regexp_split_to_table")) {
      RowFunction.Rows ofText = Objects.requireNonNull(table.rows(name, Types.TEXT));
      table.rows("citext_" + name, (a, session) -> ofText.apply(withFlags(a, 3), session));
    }
    RowFunction replace = Objects.requireNonNull(table.function("textregexreplace"));
    table.any("citext_regexp_replace", (a, session) -> replace.apply(withFlags(a, 4), session));
    table.any(
        "citext_replace",
        (a, session) -> replace.apply(new @Nullable Object[] {a[0], a[1], a[2], "giq"}, session));
    RowFunction position = Objects.requireNonNull(table.function("textpos"));
    table.twoIn(
        "citext_strpos",
        (String text, String part, SessionContext session) ->
            position.apply(new Object[] {LetterCase.lower(text), LetterCase.lower(part)}, session));
  }

  /// Returns `count` arguments. The last is the flags, which are case-insensitive unless they
  /// contain `c`.
  private static @Nullable Object[] withFlags(@Nullable Object[] arguments, int count) {
    @Nullable Object[] all = Arrays.copyOf(arguments, count);
    all[count - 1] = "i" + Objects.requireNonNullElse(all[count - 1], "");
    return all;
  }
}
