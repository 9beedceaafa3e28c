package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.LetterCase;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Those functions of `citext` that differ from the ones of `text`, beyond comparisons and `LIKE`.
/// `split_part` and `translate` are declared without a kernel: else a call would mean that of
/// `text`, and heed the case without saying so.
final class CitextFunctions {
  private CitextFunctions() {}

  /// Needs the functions of regular expressions to be there.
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

  /// Returns so many arguments, the last being flags that ignore the case unless they have a `c`.
  private static @Nullable Object[] withFlags(@Nullable Object[] arguments, int count) {
    @Nullable Object[] all = Arrays.copyOf(arguments, count);
    all[count - 1] = "i" + Objects.requireNonNullElse(all[count - 1], "");
    return all;
  }
}
