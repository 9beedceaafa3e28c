package io.halcyon.node.replica.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.replica.evaluation.CurrentParticipant;
import io.halcyon.node.replica.read.PageReads.OwnedKeyFilter;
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
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.fragment.FragmentRun;
import io.halcyon.sql.fragment.KeySample;
import io.halcyon.sql.fragment.LookupRun;
import io.halcyon.sql.fragment.MultiRangeFragment;
import io.halcyon.sql.fragment.PageCounts;
import io.halcyon.sql.fragment.SampleRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Evaluates pushed-down fragments of SQL statements over a shard's rows.
///
/// The caller's transaction has already read the range, and the ranges of joins and lookups, at the
/// timestamp, at this leader or an earlier one. So nothing more is written there at or below the
/// timestamp (C1, T1), except by existing intents. While there are such intents, the response lists
/// them and nothing is evaluated. Otherwise the snapshot is immutable, and is read without the
/// participant. The intent batches of an ended transaction are merged in instead ({@link
/// IntentMergingScan}).
///
/// A {@link LookupRun} waits only for the intents of the ranges that it scans. It leaves a row with
/// an intent to the router.
///
/// The transaction's own writes come with the request ({@link WriteOverlay}).
///
/// A follower evaluates a bounded-staleness read if the timestamp is closed and no intent blocks
/// it.
///
/// Calls block on the store. Thread-safe.
public final class Fragments {
  /// A page ends at the latest with the batch in which this time has elapsed, since expressions can
  /// be arbitrarily expensive.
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
  private final ScanThreads threads;

  public Fragments(
      ReplicaRole role,
      ReplicaData data,
      HlcClock clock,
      FloorKeeper floor,
      Lease lease,
      ReplicaMetrics metrics,
      InternalWrites internalWrites,
      CurrentParticipant participant,
      ScanThreads threads) {
    this.threads = threads;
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
    threads.queue().onProbe(readAt);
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
      return page(request, fragment, keyFilter, going);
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

  private Evaluated page(
      ShardFragmentRequest request, byte[] fragment, OwnedKeyFilter keyFilter, Runnable going) {
    PageReads reads =
        new PageReads(
            data,
            participant,
            keyFilter,
            WriteOverlay.Writes.of(request.getWritesList()),
            request.getReadTimestamp());
    byte[] from = request.getStart().toByteArray();
    byte[] to = request.getEnd().toByteArray();
    var requested = MultiRangeFragment.of(fragment, from, to);
    FragmentRun run = FragmentRun.of(requested.fragment(), reads, going);
    LookupRun lookup = LookupRun.of(run, new KeyRange(from, to, null), reads);
    if (lookup != null) {
      List<ByteString> blocking = new ArrayList<>();
      lookup
          .scannedRanges()
          .forEach(range -> blocking.addAll(reads.blocking(range.start(), range.toBefore())));
      if (!blocking.isEmpty()) {
        return blocked(blocking);
      }
      BooleanSupplier hasTime = slice();
      LookupRun.Result result =
          lookup.evaluate(() -> {
            going.run();
            return hasTime.getAsBoolean();
          });
      return evaluated(request, result.counts(), result.output(), result.resume(), reads);
    }
    PageReads.Walk walk = reads.walk(from, to);
    List<ByteString> blocking = new ArrayList<>(walk.blocking());
    run.forEachColocatedRange((start, end) -> blocking.addAll(reads.blocking(start, end)));
    if (!blocking.isEmpty()) {
      return blocked(blocking);
    }
    BooleanSupplier hasTime = slice();
    byte[] resume =
        reads.feed(
            walk, requested.ranges(), run, batch -> run.take(batch) && hasTime.getAsBoolean());
    return evaluated(request, run.counts(), run.finish(), resume, reads);
  }

  /// Starts a page's time, and returns the test of whether some is left.
  private BooleanSupplier slice() {
    long begun = clock.physical().monotonicNanos();
    return () -> clock.physical().monotonicNanos() - begun < SLICE.toNanos();
  }

  private Evaluated evaluated(
      ShardFragmentRequest request,
      PageCounts counts,
      byte[] output,
      byte @Nullable [] resume,
      PageReads reads) {
    if (!request.getBulk()) {
      byte[] from = request.getStart().toByteArray();
      data.load().recordRows(from, counts.read());
      counts.colocated().forEach(read -> data.load().recordRows(from, read));
    }
    ShardFragmentResponse.Builder response =
        ShardFragmentResponse.newBuilder()
            .setOfTokens(request.getFirstsCount() > 0)
            .setRowsRead(counts.read())
            .setRowsMatched(counts.matched())
            .addAllColocatedRowsRead(counts.colocated())
            .setOutput(UnsafeByteOperations.unsafeWrap(output));
    if (resume != null) {
      response.setResume(ByteString.copyFrom(resume));
    }
    return new Evaluated(bytes(response), reads.shown());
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
                .setOfTokens(keyFilter.tokens() != null)
                .setRowsRead(sampler.keysRead())
                .setOutput(UnsafeByteOperations.unsafeWrap(sample.toBytes()))),
        0);
  }

  private static void requireAwaited(Reply reply) {
    if (reply.isAbandoned()) {
      throw failed(new Failure.DeadlineExceeded("a batch of rows was not evaluated in time"));
    }
  }

  private static byte[] bytes(ShardFragmentResponse.Builder response) {
    return CallResult.newBuilder().setShardFragment(response).build().toByteArray();
  }

  private static HalcyonException failed(Failure failure) {
    return new HalcyonException(failure);
  }
}
