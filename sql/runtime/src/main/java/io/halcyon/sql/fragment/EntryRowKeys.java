package io.halcyon.sql.fragment;

import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Derives primary keys from a range of an ordered secondary index, at its shard. Not thread-safe.
final class EntryRowKeys implements RowKeys {
  private final EntryLayout index;
  private final EntryLayout rows;
  private final KeyRange range;
  private final boolean reverse;
  private final LocalEntries local;
  // The primary key's columns, each of which is decoded into the slot of its ordinal.
  private final int[] ordinals;
  private final int[] slots;
  private List<byte[]> entries = List.of();
  private @Nullable KeyRange rest;
  private long entriesRead;

  EntryRowKeys(
      EntryLayout index, EntryLayout rows, KeyRange range, boolean reverse, LocalEntries local) {
    this.index = index;
    this.rows = rows;
    this.range = range;
    this.reverse = reverse;
    this.local = local;
    this.rest = range;
    this.ordinals = rows.parts().stream().mapToInt(KeyPart::ordinal).distinct().toArray();
    this.slots = new int[rows.table().columns().size()];
    Arrays.fill(slots, -1);
    for (int ordinal : ordinals) {
      slots[ordinal] = ordinal;
    }
  }

  @Override
  public List<KeyRange> scannedRanges() {
    return List.of(range);
  }

  @Override
  public @Nullable List<byte[]> next(int count) {
    LocalEntries.Page page = local.scan(Objects.requireNonNull(rest), reverse, count, false);
    if (page == null) {
      return null;
    }
    entries = page.keys();
    entriesRead += entries.size();
    rest = page.rest();
    return primaryKeys(page);
  }

  private List<byte[]> primaryKeys(LocalEntries.Page page) {
    int count = page.keys().size();
    VectorBuilder[] builders = new VectorBuilder[slots.length];
    for (int ordinal : ordinals) {
      builders[ordinal] =
          new VectorBuilder(rows.table().columns().get(ordinal).sqlType().physicalType(), count);
    }
    for (int i = 0; i < count; i++) {
      byte[] key = page.keys().get(i);
      index.read(key, key.length, new ByteSource(page.values().get(i)), slots, builders, i);
    }
    List<Vector> columns =
        Arrays.stream(ordinals).mapToObj(ordinal -> builders[ordinal].build(count)).toList();
    List<byte[]> keys = new ArrayList<>(count);
    @Nullable Object[] row = new @Nullable Object[slots.length];
    for (int i = 0; i < count; i++) {
      for (int column = 0; column < ordinals.length; column++) {
        row[ordinals[column]] = columns.get(column).get(i);
      }
      keys.add(rows.key(row, row));
    }
    return keys;
  }

  @Override
  public @Nullable KeyRange rest() {
    return rest;
  }

  @Override
  public KeyRange restFrom(int key) {
    byte[] entry = entries.get(key);
    return reverse
        ? range.between(range.start(), Arrays.copyOf(entry, entry.length + 1))
        : range.between(entry, range.toBefore());
  }

  @Override
  public long entriesRead() {
    return entriesRead;
  }

  @Override
  public void onAbsentRow() {
    throw index.entryWithoutRow();
  }
}
