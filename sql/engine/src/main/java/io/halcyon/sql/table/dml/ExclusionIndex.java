package io.halcyon.sql.table.dml;

import io.halcyon.core.key.KeyDecoder;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.RangeKeys;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.SnapshotControl;
import io.halcyon.sql.table.dml.ExclusionEntries.Entry;
import io.halcyon.sql.table.scan.EntrySource;
import io.halcyon.sql.table.scan.EntrySource.RangeReadOptions;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Cut;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds conflicting entries in the index of an exclusion constraint, using only their keys
/// (docs/internals/sql-execution.md#constraints). If the only other part is a range that must not
/// overlap, only neighbours have to be compared.
///
/// The commit validates these reads, or a repetition of them, at every isolation level. One of two
/// transactions with conflicting rows therefore fails. Owned by one thread.
final class ExclusionIndex {

  /// The memory overhead of an entry, excluding its key.
  private static final int ENTRY_BYTES = 256;

  private final SnapshotControl transaction;
  private final ScanAccess stored;
  private final EntryLayout layout;
  private final ExpressionMemory expressionMemory;
  private final boolean validated;
  private final ExclusionEntries format;
  private final int equalityParts;

  /// Whether the entries of a group are also disjoint.
  private final boolean disjoint;

  /// The number of entries that the active sweeps hold in memory.
  private long retainedEntries;

  /// The keys of two conflicting entries, in key order.
  record ConflictingKeys(byte[] first, byte[] second) {}

  ExclusionIndex(
      SnapshotControl transaction,
      ScanAccess stored,
      EntryLayout layout,
      ExpressionMemory expressionMemory,
      boolean validated) {
    this.validated = validated;
    this.transaction = transaction;
    this.stored = stored;
    this.layout = layout;
    this.expressionMemory = expressionMemory;
    this.format = new ExclusionEntries(layout);
    this.equalityParts = format.equalityParts();
    this.disjoint = format.areDisjoint();
  }

  /// Returns a conflict among all entries; null if there is none.
  @Nullable ConflictingKeys findConflict() {
    Sweep sweep = new Sweep();
    return findConflictIn(List.of(layout.all()), _ -> sweep);
  }

  /// Returns a conflict around the entries that the transaction has written; null if there is none.
  @Nullable ConflictingKeys findConflictAt(List<byte[]> keys) {
    List<byte[]> sorted =
        keys.stream().map(Bytes::new).sorted().distinct().map(Bytes::array).toList();
    Entry last = null;
    for (int from = 0; from < sorted.size(); from += Batch.ROWS) {
      List<Entry> written =
          entries(sorted.subList(from, Math.min(sorted.size(), from + Batch.ROWS)).stream());
      retainedEntries = 0;
      ConflictingKeys found = written.isEmpty() ? null : findConflictAt(last, written);
      if (found != null) {
        return found;
      }
      last = written.isEmpty() ? last : written.getLast();
    }
    return null;
  }

  /// @param last the preceding entry, which has already been checked
  private @Nullable ConflictingKeys findConflictAt(@Nullable Entry last, List<Entry> written) {
    if (!disjoint) {
      // A page of several ranges is ordered only within each range.
      Map<Bytes, Sweep> sweeps = new HashMap<>();
      return findConflictIn(
          groups(Lists.filter(written, each -> last == null || !last.group().equals(each.group()))),
          group -> sweeps.computeIfAbsent(group, _ -> new Sweep()));
    }
    List<byte @Nullable []> found = stored.get(Lists.map(written, Entry::key));
    // An entry that was deleted again may have separated two conflicting entries when the second
    // was checked.
    IntFunction<Cut> reach =
        i -> found.get(i) == null ? Cut.ABOVE_ALL : written.get(i).span().upper();
    Sweep sweep = new Sweep();
    return firstConflict(neighbours(last, written, reach), _ -> sweep);
  }

  /// Returns the key of an entry that a new one would conflict with; null if there is none.
  byte @Nullable [] findConflictWith(byte[] key) {
    List<Entry> written = entries(Stream.of(key));
    if (written.isEmpty()) {
      return null;
    }
    Entry wanted = written.getFirst();
    Function<List<byte[]>, @Nullable Entry> conflicting =
        keys ->
            entries(keys.stream()).stream()
                .filter(other -> format.areConflicting(wanted, other))
                .findAny()
                .orElse(null);
    Entry found =
        disjoint
            ? conflicting.apply(neighbours(null, written, _ -> wanted.span().upper()))
            : read(groups(written), RangeReadOptions.ALL, conflicting);
    return found == null ? null : found.key();
  }

  /// Returns one lock key for each group of the entries. No entry that can conflict has such a key.
  List<byte[]> groupLockKeys(List<byte[]> keys) {
    return keys.stream()
        .map(format::entry)
        .filter(Objects::nonNull)
        .map(Entry::group)
        .distinct()
        .sorted()
        .map(this::groupLockKey)
        .toList();
  }

  private byte[] groupLockKey(Bytes group) {
    KeyEncoder key = groupPrefix(group).appendNull(layout.parts().getFirst().order());
    byte[] shard = shardKey(group);
    return key.distributedBy(
            0, shard == null ? key.length() - StoredKey.SQL_PREFIX_BYTES : shard.length)
        .toBytes();
  }

  private @Nullable ConflictingKeys findConflictIn(
      List<KeyRange> ranges, Function<Bytes, Sweep> ofGroup) {
    return read(ranges, RangeReadOptions.ALL, keys -> firstConflict(keys, ofGroup));
  }

  private @Nullable ConflictingKeys firstConflict(
      List<byte[]> keys, Function<Bytes, Sweep> ofGroup) {
    for (Entry entry : entries(keys.stream())) {
      ConflictingKeys found = ofGroup.apply(entry.group()).add(entry);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  private List<KeyRange> groups(List<Entry> entries) {
    return entries.stream()
        .map(Entry::group)
        .distinct()
        .map(group ->
            new KeyRange(group.array(), StoredKey.prefixEnd(group.array()), shardKey(group)))
        .toList();
  }

  /// Returns, for each entry, its predecessor, the entry itself if it exists, and its successor if
  /// that begins within `reach`. At most one entry is read on either side, so that other
  /// transactions can write further away without a conflict.
  private List<byte[]> neighbours(
      @Nullable Entry last, List<Entry> entries, IntFunction<Cut> reach) {
    List<KeyRange> below = new ArrayList<>();
    List<KeyRange> within = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      byte[] shard = shardKey(entry.group());
      byte[] from = beginningAt(entry.group(), Cut.BELOW_ALL);
      byte[] to = beginningAt(entry.group(), reach.apply(i));
      Entry before = i == 0 ? last : entries.get(i - 1);
      if (before != null && Arrays.compareUnsigned(from, before.key()) < 0) {
        from = before.key();
      }
      if (i + 1 < entries.size() && Arrays.compareUnsigned(entries.get(i + 1).key(), to) < 0) {
        to = entries.get(i + 1).key();
      }
      below.add(new KeyRange(from, entry.key(), shard));
      within.add(new KeyRange(entry.key(), to, shard));
    }
    List<byte[]> found = new ArrayList<>();
    Function<List<byte[]>, @Nullable Void> keep =
        keys -> {
          found.addAll(keys);
          return null;
        };
    var _ = read(below.reversed(), new RangeReadOptions(true, entries.size(), 1), keep);
    var _ = read(within, new RangeReadOptions(false, 2L * entries.size(), 2), keep);
    return found;
  }

  private byte[] beginningAt(Bytes group, Cut cut) {
    KeyPart part = layout.parts().get(equalityParts);
    return groupPrefix(group)
        .append(part.keyType(), RangeKeys.beginningAt(part.type(), cut), part.order())
        .toBytes();
  }

  /// Returns an encoder that holds a group's key prefix, ready for more parts.
  private KeyEncoder groupPrefix(Bytes group) {
    KeyDecoder decoder = format.decoder(group.array());
    KeyEncoder key = layout.prefix();
    for (KeyPart part : layout.parts().subList(0, equalityParts)) {
      key.append(part.keyType(), decoder.next(part.keyType(), part.order()), part.order());
    }
    return key;
  }

  /// Returns a group's shard key, which is its first part; null if its entries are spread over all
  /// shards.
  private byte @Nullable [] shardKey(Bytes group) {
    if (equalityParts == 0) {
      return null;
    }
    KeyDecoder decoder = format.decoder(group.array());
    int start = decoder.position();
    var _ = decoder.next(layout.parts().getFirst().keyType(), layout.parts().getFirst().order());
    return Arrays.copyOfRange(group.array(), start, decoder.position());
  }

  /// Applies `search` to the keys in the ranges, page by page. Returns its first non-null result,
  /// or null.
  private <T> @Nullable T read(
      List<KeyRange> ranges, RangeReadOptions options, Function<List<byte[]>, @Nullable T> search) {
    boolean before = transaction.validateReads(validated);
    try {
      EntrySource source = new EntrySource(stored, ranges, options, null);
      for (EntrySource.Page page = source.next(); page != null; page = source.next()) {
        T found = search.apply(page.keys());
        if (found != null) {
          return found;
        }
      }
      return null;
    } finally {
      var _ = transaction.validateReads(before);
    }
  }

  /// Returns the sorted, distinct entries that can conflict, which are those without NULLs or empty
  /// ranges.
  private List<Entry> entries(Stream<byte[]> keys) {
    return keys.map(Bytes::new)
        .distinct()
        .sorted()
        .flatMap(key -> Stream.ofNullable(format.entry(key.array())))
        .toList();
  }

  /// A sweep line over entries in key order. It compares each entry with the earlier entries that
  /// can still conflict.
  private final class Sweep {
    private final List<Entry> active = new ArrayList<>();

    @Nullable ConflictingKeys add(Entry next) {
      expressionMemory.checkNotCancelled();
      retainedEntries -= active.size();
      active.removeIf(each -> format.isPassed(each, next));
      retainedEntries += active.size();
      for (Entry each : active) {
        if (format.areConflicting(each, next)) {
          return new ConflictingKeys(each.key(), next.key());
        }
      }
      if (active.isEmpty() || !active.getLast().others().equals(next.others())) {
        active.add(next);
        retainedEntries++;
        expressionMemory.onRowsHeld(retainedEntries * (ENTRY_BYTES + 2L * next.key().length));
      }
      return null;
    }
  }
}
