package io.halcyon.sql.encoding;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.kernel.Kernels;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An update of some columns of a stored row, which a shard applies without knowing the table
/// (docs/internals/two-phase-commit.md#blind-writes). A patch is either a {@link ComputedPatch} or
/// has the layout of a row ({@link RowCodec}). In the latter case each field replaces the row's
/// field, and a field of kind 6 removes it. Stateless.
public final class RowPatch {
  private static final Logger log = LoggerFactory.getLogger(RowPatch.class);

  private RowPatch() {}

  /// Returns the patched row. Returns null if the result exceeds the value size limit, the row has
  /// out-of-line values, an expression or check fails, or the row or patch is corrupt. The router
  /// then reads the row and performs the update itself.
  public static byte @Nullable [] apply(byte[] row, byte[] patch) {
    if (!isFullyInline(row)) {
      return null;
    }
    try {
      byte[] merged = isComputed(patch) ? ComputedPatch.of(patch).apply(row) : merged(row, patch);
      return merged == null || merged.length > StoredKey.VALUE_BYTES_MAX ? null : merged;
    } catch (SqlError raisedAgainAtTheRouter) {
      return null;
    } catch (RuntimeException e) {
      // Rethrowing would stop this replica, and then each leader that receives the retry.
      log.atWarn().setCause(e).log("an update could not be evaluated at the shard");
      return null;
    }
  }

  public static boolean isComputed(byte[] patch) {
    return patch.length > 0 && patch[0] == ComputedPatch.FORMAT;
  }

  /// Returns the values that the router requested from the patched row; null if it requested none.
  public static byte @Nullable [] returnedValues(byte[] patched, byte[] patch) {
    return isComputed(patch) ? ComputedPatch.answer(patched, patch) : null;
  }

  /// Loads the built-in functions and the code that evaluates patches, which takes too long for a
  /// shard's executor. To do so it adds 1 to a sample row's only column, which holds 1.
  ///
  /// @return the patched row
  public static byte @Nullable [] warmUp() {
    int int4pl = 177;
    Function plus = Objects.requireNonNull(Functions.find(int4pl));
    var _ = Kernels.has(plus);
    Position at = ExpressionCodec.NOWHERE;
    List<BoundExpression> operands =
        List.of(
            new BoundExpression.Column(at, Types.INT4, -1, 0, 0, "", ""),
            new BoundExpression.Constant(at, Types.INT4, -1, 1));
    var sum = new BoundExpression.Call(at, plus, Types.INT4, -1, operands, false);
    var patch =
        new ComputedPatch(
            List.of(),
            new byte[] {RowCodec.FORMAT},
            List.of(new ComputedPatch.Input(1, Types.INT4, 1)),
            List.of(new ComputedPatch.Assignment(0, sum)),
            List.of());
    return apply(new byte[] {RowCodec.FORMAT}, patch.toBytes());
  }

  /// Returns whether a row has no {@linkplain OutOfLineValues out-of-line values}, which a patch
  /// would orphan.
  public static boolean isFullyInline(byte[] row) {
    return !OutOfLineValues.hasOutOfLineValues(row);
  }

  static byte[] merged(byte[] rowBytes, byte[] patchBytes) {
    StoredFields row = new StoredFields(rowBytes);
    StoredFields patch = new StoredFields(patchBytes);
    ByteSink out = new ByteSink();
    out.octet(RowCodec.FORMAT);
    long written = 0;
    while (row.id() != StoredFields.END || patch.id() != StoredFields.END) {
      if (row.id() == patch.id()) {
        row.next();
      }
      StoredFields first = row.id() < patch.id() ? row : patch;
      if (first.kind() != RowCodec.NONE) {
        written = first.copyTo(out, written);
      }
      first.next();
    }
    return out.toBytes();
  }
}
