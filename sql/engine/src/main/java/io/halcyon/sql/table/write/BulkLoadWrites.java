package io.halcyon.sql.table.write;

import io.halcyon.core.ring.Tokens;
import io.halcyon.sql.encoding.EntryWrites;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.Storage;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes index entries by bulk load, outside the transaction. The storage id was empty at the
/// start, so it contains only what this load wrote.
///
/// Hashes of the written unique keys are kept in memory, so a uniqueness check normally needs no
/// read. Storage is read only if a hash repeats. When the hash set is full it is discarded, and
/// every later check reads storage.
public final class BulkLoadWrites implements EntryWrites {
  private final Storage storage;
  private final KeyLoad load;
  private final int hashesMax;
  private HashSet64 hashes = new HashSet64();

  /// Whether storage may contain keys whose hashes are not in the set.
  private boolean hashesIncomplete;

  /// @param hashesMax the maximum number of unique key hashes in memory
  BulkLoadWrites(Storage storage, KeyLoad load, int hashesMax) {
    this.storage = storage;
    this.load = load;
    this.hashesMax = hashesMax;
  }

  /// Discards the hashes. Afterwards any key may exist, including keys from another writer.
  public void discardHashes() {
    load.finish();
    hashes = new HashSet64();
    hashesIncomplete = true;
  }

  /// Records unique keys that are written outside this load.
  public void recordKeys(List<byte[]> keys) {
    discardHashesIfFull();
    keys.forEach(this::addHash);
  }

  private void discardHashesIfFull() {
    if (hashes.size() >= hashesMax) {
      discardHashes();
    }
  }

  private boolean addHash(byte[] key) {
    return hashes.add(Tokens.of(key, 0, key.length));
  }

  @Override
  public void put(byte[] key, byte[] value) {
    load.put(key, value);
  }

  @Override
  public void delete(byte[] key) {
    throw new IllegalStateException("what is loaded is not removed");
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    discardHashesIfFull();
    boolean repeated = false;
    for (byte[] key : keys) {
      repeated |= !addHash(key);
    }
    if (repeated) {
      load.finish();
    }
    return repeated || hashesIncomplete
        ? storage.readSnapshot(transaction -> transaction.get(keys))
        : Collections.nCopies(keys.size(), null);
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    return storage.readSnapshot(transaction -> transaction.peek(keys));
  }

  @Override
  public boolean allowsOutOfLineValues() {
    return storage.supportsOutOfLineValues();
  }
}
