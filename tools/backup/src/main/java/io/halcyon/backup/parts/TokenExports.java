package io.halcyon.backup.parts;

import com.google.protobuf.ByteString;
import io.halcyon.backup.BackupException;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.Tasks;
import io.halcyon.backup.rpc.Exports;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.backup.RecordWriter;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.Epoch;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.ExportResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/// Exports pages by tokens. MVCC history moves with its tokens, so after a ring change their new
/// owners continue from the same key, and nothing is read twice. Thread-safe.
public final class TokenExports {
  private static final int SHARDS_AT_ONCE = 8;

  /// The limit on consecutive ring changes without a page.
  private static final int RING_CHANGES_MAX = 100;

  /// The delay that lets a new ring propagate to all routers.
  private static final Duration RING_PAUSE = Duration.ofMillis(100);

  private final Exports cluster;

  /// The plan with the newest ring that a ring change has led to.
  private final AtomicReference<BeginExportResponse> newest =
      new AtomicReference<>(BeginExportResponse.getDefaultInstance());

  /// @param records in key order
  /// @param rest what remains of the key range: nothing, one part, or one for each new owner
  public record Page(byte[] records, int count, List<Part.Tokens> rest) {}

  /// Receives pages, on several threads.
  @FunctionalInterface
  public interface PageConsumer {
    void accept(Page page) throws IOException;
  }

  public TokenExports(Exports cluster) {
    this.cluster = cluster;
  }

  /// Returns one part for each shard. The plan's ring may lack a placement group that has keys at
  /// its timestamp, so the shards confirm it first.
  ///
  /// @param place where the backup is written
  public List<Part.Tokens> confirmedParts(BeginExportResponse plan, byte[] start, String place)
      throws IOException, InterruptedException {
    forEachPage(
        plan, request(KeyRange.NONE, plan.getAtTimestamp()).setPlace(place).build(), _ -> {});
    return parts(newest(plan), start);
  }

  private BeginExportResponse newest(BeginExportResponse plan) {
    return newest.accumulateAndGet(
        plan, (known, other) -> other.getEpoch() > known.getEpoch() ? other : known);
  }

  private static List<Part.Tokens> parts(BeginExportResponse plan, byte[] start) {
    Ring ring = ring(plan);
    return ring.groups().stream()
        .flatMap(group -> divide(ring, PlacementGroups.tokens(group), start, 0, 0).stream())
        .toList();
  }

  private static Ring ring(BeginExportResponse plan) {
    return Ring.of(
        new Epoch(plan.getEpoch()),
        plan.getRing().getTokensList().stream().mapToLong(Long::longValue).toArray(),
        plan.getRing().getShardsList().stream().mapToInt(Integer::intValue).toArray());
  }

  /// The tokens of a dropped tablespace have no owner, and no keys that a reader may see.
  private static List<Part.Tokens> divide(
      Ring ring, TokenSet tokens, byte[] resume, long resumeTimestamp, int ringChanges) {
    List<Part.Tokens> parts = new ArrayList<>();
    for (int shard : ring.ownersOf(tokens)) {
      TokenSet owned = shard == Ring.NO_OWNER ? TokenSet.EMPTY : ring.tokensOf(new ShardId(shard));
      TokenSet own = owned.intersection(tokens);
      if (!own.isEmpty()) {
        TokenSet group = PlacementGroups.tokens(PlacementGroups.ofToken(own.first(0)));
        boolean shared = !owned.intersection(group).minus(tokens).isEmpty();
        parts.add(
            new Part.Tokens(
                own.encode(),
                shard,
                ring.epoch().value(),
                shared,
                resume,
                resumeTimestamp,
                ringChanges));
      }
    }
    return parts;
  }

  /// Reads all pages of a key range, from several shards at a time.
  ///
  /// @param range a request without shard and epoch
  public void forEachPage(BeginExportResponse plan, ExportRequest range, PageConsumer consumer)
      throws IOException, InterruptedException {
    // Before a placement group joins the ring, one shard begins to refuse the old epoch. A group
    // that the plan lacks is therefore in the newest ring once all its parts are done.
    Set<Integer> done = new HashSet<>();
    byte[] start = range.getStart().toByteArray();
    for (List<Part.Tokens> parts = parts(plan, start); !parts.isEmpty(); ) {
      Tasks.<Part.Tokens>drain(
          parts,
          SHARDS_AT_ONCE,
          part -> {
            Page page = page(part, range);
            consumer.accept(page);
            return page.rest();
          },
          () -> {});
      parts.forEach(part -> done.add(part.group()));
      BeginExportResponse last = newest(plan);
      parts =
          done.containsAll(ring(last).groups())
              ? List.of()
              : Lists.filter(parts(last, start), part -> !done.contains(part.group()));
    }
  }

  /// Returns when no shard can accept a write at or below a plan's timestamp, and all can export
  /// their versions at it. Reads nothing.
  public void awaitResolved(BeginExportResponse plan) throws IOException, InterruptedException {
    ExportRequest empty =
        request(KeyRange.ALL, plan.getAtTimestamp())
            .setSinceTimestamp(plan.getAtTimestamp())
            .setAllVersions(true)
            .build();
    forEachPage(plan, empty, _ -> {});
  }

  /// Starts a request for a range at a timestamp.
  public static ExportRequest.Builder request(KeyRange range, long at) {
    return ExportRequest.newBuilder()
        .setStart(ByteString.copyFrom(range.start()))
        .setEnd(ByteString.copyFrom(range.end()))
        .setAtTimestamp(at)
        .setLimitBytes(Pace.PAGE_BYTES);
  }

  /// Returns the next page of a part, which is empty if its tokens have moved.
  ///
  /// @param range a request whose shard, epoch and start are taken from the part
  public Page page(Part.Tokens part, ExportRequest range) {
    ExportResponse page =
        cluster.export(
            range.toBuilder()
                .setShard(part.shard())
                .setEpoch(part.epoch())
                .setStart(ByteString.copyFrom(part.resume()))
                .setResumeTimestamp(part.resumeTimestamp())
                .setTokens(part.shared() ? ByteString.copyFrom(part.tokens()) : ByteString.EMPTY)
                .build());
    if (page.getRingMoved()) {
      return new Page(new byte[0], 0, underNewRing(part, range.getAtTimestamp()));
    }
    if (range.getAllVersions() && !page.getAllVersions()) {
      throw new BackupException("a router is too old for continuous backups; upgrade all routers");
    }
    List<Part.Tokens> rest =
        page.getResume().isEmpty()
            ? List.of()
            : List.of(part.resumingAt(page.getResume().toByteArray(), page.getResumeTimestamp()));
    byte[] records = page.getRecords().toByteArray();
    return part.shared()
        ? only(part.set(), records, rest)
        : new Page(records, page.getCount(), rest);
  }

  /// Routers and nodes of release 0.4.0 ignore the request's tokens.
  private static Page only(TokenSet tokens, byte[] records, List<Part.Tokens> rest) {
    RecordWriter kept = new RecordWriter(records.length);
    for (RecordReader record = new RecordReader(records); record.next(); ) {
      if (tokens.contains(StoredKey.token(records, record.keyOffset(), record.keyLength()))) {
        kept.copy(record);
      }
    }
    return new Page(Arrays.copyOf(kept.buffer(), kept.size()), kept.count(), rest);
  }

  private List<Part.Tokens> underNewRing(Part.Tokens part, long at) {
    if (part.ringChanges() >= RING_CHANGES_MAX) {
      throw new HalcyonException(
          new Failure.Unavailable(
              "rebalancing moves data faster than the backup can read it; retry after halcyon "
                  + "admin rebalance pause"));
    }
    Ring ring =
        ring(newest(cluster.begin(BeginExportRequest.newBuilder().setAtTimestamp(at).build())));
    if (ring.epoch().value() <= part.epoch()) {
      LockSupport.parkNanos(RING_PAUSE.toNanos());
      return List.of(part.afterRingChange());
    }
    return divide(ring, part.set(), part.resume(), part.resumeTimestamp(), part.ringChanges() + 1);
  }
}
