package io.halcyon.sql.table;

import io.halcyon.core.key.KeyDecoder;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.Exclusion.Operator;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.RangeKeys;
import io.halcyon.sql.memory.ValueRoom;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.table.EntrySource.Manner;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Cut;
import io.halcyon.sql.value.Range;
import io.halcyon.sql.value.Ranges;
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
/// (docs/internals/sql-execution.md#constraints). Entries that are equal in the `=` parts form a
/// *group* and are adjacent. If the only other part is a range that must not overlap, only
/// neighbours have to be compared.
///
/// The commit validates these reads at every isolation level, so one of two transactions with
/// conflicting rows gets a serialization failure. Owned by one thread.
final class ExclusionIndex {

  /// The memory overhead of an entry, excluding its key.
  private static final int ENTRY_BYTES = 256;

  private final StorageTransaction transaction;
  private final EntryLayout layout;
  private final ValueRoom room;
  private final List<Operator> operators;

  /// The number of leading `=` parts, which define a group.
  private final int equal;

  /// Whether the entries of a group are sorted by the lower bound of their next part.
  private final boolean byStart;

  /// Whether the entries of a group are also disjoint.
  private final boolean apart;

  /// The number of entries that the active sweeps hold in memory.
  private long remembered;

  /// The keys of two conflicting entries, in key order.
  record Rivals(byte[] first, byte[] second) {}

  /// @param group the key prefix that all entries of the group share
  /// @param others the remaining parts: decoded ranges for range operators, and bytes otherwise
  private record Entry(byte[] key, Bytes group, List<Object> others) {

    Range span() {
      return ((Ranges) others.getFirst()).hull();
    }
  }

  ExclusionIndex(StorageTransaction transaction, EntryLayout layout, ValueRoom room) {
    this.transaction = transaction;
    this.layout = layout;
    this.room = room;
    this.operators = Lists.map(layout.index().parts(), IndexDescriptor.Part::operator);
    this.equal = operators.lastIndexOf(Operator.EQUAL) + 1;
    this.byStart = equal < operators.size() && operators.get(equal) == Operator.OVERLAPS;
    this.apart =
        byStart
            && equal == operators.size() - 1
            && layout.parts().get(equal).type().kind() == SqlType.Kind.RANGE;
  }

  /// Returns a conflict among all entries; null if there is none.
  @Nullable Rivals amongAll() {
    Sweep sweep = new Sweep();
    return within(List.of(layout.all()), _ -> sweep);
  }

  /// Returns a conflict around the entries that the transaction has written; null if there is none.
  @Nullable Rivals at(List<byte[]> keys) {
    List<byte[]> sorted =
        keys.stream().map(Bytes::new).sorted().distinct().map(Bytes::array).toList();
    Entry last = null;
    for (int from = 0; from < sorted.size(); from += Batch.ROWS) {
      List<Entry> own =
          entries(sorted.subList(from, Math.min(sorted.size(), from + Batch.ROWS)).stream());
      remembered = 0;
      Rivals found = own.isEmpty() ? null : at(last, own);
      if (found != null) {
        return found;
      }
      last = own.isEmpty() ? last : own.getLast();
    }
    return null;
  }

  /// @param last the preceding entry, which has already been checked
  private @Nullable Rivals at(@Nullable Entry last, List<Entry> own) {
    if (!apart) {
      // A page of several ranges is ordered only within each range.
      Map<Bytes, Sweep> sweeps = new HashMap<>();
      return within(
          groups(Lists.filter(own, each -> last == null || !last.group().equals(each.group()))),
          group -> sweeps.computeIfAbsent(group, _ -> new Sweep()));
    }
    List<byte @Nullable []> found = transaction.get(Lists.map(own, Entry::key));
    // An entry that was deleted again may have separated two conflicting entries when the second
    // was checked.
    IntFunction<Cut> reach = i -> found.get(i) == null ? Cut.ABOVE_ALL : own.get(i).span().upper();
    Sweep sweep = new Sweep();
    return first(neighbours(last, own, reach), _ -> sweep);
  }

  /// Returns whether an entry would conflict if it were written.
  ///
  /// @param writes the statement's buffered writes, which count although range scans do not see
  ///   them
  boolean wouldExclude(byte[] key, HeldWrites writes) {
    List<Entry> own = entries(Stream.of(key));
    if (own.isEmpty()) {
      return false;
    }
    Entry wanted = own.getFirst();
    Function<List<byte[]>, @Nullable Entry> rival =
        keys ->
            entries(keys.stream()).stream()
                .filter(other -> areRivals(wanted, other))
                .findAny()
                .orElse(null);
    byte[] group = wanted.group().array();
    if (rival.apply(writes.heldIn(group, false)) != null) {
      return true;
    }
    // A conflicting entry may lie beyond any number of neighbours whose deletion is buffered.
    return (apart && writes.heldIn(group, true).isEmpty()
            ? rival.apply(neighbours(null, own, _ -> wanted.span().upper()))
            : read(
                groups(own),
                Manner.ALL,
                keys -> rival.apply(Lists.filter(keys, each -> !writes.has(each)))))
        != null;
  }

  /// Returns one lock key for each group of the entries. No entry that can conflict has such a key.
  List<byte[]> tokens(List<byte[]> keys) {
    return keys.stream()
        .map(this::entry)
        .filter(Objects::nonNull)
        .map(Entry::group)
        .distinct()
        .sorted()
        .map(this::token)
        .toList();
  }

  private byte[] token(Bytes group) {
    KeyEncoder key = extended(group).appendNull(layout.parts().getFirst().order());
    byte[] shard = shard(group);
    return key.distributedBy(
            0, shard == null ? key.length() - StoredKey.SQL_PREFIX_BYTES : shard.length)
        .toBytes();
  }

  private @Nullable Rivals within(List<KeyRange> ranges, Function<Bytes, Sweep> ofGroup) {
    return read(ranges, Manner.ALL, keys -> first(keys, ofGroup));
  }

  private @Nullable Rivals first(List<byte[]> keys, Function<Bytes, Sweep> ofGroup) {
    for (Entry entry : entries(keys.stream())) {
      Rivals found = ofGroup.apply(entry.group()).meet(entry);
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
        .map(group -> new KeyRange(group.array(), StoredKey.prefixEnd(group.array()), shard(group)))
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
      byte[] shard = shard(entry.group());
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
    var _ = read(below.reversed(), new Manner(true, entries.size(), 1), keep);
    var _ = read(within, new Manner(false, 2L * entries.size(), 2), keep);
    return found;
  }

  private byte[] beginningAt(Bytes group, Cut cut) {
    KeyPart part = layout.parts().get(equal);
    return extended(group)
        .append(part.keyType(), RangeKeys.beginningAt(part.type(), cut), part.order())
        .toBytes();
  }

  /// Returns an encoder that holds a group's key prefix, ready for more parts.
  private KeyEncoder extended(Bytes group) {
    KeyDecoder decoder = decoder(group.array());
    KeyEncoder key = layout.prefix();
    for (KeyPart part : layout.parts().subList(0, equal)) {
      key.append(part.keyType(), decoder.next(part.keyType(), part.order()), part.order());
    }
    return key;
  }

  /// Returns a group's shard key, which is its first part; null if its entries are spread over all
  /// shards.
  private byte @Nullable [] shard(Bytes group) {
    if (equal == 0) {
      return null;
    }
    KeyDecoder decoder = decoder(group.array());
    int start = decoder.position();
    var _ = decoder.next(layout.parts().getFirst().keyType(), layout.parts().getFirst().order());
    return Arrays.copyOfRange(group.array(), start, decoder.position());
  }

  private KeyDecoder decoder(byte[] key) {
    KeyDecoder decoder = new KeyDecoder(key);
    decoder.tablePrefix(layout.index().number());
    return decoder;
  }

  /// Applies `search` to the keys in the ranges, page by page. Returns its first non-null result,
  /// or null.
  private <T> @Nullable T read(
      List<KeyRange> ranges, Manner manner, Function<List<byte[]>, @Nullable T> search) {
    boolean validated = transaction.validateReads(true);
    try {
      EntrySource source = new EntrySource(transaction, ranges, manner, null);
      for (EntrySource.Page page = source.next(); page != null; page = source.next()) {
        T found = search.apply(page.keys());
        if (found != null) {
          return found;
        }
      }
      return null;
    } finally {
      var _ = transaction.validateReads(validated);
    }
  }

  /// Returns the sorted, distinct entries that can conflict, which are those without NULLs or empty
  /// ranges.
  private List<Entry> entries(Stream<byte[]> keys) {
    return keys.map(Bytes::new)
        .distinct()
        .sorted()
        .flatMap(key -> Stream.ofNullable(entry(key.array())))
        .toList();
  }

  private @Nullable Entry entry(byte[] key) {
    KeyDecoder decoder = decoder(key);
    int groupEnd = decoder.position();
    List<Object> others = new ArrayList<>();
    for (int i = 0; i < operators.size(); i++) {
      KeyPart part = layout.parts().get(i);
      int start = decoder.position();
      Object value = decoder.next(part.keyType(), part.order());
      if (value == null) {
        return null;
      }
      if (i < equal) {
        groupEnd = decoder.position();
      } else if (!operators.get(i).isOfRanges()) {
        others.add(new Bytes(Arrays.copyOfRange(key, start, decoder.position())));
      } else if (((byte[]) value).length == 0) {
        return null;
      } else {
        others.add(RangeKeys.read(part.type(), (byte[]) value));
      }
    }
    return new Entry(key, new Bytes(Arrays.copyOf(key, groupEnd)), others);
  }

  private boolean areRivals(Entry one, Entry other) {
    boolean all = one.group().equals(other.group());
    for (int i = 0; all && i < one.others().size(); i++) {
      Object left = one.others().get(i);
      Object right = other.others().get(i);
      all =
          switch (operators.get(equal + i)) {
            case EQUAL -> left.equals(right);
            case UNEQUAL -> !left.equals(right);
            case OVERLAPS -> ((Ranges) left).overlaps((Ranges) right);
            case ADJACENT -> ((Ranges) left).isAdjacentTo((Ranges) right);
          };
    }
    return all;
  }

  /// A sweep line over entries in key order. It compares each entry with the earlier entries that
  /// can still conflict.
  private final class Sweep {
    private final List<Entry> open = new ArrayList<>();

    @Nullable Rivals meet(Entry next) {
      room.requireGoing();
      remembered -= open.size();
      open.removeIf(each ->
          !each.group().equals(next.group()) || (byStart && each.span().isBefore(next.span())));
      remembered += open.size();
      for (Entry each : open) {
        if (areRivals(each, next)) {
          return new Rivals(each.key(), next.key());
        }
      }
      if (open.isEmpty() || !open.getLast().others().equals(next.others())) {
        open.add(next);
        remembered++;
        room.holding(remembered * (ENTRY_BYTES + 2L * next.key().length));
      }
      return null;
    }
  }
}
