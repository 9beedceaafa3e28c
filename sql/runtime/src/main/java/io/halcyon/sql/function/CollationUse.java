package io.halcyon.sql.function;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Collation;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// How a built-in function depends on the collation of its arguments.
public enum CollationUse {
  /// The comparison operators.
  COMPARISON(
      "string comparison", "(text_?|bpchar|name|citext_|array_)(eq|ne|lt|le|gt|ge)(text|name)?"),
  /// Functions that compare the elements of arrays.
  ELEMENTS("array searches", "array(contains|contained|overlap|_position.*|_remove|_replace)"),
  BUCKETS("width_bucket", "width_bucket_array"),
  CASE_MAPPING("case conversion", "lower|upper|initcap"),
  LIKE("LIKE", "(text|name)n?like"),
  ILIKE("ILIKE", "(text|name)icn?like"),
  REGEX("regular expressions", "(text|name)(ic)?regex.*|(citext_)?regexp_.*"),
  SEARCH(
      "substring searches",
      "textpos|replace_text|split_part|text_to_(array|table).*|text_starts_with|citext_(strpos|replace)");

  private final String operation;
  private final Pattern implementations;

  CollationUse(String operation, String implementations) {
    this.operation = operation;
    this.implementations = Pattern.compile(implementations);
  }

  /// Returns null for a function that ignores collations.
  public static @Nullable CollationUse of(Function function) {
    for (CollationUse use : values()) {
      if (use.implementations.matcher(function.implementation()).matches()) {
        return use;
      }
    }
    return null;
  }

  /// Returns whether it depends on which characters are letters, and on their cases.
  public boolean classifiesCharacters() {
    return this == CASE_MAPPING || this == ILIKE || this == REGEX;
  }

  /// @throws SqlError 42P22 or 0A000 if such a function cannot work with a collation
  public void require(Collation collation) {
    if (collation.equals(Collation.INDETERMINATE) && this != LIKE) {
      throw Collation.indeterminate(operation);
    }
    if (collation.linguistic() && this == BUCKETS) {
      throw SqlError.unsupported("width_bucket with a collation other than \"C\"");
    }
    if (!collation.deterministic() && this != COMPARISON && this != CASE_MAPPING) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "nondeterministic collations are not supported for " + operation);
    }
  }
}
