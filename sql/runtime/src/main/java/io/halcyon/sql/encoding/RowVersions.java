package io.halcyon.sql.encoding;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/// The version of a stored row, which SQL shows as `xmin`: a pseudo-random number chosen by the
/// writing transaction.
///
/// It is the row's last field, under an id that no column has. Readers therefore skip it, and a
/// {@link RowPatch} replaces it like any other field. The commit timestamp cannot be used, because
/// `RETURNING` needs the version before the commit. Thread-safe.
public final class RowVersions {
  /// The value that means "write the row without a version".
  public static final int NONE = 0;

  /// The greatest id whose field header fits three bytes.
  public static final int FIELD = (1 << 18) - 1;

  /// The lowest version. From it upward, all versions take five bytes.
  private static final int FIRST = 1 << 27;

  /// Odd and large, so that two routers do not generate the same sequence of versions.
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

  /// Returns the stored value that `RETURNING` sees for a row that was just written.
  ///
  /// @param conflicted whether `ON CONFLICT` updated the row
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

  /// A row without a version shows its table's original storage id. Bulk loads and online rewrites
  /// store no versions, but each writes under a new storage id.
  public static long xmin(Bytes stored, TableDescriptor table) {
    return field(stored, FIELD, table.origin() & Integer.MAX_VALUE);
  }

  /// Returns whether two stored rows have the same version, or both have none.
  public static boolean sameVersion(byte[] one, byte[] other) {
    return field(new Bytes(one), FIELD, NONE) == field(new Bytes(other), FIELD, NONE);
  }

  public static long xmax(Bytes stored) {
    return field(stored, FIELD + 1, 0);
  }

  /// Returns the stored value that `RETURNING` sees if it needs the row's columns too.
  ///
  /// @param written the result of {@link #written}
  public static Bytes withColumns(Bytes written, byte[] stored) {
    return new Bytes(xmax(written) == 0 ? stored : RowPatch.merged(stored, written.array()));
  }

  /// Returns a hash of a row's original storage id, columns and version. The version alone would
  /// not tell apart the rows to which one transaction gives the same key in turn.
  public static long digest(Bytes stored, TableDescriptor table) {
    HashStream64 hash = Hashing.xxh3_64().hashStream().putInt(table.origin());
    for (StoredFields field = new StoredFields(stored.array()); field.id() <= FIELD; field.next()) {
      hash.putLong(field.id()).putInt(field.kind()).putByteArray(field.payload().rest());
    }
    return hash.getAsLong();
  }

  private static long field(Bytes stored, int id, long absent) {
    StoredFields field = new StoredFields(stored.array());
    while (field.id() < id) {
      field.next();
    }
    return field.id() == id ? field.payload().signed() : absent;
  }

  /// Returns whether two stored rows are equal except for their versions.
  public static boolean sameColumns(byte[] one, byte[] other) {
    byte[] patch = written(FIRST, false).array();
    return Arrays.equals(RowPatch.merged(one, patch), RowPatch.merged(other, patch));
  }
}
