package io.halcyon.router.txn.shard;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.txn.coordinator.Routing;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txnwire.LoadClass;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Maps a transaction's keys to shards, using the router's newest shard map.
///
/// Keys are looked up again in each step. All reads of one command use the map that was current
/// when the command began, and carry that map's epoch. If the ring changed between two parts of one
/// scan, keys could be missed silently, so the shard rejects the old epoch instead.
///
/// A span that is declared {@link #colocated}, and any part of it, maps only to the shards of its
/// tokens.
///
/// Owned by the transaction's strand.
public final class RingRouting implements Routing {
  private static final int COLOCATED_MAX = 10_000;

  private final ClusterView view;
  // Spans on few shards, by their start, with the tokens of all their keys.
  private final NavigableMap<Key, Colocated> colocated = new TreeMap<>();
  private ShardMap commandMap;
  private ShardMap stepMap;
  private volatile boolean markKeysAsSql;

  /// The keys up to `end` have one of the `tokens`.
  private record Colocated(@Nullable Key end, long[] tokens) {}

  /// @param view must have a ring
  RingRouting(ClusterView view) {
    this.view = view;
    this.commandMap = view.current();
    this.stepMap = commandMap;
  }

  /// Starts a coordinator step. All requests of the step use the same map.
  public void beginStep() {
    stepMap = view.current();
  }

  /// Starts a command, and fixes the map for its reads.
  public void beginCommand() {
    commandMap = view.current();
    stepMap = commandMap;
  }

  @Override
  public ShardId shardOf(Key key) {
    return new ShardId(stepMap.locate(key.bytes()));
  }

  @Override
  public List<ShardId> shardsOf(Span span) {
    if (span.isPoint()) {
      return List.of(shardOf(span.start()));
    }
    Colocated known = enclosing(span);
    if (known != null) {
      return ownersOf(known.tokens());
    }
    Key end = span.end();
    return commandMap.shardsOf(span.start().bytes(), end == null ? null : end.bytes()).stream()
        .map(ShardId::new)
        .toList();
  }

  private List<ShardId> ownersOf(long[] tokens) {
    List<ShardId> owners = new ArrayList<>(tokens.length);
    for (long token : tokens) {
      ShardId owner = new ShardId(commandMap.ownerOf(token));
      if (!owners.contains(owner)) {
        owners.add(owner);
      }
    }
    return owners;
  }

  private @Nullable Colocated enclosing(Span span) {
    Map.Entry<Key, Colocated> known = colocated.floorEntry(span.start());
    return known != null && within(span, known.getValue().end()) ? known.getValue() : null;
  }

  /// Returns how a client's request counts as load. The ranges of one read are of one kind.
  public LoadClass loadClass(Request request) {
    if (request instanceof Request.Read read && !read.spans().isEmpty()) {
      Span first = read.spans().getFirst();
      boolean oneToken =
          first.isPoint()
              || StoredKey.colocationGroup(first.start().bytes()) != ColocationGroups.NONE
              || enclosing(first) != null;
      return oneToken ? LoadClass.KEYED : LoadClass.FAN_OUT;
    }
    return LoadClass.KEYED;
  }

  private static boolean within(Span span, @Nullable Key end) {
    Key last = span.end();
    return end == null || (last != null && last.compareTo(end) <= 0);
  }

  /// Declares that all possible keys in a span have one of some tokens. If too many spans are
  /// declared, the earlier ones are dropped and map to all shards again.
  public void colocated(Span span, long... tokens) {
    if (colocated.size() >= COLOCATED_MAX) {
      colocated.clear();
    }
    colocated.put(span.start(), new Colocated(span.end(), tokens));
  }

  /// Returns the epoch to send a request under.
  public long epoch(Request request) {
    return reads(request) ? commandMap.epoch() : stepMap.epoch();
  }

  /// Handles a `NotOwner` response. If the ring has changed under the command's reads, they are
  /// repeated with the newest map.
  public void onNotOwner(Request request) {
    if (reads(request) || request instanceof Request.CommitOnePhase) {
      commandMap = view.current();
    }
  }

  /// Declares that the keys belong to SQL, whose rows do not expire. Callable from any thread,
  /// before the first command.
  public void markKeysAsSql() {
    markKeysAsSql = true;
  }

  @Override
  public boolean hasSqlKeys() {
    return markKeysAsSql;
  }

  @Override
  public List<ShardId> shards() {
    return stepMap.ringShards().stream().map(ShardId::new).toList();
  }

  @Override
  public long ringEpoch() {
    return stepMap.epoch();
  }

  @Override
  public long version() {
    return commandMap.epoch();
  }

  private static boolean reads(Request request) {
    return switch (request) {
      case Request.Read _, Request.Refresh _ -> true;
      case Request.CommitOnePhase commit ->
          commit.checks().stream().anyMatch(check -> !check.span().isPoint());
      case Request.Lock _,
          Request.Prepare _,
          Request.Apply _,
          Request.NextValues _,
          Request.Push _,
          Request.Commit _,
          Request.Abort _,
          Request.Heartbeat _,
          Request.Touch _,
          Request.ResolveAll _,
          Request.Resolve _,
          Request.Forget _,
          Request.Release _,
          Request.Unlock _,
          Request.Status _ ->
          false;
    };
  }
}
