package io.halcyon.raftstorage.engine;

import static io.halcyon.raftstorage.engine.StoreFixture.bytes;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.move.RecordPage;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;

/// Writes random records of every family that moves with tokens, and lists a store's.
public final class RandomRecords {
  private long clock = HlcTimestamp.packMillis(1_000_000);
  private long requests;

  public long nextTimestamp() {
    return ++clock;
  }

  public void write(EntryWriter entry, String key, RandomGenerator random) {
    clock += HlcTimestamp.packMillis(random.nextInt(2_000)) + 1;
    byte[] stored = bytes(key);
    byte[] value = bytes("v" + random.nextInt(1_000_000));
    long created = HlcTimestamp.millisOf(clock);
    switch (random.nextInt(7)) {
      case 0 -> entry.delete(stored, clock);
      case 1 -> entry.put(stored, clock, created + 50_000, value, 0, value.length);
      case 2 -> entry.putIntent(stored, value);
      case 3 -> entry.removeIntent(stored);
      case 4 -> entry.remember(withToken(stored), created, value);
      case 5 -> entry.putTxn(withToken(stored), value);
      default -> entry.put(stored, clock, 0, value, 0, value.length);
    }
    requests++;
    entry.outcome(new RequestId(1, requests, created), StoredKey.token(stored), value);
  }

  private static byte[] withToken(byte[] stored) {
    byte[] key = new byte[Long.BYTES + stored.length];
    Layout.LONG.set(key, 0, StoredKey.token(stored));
    System.arraycopy(stored, 0, key, Long.BYTES, stored.length);
    return key;
  }

  public static List<String> records(StoreFixture db, TokenSet tokens) {
    List<String> records = new ArrayList<>();
    byte[] cursor = {};
    while (cursor != null) {
      RecordPage page = db.store.moves().records(tokens, cursor, 1 << 20, false);
      EntryReader effects = new EntryReader(page.effects(), 0, page.effects().length);
      while (effects.next()) {
        int end = effects.valueOffset() + effects.valueLength();
        records.add(
            HexFormat.of()
                .formatHex(Arrays.copyOfRange(effects.buffer(), effects.keyOffset(), end)));
      }
      cursor = page.next();
    }
    return records;
  }
}
