package io.halcyon.sql.pgoutput;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryDigest;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.table.write.EntrySorter;
import io.halcyon.sql.text.TextFormats;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds what a transaction has written to a table that it has also rewritten, by comparing the
/// published values before and after it. A value that the rewrite itself has changed counts too.
///
/// Old rows are converted to the new types by their text, as a subscriber would read them. Rows are
/// *matched* by a key that both versions publish, or else by all their common columns. The stored
/// keys may differ in type and order, so rows are hashed into buckets. Those in buckets whose sums
/// differ are sorted by the hash of their match, which brings the two versions of a row together.
final class RewriteDiff {
  private static final int BUCKETS = 1 << 18;
  private static final int ABSENT = -1;

  // Sort keys: `hash of the match (8 B) | version (1 B) | hash of the row (8 B) | stored key`.
  private static final byte OLD = 0;
  private static final byte NEW = 1;
  private static final int HASHES_BYTES = Long.BYTES + 1 + Long.BYTES;

  private final StoredRows old;
  private final TableEncoder encoder;
  private final TableDescriptor table;
  private final long timestamp;
  private final ValueFormat format;
  private final ProcessMemory memory;
  private final DecoderOutput output;
  private final MessageDigest digest = EntryDigest.sha256();

  /// For each column, its ordinal in the old table.
  private final int[] sources;

  private final int[] published;
  private final int[] matched;

  /// The ordinals of the columns whose value is unknown in some old row.
  private final BitSet unknown = new BitSet();

  private final long[] sums = new long[BUCKETS];

  /// Reads both versions.
  RewriteDiff(
      StoredRows old,
      TableEncoder encoder,
      long timestamp,
      ValueFormat format,
      ProcessMemory memory,
      DecoderOutput output) {
    this.old = old;
    this.encoder = encoder;
    this.table = encoder.rows().layout().table();
    this.timestamp = timestamp;
    this.format = format;
    this.memory = memory;
    this.output = output;
    List<Integer> oldIds = Lists.map(old.layout().table().columns(), ColumnDescriptor::id);
    this.sources = table.columns().stream().mapToInt(each -> oldIds.indexOf(each.id())).toArray();
    this.published = ordinals(encoder.columns());
    this.matched = ordinals(match(Lists.filter(encoder.columns(), c -> oldIds.contains(c.id()))));
    forEachRow((key, _) -> {
      ByteBuffer hashes = ByteBuffer.wrap(key);
      int bucket = bucket(hashes.getLong());
      sums[bucket] += hashes.get() == OLD ? -hashes.getLong() : hashes.getLong();
    });
  }

  private List<ColumnDescriptor> match(List<ColumnDescriptor> common) {
    return Stream.of(table.identityIndex(), table.hasPrimaryKey() ? table.primary() : null)
        .flatMap(Stream::ofNullable)
        .map(index -> Lists.map(index.columns(), table::columnById))
        .filter(common::containsAll)
        .findFirst()
        .orElse(common);
  }

  private int[] ordinals(List<ColumnDescriptor> columns) {
    return columns.stream().mapToInt(column -> table.ordinal(column.id())).toArray();
  }

  /// Returns whether old rows have changed or gone that a subscriber could not find.
  boolean losesOldRows() {
    if (identifiesOldRows()) {
      return false;
    }
    // A table without a replica identity cannot have had published updates.
    AtomicBoolean found = new AtomicBoolean();
    compare((before, after) -> {
      if (before != null && (after == null || !encoder.identity().isEmpty())) {
        found.set(true);
      }
    });
    return found.get();
  }

  private boolean identifiesOldRows() {
    int[] identity = ordinals(encoder.identity());
    return identity.length > 0 && Arrays.stream(identity).noneMatch(unknown::get);
  }

  /// Adds the differences, without the updates and deletes if old rows cannot be identified.
  void addTo(ChangeSink transaction) {
    boolean identified = identifiesOldRows();
    compare((before, after) -> {
      if (before == null && after != null) {
        encoder.insert(after, transaction);
      } else if (identified && before != null && after != null) {
        encoder.update(before, after, transaction);
      } else if (identified && before != null) {
        encoder.delete(before, transaction);
      }
    });
  }

  private interface Differences {
    /// Takes the versions of a row; null for one that does not exist.
    void accept(@Nullable Object @Nullable [] before, @Nullable Object @Nullable [] after);
  }

  private void compare(Differences differences) {
    if (Arrays.stream(sums).allMatch(sum -> sum == 0)) {
      return;
    }
    try (EntrySorter sorter = new EntrySorter(memory)) {
      forEachRow((key, value) -> {
        if (sums[bucket(ByteBuffer.wrap(key).getLong())] != 0) {
          sorter.add(key, value);
          requireSpace(sorter);
        }
      });
      Pairing pairing = new Pairing(differences);
      sorter.drain(pairing::add, output::onProgress);
      pairing.endMatch();
    }
  }

  private void requireSpace(EntrySorter sorter) {
    if (sorter.isOutOfSpace()) {
      throw new SqlError(
              SqlState.DISK_FULL,
              "the changes of the rewritten table \"%s\" take too much disk space"
                  .formatted(table.name()))
          .withHint("Raise router.sql.spill-bytes-max.");
    }
  }

  /// Pairs sorted rows. The old rows of one match come first, and are alike if there are several.
  private final class Pairing {
    private final Differences differences;
    private long match;
    private long oldHash;
    private @Nullable Object[] oldRow = {};
    private long oldCount;

    Pairing(Differences differences) {
      this.differences = differences;
    }

    void add(byte[] sortKey, byte[] value) {
      ByteBuffer hashes = ByteBuffer.wrap(sortKey);
      long nextMatch = hashes.getLong();
      boolean isOld = hashes.get() == OLD;
      long hash = hashes.getLong();
      if (nextMatch != match || (isOld && hash != oldHash)) {
        endMatch();
        match = nextMatch;
      }
      byte[] key = Arrays.copyOfRange(sortKey, HASHES_BYTES, sortKey.length);
      if (isOld) {
        oldHash = hash;
        oldRow = oldRow(key, value);
        oldCount++;
      } else if (oldCount == 0) {
        differences.accept(null, newRow(key, value));
      } else {
        oldCount--;
        if (hash != oldHash) {
          differences.accept(oldRow, newRow(key, value));
        }
      }
    }

    void endMatch() {
      for (; oldCount > 0; oldCount--) {
        differences.accept(oldRow, null);
      }
    }
  }

  /// Passes the sort key and the stored value of each row of both versions.
  private void forEachRow(BiConsumer<byte[], byte[]> consumer) {
    old.forEach(
        timestamp - 1,
        output,
        (key, value) -> consumer.accept(sortKey(OLD, oldRow(key, value), key), value));
    encoder
        .rows()
        .forEach(
            timestamp,
            output,
            (key, value) -> consumer.accept(sortKey(NEW, newRow(key, value), key), value));
  }

  private @Nullable Object[] newRow(byte[] key, byte[] value) {
    return encoder.rows().decode(key, value, timestamp);
  }

  /// Returns an old row with the new columns; NULL where its value is unknown.
  private @Nullable Object[] oldRow(byte[] key, byte[] value) {
    @Nullable Object[] stored = old.decode(key, value, timestamp - 1);
    @Nullable Object[] row = new @Nullable Object[sources.length];
    for (int i = 0; i < row.length; i++) {
      Object was = sources[i] == ABSENT ? null : stored[sources[i]];
      row[i] = was == null ? null : convert(was, i);
      if (sources[i] == ABSENT || (was != null && row[i] == null)) {
        unknown.set(i);
      }
    }
    return row;
  }

  /// Returns null if the new type does not accept the value's text.
  private @Nullable Object convert(Object value, int ordinal) {
    ColumnDescriptor from = old.layout().table().columns().get(sources[ordinal]);
    ColumnDescriptor to = table.columns().get(ordinal);
    // A user's type may have been altered.
    if (from.sqlType().equals(to.sqlType()) && to.sqlType().oid() < CatalogSnapshot.FIRST_USER_ID) {
      return value;
    }
    try {
      return TextFormats.read(
          to.sqlType(), to.modifier(), format.text(from.sqlType(), value), format.session());
    } catch (SqlError _) {
      return null;
    }
  }

  private byte[] sortKey(byte version, @Nullable Object[] row, byte[] key) {
    return ByteBuffer.allocate(HASHES_BYTES + key.length)
        .putLong(hash(row, matched))
        .put(version)
        .putLong(hash(row, published))
        .put(key)
        .array();
  }

  private long hash(@Nullable Object[] row, int[] ordinals) {
    for (int ordinal : ordinals) {
      Object value = row[ordinal];
      // No text contains a zero byte.
      String text =
          value == null
              ? "\0n"
              : "\0t" + format.text(table.columns().get(ordinal).sqlType(), value);
      digest.update(text.getBytes(StandardCharsets.UTF_8));
    }
    return ByteBuffer.wrap(digest.digest()).getLong();
  }

  private static int bucket(long hash) {
    return (int) (hash >>> Integer.SIZE) & (BUCKETS - 1);
  }
}
