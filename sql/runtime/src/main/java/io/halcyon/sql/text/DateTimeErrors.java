package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.Spaces;

/// Creates the errors for one date or time input.
record DateTimeErrors(String text, String typeName) {
  SqlError invalid() {
    return new SqlError(
        SqlState.INVALID_DATETIME_FORMAT,
        "invalid input syntax for type " + typeName + ": \"" + text + "\"");
  }

  void require(boolean wellFormed) {
    if (!wellFormed) {
      throw invalid();
    }
  }

  SqlError fieldOutOfRange() {
    return outOfRange("date/time field value");
  }

  SqlError outOfRange(String what) {
    return new SqlError(SqlState.DATETIME_FIELD_OVERFLOW, what + " out of range: \"" + text + "\"");
  }

  /// Reads a field that must be digits.
  int integer(String digits) {
    require(!digits.isEmpty());
    for (int i = 0; i < digits.length(); i++) {
      require(Spaces.isDigit(digits.charAt(i)));
    }
    if (digits.length() > 9) {
      throw fieldOutOfRange();
    }
    return Integer.parseInt(digits);
  }
}
