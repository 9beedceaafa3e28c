package io.halcyon.node.replica.read;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.Staleness;
import io.halcyon.core.runtime.Lists;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.replica.evaluation.CurrentParticipant;
import io.halcyon.node.replica.read.Query.ReadResult;
import io.halcyon.node.replica.state.EvaluationExecutors;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.Lease;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaMetrics;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.txn.ParticipantCallQueue;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.rocks.ReadScope;
import io.halcyon.raftstorage.transaction.StoredShardState;
import io.halcyon.rpc.Bugs;
import io.halcyon.txn.participant.WouldBlockException;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Span;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Serves reads under C1, C2 and C4, normally without a log write.
///
/// The leader checks its lease (C4), takes the timestamp, and asks the participant to admit the
/// read (C1, T1). It then reads the store without a run of the shard's executor, and responds once
/// the floor has passed the timestamps that the response exposes (C2). A read that is not admitted
/// at once continues as a {@link ParticipantRead}.
///
/// A follower checks its liveness lease, and reads at a closed timestamp that is recent enough.
///
/// The store is read from memory on the calling thread if possible, otherwise on the read pool.
public final class Reads {

  private final ReplicaRole role;
  private final ReplicaData data;
  private final HlcClock clock;
  private final FloorKeeper floor;
  private final Lease lease;
  private final ReplicaMetrics metrics;
  private final ParticipantCallQueue callQueue;
  private final CurrentParticipant participant;
  private final EvaluationExecutors executors;
  private final Semaphore diskQueue;

  /// @param queuedMax the maximum number of reads that wait for the disk
  public Reads(
      ReplicaRole role,
      ReplicaData data,
      HlcClock clock,
      FloorKeeper floor,
      Lease lease,
      ReplicaMetrics metrics,
      ParticipantCallQueue callQueue,
      CurrentParticipant participant,
      EvaluationExecutors executors,
      int queuedMax) {
    this.role = role;
    this.data = data;
    this.clock = clock;
    this.floor = floor;
    this.lease = lease;
    this.metrics = metrics;
    this.callQueue = callQueue;
    this.participant = participant;
    this.executors = executors;
    this.diskQueue = new Semaphore(queuedMax);
  }

  void serve(Query query, Reply reply, long deadlineNanos) {
    new Attempt(query, reply, deadlineNanos).run();
  }

  /// One read from its arrival to its response. Each step runs once, on one thread at a time.
  private final class Attempt implements Runnable {
    private final Query query;
    private final Reply reply;
    private final long deadlineNanos;
    private long readAt;
    private @Nullable Ownership checked;

    Attempt(Query query, Reply reply, long deadlineNanos) {
      this.query = query;
      this.reply = reply;
      this.deadlineNanos = deadlineNanos;
    }

    @Override
    public void run() {
      try {
        LeaderState leader = role.leader();
        Failure leaseFailure =
            leader == null && lease.validForFollower() ? null : role.checkLease();
        if (leaseFailure != null) {
          reply.fail(leaseFailure);
          return;
        }
        Ownership ownership = data.ownership();
        checked = ownership;
        Failure refused = query.checkOwnership(ownership);
        if (refused != null) {
          reply.fail(refused);
          return;
        }
        query.record(data.load());
        if (query.readAt() < 0) {
          reply.fail(tooFar(query.readAt()));
        } else if (leader != null && role.isBoundReady()) {
          begin(leader);
        } else {
          readAsFollower();
        }
      } catch (HalcyonException e) {
        failed(e);
      }
    }

    private void readAsFollower() {
      ShardStore store = data.store();
      long closed = data.closedTimestamp();
      long wanted = query.readAt();
      long ageMax = Staleness.ageMaxMillis(query.maxStalenessMillis());
      if (wanted == 0 && ageMax > 0) {
        long oldest = clock.physical().millis() - ageMax;
        wanted = closed >= HlcTimestamp.packMillis(oldest) ? closed : 0;
      }
      if (wanted == 0 || wanted > closed) {
        reply.fail(role.notLeader());
        return;
      }
      readAt = wanted;
      fromStore(
          () -> readClosed(store),
          result -> {
            metrics.followerRead();
            if (recheckOwnership() && reply.reserve(result.body().length)) {
              reply.ok(result.body());
            }
          });
    }

    private ReadResult readClosed(ShardStore store) {
      // Check intents first: an intent that is resolved in between has left its version.
      if (data.mayHoldIntents() && Lists.any(query.spans(), this::hasIntent)) {
        throw new HalcyonException(role.notLeader());
      }
      return query.read(store, readAt);
    }

    private boolean hasIntent(Span span) {
      StoredShardState state = data.shardState();
      Stream<Intent> intents =
          span.isPoint()
              ? Stream.ofNullable(state.intent(span.start()))
              : state.intents(span, false);
      return intents.anyMatch(intent -> intent.preparedAt() <= readAt);
    }

    private void fromStore(Supplier<ReadResult> read, Consumer<ReadResult> then) {
      ReadResult result;
      try {
        result = ReadScope.cacheOnly(read);
      } catch (WouldBlockException _) {
        if (diskQueue.tryAcquire()) {
          executors.reads().execute(() -> fromDisk(read, then));
        } else {
          reply.fail(
              new Failure.Overloaded(
                  "shard " + role.shard() + " has too many reads waiting for the disk",
                  Duration.ofMillis(20)));
        }
        return;
      }
      then.accept(result);
    }

    private void fromDisk(Supplier<ReadResult> read, Consumer<ReadResult> then) {
      try {
        if (clock.physical().monotonicNanos() - deadlineNanos > 0) {
          reply.fail(new Failure.DeadlineExceeded("the read timed out waiting for the disk"));
        } else {
          then.accept(read.get());
        }
      } catch (HalcyonException e) {
        failed(e);
      } catch (RuntimeException | Error bug) {
        reply.fail(Bugs.report("a read of shard " + role.shard(), bug));
      } finally {
        diskQueue.release();
      }
    }

    /// Fails the read if its keys have moved while it waited (rule R1).
    private boolean recheckOwnership() {
      Ownership now = data.ownership();
      Failure refused = now == checked ? null : query.checkOwnership(now);
      if (refused != null) {
        reply.fail(refused);
      }
      return refused == null;
    }

    private void begin(LeaderState leader) {
      if (query.maxStalenessMillis() > 0) {
        // Close timestamps promptly, so that followers can serve the next such reads.
        leader.closedTimestampPolicy.requestPrompt(clock.physical().monotonicNanos());
      }
      long wanted = query.readAt();
      if (wanted == 0) {
        readAt = clock.tick();
      } else {
        if (!clock.merge(wanted)) {
          reply.fail(tooFar(wanted));
          return;
        }
        readAt = wanted;
      }
      Ownership ownership = Objects.requireNonNull(checked);
      if (participant.tryAdmitRead(leader, ownership, query.spans(), readAt)) {
        fromStore(() -> query.read(data.store(), readAt), result -> serve(leader, result));
      } else {
        new ParticipantRead(callQueue, query, reply, ownership, readAt).submit();
      }
    }

    private static Failure tooFar(long timestamp) {
      return new Failure.OutOfRange(
          "timestamp "
              + Long.toUnsignedString(timestamp)
              + " is too far in the future to be read at");
    }

    private void serve(LeaderState leader, ReadResult result) {
      if (role.leader() != leader) {
        reply.fail(role.notLeader());
        return;
      }

      if (!recheckOwnership() || !reply.reserve(result.body().length)) {
        return;
      }
      if (floor.passed(result.timestamp())) {
        reply.ok(result.body());
      } else {
        metrics.floorWait();
        floor.whenPassed(result.timestamp(), () -> reply.ok(result.body()));
      }
    }

    private void failed(HalcyonException e) {
      if (e.failure() instanceof Failure.Corrupted) {
        role.onStoreFailure(e.failure());
        // Redirect the caller to a replica whose data is undamaged.
        reply.fail(new Failure.NotLeader(role.shard(), null));
      } else {
        reply.fail(e.failure());
      }
    }
  }
}
