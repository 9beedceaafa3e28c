package io.halcyon.simulation;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.simulation.TxnProgram.Step;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/// The colocation groups of a run. All keys of a group have one token, so they move together, and a
/// router asks only their owner for a range of them. The other keys are spread.
///
/// @param groups the keys of each group; disjoint
record TxnColocation(List<Span> groups) {
  static final TxnColocation NONE = new TxnColocation(List.of());

  private static final Span ALL = TxnSimulationContext.ALL;
  private static final Key MIDDLE = TxnSimulationContext.KEYS.get(3);
  private static final Span LOWER = new Span(ALL.start(), MIDDLE);
  private static final Span UPPER = new Span(MIDDLE, ALL.end());

  /// Returns a group beside spread keys, two groups, or one group of all keys.
  static TxnColocation of(long seed) {
    return new TxnColocation(
        switch (Math.floorMod(seed, 4)) {
          case 0 -> List.of(LOWER);
          case 1 -> List.of(UPPER);
          case 2 -> List.of(LOWER, UPPER);
          default -> List.of(ALL);
        });
  }

  /// Returns the key that stands for a key's token: the first one of its group, or itself.
  Key token(Key key) {
    return groupOf(key).map(TxnColocation::firstKey).orElse(key);
  }

  private Optional<Span> groupOf(Key key) {
    return groups.stream().filter(group -> group.contains(key)).findFirst();
  }

  private static Key firstKey(Span group) {
    return keysOf(group).getFirst();
  }

  private static List<Key> keysOf(Span group) {
    return TxnSimulationContext.KEYS.stream().filter(group::contains).toList();
  }

  /// Returns whether a range lies within one group.
  boolean encloses(Span span) {
    return groups.stream().anyMatch(group -> group.hull(span).equals(group));
  }

  /// Returns the owner of the group in which a range begins; empty if it begins in none.
  Optional<ShardId> ownerAtStart(Span span, TxnRing.Version ring) {
    return groupOf(span.start()).map(group -> ring.shardOf(firstKey(group)));
  }

  /// Makes a choice of keys to move a choice of tokens.
  ///
  /// @param owned all keys of the source
  List<Key> wholeTokens(Set<Key> owned, Set<Key> chosen) {
    return owned.stream().filter(key -> chosen.contains(token(key))).toList();
  }

  /// Returns a program that scans one group, and may then delete a key of it and write any key.
  TxnProgram program(RequestId request, RandomGenerator random) {
    Span group = TxnProgram.any(groups, random);
    Key own = TxnProgram.any(keysOf(group), random);
    int limit = random.nextBoolean() ? 100 : random.nextInt(1, 3);
    Step scan = new Step.Say(new TxnCommand.Scan(group, limit, random.nextBoolean()));
    List<Step> steps =
        switch (random.nextInt(3)) {
          case 0 -> List.of(scan);
          case 1 -> List.of(scan, new Step.Write(own));
          default ->
              List.of(
                  scan,
                  new Step.OnlyIfEven(),
                  new Step.Say(new TxnCommand.Put(own, null)),
                  new Step.Write(TxnProgram.any(random)));
        };
    return new TxnProgram(request, own, Isolation.SERIALIZABLE, steps);
  }
}
