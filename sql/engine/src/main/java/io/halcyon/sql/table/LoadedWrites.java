package io.halcyon.sql.table;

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
final class LoadedWrites implements EntryWrites {
  private final Storage storage;
  private final KeyLoad load;
  private final int hashesMax;
  private HashSet64 seen = new HashSet64();

  /// Whether storage may contain keys whose hashes are not in the set.
  private boolean forgetful;

  /// @param hashesMax the maximum number of unique key hashes in memory
  LoadedWrites(Storage storage, KeyLoad load, int hashesMax) {
    this.storage = storage;
    this.load = load;
    this.hashesMax = hashesMax;
  }

  /// Discards the hashes. Afterwards any key may exist, including keys from another writer.
  void forget() {
    load.finish();
    seen = new HashSet64();
    forgetful = true;
  }

  /// Records unique keys that are written outside this load.
  void note(List<byte[]> keys) {
    makeRoom();
    keys.forEach(this::isNew);
  }

  private void makeRoom() {
    if (seen.size() >= hashesMax) {
      forget();
    }
  }

  private boolean isNew(byte[] key) {
    return seen.add(Tokens.of(key, 0, key.length));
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
    makeRoom();
    boolean again = false;
    for (byte[] key : keys) {
      again |= !isNew(key);
    }
    if (again) {
      load.finish();
    }
    return again || forgetful
        ? storage.look(transaction -> transaction.get(keys))
        : Collections.nCopies(keys.size(), null);
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    return storage.look(transaction -> transaction.peek(keys));
  }

  @Override
  public boolean mayHaveValuesApart() {
    return storage.hasValuesApart();
  }
}
