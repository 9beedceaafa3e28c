package io.halcyon.raftstorage.engine.batch;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.MetaKeys;
import io.halcyon.raftstorage.engine.rocks.BatchBuffer;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.entry.MalformedEntryException;
import io.halcyon.txn.record.Key;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Applies the effects `BATCH_PUT` and `BATCH_RESOLVE` of one entry at a time.
///
/// Used by the apply thread. Not thread-safe.
public final class BatchEffects {
  private final BatchDirectory directory;
  private final List<Key> removed = new ArrayList<>();

  public BatchEffects(BatchDirectory directory) {
    this.directory = directory;
  }

  /// Replaces each resolution of a committed batch by the batch's puts and deletions, and its
  /// removal. The result depends only on the entry and the store, so it is the same on every
  /// replica (S1).
  public void expand(EntryReader entry) {
    boolean commits = false;
    while (!commits && entry.next()) {
      commits = commits(entry);
    }
    entry.rewind();
    if (!commits) {
      return;
    }
    EntryWriter expanded = new EntryWriter().begin(entry.evaluatedTerm());
    while (entry.next()) {
      if (commits(entry)) {
        addVersions(entry, expanded);
        expanded.resolveBatch(entry.key(), 0, null);
      } else {
        expanded.appendEffect(entry);
      }
    }
    entry.replace(expanded.finish(entry.bound(), entry.closedTs()));
  }

  private static boolean commits(EntryReader effect) {
    return effect.kind() == EffectKind.BATCH_RESOLVE && effect.timestamp() > 0;
  }

  private void addVersions(EntryReader effect, EntryWriter expanded) {
    BatchWrites writes = directory.lastUse(new Key(effect.key()));
    if (writes == null) {
      return;
    }
    TokenSet owned =
        effect.valueLength() == 0
            ? null
            : TokenSet.decode(
                ByteBuffer.wrap(effect.buffer(), effect.valueOffset(), effect.valueLength()));
    for (int i = 0; i < writes.size(); i++) {
      if (owned == null || owned.contains(StoredKey.token(writes.key(i).bytes()))) {
        writes.addTo(expanded, i, effect.timestamp());
      }
    }
  }

  /// Adds the records of the entry's batch effects to a write, and lists its new batches. The entry
  /// must be expanded, and is left rewound.
  public void beforeWrite(EntryReader entry, BatchBuffer write) {
    removed.clear();
    while (entry.next()) {
      if (entry.kind() == EffectKind.BATCH_PUT) {
        put(entry, write);
      } else if (entry.kind() == EffectKind.BATCH_RESOLVE) {
        byte[] name = entry.key();
        byte[] header = MetaKeys.batch(name);
        write.delete(ColumnFamily.META, header, 0, header.length);
        write.delete(ColumnFamily.BATCHES, name, 0, name.length);
        removed.add(new Key(name));
      }
    }
    entry.rewind();
  }

  private void put(EntryReader effect, BatchBuffer write) {
    byte[] buffer = effect.buffer();
    int headerAt = effect.valueOffset() + Integer.BYTES;
    int end = effect.valueOffset() + effect.valueLength();
    int length = headerAt > end ? -1 : ByteBuffer.wrap(buffer).getInt(effect.valueOffset());
    if (length < 0 || length > end - headerAt) {
      throw new MalformedEntryException("the header of an intent batch is cut off");
    }
    int writesAt = headerAt + length;
    byte[] header = Arrays.copyOfRange(buffer, headerAt, writesAt);
    directory.add(new Key(effect.key()), header);
    write.put(ColumnFamily.META, MetaKeys.batch(effect.key()), header);
    write.put(
        ColumnFamily.BATCHES,
        buffer,
        effect.keyOffset(),
        effect.keyLength(),
        writesAt,
        end - writesAt);
  }

  /// Stops listing the batches that the write has deleted.
  public void afterWrite() {
    removed.forEach(directory::remove);
    removed.clear();
  }
}
