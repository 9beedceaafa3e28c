package io.halcyon.sql.encoding;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.kernel.Kernels;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A change of some columns of a stored row that a shard makes without knowing the table
/// (docs/internals/two-phase-commit.md#blind-writes). It is laid out as a row ({@link RowCodec});
/// each of its fields takes the place of the row's, and one of kind 6 only takes that away. Or it
/// is a {@link ComputedPatch}. Stateless.
public final class RowPatch {
  private static final Logger log = LoggerFactory.getLogger(RowPatch.class);

  private RowPatch() {}

  /// Returns a row as a patch leaves it; null if that is larger than a value may be, if the row has
  /// values apart, if an expression or a check fails, or if one of them is damaged. The router then
  /// reads the row, and does what has to be done.
  public static byte @Nullable [] apply(byte[] row, byte[] patch) {
    if (!isWhole(row)) {
      return null;
    }
    try {
      byte[] merged = isComputed(patch) ? ComputedPatch.of(patch).apply(row) : merged(row, patch);
      return merged == null || merged.length > StoredKey.VALUE_BYTES_MAX ? null : merged;
    } catch (SqlError raisedAgainAtTheRouter) {
      return null;
    } catch (RuntimeException e) {
      // It would stop this replica, and then each leader that is asked next.
      log.atWarn().setCause(e).log("an update could not be evaluated at the shard");
      return null;
    }
  }

  public static boolean isComputed(byte[] patch) {
    return patch.length > 0 && patch[0] == ComputedPatch.FORMAT;
  }

  /// Returns what the router wants of the row that a patch has made; null for nothing.
  public static byte @Nullable [] answer(byte[] patched, byte[] patch) {
    return isComputed(patch) ? ComputedPatch.answer(patched, patch) : null;
  }

  /// Loads the built-in functions, which takes too long for a shard's turn.
  public static void loadFunctions() {
    int int4pl = 177;
    var _ = Kernels.has(Objects.requireNonNull(Functions.find(int4pl)));
  }

  /// Returns whether a row has no {@linkplain ValuesApart values apart}, which would be left
  /// behind.
  public static boolean isWhole(byte[] row) {
    return !ValuesApart.any(row);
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
