package io.halcyon.sql.table;

import io.halcyon.core.ring.Tokens;
import io.halcyon.sql.encoding.EntryWrites;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.Storage;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes that are loaded beside the transaction, under a number that was empty: what is there is
/// what was written here.
///
/// Which keys of unique indexes these are is remembered by their hashes, so that nothing is read in
/// the usual case: only if a hash is there already, what is stored decides. When there is no room
/// for more they are forgotten, and from then on the store is asked about all.
final class LoadedWrites implements EntryWrites {
  private final Storage storage;
  private final KeyLoad load;
  private final int hashesMax;
  private HashSet64 seen = new HashSet64();

  /// Whether keys may be stored whose hashes are not remembered.
  private boolean forgetful;

  /// @param hashesMax how many keys of unique indexes are remembered
  LoadedWrites(Storage storage, KeyLoad load, int hashesMax) {
    this.storage = storage;
    this.load = load;
    this.hashesMax = hashesMax;
  }

  /// Any key may have been written, also by somebody else.
  void forget() {
    load.finish();
    seen = new HashSet64();
    forgetful = true;
  }

  /// Keys of unique indexes are written by other means.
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
