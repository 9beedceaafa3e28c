package io.halcyon.sql.table.write;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.Tokens;
import io.halcyon.sql.encoding.EntryWrites;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.scan.HashSet64;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes index entries by bulk load, outside the transaction. The storage id was empty at the
/// start, so it contains only what this load wrote.
///
/// Hashes of the written unique keys are kept in memory, so a uniqueness check normally needs no
/// read. Storage is read if a hash repeats. When the hash set is full it is discarded, and later
/// checks read storage unless their keys are above all discarded keys of their index.
final class BulkLoadWrites implements EntryWrites {
  /// Keys are hashed and compared from their index number on, because their storage id may change.
  private static final int FROM = 1 + Integer.BYTES;

  private final Storage storage;
  private final int hashesMax;
  private KeyLoad load;
  private long bytes;
  private HashSet64 hashes = new HashSet64();

  // By index number: the greatest key so far, and the greatest key whose hash was discarded.
  private final Map<Integer, byte[]> greatest = new HashMap<>();
  private Map<Integer, byte[]> greatestDiscarded = Map.of();

  /// Whether all keys with discarded hashes are in storage.
  private boolean discardedAreStored = true;

  /// @param hashesMax the maximum number of unique key hashes in memory
  BulkLoadWrites(Storage storage, KeyLoad load, int hashesMax) {
    this.storage = storage;
    this.load = load;
    this.hashesMax = hashesMax;
  }

  /// Returns the size of the keys and values so far.
  long bytes() {
    return bytes;
  }

  /// Continues under another storage id, which has a copy of all keys so far.
  void continueIn(KeyLoad other) {
    load = other;
  }

  private static int compare(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, FROM, one.length, other, FROM, other.length);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    bytes += key.length + value.length;
    load.put(key, value);
  }

  @Override
  public void delete(byte[] key) {
    throw new IllegalStateException("what is loaded is not removed");
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    if (hashes.size() >= hashesMax) {
      hashes = new HashSet64();
      greatestDiscarded = Map.copyOf(greatest);
      discardedAreStored = false;
    }
    boolean repeated = false;
    boolean maybeDiscarded = false;
    for (byte[] key : keys) {
      repeated |= !hashes.add(Tokens.of(key, FROM, key.length - FROM));
      Integer index = StoredKey.indexNumber(key);
      byte[] bound = greatestDiscarded.get(index);
      maybeDiscarded |= bound != null && compare(key, bound) <= 0;
      greatest.merge(index, key, (a, b) -> compare(a, b) < 0 ? b : a);
    }
    if (repeated || (maybeDiscarded && !discardedAreStored)) {
      load.finish();
      discardedAreStored = true;
    }
    return repeated || maybeDiscarded
        ? storage.readSnapshot(transaction -> transaction.get(keys))
        : Collections.nCopies(keys.size(), null);
  }

  @Override
  public boolean maySkipReads() {
    return true;
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    return storage.readSnapshot(transaction -> transaction.peek(keys));
  }
}
