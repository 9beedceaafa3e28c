package io.halcyon.sql.formatting;

import java.util.List;

/// The template patterns for numbers (PostgreSQL manual, table 9.28).
enum NumberSymbol {
  NINE("9"),
  ZERO("0"),
  POINT(".", "D"),
  COMMA(",", "G"),
  BRACKETS("PR"),
  ANCHORED_SIGN("S"),
  CURRENCY("L"),
  MINUS("MI"),
  PLUS("PL"),
  SIGN("SG"),
  ROMAN("RN"),
  ORDINAL("TH"),
  SHIFT("V"),
  EXPONENT("EEEE"),
  FILL("FM"),
  /// Keywords that PostgreSQL accepts and gives no effect.
  RESERVED("B", "C", "SP"),
  /// One character of literal text.
  TEXT;

  @SuppressWarnings("ImmutableEnumChecker") // created by List.of
  private final List<String> spellings;

  NumberSymbol(String... spellings) {
    this.spellings = List.of(spellings);
  }

  /// Returns the keywords in upper case.
  List<String> spellings() {
    return spellings;
  }

  /// Returns whether the symbol is a digit position or the decimal point.
  boolean isPlace() {
    return this == NINE || this == ZERO || this == POINT;
  }
}
