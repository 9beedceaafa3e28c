package io.halcyon.sql.encoding;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An update of one row that the shard's leader evaluates without the table's descriptor
/// (docs/internals/two-phase-commit.md#blind-writes).
///
/// Layout: `format 80 | returned | constants | inputs | assignments | checks`, each prefixed with
/// its length. A column in an expression is an index into the inputs.
///
/// @param returned ids of the new row's columns that the commit response contains
/// @param constants a plain {@link RowPatch}
/// @param assignments over the old row, by ascending column id
/// @param checks over the new row; none may fail or be false
public record ComputedPatch(
    List<Integer> returned,
    byte[] constants,
    List<Input> inputs,
    List<Assignment> assignments,
    List<BoundExpression> checks) {
  static final byte FORMAT = (byte) 0x80;

  /// The size limit of an input, and of the returned values, which are stored for the retry window.
  static final int VALUE_BYTES_MAX = 4 << 10;

  private static final int DIGITS_MAX = 100;

  static final EvaluationContext WITHOUT_SESSION =
      new EvaluationContext(
          SessionContext.FOR_TEXTS,
          List.of(),
          (_, _, _) -> {
            throw new IllegalStateException("a patch has no subqueries");
          },
          List.of(),
          ExpressionMemory.UNLIMITED);

  /// A column that is read or assigned.
  ///
  /// @param missing its value in a row that has no field for it
  public record Input(int id, SqlType type, @Nullable Object missing) {}

  public record Assignment(int input, BoundExpression value) {}

  /// Returns whether a value is small enough to compute with during the shard's serial evaluation.
  public static boolean isSmall(@Nullable Object value) {
    return (value instanceof Numeric number && number.isFinite())
        ? Math.max(number.decimal().precision(), number.decimal().scale()) <= DIGITS_MAX
        : SizeEstimator.ofValue(value) <= VALUE_BYTES_MAX;
  }

  /// Returns the new row; null if a check is false or a value is too large.
  ///
  /// @throws io.halcyon.sql.error.SqlError if an expression fails
  byte @Nullable [] apply(byte[] row) {
    Batch before = read(row);
    if (before == null) {
      return null;
    }
    byte[] patched = RowPatch.merged(RowPatch.merged(row, computed(before)), constants);
    Batch after = checks.isEmpty() ? before : read(patched);
    boolean valid =
        after != null
            && !Lists.any(checks, check -> Boolean.FALSE.equals(evaluate(check, after)))
            && project(patched, returned).length <= VALUE_BYTES_MAX;
    return valid ? patched : null;
  }

  private byte[] computed(Batch before) {
    ByteSink out = new ByteSink();
    out.octet(RowCodec.FORMAT);
    int last = 0;
    for (Assignment assignment : assignments) {
      Input column = inputs.get(assignment.input);
      Object value = evaluate(assignment.value, before);
      long delta = (long) (column.id - last) << 3;
      if (value == null && column.missing == null) {
        out.unsigned(delta | RowCodec.NONE);
      } else {
        RowCodec.field(delta, column.type, value, null, out);
      }
      last = column.id;
    }
    return out.toBytes();
  }

  public static @Nullable Object evaluate(BoundExpression expression, Batch row) {
    return CompiledExpression.of(expression, row.columns().size())
        .evaluate(row, WITHOUT_SESSION)
        .get(0);
  }

  /// Returns the inputs; null if one is too large.
  private @Nullable Batch read(byte[] row) {
    List<Vector> columns = new ArrayList<>(inputs.size());
    for (Input input : inputs) {
      StoredFields field = new StoredFields(row);
      while (field.id() < input.id) {
        field.next();
      }
      boolean stored = field.id() == input.id;
      if (stored && field.payload().remaining() > VALUE_BYTES_MAX) {
        return null;
      }
      Object value = stored ? RowCodec.value(field, input.type) : input.missing;
      if (!isSmall(value)) {
        return null;
      }
      columns.add(Vector.repeat(input.type.physicalType(), value, 1));
    }
    return new Batch(1, columns);
  }

  /// Returns the fields of a new row that a patch requests, as a row; null if it requests none.
  static byte @Nullable [] answer(byte[] row, byte[] patch) {
    List<Integer> ids = ids(new ByteSource(patch, 1, patch.length));
    return ids.isEmpty() ? null : project(row, ids);
  }

  private static byte[] project(byte[] row, List<Integer> ids) {
    ByteSink out = new ByteSink();
    out.octet(RowCodec.FORMAT);
    long last = 0;
    for (StoredFields field = new StoredFields(row); field.id() != StoredFields.END; field.next()) {
      if (ids.contains((int) field.id())) {
        last = field.copyTo(out, last);
      }
    }
    return out.toBytes();
  }

  public byte[] toBytes() {
    ByteSink out = new ByteSink();
    out.octet(FORMAT);
    out.unsigned(returned.size());
    returned.forEach(out::unsigned);
    out.unsigned(constants.length);
    out.bytes(constants);
    out.unsigned(inputs.size());
    for (Input input : inputs) {
      out.unsigned(input.id);
      out.unsigned(input.type.oid());
      ExpressionCodec.value(input.type, input.missing, out);
    }
    out.unsigned(assignments.size());
    for (Assignment assignment : assignments) {
      out.unsigned(assignment.input);
      ExpressionCodec.write(assignment.value, out);
    }
    out.unsigned(checks.size());
    checks.forEach(check -> ExpressionCodec.write(check, out));
    return out.toBytes();
  }

  static ComputedPatch of(byte[] bytes) {
    ByteSource in = new ByteSource(bytes, 1, bytes.length);
    return new ComputedPatch(
        ids(in),
        in.slice((int) in.unsigned()).rest(),
        list(in, () -> input(in)),
        list(in, () -> new Assignment((int) in.unsigned(), ExpressionCodec.read(in))),
        list(in, () -> ExpressionCodec.read(in)));
  }

  private static List<Integer> ids(ByteSource in) {
    return list(in, () -> (int) in.unsigned());
  }

  private static Input input(ByteSource in) {
    int id = (int) in.unsigned();
    SqlType type = Types.byOid((int) in.unsigned());
    return new Input(id, type, ExpressionCodec.value(type, in));
  }

  private static <T> List<T> list(ByteSource in, Supplier<T> element) {
    List<T> all = new ArrayList<>();
    for (long left = in.unsigned(); left > 0; left--) {
      all.add(element.get());
    }
    return all;
  }
}
