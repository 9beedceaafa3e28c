package io.halcyon.sql.value;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.Hashes;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A value of a composite type or of type `record`.
///
/// @param names of the fields; `f1`, `f2`, ... where nothing else is known
/// @param values not copied, and must not be written to
public record Row(List<String> names, List<SqlType> types, @Nullable Object[] values) {
  public Row {
    names = List.copyOf(names);
    types = List.copyOf(types);
  }

  /// Returns a row whose fields have no names of their own.
  public static Row anonymous(List<SqlType> types, @Nullable Object[] values) {
    return new Row(defaultNames(types.size()), types, values);
  }

  /// Returns a row of a type whose fields are known.
  public static Row of(SqlType type, @Nullable Object[] values) {
    return new Row(
        Lists.map(type.fields(), TypeDetails.Field::name),
        Lists.map(type.fields(), TypeDetails.Field::type),
        values);
  }

  /// Returns its values, which a query takes for the fields of a type.
  ///
  /// @throws SqlError 42804 if they are others
  public @Nullable Object[] valuesAs(SqlType expected) {
    List<TypeDetails.Field> fields = expected.fields();
    if (fields.size() != values.length) {
      throw mismatch(
          "Returned row contains %d attribute%s, but query expects %d."
              .formatted(values.length, values.length == 1 ? "" : "s", fields.size()));
    }
    for (int i = 0; i < values.length; i++) {
      if (!types.get(i).equals(fields.get(i).type())) {
        throw mismatch(
            "Returned type %s at ordinal position %d, but query expects %s."
                .formatted(types.get(i), i + 1, fields.get(i).type()));
      }
    }
    return values;
  }

  private static SqlError mismatch(String detail) {
    return new SqlError(
            SqlState.DATATYPE_MISMATCH,
            "function return row and query-specified return row do not match")
        .withDetail(detail);
  }

  /// Returns `f1`, `f2`, ...
  public static List<String> defaultNames(int count) {
    List<String> names = new ArrayList<>(count);
    for (int field = 1; field <= count; field++) {
      names.add("f" + field);
    }
    return Collections.unmodifiableList(names);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Row row && Arrays.equals(values, row.values);
  }

  @Override
  public int hashCode() {
    return Hashes.of(values);
  }
}
