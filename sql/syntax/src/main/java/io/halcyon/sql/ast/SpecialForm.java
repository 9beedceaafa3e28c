package io.halcyon.sql.ast;

/// The functions with special syntax, and the keywords that separate their arguments.
public enum SpecialForm {
  COALESCE("COALESCE("),
  GREATEST("GREATEST("),
  LEAST("LEAST("),
  NULLIF("NULLIF("),
  GROUPING("GROUPING("),
  COLLATION_FOR("COLLATION FOR ("),
  EXTRACT("EXTRACT(", " FROM "),
  NORMALIZE("NORMALIZE("),
  NORMALIZE_NFC("NORMALIZE(", ", NFC"),
  NORMALIZE_NFD("NORMALIZE(", ", NFD"),
  NORMALIZE_NFKC("NORMALIZE(", ", NFKC"),
  NORMALIZE_NFKD("NORMALIZE(", ", NFKD"),
  OVERLAY("OVERLAY(", " PLACING ", " FROM "),
  OVERLAY_FOR("OVERLAY(", " PLACING ", " FROM ", " FOR "),
  POSITION("POSITION(", " IN "),
  SUBSTRING_FROM("SUBSTRING(", " FROM "),
  SUBSTRING_FOR("SUBSTRING(", " FOR "),
  SUBSTRING_FROM_FOR("SUBSTRING(", " FROM ", " FOR "),
  SUBSTRING_SIMILAR("SUBSTRING(", " SIMILAR ", " ESCAPE "),
  TRIM_BOTH("TRIM(BOTH "),
  TRIM_LEADING("TRIM(LEADING "),
  TRIM_TRAILING("TRIM(TRAILING "),
  /// The characters to trim come first, then the string (`TRIM(BOTH c FROM s)`).
  TRIM_BOTH_FROM("TRIM(BOTH ", " FROM "),
  TRIM_LEADING_FROM("TRIM(LEADING ", " FROM "),
  TRIM_TRAILING_FROM("TRIM(TRAILING ", " FROM "),
  XMLPARSE_DOCUMENT("XMLPARSE(DOCUMENT "),
  XMLPARSE_CONTENT("XMLPARSE(CONTENT "),
  XMLSERIALIZE_DOCUMENT("XMLSERIALIZE(DOCUMENT ", " AS text"),
  XMLSERIALIZE_CONTENT("XMLSERIALIZE(CONTENT ", " AS text");

  private final String opening;
  private final String first;
  private final String second;
  private final String third;

  SpecialForm(String opening) {
    this(opening, "");
  }

  SpecialForm(String opening, String first) {
    this(opening, first, "");
  }

  SpecialForm(String opening, String first, String second) {
    this(opening, first, second, "");
  }

  SpecialForm(String opening, String first, String second, String third) {
    this.opening = opening;
    this.first = first;
    this.second = second;
    this.third = third;
  }

  private String word(int index) {
    return switch (index) {
      case 1 -> first;
      case 2 -> second;
      case 3 -> third;
      default -> "";
    };
  }

  /// Returns the text before the first argument.
  public String opening() {
    return opening;
  }

  /// Returns the text before the zero-based argument `index`: a comma unless the form has a keyword
  /// there.
  public String separator(int index) {
    String word = word(index);
    return word.isEmpty() ? ", " : word;
  }

  /// Returns the text after the last of `count` arguments; empty for most forms.
  public String closing(int count) {
    return word(count);
  }
}
