package io.halcyon.sql.procedural;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Names of errors in `EXCEPTION WHEN` and `RAISE`. Stateless.
public final class Conditions {
  private static final Map<String, String> STATES =
      Map.ofEntries(
          Map.entry("duplicate_object", SqlState.DUPLICATE_OBJECT),
          Map.entry("duplicate_function", SqlState.DUPLICATE_FUNCTION),
          Map.entry("duplicate_table", SqlState.DUPLICATE_TABLE),
          Map.entry("duplicate_column", SqlState.DUPLICATE_COLUMN),
          Map.entry("duplicate_schema", SqlState.DUPLICATE_SCHEMA),
          Map.entry("undefined_object", SqlState.UNDEFINED_OBJECT),
          Map.entry("undefined_table", SqlState.UNDEFINED_TABLE),
          Map.entry("undefined_column", SqlState.UNDEFINED_COLUMN),
          Map.entry("undefined_function", SqlState.UNDEFINED_FUNCTION),
          Map.entry("invalid_schema_name", SqlState.INVALID_SCHEMA_NAME),
          Map.entry("invalid_table_definition", SqlState.INVALID_TABLE_DEFINITION),
          Map.entry("dependent_objects_still_exist", SqlState.DEPENDENT_OBJECTS_STILL_EXIST),
          Map.entry("feature_not_supported", SqlState.FEATURE_NOT_SUPPORTED),
          Map.entry("unique_violation", SqlState.UNIQUE_VIOLATION),
          Map.entry("foreign_key_violation", SqlState.FOREIGN_KEY_VIOLATION),
          Map.entry("not_null_violation", SqlState.NOT_NULL_VIOLATION),
          Map.entry("check_violation", SqlState.CHECK_VIOLATION),
          Map.entry("division_by_zero", SqlState.DIVISION_BY_ZERO),
          Map.entry("datatype_mismatch", SqlState.DATATYPE_MISMATCH),
          Map.entry("datetime_field_overflow", SqlState.DATETIME_FIELD_OVERFLOW),
          Map.entry("insufficient_privilege", SqlState.INSUFFICIENT_PRIVILEGE),
          Map.entry("integrity_constraint_violation", SqlState.INTEGRITY_CONSTRAINT_VIOLATION),
          Map.entry("invalid_datetime_format", SqlState.INVALID_DATETIME_FORMAT),
          Map.entry("invalid_parameter_value", SqlState.INVALID_PARAMETER_VALUE),
          Map.entry("invalid_text_representation", SqlState.INVALID_TEXT_REPRESENTATION),
          Map.entry("lock_not_available", SqlState.LOCK_NOT_AVAILABLE),
          Map.entry("null_value_not_allowed", SqlState.NULL_VALUE_NOT_ALLOWED),
          Map.entry("numeric_value_out_of_range", SqlState.NUMERIC_VALUE_OUT_OF_RANGE),
          Map.entry("object_not_in_prerequisite_state", SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE),
          Map.entry("string_data_right_truncation", SqlState.STRING_DATA_RIGHT_TRUNCATION),
          Map.entry("statement_too_complex", SqlState.STATEMENT_TOO_COMPLEX),
          Map.entry("invalid_transaction_termination", SqlState.INVALID_TRANSACTION_TERMINATION),
          Map.entry("syntax_error", SqlState.SYNTAX_ERROR),
          Map.entry("wrong_object_type", SqlState.WRONG_OBJECT_TYPE),
          Map.entry("cardinality_violation", SqlState.CARDINALITY_VIOLATION),
          Map.entry("raise_exception", SqlState.RAISE_EXCEPTION),
          Map.entry("no_data_found", SqlState.NO_DATA_FOUND),
          Map.entry("too_many_rows", SqlState.TOO_MANY_ROWS),
          Map.entry("assert_failure", SqlState.ASSERT_FAILURE),
          Map.entry("case_not_found", SqlState.CASE_NOT_FOUND),
          Map.entry("data_exception", SqlState.DATA_EXCEPTION));

  private Conditions() {}

  /// Returns whether a handler of a condition takes an error. One that ends in `000` is of its
  /// whole class.
  ///
  /// @param handled null for `OTHERS`
  public static boolean covers(@Nullable String handled, String sqlState) {
    if (handled == null) {
      return !sqlState.equals(SqlState.ASSERT_FAILURE);
    }
    return handled.endsWith("000")
        ? sqlState.startsWith(handled.substring(0, 2))
        : sqlState.equals(handled);
  }

  /// Returns the code of a condition that is named, or is one itself.
  ///
  /// @throws SqlError 42704 if it is neither
  public static String sqlState(String name) {
    String state = name.matches("[0-9A-Z]{5}") ? name : STATES.get(name);
    if (state == null) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT, "unrecognized exception condition \"%s\"".formatted(name));
    }
    return state;
  }
}
