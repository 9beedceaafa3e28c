package io.halcyon.node.replica;

import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.wire.OpKind;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.rocks.ReadScope;
import io.halcyon.raftstorage.transaction.StoredShardState;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.participant.WouldBlockException;
import io.halcyon.txn.record.Row;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves reads under C1, C2 and C4, normally without a log write.
///
/// The leader takes these steps in order:
///
/// 1. It checks its lease (C4), and takes the timestamp r. That advances the clock, so later writes
///    are above r.
/// 2. It checks that an applied bound of this or an earlier term covers r, or else commits a no-op
///    entry (C1).
/// 3. It waits for in-flight writes of the keys at or below r.
/// 4. It reads the store.
/// 5. It waits until the floor has passed the timestamps that the response exposes (C2).
/// 6. It responds. A read that began under the liveness lease, below cluster version 12, first
///    checks that this lease has not lapsed (C3).
///
/// A follower checks its liveness lease, and reads at a closed timestamp that is recent enough.
///
/// The store is read from memory on the calling thread if possible, otherwise on the read pool.
final class Reads {
  private static final Logger log = LoggerFactory.getLogger(Reads.class);

  /// A read that can be executed once its timestamp is chosen.
  interface Query {
    /// Returns whether a write on these keys is pending.
    boolean hasPendingWrite(PendingKeys keys);

    /// Reads at `readAt`, or a little later if that is the newest state and nothing forbids it.
    ReadResult read(ShardStore store, long readAt, @Nullable PendingKeys keys);

    /// Returns why the shard must not serve this read, or null.
    @Nullable Failure checkOwnership(Ownership ownership);

    /// Returns the requested timestamp; 0 for now.
    long readAt();

    long maxStalenessMillis();

    /// Returns this read as a request to the participant.
    Request.Read toParticipantRead(long readAt);

    /// Encodes the participant's rows as the response body.
    byte[] encodeResponse(Response.Rows rows);

    /// Returns whether the keys have an intent at or below `readAt`. Only the leader can then serve
    /// the read.
    boolean hasIntents(StoredShardState state, long readAt);
  }

  /// A response and the greatest timestamp that it depends on.
  record ReadResult(byte[] body, long timestamp) {}

  private final Replica replica;
  private final ReplicaContext context;
  private final EvaluationExecutors executors;
  private final Semaphore diskQueue;
  private final Exports exports;
  private final Fragments fragments;

  /// @param queuedMax the maximum number of reads that wait for the disk
  Reads(Replica replica, ReplicaContext context, EvaluationExecutors executors, int queuedMax) {
    this.replica = replica;
    this.context = context;
    this.executors = executors;
    this.diskQueue = new Semaphore(queuedMax);
    this.exports = new Exports(replica, context);
    this.fragments = new Fragments(replica, context);
  }

  void read(OpRequest request, Reply reply, long deadlineNanos) {
    Query query;
    try {
      if (request.kind() == OpKind.READ_CALL) {
        Call call = parse(request);
        if (call.hasShardExport()) {
          exports.serve(call.getShardExport(), request.epoch(), reply);
          return;
        }
        if (call.hasShardFragment()) {
          fragments.serve(call.getShardFragment(), request.epoch(), reply, deadlineNanos);
          return;
        }
        if (call.hasShardSize()) {
          reply.ok(Queries.size(call.getShardSize(), replica));
          return;
        }
        query = query(call, request.epoch());
      } else {
        query = point(request);
      }
    } catch (HalcyonException e) {
      reply.fail(e.failure());
      return;
    }
    new Attempt(query, reply, deadlineNanos).run();
  }

  private static Call parse(OpRequest request) {
    try {
      return Call.parser().parseFrom(request.buffer(), request.bodyOffset(), request.bodyLength());
    } catch (InvalidProtocolBufferException e) {
      throw new HalcyonException(new Failure.Invalid("malformed call: " + e.getMessage()));
    }
  }

  private static Query point(OpRequest request) {
    if (request.kind() != OpKind.GET) {
      throw new HalcyonException(new Failure.Invalid(request.kind() + " is not a read"));
    }
    return new Queries.Get(request);
  }

  private Query query(Call call, long epoch) {
    return switch (call.getKindCase()) {
      case SHARD_SCAN -> Queries.scan(call.getShardScan(), epoch, replica);
      case SHARD_MULTI_GET -> Queries.multiGet(call.getShardMultiGet());
      case INCREMENT,
          MULTI_GET,
          BATCH,
          CONDITIONAL,
          SCAN,
          SHARD_EXPORT,
          SHARD_LOAD,
          SHARD_DROP,
          SHARD_FRAGMENT,
          SHARD_SIZE,
          KIND_NOT_SET ->
          throw new HalcyonException(
              new Failure.Invalid("call " + call.getKindCase() + " is not a read of one shard"));
    };
  }

  /// One read from its arrival to its response. Each step runs once, on one thread at a time.
  private final class Attempt implements Runnable {
    private final Query query;
    private final Reply reply;
    private final long deadlineNanos;
    private long session;
    private long readAt;
    private @Nullable Ownership checked;
    private long rowBytes;

    Attempt(Query query, Reply reply, long deadlineNanos) {
      this.query = query;
      this.reply = reply;
      this.deadlineNanos = deadlineNanos;
    }

    @Override
    public void run() {
      try {
        LeaderState leader = replica.leader();
        Failure leaseFailure =
            leader == null && context.lease().validForFollower()
                ? null
                : replica.preconditions().checkLease();
        if (leaseFailure != null) {
          reply.fail(leaseFailure);
          return;
        }
        session = context.lease().session();
        Ownership ownership = replica.ownership();
        checked = ownership;
        Failure refused = query.checkOwnership(ownership);
        if (refused != null) {
          reply.fail(refused);
        } else if (query.readAt() < 0) {
          reply.fail(tooFar(query.readAt()));
        } else if (leader != null && replica.bound().isReady()) {
          begin(leader);
        } else {
          readAsFollower();
        }
      } catch (HalcyonException e) {
        failed(e);
      }
    }

    private void readAsFollower() {
      ShardStore store = replica.store();
      long closed = replica.closedTimestamp();
      long wanted = query.readAt();
      if (wanted == 0 && query.maxStalenessMillis() > 0) {
        long oldest = context.clock().physical().millis() - query.maxStalenessMillis();
        wanted = closed >= HlcTimestamp.packMillis(oldest) ? closed : 0;
      }
      if (wanted == 0 || wanted > closed) {
        reply.fail(replica.notLeader());
        return;
      }
      readAt = wanted;
      fromStore(
          () -> readClosed(store),
          result -> {
            replica.metrics().followerRead();
            if (recheckOwnership() && reply.reserve(result.body().length)) {
              respond(result.body());
            }
          });
    }

    private ReadResult readClosed(ShardStore store) {
      // Check intents first: an intent that is resolved in between has left its version.
      if (replica.mayHoldIntents() && query.hasIntents(replica.shardState(), readAt)) {
        throw new HalcyonException(replica.notLeader());
      }
      return query.read(store, readAt, null);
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
                  "shard " + replica.shard() + " has too many reads waiting for the disk",
                  Duration.ofMillis(20)));
        }
        return;
      }
      then.accept(result);
    }

    private void fromDisk(Supplier<ReadResult> read, Consumer<ReadResult> then) {
      try {
        if (context.nowNanos() - deadlineNanos > 0) {
          reply.fail(new Failure.DeadlineExceeded("the read timed out waiting for the disk"));
        } else {
          then.accept(read.get());
        }
      } catch (HalcyonException e) {
        failed(e);
      } catch (RuntimeException e) {
        log.atError().setCause(e).addKeyValue("shard", replica.shard()).log("a read failed");
        reply.fail(new Failure.Internal("the node failed at a read; its log says more: " + e));
      } finally {
        diskQueue.release();
      }
    }

    /// Fails the read if its keys have moved while it waited (rule R1).
    private boolean recheckOwnership() {
      Ownership now = replica.ownership();
      Failure refused = now == checked ? null : query.checkOwnership(now);
      if (refused != null) {
        reply.fail(refused);
      }
      return refused == null;
    }

    private void begin(LeaderState leader) {
      if (query.maxStalenessMillis() > 0) {
        // Close timestamps promptly, so that followers can serve the next such reads.
        leader.closedTimestampPolicy.requestPrompt(context.nowNanos());
      }
      long wanted = query.readAt();
      if (wanted == 0) {
        readAt = context.clock().tick();
      } else {
        if (!context.clock().merge(wanted)) {
          reply.fail(tooFar(wanted));
          return;
        }
        readAt = wanted;
      }
      // After the timestamp was taken: see LeaderState.participating.
      if (needsParticipant(leader)) {
        readThroughParticipant(query.toParticipantRead(readAt), List.of());
      } else {
        awaitBoundAndWrites(leader);
      }
    }

    /// Returns whether the participant must serve the read. Intents can exist before the
    /// participant has started: at the start of a term, and after an ownership change.
    private boolean needsParticipant(LeaderState leader) {
      return replica.mayHoldIntents() || leader.isParticipantActive();
    }

    /// Reads through the participant, in several requests if the result is large.
    private void readThroughParticipant(Request.Read read, List<Row> before) {
      replica.submitCall(
          new ParticipantCall.Read(
              read,
              new ParticipantCall.RowsReply() {
                @Override
                public void rows(Response.Rows found) {
                  List<Row> all = new ArrayList<>(before);
                  all.addAll(found.rows());
                  boolean points = read.spans().getFirst().isPoint();
                  if (points && !found.rest().isEmpty()) {
                    Request.Read rest =
                        new Request.Read(
                            null, found.readAt(), found.rest(), 0, read.reverse(), read.known());
                    readThroughParticipant(rest, all);
                    return;
                  }
                  serve(new Response.Rows(found.readAt(), all, found.rest()));
                }

                @Override
                public boolean reserve(long bytes) {
                  rowBytes += bytes;
                  Failure tooMany = Queries.checkResponseSize(rowBytes);
                  if (tooMany != null) {
                    reply.fail(tooMany);
                  }
                  return tooMany == null && reply.reserve(rowBytes);
                }

                @Override
                public void fail(Failure failure) {
                  reply.fail(failure);
                }
              },
              session,
              Objects.requireNonNull(checked)));
      replica.flush();
    }

    private void serve(Response.Rows rows) {
      try {
        reply.ok(query.encodeResponse(rows));
      } catch (HalcyonException e) {
        reply.fail(e.failure());
      }
    }

    private static Failure tooFar(long timestamp) {
      return new Failure.OutOfRange(
          "timestamp "
              + Long.toUnsignedString(timestamp)
              + " is too far in the future to be read at");
    }

    private void awaitBoundAndWrites(LeaderState leader) {
      if (replica.bound().covers(leader.term, readAt)) {
        // Pending writes are looked up after the timestamp was taken: see PendingKeys.
        InFlightEntry newest = query.hasPendingWrite(leader.pending) ? leader.newest() : null;
        if (newest == null) {
          serve(leader);
        } else {
          newest.whenDone(() -> continueOnPool(leader, this::serve));
        }
        return;
      }
      if (context.nowNanos() - deadlineNanos > 0) {
        reply.fail(new Failure.DeadlineExceeded("the read waited past its deadline"));
        return;
      }
      replica.metrics().boundRenewal();
      var _ =
          replica
              .internalWrites()
              .renewBound()
              .thenAccept(renewed -> {
                if (renewed) {
                  continueOnPool(leader, this::awaitBoundAndWrites);
                } else {
                  reply.fail(replica.notLeader());
                }
              });
    }

    /// Continues on the pool, because the current thread belongs to the log.
    private void continueOnPool(LeaderState leader, Consumer<LeaderState> step) {
      executors
          .pool()
          .execute(() -> {
            try {
              if (replica.leader() == leader) {
                step.accept(leader);
              } else {
                // A read that began in another term must be retried (rule C1).
                reply.fail(replica.notLeader());
              }
            } catch (HalcyonException e) {
              failed(e);
            }
          });
    }

    private void serve(LeaderState leader) {
      fromStore(
          () -> query.read(replica.store(), readAt, leader.pending),
          result -> serve(leader, result));
    }

    private void serve(LeaderState leader, ReadResult result) {
      if (replica.leader() != leader) {
        reply.fail(replica.notLeader());
        return;
      }

      if (needsParticipant(leader)) {
        // The read may have seen the participant's writes, which the pending keys do not track.
        readThroughParticipant(query.toParticipantRead(readAt), List.of());
        return;
      }
      if (!recheckOwnership() || !reply.reserve(result.body().length)) {
        return;
      }
      if (context.floor().passed(result.timestamp())) {
        respond(result.body());
      } else {
        replica.metrics().floorWait();
        context.floor().whenPassed(result.timestamp(), () -> respond(result.body()));
      }
    }

    private void respond(byte[] body) {
      if (replica.isSystem() || context.mayRespond(session)) {
        reply.ok(body);
      } else {
        reply.fail(new Failure.Unavailable("the node lost its liveness lease during the read"));
      }
    }

    private void failed(HalcyonException e) {
      if (e.failure() instanceof Failure.Corrupted) {
        replica.onStoreFailure(e.failure());
        // Redirect the caller to a replica whose data is undamaged.
        reply.fail(new Failure.NotLeader(replica.shard(), null));
      } else {
        reply.fail(e.failure());
      }
    }
  }
}
