package io.halcyon.node.replica.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.replica.evaluation.CurrentParticipant;
import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.Lease;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaMetrics;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.write.InternalWrites;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.internal.v1.ShardFragmentRequest;
import io.halcyon.proto.internal.v1.ShardFragmentResponse;
import io.halcyon.proto.internal.v1.SqlFailure;
import io.halcyon.raftstorage.engine.cache.DecodedBatch;
import io.halcyon.raftstorage.engine.read.BatchScanResult;
import io.halcyon.raftstorage.engine.read.RowVisitor;
import io.halcyon.sql.encoding.EntryColumns;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.fragment.FragmentRun;
import io.halcyon.sql.fragment.KeySample;
import io.halcyon.sql.fragment.LocalEntries;
import io.halcyon.sql.fragment.MultiRangeFragment;
import io.halcyon.sql.fragment.PageCounts;
import io.halcyon.sql.fragment.SampleRequest;
import io.halcyon.txn.participant.IntentIndex;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Evaluates pushed-down fragments of SQL statements over a shard's rows.
///
/// The caller's transaction has already read the range, and the ranges of colocated joins, at the
/// timestamp, at this leader or an earlier one. So nothing more is written there at or below the
/// timestamp (C1, T1), except by existing intents. While there are such intents, the response lists
/// them and nothing is evaluated. Otherwise the snapshot is immutable, and is read without the
/// participant. The intent batches of an ended transaction are merged in instead ({@link
/// IntentMergingScan}).
///
/// The transaction's own writes come with the request ({@link WriteOverlay}).
///
/// A follower evaluates a bounded-staleness read if the timestamp is closed and no intent blocks
/// it.
///
/// Calls block on the store. Thread-safe.
public final class Fragments {
  /// A page ends after about this many keys, so that no request holds its thread for long.
  private static final int EXAMINED_MAX = 100_000;

  /// A page also ends with the batch in which this time has elapsed, since expressions can be
  /// arbitrarily expensive.
  private static final Duration SLICE = Duration.ofMillis(200);

  private final ReplicaRole role;
  private final ReplicaData data;
  private final HlcClock clock;
  private final FloorKeeper floor;
  private final Lease lease;
  private final ReplicaMetrics metrics;
  private final InternalWrites internalWrites;
  private final CurrentParticipant participant;
  private final RunningPages running;

  public Fragments(
      ReplicaRole role,
      ReplicaData data,
      HlcClock clock,
      FloorKeeper floor,
      Lease lease,
      ReplicaMetrics metrics,
      InternalWrites internalWrites,
      CurrentParticipant participant) {
    this.role = role;
    this.data = data;
    this.clock = clock;
    this.floor = floor;
    this.lease = lease;
    this.metrics = metrics;
    this.internalWrites = internalWrites;
    this.participant = participant;
    this.running = new RunningPages(clock.physical());
  }

  void onProbe(long readAt) {
    running.onProbe(readAt);
  }

  /// @param epoch the epoch of the shard's last ownership change, as the caller knows it
  void serve(ShardFragmentRequest request, long epoch, Reply reply, long deadlineNanos) {
    running.evaluateOnce(
        request,
        epoch,
        reply,
        deadlineNanos,
        page -> respondOrFail(request, epoch, page, deadlineNanos));
  }

  private void respondOrFail(
      ShardFragmentRequest request, long epoch, Reply reply, long deadlineNanos) {
    try {
      respond(request, epoch, reply, deadlineNanos);
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.Corrupted) {
        role.onStoreFailure(e.failure());
        // Redirect the caller to a replica whose data is undamaged.
        reply.fail(role.notLeader());
      } else if (request.getFollowerRead() && role.leader() == null) {
        // The leader will report the failure, unless only this replica has it.
        reply.fail(role.notLeader());
      } else {
        reply.fail(e.failure());
      }
    }
  }

  private void respond(ShardFragmentRequest request, long epoch, Reply reply, long deadlineNanos) {
    byte[] start = request.getStart().toByteArray();
    byte[] end = request.getEnd().toByteArray();
    long readAt = request.getReadTimestamp();
    if (start.length == 0
        || end.length == 0
        || start.length > StoredKey.KEY_BYTES_MAX + 2
        || end.length > StoredKey.KEY_BYTES_MAX + 2
        || readAt < 1) {
      throw failed(new Failure.Invalid("a fragment needs a range of stored keys and a timestamp"));
    }
    if (request.getFollowerRead()) {
      LeaderState leader = role.leader();
      if (leader == null) {
        respondAsFollower(request, epoch, reply);
        return;
      }
      if (data.store().closedTs() < readAt) {
        awaitEntriesInFlight(leader, deadlineNanos);
      }
    }
    Failure leaseFailure = role.checkLease();
    if (leaseFailure != null) {
      throw failed(leaseFailure);
    }
    Ownership ownership = data.ownership();
    Failure refused = ownership.checkRange(epoch);
    if (refused != null) {
      throw failed(refused);
    }
    if (!clock.merge(readAt)) {
      throw failed(
          new Failure.OutOfRange("timestamp " + readAt + " is too far in the future to be read"));
    }
    requireCovered(readAt);
    Evaluated evaluated = evaluateOwned(request, ownership, reply);
    if (!reply.reserve(evaluated.body.length)) {
      return;
    }
    floor.whenPassed(evaluated.shown, () -> reply.ok(evaluated.body));
  }

  private void respondAsFollower(ShardFragmentRequest request, long epoch, Reply reply) {
    long closed = FollowerReads.readableTimestamp(role, data, lease);
    Ownership ownership = data.ownership();
    if (closed < request.getReadTimestamp() || ownership.checkRange(epoch) != null) {
      throw failed(role.notLeader());
    }
    Evaluated evaluated = evaluateOwned(request, ownership, reply);
    if (reply.reserve(evaluated.body.length)) {
      metrics.followerRead();
      reply.ok(evaluated.body);
    }
  }

  /// Waits for the entries in flight. A follower may have served the transaction's read after
  /// applying entries that this leader has not applied yet.
  private void awaitEntriesInFlight(LeaderState leader, long deadlineNanos) {
    InFlightEntry newest = leader.newest();
    if (newest == null) {
      return;
    }
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    newest.whenDone(() -> done.complete(true));
    if (!done.completeOnTimeout(
                false, deadlineNanos - clock.physical().monotonicNanos(), TimeUnit.NANOSECONDS)
            .join()
        || role.leader() != leader) {
      throw failed(role.notLeader());
    }
  }

  private Evaluated evaluateOwned(ShardFragmentRequest request, Ownership ownership, Reply reply) {
    TokenSet tokens =
        request.getFirstsCount() == 0
            ? null
            : RingCodec.tokens(request.getFirstsList(), request.getLastsList());
    Evaluated evaluated =
        evaluate(request, new OwnedKeyFilter(ownership, tokens), () -> requireAwaited(reply));
    if (data.ownership() != ownership) {
      throw failed(new Failure.NotOwner(role.shard(), data.ownership().epoch()));
    }
    return evaluated;
  }

  /// Enforces rule C1. The leader that served the transaction's read, and every later leader, has a
  /// bound that covers it. A leader that was deposed earlier may lack rows.
  private void requireCovered(long readAt) {
    long term = role.servingTerm();
    if (term == 0) {
      throw failed(role.notLeader());
    }
    if (!role.boundCovers(term, readAt)) {
      var _ = internalWrites.renewBound();
      throw failed(new Failure.Unavailable("the replica has not confirmed its leadership yet"));
    }
  }

  /// @param shown the greatest timestamp that the response depends on
  private record Evaluated(byte[] body, long shown) {}

  /// @param going throws if no caller waits any longer
  private Evaluated evaluate(
      ShardFragmentRequest request, OwnedKeyFilter keyFilter, Runnable going) {
    byte[] fragment = request.getFragment().toByteArray();
    long readAt = request.getReadTimestamp();
    try {
      SampleRequest sample = SampleRequest.of(fragment);
      if (sample != null) {
        return sample(request, sample, keyFilter, going);
      }
      WriteOverlay.Writes writes = WriteOverlay.Writes.of(request.getWritesList());
      ColocatedReads colocated = new ColocatedReads(keyFilter, writes, readAt);
      byte[] from = request.getStart().toByteArray();
      byte[] to = request.getEnd().toByteArray();
      var requested = MultiRangeFragment.of(fragment, from, to);
      FragmentRun run = FragmentRun.of(requested.fragment(), colocated, going);
      Walk walk = walk(from, to, readAt);
      List<ByteString> blocking = new ArrayList<>(walk.blocking);
      run.forEachColocatedRange((start, end) -> blocking.addAll(colocated.blocking(start, end)));
      if (!blocking.isEmpty()) {
        return blocked(blocking);
      }
      long begun = clock.physical().monotonicNanos();
      Predicate<EntryColumns> taker =
          batch -> run.take(batch) && clock.physical().monotonicNanos() - begun < SLICE.toNanos();
      WriteOverlay rows = new WriteOverlay(writes, from, to, new Rows(run, keyFilter, taker));
      BatchScanResult scanned = rows.finish(walk.over.apply(requested.ranges(), rows));
      PageCounts counts = run.counts();
      if (!request.getBulk()) {
        data.load().recordRows(from, counts.read());
        counts.colocated().forEach(read -> data.load().recordRows(from, read));
      }
      ShardFragmentResponse.Builder response =
          ShardFragmentResponse.newBuilder()
              .setOfTokens(keyFilter.tokens != null)
              .setRowsRead(counts.read())
              .setRowsMatched(counts.matched())
              .addAllColocatedRowsRead(counts.colocated())
              .setOutput(UnsafeByteOperations.unsafeWrap(run.finish()));
      byte[] resume = scanned.resumeKey();
      if (resume != null) {
        response.setResume(ByteString.copyFrom(resume));
      }
      return new Evaluated(bytes(response), Math.max(scanned.shown(), colocated.shown));
    } catch (SqlError e) {
      String detail = e.detail();
      String hint = e.hint();
      SqlFailure failure =
          SqlFailure.newBuilder()
              .setSqlState(e.sqlState())
              .setMessage(e.message())
              .setDetail(detail == null ? "" : detail)
              .setHint(hint == null ? "" : hint)
              .build();
      return new Evaluated(bytes(ShardFragmentResponse.newBuilder().setFailure(failure)), readAt);
    }
  }

  private Evaluated blocked(List<ByteString> keys) {
    if (role.leader() == null) {
      // Only the leader knows which transactions were pushed.
      throw failed(role.notLeader());
    }
    return new Evaluated(
        bytes(
            ShardFragmentResponse.newBuilder()
                .addAllBlocking(keys.stream().distinct().limit(Exports.BLOCKING_MAX).toList())),
        0);
  }

  /// A sample is drawn from the newest versions, so all earlier commits must have been resolved.
  private Evaluated sample(
      ShardFragmentRequest request,
      SampleRequest wanted,
      OwnedKeyFilter keyFilter,
      Runnable going) {
    byte[] from = request.getStart().toByteArray();
    byte[] to = request.getEnd().toByteArray();
    List<ByteString> blocking =
        Exports.blocking(data, participant.intentIndex(), from, to, request.getReadTimestamp());
    if (!blocking.isEmpty()) {
      return blocked(blocking);
    }
    ShardSampler sampler =
        new ShardSampler(
            data.store(),
            key -> keyFilter.has(key, key.length),
            Randomness.seeded(31 * wanted.seed() + role.shard().value()),
            going);
    KeySample sample =
        sampler.sample(from, to, wanted.forShare(1.0 / Math.max(1, request.getShards())));
    return new Evaluated(
        bytes(
            ShardFragmentResponse.newBuilder()
                .setOfTokens(keyFilter.tokens != null)
                .setRowsRead(sampler.keysRead())
                .setOutput(UnsafeByteOperations.unsafeWrap(sample.toBytes()))),
        0);
  }

  private BatchScanResult walk(List<KeyRange> ranges, long readAt, WriteOverlay rows) {
    long shown = 0;
    for (KeyRange range : ranges) {
      if (rows.isFull()) {
        return new BatchScanResult(range.start(), shown);
      }
      BatchScanResult end =
          data.store().scanBatches(range.start(), range.toBefore(), readAt, EXAMINED_MAX, rows);
      shown = Math.max(shown, end.shown());
      if (end.resumeKey() != null) {
        return new BatchScanResult(end.resumeKey(), shown);
      }
    }
    return new BatchScanResult(null, shown);
  }

  /// @param blocking the keys of the intents that must be decided first
  /// @param merged whether the scan merges in intent batches
  private record Walk(
      List<ByteString> blocking,
      boolean merged,
      BiFunction<List<KeyRange>, WriteOverlay, BatchScanResult> over) {}

  private Walk walk(byte[] start, byte[] end, long readAt) {
    List<ByteString> blocking =
        Exports.blocking(data, participant.intentIndex(), start, end, readAt);
    Span span = new Span(new Key(start), new Key(end));
    IntentIndex index = participant.intentIndex();
    if (blocking.isEmpty() || index == null || !index.isResolving(span)) {
      return new Walk(blocking, false, (ranges, rows) -> walk(ranges, readAt, rows));
    }
    IntentMergingScan merged = new IntentMergingScan(data, index, span, readAt);
    return new Walk(
        Lists.map(merged.blocking(), key -> ByteString.copyFrom(key.bytes())),
        true,
        (_, rows) -> merged.walk(rows));
  }

  /// Reads the right inputs of colocated joins for one page.
  private final class ColocatedReads implements LocalEntries {
    private final OwnedKeyFilter keyFilter;
    private final WriteOverlay.Writes writes;
    private final long readAt;
    private boolean hasIntents;
    private long shown;

    ColocatedReads(OwnedKeyFilter keyFilter, WriteOverlay.Writes writes, long readAt) {
      this.keyFilter = keyFilter;
      this.writes = writes;
      this.readAt = readAt;
    }

    /// Returns the keys of the intents that block a range. Must be called for each range before it
    /// is read.
    List<ByteString> blocking(byte[] start, byte[] end) {
      Walk walk = walk(start, end, readAt);
      hasIntents |= walk.merged;
      return walk.blocking;
    }

    @Override
    public byte[] read(
        byte[] start, byte[] end, FragmentRun decoder, Consumer<EntryColumns> taker) {
      Walk walk = hasIntents ? walk(start, end, readAt) : null;
      if (walk != null && !walk.blocking.isEmpty()) {
        return start;
      }
      Predicate<EntryColumns> once =
          batch -> {
            taker.accept(batch);
            return false;
          };
      WriteOverlay rows = new WriteOverlay(writes, start, end, new Rows(decoder, keyFilter, once));
      List<KeyRange> range = List.of(new KeyRange(start, end, null));
      BatchScanResult scanned =
          rows.finish(walk == null ? walk(range, readAt, rows) : walk.over.apply(range, rows));
      shown = Math.max(shown, scanned.shown());
      return Objects.requireNonNullElse(scanned.resumeKey(), end);
    }
  }

  private static void requireAwaited(Reply reply) {
    if (reply.isAbandoned()) {
      throw failed(new Failure.DeadlineExceeded("a batch of rows was not evaluated in time"));
    }
  }

  /// Selects the rows that the shard owns, optionally only those of some tokens.
  private record OwnedKeyFilter(Ownership ownership, @Nullable TokenSet tokens) {
    boolean has(byte[] key, int keyLength) {
      return ownership.owns(key, keyLength)
          && (tokens == null || tokens.contains(StoredKey.token(key, 0, keyLength)));
    }
  }

  private record Rows(FragmentRun run, OwnedKeyFilter keyFilter, Predicate<EntryColumns> taker)
      implements RowVisitor {
    @Override
    public boolean wants(byte[] key, int keyLength) {
      return keyFilter.has(key, keyLength);
    }

    @Override
    public boolean add(byte[] key, int keyLength, byte[] value, int valueOffset, int valueLength) {
      return run.add(key, keyLength, value, valueOffset, valueLength);
    }

    @Override
    public DecodedBatch finishBatch() {
      return new FilteredColumns(keyFilter, run.batch());
    }

    @Override
    public boolean accepts(DecodedBatch decoded) {
      return decoded instanceof FilteredColumns owned
          && owned.keyFilter.equals(keyFilter)
          && run.accepts(owned.columns);
    }

    @Override
    public boolean take(DecodedBatch decoded) {
      return taker.test(((FilteredColumns) decoded).columns);
    }
  }

  /// The columns of the rows that a filter has selected.
  private record FilteredColumns(OwnedKeyFilter keyFilter, EntryColumns columns)
      implements DecodedBatch {
    @Override
    public long bytes() {
      return columns.bytes();
    }

    @Override
    public DecodedBatch merge(DecodedBatch earlier) {
      return earlier instanceof FilteredColumns owned && owned.keyFilter.equals(keyFilter)
          ? new FilteredColumns(keyFilter, columns.with(owned.columns))
          : this;
    }
  }

  private static byte[] bytes(ShardFragmentResponse.Builder response) {
    return CallResult.newBuilder().setShardFragment(response).build().toByteArray();
  }

  private static HalcyonException failed(Failure failure) {
    return new HalcyonException(failure);
  }
}
