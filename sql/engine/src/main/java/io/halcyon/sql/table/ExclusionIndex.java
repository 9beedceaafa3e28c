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

/// Finds entries of an exclusion constraint's index that may not both be there, by their keys alone
/// (docs/internals/sql-execution.md#constraints). Entries that are equal in the parts with `=` are
/// a *group*, and lie together. If there is one more part, of ranges that may not overlap, only
/// neighbours have to be compared.
///
/// What is read is validated at the commit under every isolation, so that of two transactions whose
/// rows are rivals one loses. Owned by one thread.
final class ExclusionIndex {

  /// What an entry takes in memory besides its key.
  private static final int ENTRY_BYTES = 256;

  private final StorageTransaction transaction;
  private final EntryLayout layout;
  private final ValueRoom room;
  private final List<Operator> operators;

  /// How many parts make a group.
  private final int equal;

  /// Whether the entries of a group are in the order of where their first other part begins.
  private final boolean byStart;

  /// Whether the entries of a group are apart from each other, too.
  private final boolean apart;

  /// How many entries the sweeps under way keep.
  private long remembered;

  /// The keys of two entries that may not both be there, in their order.
  record Rivals(byte[] first, byte[] second) {}

  /// @param group the beginning of its key that all of its group have
  /// @param others the parts that follow: bytes, or ranges where these are needed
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

  /// Returns rivals among all entries; null if there are none.
  @Nullable Rivals amongAll() {
    Sweep sweep = new Sweep();
    return within(List.of(layout.all()), _ -> sweep);
  }

  /// Returns rivals where the transaction has written some entries; null if there are none.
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

  /// @param last the one before them, which has been looked at
  private @Nullable Rivals at(@Nullable Entry last, List<Entry> own) {
    if (!apart) {
      // The pages of several ranges are in order only for each of them.
      Map<Bytes, Sweep> sweeps = new HashMap<>();
      return within(
          groups(Lists.filter(own, each -> last == null || !last.group().equals(each.group()))),
          group -> sweeps.computeIfAbsent(group, _ -> new Sweep()));
    }
    List<byte @Nullable []> found = transaction.get(Lists.map(own, Entry::key));
    // One that is gone again may have stood between two rivals when the second was checked.
    IntFunction<Cut> reach = i -> found.get(i) == null ? Cut.ABOVE_ALL : own.get(i).span().upper();
    Sweep sweep = new Sweep();
    return first(neighbours(last, own, reach), _ -> sweep);
  }

  /// Returns whether an entry that is not written would have a rival.
  ///
  /// @param writes what the statement holds back of them counts, though no range shows it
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
    // A rival may lie behind any number of neighbours that are about to go.
    return (apart && writes.heldIn(group, true).isEmpty()
            ? rival.apply(neighbours(null, own, _ -> wanted.span().upper()))
            : read(
                groups(own),
                Manner.ALL,
                keys -> rival.apply(Lists.filter(keys, each -> !writes.has(each)))))
        != null;
  }

  /// Returns a key for each group of some entries, which no entry that counts has: to be locked.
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

  /// Returns the entry before each of some, that itself if it is there, and the next if it begins
  /// within its reach. At most one more is read on either side, so that others may write beyond.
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

  /// Returns the beginning of the keys of a group, to be gone on with.
  private KeyEncoder extended(Bytes group) {
    KeyDecoder decoder = decoder(group.array());
    KeyEncoder key = layout.prefix();
    for (KeyPart part : layout.parts().subList(0, equal)) {
      key.append(part.keyType(), decoder.next(part.keyType(), part.order()), part.order());
    }
    return key;
  }

  /// Returns the distribution part of a group, which is its first; null if its entries are on all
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

  /// Has the keys of ranges searched page by page; returns the first that is found, or null.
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

  /// Returns in their order, and once each, those that can have rivals: without NULLs or empty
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

  /// Compares entries, which come in their order, with those before them that they may still meet.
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
