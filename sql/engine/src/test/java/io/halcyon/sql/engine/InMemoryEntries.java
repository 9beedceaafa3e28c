package io.halcyon.sql.engine;

import static io.halcyon.sql.engine.InMemoryStorage.PAGE;

import io.halcyon.sql.encoding.EntryColumns;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.fragment.FragmentRun;
import io.halcyon.sql.fragment.LocalEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a fragment reads of an {@link InMemoryStorage} besides its own range. Its contended keys
/// count as having intents.
record InMemoryEntries(InMemoryStorage storage, NavigableMap<byte[], byte[]> snapshot)
    implements LocalEntries {
  @Override
  public byte[] read(byte[] start, byte[] end, FragmentRun decoder, Consumer<EntryColumns> taker) {
    int rows = 0;
    boolean longer = true;
    byte[] next = end;
    for (var entry : snapshot.subMap(start, end).entrySet()) {
      byte[] key = entry.getKey();
      if (!longer || rows++ == 9 * PAGE) {
        next = key;
        break;
      }
      longer = decoder.add(key, key.length, entry.getValue(), 0, entry.getValue().length);
    }
    if (rows > 0) {
      taker.accept(decoder.batch());
    }
    return next;
  }

  @Override
  public @Nullable Page scan(KeyRange range, boolean reverse, int limit, boolean keysOnly) {
    NavigableMap<byte[], byte[]> all =
        snapshot.subMap(range.start(), true, range.toBefore(), false);
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    for (var entry : (reverse ? all.descendingMap() : all).entrySet()) {
      if (keys.size() == limit) {
        return new Page(keys, values, range.behind(keys.getLast(), reverse));
      }
      // A shard can merge intents only into a forward scan.
      if (reverse && storage.contended.test(entry.getKey())) {
        return null;
      }
      storage.counts().rowsEvaluated++;
      keys.add(entry.getKey());
      values.add(keysOnly ? new byte[0] : entry.getValue());
    }
    return new Page(keys, values, null);
  }

  @Override
  public boolean hasIntents(KeyRange range) {
    return snapshot.subMap(range.start(), range.toBefore()).keySet().stream()
        .anyMatch(storage.contended);
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    storage.counts().rowsEvaluated++;
    return snapshot.get(key);
  }
}
