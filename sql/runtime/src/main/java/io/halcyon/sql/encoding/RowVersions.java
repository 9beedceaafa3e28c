package io.halcyon.sql.encoding;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/// The version of a stored row, which SQL shows as `xmin`: a number that the writing transaction
/// has drawn. It is the row's last field, under an id that no column has, so readers skip it and a
/// {@link RowPatch} replaces it like any other. The commit timestamp would not do: `RETURNING`
/// needs the version before the commit. Thread-safe.
public final class RowVersions {
  /// In place of a version: rows are written without one.
  public static final int NONE = 0;

  /// The greatest id whose field has a head of three bytes.
  public static final int FIELD = (1 << 18) - 1;

  /// From here on all versions take five bytes.
  private static final int FIRST = 1 << 27;

  /// Odd and large, so that two routers do not go through the same versions together.
  private static final long STRIDE = Randomness.identity() | 1;

  private static final AtomicLong LAST = new AtomicLong(Randomness.identity());

  private RowVersions() {}

  /// Returns a version that this process repeats only after all others.
  public static int next() {
    int version;
    do {
      version = (int) LAST.addAndGet(STRIDE) & Integer.MAX_VALUE;
    } while (version < FIRST);
    return version;
  }

  /// Appends a version to a row or a patch whose last field is that of column `last`.
  static void append(int version, long last, ByteSink out) {
    if (version != NONE) {
      RowCodec.field((FIELD - last) << 3, Types.INT4, version, null, out);
    }
  }

  /// Returns what `RETURNING` gets as the stored value of a row that was just written.
  ///
  /// @param conflicted whether `ON CONFLICT` has updated it
  public static Bytes written(int version, boolean conflicted) {
    ByteSink out = new ByteSink();
    out.octet(RowCodec.FORMAT);
    int shown = version == NONE ? FIRST : version;
    append(shown, 0, out);
    if (conflicted) {
      RowCodec.field(1 << 3, Types.INT4, shown, null, out);
    }
    return new Bytes(out.toBytes());
  }

  /// A row without a version shows its table's storage number. Bulk loads and online rewrites store
  /// no versions, but each writes under a new number.
  public static long xmin(Bytes stored, TableDescriptor table) {
    return field(stored, FIELD, table.storage() & Integer.MAX_VALUE);
  }

  public static long xmax(Bytes stored) {
    return field(stored, FIELD + 1, 0);
  }

  private static long field(Bytes stored, int id, long absent) {
    StoredFields field = new StoredFields(stored.array());
    while (field.id() < id) {
      field.next();
    }
    return field.id() == id ? field.payload().signed() : absent;
  }

  /// Returns whether two stored rows differ in nothing but their versions.
  public static boolean sameColumns(byte[] one, byte[] other) {
    byte[] patch = written(FIRST, false).array();
    return Arrays.equals(RowPatch.merged(one, patch), RowPatch.merged(other, patch));
  }
}
