package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.PartitionBound.Special;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Order;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The bounds of one table's direct partitions, searched in logarithmic time. Partitions are
/// identified by position: ranges in ascending order, and the default partition last. A key holds
/// {@link Special#NULL} for a null. Immutable.
public final class PartitionScheme {
  /// The position that means "no partition".
  public static final int NONE = -1;

  private final PartitionKey.Strategy strategy;
  private final List<SqlType> types;
  private final List<Comparator<Object>> orders;
  private final List<TableDescriptor> partitions = new ArrayList<>();
  private final int defaultPosition;
  private final List<Span> ranges = new ArrayList<>();
  private final NavigableMap<Object, Integer> listed;
  // By modulus, then by remainder.
  private final Map<Integer, Map<Integer, Integer>> hashed = new TreeMap<>();

  private record Span(List<Object> from, List<Object> to, TableDescriptor partition) {}

  /// The boundary just before or after all keys with a prefix.
  public record Cut(List<Object> prefix, boolean after) {}

  PartitionScheme(TableDescriptor table, List<TableDescriptor> children) {
    PartitionKey key = Objects.requireNonNull(table.partitionKey());
    strategy = key.strategy();
    types = key.typesIn(table);
    orders = Lists.map(types, PartitionScheme::order);
    listed = new TreeMap<>(orders.getFirst());
    Lists.filter(children, child -> !child.defaultPartition()).forEach(this::add);
    ranges.sort((one, other) -> compare(one.from(), other.from()));
    ranges.forEach(range -> partitions.add(range.partition()));
    defaultPosition = partitions.size() < children.size() ? partitions.size() : NONE;
    partitions.addAll(Lists.filter(children, TableDescriptor::defaultPartition));
  }

  private void add(TableDescriptor child) {
    PartitionBound bound = Objects.requireNonNull(child.partition()).bound();
    switch (strategy) {
      case RANGE -> ranges.add(new Span(decoded(bound.from()), decoded(bound.to()), child));
      case LIST -> {
        bound
            .values()
            .forEach(datum ->
                listed.put(PartitionBound.decode(types.getFirst(), datum), partitions.size()));
        partitions.add(child);
      }
      case HASH -> {
        hashed
            .computeIfAbsent(bound.modulus(), _ -> new TreeMap<>())
            .put(bound.remainder(), partitions.size());
        partitions.add(child);
      }
    }
  }

  private List<Object> decoded(List<String> datums) {
    return PartitionBound.decode(types, datums);
  }

  /// Integers of any width compare with each other.
  private static Comparator<Object> order(SqlType type) {
    Comparator<Object> values =
        type.isInteger()
            ? Comparator.comparingLong(value -> ((Number) value).longValue())
            : Order.of(type);
    return (one, other) ->
        one instanceof Special || other instanceof Special
            ? Integer.compare(rank(one), rank(other))
            : values.compare(one, other);
  }

  private static int rank(Object datum) {
    return switch (datum) {
      case Special.MINVALUE -> -1;
      case Special.MAXVALUE -> 1;
      case Special.NULL -> 2;
      default -> 0;
    };
  }

  public PartitionKey.Strategy strategy() {
    return strategy;
  }

  public List<SqlType> types() {
    return types;
  }

  public int size() {
    return partitions.size();
  }

  public TableDescriptor partition(int position) {
    return partitions.get(position);
  }

  public @Nullable TableDescriptor defaultPartition() {
    return defaultPosition == NONE ? null : partitions.getLast();
  }

  /// Returns the moduli of hash partitions.
  public Set<Integer> moduli() {
    return Collections.unmodifiableSet(hashed.keySet());
  }

  /// Compares two keys, over the length of the second.
  public int compare(List<Object> key, List<Object> prefix) {
    int compared = 0;
    for (int i = 0; compared == 0 && i < prefix.size(); i++) {
      compared = orders.get(i).compare(key.get(i), prefix.get(i));
    }
    return compared;
  }

  /// A range's bound lies just before the key that it names.
  private int compare(List<Object> bound, Cut cut) {
    int compared = compare(bound, cut.prefix());
    if (compared != 0) {
      return compared;
    }
    int next = cut.prefix().size();
    return Integer.compare(next == bound.size() ? -1 : rank(bound.get(next)), cut.after() ? 1 : -1);
  }

  /// Returns the position of the partition that accepts a key, or {@link #NONE}.
  public int find(List<Object> key) {
    for (SqlType type : types) {
      if (strategy == PartitionKey.Strategy.RANGE || type.isNondeterministic()) {
        type.requireCurrentKeys(
            "Detach the partitions and attach them to a new partitioned table.");
      }
    }
    return switch (strategy) {
      case LIST -> listed.getOrDefault(key.getFirst(), defaultPosition);
      case HASH -> withHash(PartitionHash.of(types, key));
      case RANGE -> {
        int at = firstEndingAfter(new Cut(key, false));
        yield at < ranges.size()
                && !key.contains(Special.NULL)
                && compare(ranges.get(at).from(), key) <= 0
            ? at
            : defaultPosition;
      }
    };
  }

  private int withHash(long hash) {
    for (Map.Entry<Integer, Map<Integer, Integer>> modulus : hashed.entrySet()) {
      Integer found = modulus.getValue().get((int) Long.remainderUnsigned(hash, modulus.getKey()));
      if (found != null) {
        return found;
      }
    }
    return NONE;
  }

  private int firstEndingAfter(Cut cut) {
    int low = 0;
    int high = ranges.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (compare(ranges.get(middle).to(), cut) > 0) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /// Returns the positions of all partitions.
  public BitSet all() {
    BitSet all = new BitSet();
    all.set(0, partitions.size());
    return all;
  }

  /// Returns the positions of the partitions that may have keys between two cuts. A column for
  /// which a cut has a value is assumed to be non-null.
  public BitSet between(Cut low, Cut high) {
    return switch (strategy) {
      case HASH -> all();
      case LIST -> listedBetween(low, high);
      case RANGE -> rangesBetween(low, high);
    };
  }

  private BitSet listedBetween(Cut low, Cut high) {
    Object first = low.prefix().isEmpty() ? Special.MINVALUE : low.prefix().getFirst();
    Object last = high.prefix().isEmpty() ? Special.MAXVALUE : high.prefix().getFirst();
    BitSet found = new BitSet();
    if (orders.getFirst().compare(first, last) <= 0) {
      listed.subMap(first, !low.after(), last, high.after()).values().forEach(found::set);
    }
    return withDefault(found);
  }

  private BitSet rangesBetween(Cut low, Cut high) {
    BitSet found = new BitSet();
    boolean covered =
        Math.max(low.prefix().size(), high.prefix().size()) == types.size()
            && !low.prefix().contains(Special.NULL);
    Cut reached = low;
    for (int at = firstEndingAfter(low);
        at < ranges.size() && compare(ranges.get(at).from(), high) < 0;
        at++) {
      found.set(at);
      covered &= compare(ranges.get(at).from(), reached) <= 0;
      reached = new Cut(ranges.get(at).to(), false);
    }
    return covered && !found.isEmpty() && compare(reached.prefix(), high) >= 0
        ? found
        : withDefault(found);
  }

  private BitSet withDefault(BitSet positions) {
    if (defaultPosition != NONE) {
      positions.set(defaultPosition);
    }
    return positions;
  }

  /// Returns a partition, other than the default, that accepts some key of a bound; null if none
  /// does.
  public @Nullable TableDescriptor overlapping(PartitionBound bound) {
    IntStream positions =
        switch (strategy) {
          case RANGE ->
              rangesBetween(
                  new Cut(decoded(bound.from()), false), new Cut(decoded(bound.to()), false))
                  .stream();
          case LIST -> bound.values().stream().mapToInt(datum -> find(decoded(List.of(datum))));
          case HASH ->
              IntStream.range(0, size())
                  .filter(at -> {
                    PartitionBound other =
                        Objects.requireNonNull(partition(at).partition()).bound();
                    return (other.remainder() - bound.remainder())
                            % Math.min(other.modulus(), bound.modulus())
                        == 0;
                  });
        };
    return positions
        .filter(at -> at != defaultPosition)
        .mapToObj(this::partition)
        .findFirst()
        .orElse(null);
  }
}
