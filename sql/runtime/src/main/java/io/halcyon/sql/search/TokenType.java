package io.halcyon.sql.search;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.Arrays;
import java.util.Locale;

/// The token types of the parser, with PostgreSQL's numbers (its manual, section 12.5).
/// Configurations store their names.
public enum TokenType {
  ASCIIWORD(1, "Word, all ASCII"),
  WORD(2, "Word, all letters"),
  NUMWORD(3, "Word, letters and digits"),
  EMAIL(4, "Email address"),
  URL(5, "URL"),
  HOST(6, "Host"),
  SFLOAT(7, "Scientific notation"),
  VERSION(8, "Version number"),
  HWORD_NUMPART(9, "Hyphenated word part, letters and digits"),
  HWORD_PART(10, "Hyphenated word part, all letters"),
  HWORD_ASCIIPART(11, "Hyphenated word part, all ASCII"),
  BLANK(12, "Space symbols"),
  TAG(13, "XML tag"),
  PROTOCOL(14, "Protocol head"),
  NUMHWORD(15, "Hyphenated word, letters and digits"),
  ASCIIHWORD(16, "Hyphenated word, all ASCII"),
  HWORD(17, "Hyphenated word, all letters"),
  URL_PATH(18, "URL path"),
  FILE(19, "File or path name"),
  FLOAT(20, "Decimal notation"),
  INT(21, "Signed integer"),
  UINT(22, "Unsigned integer"),
  ENTITY(23, "XML entity");

  private final int number;
  private final String description;

  TokenType(int number, String description) {
    this.number = number;
    this.description = description;
  }

  public int number() {
    return number;
  }

  public String alias() {
    return name().toLowerCase(Locale.ROOT);
  }

  public String description() {
    return description;
  }

  /// @throws SqlError 22023 if there is none
  public static TokenType named(String alias) {
    return Arrays.stream(values())
        .filter(each -> each.alias().equals(alias))
        .findAny()
        .orElseThrow(() ->
            new SqlError(
                SqlState.INVALID_PARAMETER_VALUE,
                "token type \"%s\" does not exist".formatted(alias)));
  }

  boolean isAsciiWord() {
    return this == ASCIIWORD || this == ASCIIHWORD || this == HWORD_ASCIIPART;
  }

  /// Returns whether the token has letters and no digits.
  boolean isWord() {
    return isAsciiWord() || this == WORD || this == HWORD || this == HWORD_PART;
  }

  boolean isNumber() {
    return this == SFLOAT || this == VERSION || this == FLOAT || this == INT || this == UINT;
  }

  /// Returns whether the token's parts follow as separate tokens.
  boolean isCompound() {
    return this == URL || this == NUMHWORD || this == ASCIIHWORD || this == HWORD;
  }

  /// Returns whether the token is a separator or markup, which no built-in configuration maps.
  boolean isMarkup() {
    return this == BLANK || this == TAG || this == PROTOCOL || this == ENTITY;
  }
}
