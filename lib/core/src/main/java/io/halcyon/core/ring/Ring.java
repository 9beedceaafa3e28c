package io.halcyon.core.ring;

import io.halcyon.core.id.Epoch;
import io.halcyon.core.id.ShardId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// The explicit sorted list (token → shard), with its version. Entry `i` is one virtual node and
/// owns the tokens from its own up to the next entry's, exclusive; the last one wraps around to the
/// first.
///
/// A vnode ends with its {@link PlacementGroups placement group}, and the tokens of a group without
/// vnodes have no owner. Adding, removing and evening shards never moves a vnode between groups.
///
/// Immutable and thread-safe. Source of the idea: Karger et al. 1997 (consistent hashing), virtual
/// nodes as in Dynamo (2007) section 6.2, strategy 3 (equal-sized partitions), which needs no
/// random tokens for balance.
public final class Ring {
  /// Stands for the owner of tokens that have none. No shard has this id, so a router treats it
  /// like a shard that has been removed: it sends nothing, and waits for a newer ring.
  public static final int NO_OWNER = (1 << 20) + 1;

  /// A new shard gets at least this many vnodes, so that rounding barely affects the balance.
  private static final int SHARE_VNODES_MIN = 8;

  private static final int VNODES_MAX = 1 << 16;

  /// The number of leading bits by which tokens are divided into sectors.
  private static final int SECTOR_BITS = 10;

  private final Epoch epoch;
  private final long[] tokens;
  private final int[] shards;

  /// The number of entries before each sector. A scan looks up the token of every row, and a binary
  /// search over all entries would cause branch mispredictions.
  private final int[] before = new int[(1 << SECTOR_BITS) + 1];

  private Ring(Epoch epoch, long[] tokens, int[] shards) {
    this.epoch = epoch;
    this.tokens = tokens;
    this.shards = shards;
    for (long token : tokens) {
      before[sector(token) + 1]++;
    }
    for (int sector = 1; sector < before.length; sector++) {
      before[sector] += before[sector - 1];
    }
  }

  private static int sector(long token) {
    return (int) (token >>> (Long.SIZE - SECTOR_BITS));
  }

  /// Builds a ring from its entries.
  ///
  /// @param tokens strictly ascending as unsigned numbers, not empty
  /// @param shards the owner of each entry
  public static Ring of(Epoch epoch, long[] tokens, int[] shards) {
    if (tokens.length == 0 || tokens.length != shards.length) {
      throw new IllegalArgumentException(
          "ring needs as many tokens as shards, and at least one: "
              + tokens.length
              + " and "
              + shards.length);
    }
    for (int i = 1; i < tokens.length; i++) {
      if (Long.compareUnsigned(tokens[i - 1], tokens[i]) >= 0) {
        throw new IllegalArgumentException("ring tokens must ascend, entry " + i);
      }
    }
    for (int shard : shards) {
      if (shard <= 0) {
        throw new IllegalArgumentException("shard " + shard + " cannot be on the ring");
      }
    }
    return new Ring(epoch, tokens.clone(), shards.clone());
  }

  /// Builds the initial ring from equal token ranges. Each shard's share matches its weight, and
  /// neighbouring ranges belong to different shards.
  ///
  /// @param vnodes the number of virtual nodes of each shard, at least 1; see {@link #vnodesFor}
  public static Ring initial(SortedMap<ShardId, Integer> vnodes) {
    int total = vnodes.values().stream().mapToInt(Integer::intValue).sum();
    if (total <= 0 || vnodes.values().stream().anyMatch(count -> count <= 0)) {
      throw new IllegalArgumentException("every shard needs at least one vnode: " + vnodes);
    }
    record Turn(double at, ShardId shard) {}
    List<Turn> turns = new ArrayList<>(total);
    vnodes.forEach((shard, count) -> {
      for (int i = 0; i < count; i++) {
        turns.add(new Turn((i + 0.5) / count, shard));
      }
    });
    turns.sort(Comparator.comparingDouble(Turn::at).thenComparing(Turn::shard));
    long step = Long.divideUnsigned(-1L, total);
    long[] tokens = new long[total];
    int[] shards = new int[total];
    for (int i = 0; i < total; i++) {
      tokens[i] = i * step;
      shards[i] = turns.get(i).shard().value();
    }
    return new Ring(new Epoch(1), tokens, shards);
  }

  /// Returns how many virtual nodes a shard of this capacity gets: 128 at weight 1.
  public static int vnodesFor(double weight) {
    return Math.max(1, (int) Math.round(128 * weight));
  }

  /// Returns the shard that owns a token.
  public ShardId ownerOf(long token) {
    return new ShardId(ownerIdOf(token));
  }

  /// Returns the raw id of the owning shard; for hot paths.
  public int ownerIdOf(long token) {
    int entry = entryOf(token);
    int group = PlacementGroups.ofToken(token);
    return group == PlacementGroups.UNPINNED || group == group(entry) ? shards[entry] : NO_OWNER;
  }

  /// Returns the index of the entry that owns a token.
  public int entryOf(long token) {
    int low = before[sector(token)];
    int high = before[sector(token) + 1] - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (Long.compareUnsigned(tokens[middle], token) <= 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return high < 0 ? tokens.length - 1 : high;
  }

  /// Returns the placement group of an entry.
  public int group(int entry) {
    return PlacementGroups.ofToken(tokens[entry]);
  }

  /// Returns the placement groups that have vnodes, ascending.
  public List<Integer> groups() {
    return IntStream.range(0, size()).map(this::group).distinct().boxed().toList();
  }

  /// @throws IllegalArgumentException if the shard is not on the ring
  public int groupOf(ShardId shard) {
    return IntStream.range(0, size())
        .filter(entry -> shards[entry] == shard.value())
        .map(this::group)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("shard " + shard + " is not on the ring"));
  }

  /// Returns one group's vnodes, stretched to a whole ring.
  public Ring ofGroup(int group) {
    int[] entries = IntStream.range(0, size()).filter(entry -> group(entry) == group).toArray();
    return of(
        epoch,
        Arrays.stream(entries).mapToLong(entry -> PlacementGroups.hash(tokens[entry])).toArray(),
        Arrays.stream(entries).map(entry -> shards[entry]).toArray());
  }

  /// Reverses {@link #ofGroup}: returns the ring with a group's vnodes, and the epoch, from `part`.
  public Ring withGroup(int group, Ring part) {
    SortedMap<Long, Integer> all = entriesOutside(group);
    for (int i = 0; i < part.size(); i++) {
      all.put(PlacementGroups.token(group, part.tokens[i]), part.shards[i]);
    }
    return ofEntries(part.epoch, all);
  }

  /// Returns the ring in which a group's tokens have no owner, epoch one higher.
  public Ring withoutGroup(int group) {
    return ofEntries(new Epoch(epoch.value() + 1), entriesOutside(group));
  }

  private SortedMap<Long, Integer> entriesOutside(int group) {
    SortedMap<Long, Integer> entries = new TreeMap<>(Long::compareUnsigned);
    for (int i = 0; i < size(); i++) {
      if (group(i) != group) {
        entries.put(tokens[i], shards[i]);
      }
    }
    return entries;
  }

  private static Ring ofEntries(Epoch epoch, SortedMap<Long, Integer> entries) {
    return new Ring(
        epoch,
        entries.keySet().stream().mapToLong(Long::longValue).toArray(),
        entries.values().stream().mapToInt(Integer::intValue).toArray());
  }

  /// Returns an entry's last token. A ring without groups keeps the reserved tokens in its last
  /// vnode, where releases before cluster version 15 may look for a key.
  long lastToken(int entry) {
    int group = group(entry);
    if (entry + 1 < size()) {
      return group(entry + 1) == group ? tokens[entry + 1] - 1 : PlacementGroups.last(group);
    }
    return group == PlacementGroups.UNPINNED ? -1L : PlacementGroups.last(group);
  }

  /// Returns the ring in which `added` has taken its share evenly from all unpinned shards, which
  /// have weight 1; epoch one higher. See {@link #withShard(ShardId, Map)}.
  public Ring withShard(ShardId added, double weight) {
    Ring part = ofGroup(PlacementGroups.UNPINNED);
    Map<ShardId, Double> weights = new TreeMap<>();
    part.shards().forEach(shard -> weights.put(shard, 1.0));
    weights.put(added, weight);
    return withGroup(PlacementGroups.UNPINNED, part.withShard(added, weights));
  }

  /// Returns the ring in which `added` has taken its share from the others, with the next epoch.
  ///
  /// Whole vnodes move, only to the new shard, and only up to its fair share: about 1/(n+1) of the
  /// data when weights are equal. They come from the shards that most exceed their own share. If
  /// the fair share would be only a few vnodes, each vnode is first split in two, which moves no
  /// data.
  ///
  /// @param weights the positive weights of `added` and of all shards on the ring, which must have
  ///   one group
  public Ring withShard(ShardId added, Map<ShardId, Double> weights) {
    if (counts().containsKey(added.value())) {
      throw new IllegalArgumentException("shard " + added + " is on the ring already");
    }
    double part = weightOf(added, weights) / totalWeight(weights);
    Ring fine = this;
    while (fine.size() * part < SHARE_VNODES_MIN && fine.size() <= VNODES_MAX / 2) {
      fine = fine.halved();
    }
    return fine.give(added, Math.max(1, (int) Math.round(fine.size() * part)), weights);
  }

  private Ring give(ShardId added, int share, Map<ShardId, Double> weights) {
    Map<Integer, Integer> counts = counts();
    int[] moved = shards.clone();
    int stride = Math.max(1, moved.length / share);
    int position = 0;
    for (int taken = 0; taken < share; taken++) {
      int donor = mostInExcess(counts, weights);
      while (moved[position] != donor) {
        position = (position + 1) % moved.length;
      }
      moved[position] = added.value();
      counts.merge(donor, -1, Integer::sum);
      // Advance by the average distance between the new shard's vnodes, so that they spread over
      // the ring.
      position = (position + stride) % moved.length;
    }
    return new Ring(new Epoch(epoch.value() + 1), tokens, moved);
  }

  /// Returns the ring in which the vnodes of `removed` have gone evenly to the others of its group,
  /// which have weight 1; epoch one higher.
  public Ring withoutShard(ShardId removed) {
    int group = shards().contains(removed) ? groupOf(removed) : PlacementGroups.UNPINNED;
    Ring part = ofGroup(group);
    Map<ShardId, Double> weights = new TreeMap<>();
    part.shards().forEach(shard -> weights.put(shard, 1.0));
    weights.remove(removed);
    return withGroup(group, part.withoutShard(removed, weights));
  }

  /// Returns the ring in which the vnodes of `removed` have moved to the shards furthest below
  /// their share, with the next epoch. No other vnode moves.
  ///
  /// @param weights the positive weights of all shards that stay on the ring, which must have one
  ///   group
  public Ring withoutShard(ShardId removed, Map<ShardId, Double> weights) {
    Map<Integer, Integer> counts = counts();
    if (counts.remove(removed.value()) == null || counts.isEmpty()) {
      throw new IllegalArgumentException("shard " + removed + " cannot leave the ring");
    }
    double total = totalWeight(weights);
    int[] moved = shards.clone();
    for (int i = 0; i < moved.length; i++) {
      if (moved[i] == removed.value()) {
        int receiver = Collections.min(counts.keySet(), byExcess(counts, weights, total));
        moved[i] = receiver;
        counts.merge(receiver, 1, Integer::sum);
      }
    }
    return new Ring(new Epoch(epoch.value() + 1), tokens, moved);
  }

  /// Returns the ring in which the given entries belong to `to`.
  ///
  /// @param moved the first tokens of the entries
  /// @throws IllegalArgumentException if a token is not the first token of an entry
  public Ring withMoved(Set<Long> moved, ShardId to, Epoch newEpoch) {
    int[] after = shards.clone();
    int found = 0;
    for (int i = 0; i < tokens.length; i++) {
      if (moved.contains(tokens[i])) {
        after[i] = to.value();
        found++;
      }
    }
    if (found != moved.size()) {
      throw new IllegalArgumentException("the ring has no entries at some of " + moved.size());
    }
    return new Ring(newEpoch, tokens, after);
  }

  /// Returns the ring in which the vnode counts of a group's shards differ by at most one. Only the
  /// necessary vnodes move.
  public Ring evened() {
    Ring even = this;
    for (int group : groups()) {
      even = even.withGroup(group, ofGroup(group).evenedAsOneGroup());
    }
    return even;
  }

  private Ring evenedAsOneGroup() {
    Map<Integer, Integer> counts = counts();
    int least = size() / counts.size();
    NavigableSet<Integer> byCount =
        new TreeSet<>(
            Comparator.<Integer>comparingInt(s -> counts.getOrDefault(s, 0))
                .thenComparingInt(s -> s));
    byCount.addAll(counts.keySet());
    int[] after = shards.clone();
    for (int i = 0; i < after.length; i++) {
      int poorest = byCount.first();
      int own = counts.getOrDefault(after[i], 0);
      int most = counts.getOrDefault(poorest, 0) < least ? least : least + 1;
      if (own > most) {
        byCount.remove(after[i]);
        byCount.remove(poorest);
        counts.merge(after[i], -1, Integer::sum);
        counts.merge(poorest, 1, Integer::sum);
        byCount.add(after[i]);
        byCount.add(poorest);
        after[i] = poorest;
      }
    }
    return new Ring(epoch, tokens, after);
  }

  /// Returns the first tokens of a shard's vnodes, ascending.
  public List<Long> vnodesOf(ShardId shard) {
    return IntStream.range(0, size())
        .filter(entry -> shards[entry] == shard.value())
        .mapToObj(this::token)
        .toList();
  }

  /// Returns an equivalent ring in which a shard has at least two vnodes; empty if that ring would
  /// be too large. All vnodes of its group are halved.
  public Optional<Ring> refinedFor(ShardId shard) {
    if (vnodesOf(shard).size() > 1) {
      return Optional.of(this);
    }
    int group = groupOf(shard);
    Ring part = ofGroup(group);
    return size() + part.size() <= VNODES_MAX
        ? Optional.of(withGroup(group, part.halved()))
        : Optional.empty();
  }

  /// Returns the same ring under another epoch.
  public Ring at(Epoch newEpoch) {
    return new Ring(newEpoch, tokens, shards);
  }

  /// Returns an equivalent ring that also has an entry at every token of `other`.
  public Ring splitLike(Ring other) {
    return cutAt(Arrays.stream(other.tokens).boxed().toList());
  }

  /// Returns an equivalent ring that also has an entry at each of some tokens. Only the virtual
  /// nodes that contain them get narrower.
  ///
  /// @param cuts tokens that have an owner
  public Ring cutAt(Collection<Long> cuts) {
    SortedMap<Long, Integer> all = new TreeMap<>(Long::compareUnsigned);
    cuts.forEach(token -> all.put(token, ownerIdOf(token)));
    for (int i = 0; i < size(); i++) {
      all.put(tokens[i], shards[i]);
    }
    return ofEntries(epoch, all);
  }

  /// Returns the distance from an entry's token to the next entry's, as a fraction of all tokens.
  public double width(int entry) {
    long width = tokens[(entry + 1) % size()] - tokens[entry];
    return (width > 0 ? (double) width : (double) width + 0x1p64) / 0x1p64;
  }

  /// Returns the tokens of the entries that begin at the given tokens.
  public TokenSet tokensOf(Set<Long> entries) {
    return TokenSet.ofEntries(this, entry -> entries.contains(tokens[entry]));
  }

  /// Returns the tokens that a shard owns.
  public TokenSet tokensOf(ShardId shard) {
    return TokenSet.ofEntries(this, entry -> shards[entry] == shard.value());
  }

  /// Returns whether a shard owns any of the given tokens.
  public boolean ownsAny(ShardId shard, TokenSet wanted) {
    return ownersOf(wanted).contains(shard.value());
  }

  /// Returns the ids of the shards that own any of the given tokens, ascending.
  public SortedSet<Integer> ownersOf(TokenSet wanted) {
    SortedSet<Integer> owners = new TreeSet<>();
    for (int range = 0; range < wanted.size(); range++) {
      int entry = entryOf(wanted.first(range));
      owners.add(ownerIdOf(wanted.first(range)));
      // Tokens before the first entry belong to the last entry.
      int next = Long.compareUnsigned(wanted.first(range), tokens[0]) < 0 ? 0 : entry + 1;
      for (;
          next < tokens.length && Long.compareUnsigned(tokens[next], wanted.last(range)) <= 0;
          next++) {
        owners.add(shards[next]);
      }
    }
    return owners;
  }

  /// Returns an equivalent ring in which each vnode is split into two equal halves.
  private Ring halved() {
    SortedMap<Long, Integer> halves = new TreeMap<>(Long::compareUnsigned);
    for (int i = 0; i < tokens.length; i++) {
      long width = tokens[(i + 1) % tokens.length] - tokens[i];
      // One vnode that is the whole ring has width 2^64, which reads as 0.
      long half = tokens.length == 1 ? Long.MIN_VALUE : width >>> 1;
      halves.put(tokens[i], shards[i]);
      halves.put(tokens[i] + half, shards[i]);
    }
    return ofEntries(epoch, halves);
  }

  public Epoch epoch() {
    return epoch;
  }

  public int size() {
    return tokens.length;
  }

  public long token(int entry) {
    return tokens[entry];
  }

  public ShardId shard(int entry) {
    return new ShardId(shards[entry]);
  }

  /// Returns the shards on the ring, ascending.
  public List<ShardId> shards() {
    return Arrays.stream(shards).distinct().sorted().mapToObj(ShardId::new).toList();
  }

  /// Returns how many vnodes each shard (by id) has.
  public Map<Integer, Integer> counts() {
    Map<Integer, Integer> counts = new TreeMap<>();
    for (int shard : shards) {
      counts.merge(shard, 1, Integer::sum);
    }
    return counts;
  }

  /// Returns the shard that gives up the next vnode. No shard gives up its last vnode.
  private int mostInExcess(Map<Integer, Integer> counts, Map<ShardId, Double> weights) {
    double total = totalWeight(weights);
    return counts.keySet().stream()
        .filter(shard -> counts.getOrDefault(shard, 0) > 1)
        .max(byExcess(counts, weights, total))
        .orElseThrow(() -> new IllegalArgumentException("no shard has a vnode to spare"));
  }

  /// Orders shards by how many vnodes they have beyond their share; the id decides ties.
  private Comparator<Integer> byExcess(
      Map<Integer, Integer> counts, Map<ShardId, Double> weights, double total) {
    return Comparator.<Integer>comparingDouble(shard ->
            counts.getOrDefault(shard, 0) - size() * weightOf(new ShardId(shard), weights) / total)
        .thenComparing(Comparator.reverseOrder());
  }

  private static double weightOf(ShardId shard, Map<ShardId, Double> weights) {
    Double weight = weights.get(shard);
    if (weight == null || !(weight > 0) || weight.isInfinite()) {
      throw new IllegalArgumentException("shard " + shard + " needs a positive weight: " + weight);
    }
    return weight;
  }

  private static double totalWeight(Map<ShardId, Double> weights) {
    return weights.values().stream().mapToDouble(Double::doubleValue).sum();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Ring ring
        && epoch.equals(ring.epoch)
        && Arrays.equals(tokens, ring.tokens)
        && Arrays.equals(shards, ring.shards);
  }

  @Override
  public int hashCode() {
    return 31 * epoch.hashCode() + Arrays.hashCode(shards);
  }

  @Override
  public String toString() {
    return "Ring[epoch=" + epoch + ", vnodes=" + counts() + "]";
  }
}
