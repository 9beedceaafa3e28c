package io.halcyon.raftstorage.engine;

import io.halcyon.raftstorage.engine.cache.DecodedBatch;
import io.halcyon.raftstorage.engine.read.RowVisitor;
import java.nio.charset.StandardCharsets;

/// Writes rows as {@link StoreFixture#scan} does.
public final class TextVisitor implements RowVisitor {
  private final int batchRows;
  private final StringBuilder batch = new StringBuilder();
  private final StringBuilder taken = new StringBuilder();
  private int rows;

  /// How many rows have been read from the store.
  public int read;

  /// Whether a page ends with each batch.
  public boolean stops;

  /// Only extracts of the same kind are accepted.
  public String kind = "";

  /// Runs after each row.
  public Runnable meanwhile = () -> {};

  private record Text(String kinds, String rows) implements DecodedBatch {
    @Override
    public long bytes() {
      return rows.length();
    }

    @Override
    public DecodedBatch merge(DecodedBatch earlier) {
      return new Text(kinds + ((Text) earlier).kinds, rows);
    }
  }

  public TextVisitor(int batchRows) {
    this.batchRows = batchRows;
  }

  /// Returns the keys and values of a range over all pages.
  public String walk(ShardStore store, String start, String end, long ts, int examinedMax) {
    taken.setLength(0);
    read = 0;
    byte[] from = StoreFixture.bytes(start);
    while (from != null) {
      from = store.scanBatches(from, StoreFixture.bytes(end), ts, examinedMax, this).resumeKey();
    }
    return taken.toString().strip();
  }

  @Override
  public boolean wants(byte[] key, int keyLength) {
    return true;
  }

  @Override
  public boolean add(byte[] key, int keyLength, byte[] value, int offset, int length) {
    batch.append(new String(key, 0, keyLength, StandardCharsets.ISO_8859_1)).append('=');
    batch.append(new String(value, offset, length, StandardCharsets.ISO_8859_1)).append(' ');
    read++;
    meanwhile.run();
    return ++rows < batchRows;
  }

  @Override
  public DecodedBatch finishBatch() {
    Text text = new Text(kind, batch.toString());
    batch.setLength(0);
    rows = 0;
    return text;
  }

  @Override
  public boolean accepts(DecodedBatch decoded) {
    return ((Text) decoded).kinds.contains(kind);
  }

  @Override
  public boolean take(DecodedBatch decoded) {
    taken.append(((Text) decoded).rows);
    return !stops;
  }
}
