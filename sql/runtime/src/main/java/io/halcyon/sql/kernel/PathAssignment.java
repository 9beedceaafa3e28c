package io.halcyon.sql.kernel;

import io.halcyon.sql.context.FieldCoercion;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Replaces the part of a value that a path of fields and subscripts leads to, as in `SET
/// orders[2].address.city = …`. Missing rows and arrays on the path are created.
///
/// The arguments are the whole value, the new part, and the steps. A step into a row is the index
/// of the field. Any other is the number of its subscript arguments, negated for a slice, followed
/// by these arguments as {@link PartFunctions} takes them.
public final class PathAssignment {
  private static final int FIRST_STEP = 2;

  private final @Nullable Object[] arguments;
  private final BiFunction<TypeDetails.Field, @Nullable Object, @Nullable Object> toField;

  PathAssignment(@Nullable Object[] arguments, SessionContext session) {
    this(arguments, (field, value) -> FieldCoercion.get().toField(field, value, session));
  }

  /// @param toField applies a field's modifier to its new value, and checks its domain
  public PathAssignment(
      @Nullable Object[] arguments,
      BiFunction<TypeDetails.Field, @Nullable Object, @Nullable Object> toField) {
    this.arguments = arguments;
    this.toField = toField;
  }

  public @Nullable Object applyTo(SqlType type) {
    return replaced(type, arguments[0], FIRST_STEP);
  }

  private @Nullable Object replaced(SqlType type, @Nullable Object whole, int step) {
    if (step == arguments.length) {
      return arguments[1];
    }
    int head = (Integer) Objects.requireNonNull(arguments[step]);
    if (type.isComposite()) {
      return withField(type, (Row) whole, head, step + 1);
    }
    int next = step + 1 + Math.abs(head);
    @Nullable Object[] call = new @Nullable Object[FIRST_STEP + Math.abs(head)];
    System.arraycopy(arguments, step + 1, call, FIRST_STEP, Math.abs(head));
    call[0] = whole;
    call[1] =
        next == arguments.length
            ? arguments[1]
            : replaced(Types.elementOf(type), element((SqlArray) whole, step + 1, next), next);
    return head < 0 ? PartFunctions.withSlice(type, call) : PartFunctions.withPart(type, call);
  }

  private Row withField(SqlType type, @Nullable Row row, int index, int next) {
    TypeDetails.Field field = type.fields().get(index);
    @Nullable Object[] values = new @Nullable Object[type.fields().size()];
    if (row != null) {
      System.arraycopy(row.values(), 0, values, 0, Math.min(values.length, row.values().length));
    }
    values[index] = toField.apply(field, replaced(field.type(), values[index], next));
    return Row.of(type, values);
  }

  /// Returns the element at some subscripts among the arguments; null if there is none.
  private @Nullable Object element(@Nullable SqlArray array, int from, int to) {
    if (array == null || array.dimensions() != to - from) {
      return null;
    }
    long offset = 0;
    for (int i = 0; i < array.dimensions(); i++) {
      long place =
          arguments[from + i] instanceof Integer subscript
              ? (long) subscript - array.lowerBounds()[i]
              : -1;
      if (place < 0 || place >= array.lengths()[i]) {
        return null;
      }
      offset = offset * array.lengths()[i] + place;
    }
    return array.elements()[(int) offset];
  }
}
