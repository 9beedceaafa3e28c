package io.halcyon.raftstorage.engine.maintenance;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.format.MetaKeys;
import io.halcyon.raftstorage.engine.purge.PurgedRecords;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Snapshot;

/// Computes a {@link StoreHash} incrementally from a snapshot, while the store keeps serving.
///
/// It hashes records as iterators return them, so flushes and compactions do not affect the hash.
/// Records of moving tokens are written and removed through the log, so they are hashed like any
/// others. Replica-local records, such as the GC horizon, are excluded, and so are the records of
/// discarded tokens, which each replica drops at its own pace.
///
/// Thread-safe. The snapshot keeps superseded records on disk until {@link #close}.
public final class StoreHasher implements AutoCloseable {

  private static final byte[] FIRST_KEY = {};

  /// The fixed cost of hashing a record, in bytes.
  private static final int RECORD_BYTES = 16;

  private final Database database;
  private final Snapshot snapshot;
  private final List<ColumnFamily> families;
  private final TokenSet discarded;
  private final Supplier<Map<String, Integer>> firstCompleteBuckets;
  private final List<StoreHash.Part> parts = new ArrayList<>();
  private final MessageDigest digest = sha256();
  private int family;
  private byte[] nextKey = FIRST_KEY;
  private int bucket;
  private long records;
  private boolean closed;
  private @Nullable StoreHash result;

  /// Takes the snapshot. The caller must be inside the gate.
  ///
  /// @param firstCompleteBuckets called at the end, because garbage collection deletes whole files
  ///   regardless of snapshots
  public StoreHasher(
      Database database, TokenSet discarded, Supplier<Map<String, Integer>> firstCompleteBuckets) {
    this.database = database;
    this.discarded = discarded;
    this.firstCompleteBuckets = firstCompleteBuckets;
    this.snapshot = database.longSnapshot();
    this.families = database.families();
  }

  /// Hashes about `bytesMax` more bytes, and returns the actual number.
  ///
  /// @throws HalcyonException as any read of the store, and with `Unavailable` once closed
  public synchronized long step(long bytesMax) {
    if (result != null) {
      return 0;
    }
    if (closed) {
      throw new HalcyonException(new Failure.Unavailable("the snapshot has been released"));
    }
    long bytes = 0;
    database.gate().enter();
    try {
      while (family < families.size() && bytes < bytesMax) {
        bytes += hashSome(families.get(family), bytesMax - bytes);
      }
      if (family == families.size()) {
        result = new StoreHash(parts, firstCompleteBuckets.get());
        close();
      }
    } finally {
      database.gate().leave();
    }
    return bytes;
  }

  /// Returns the hash once every record has been read.
  public synchronized Optional<StoreHash> result() {
    return Optional.ofNullable(result);
  }

  private long hashSome(ColumnFamily current, long bytesMax) {
    long bytes = 0;
    try (var iterator =
        new BoundedIterator(
            database, current, snapshot, nextKey, null, BoundedIterator.Caching.BYPASS)) {
      for (boolean valid = iterator.seekToFirst(); valid; valid = iterator.next()) {
        if (bytes >= bytesMax) {
          nextKey = iterator.key();
          return bytes;
        }
        byte[] key = iterator.key();
        byte[] value = iterator.value();
        bytes += RECORD_BYTES + key.length + value.length;
        boolean replicated =
            current == ColumnFamily.META
                ? MetaKeys.isReplicated(key)
                : !PurgedRecords.matches(discarded, current, key, key.length, value);
        if (replicated) {
          add(current, key, value);
        }
      }
    }
    endPart(current);
    family++;
    nextKey = FIRST_KEY;
    return bytes;
  }

  private void add(ColumnFamily current, byte[] key, byte[] value) {
    int its = hasBuckets(current) ? (int) Layout.INT.get(key, 0) : 0;
    if (its != bucket) {
      endPart(current);
      bucket = its;
    }
    digest.update(
        ByteBuffer.allocate(2 * Integer.BYTES).putInt(key.length).putInt(value.length).array());
    digest.update(key);
    digest.update(value);
    records++;
  }

  private static boolean hasBuckets(ColumnFamily family) {
    return switch (family) {
      case HISTORY, OUTCOMES, REMEMBERED -> true;
      case META, NEWEST, INTENTS, TXNS, EXPIRY, BATCHES -> false;
    };
  }

  private void endPart(ColumnFamily current) {
    if (records > 0) {
      parts.add(
          new StoreHash.Part(
              current.familyName(), bucket, records, HexFormat.of().formatHex(digest.digest())));
      records = 0;
    }
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /// Releases the snapshot. Idempotent, and safe after the store has been closed.
  @Override
  public synchronized void close() {
    closed = true;
    database.releaseLongSnapshot(snapshot);
  }
}
