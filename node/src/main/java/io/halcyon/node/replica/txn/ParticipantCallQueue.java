package io.halcyon.node.replica.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.replica.state.Lease;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.txn.participant.Request;
import io.halcyon.txnwire.TxnCodec;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The calls that wait for a shard's participant. A queued call makes the leader switch to
/// participant mode. Thread-safe.
public final class ParticipantCallQueue {
  private final ReplicaRole role;
  private final ReplicaData data;
  private final HlcClock clock;
  private final Lease lease;
  private final IntSupplier clusterVersion;
  private final Runnable flush;
  private final Queue<ParticipantCall> calls = new ConcurrentLinkedQueue<>();

  /// @param flush starts a run of the shard's executor
  public ParticipantCallQueue(
      ReplicaRole role,
      ReplicaData data,
      HlcClock clock,
      Lease lease,
      IntSupplier clusterVersion,
      Runnable flush) {
    this.role = role;
    this.data = data;
    this.clock = clock;
    this.lease = lease;
    this.clusterVersion = clusterVersion;
    this.flush = flush;
  }

  /// Checks and queues a TXN_CALL from a transaction's coordinator. The caller then starts a run.
  public void transact(OpRequest request, Reply reply) {
    try {
      if (request.bodyLength() > Command.CALL_BYTES_MAX) {
        throw new HalcyonException(
            new Failure.Invalid(
                "request of "
                    + request.bodyLength()
                    + " bytes exceeds the limit of "
                    + Command.CALL_BYTES_MAX
                    + " bytes; split it"));
      }
      Request parsed =
          TxnCodec.decodeRequest(request.buffer(), request.bodyOffset(), request.bodyLength());
      Ownership checked = data.ownership();
      Failure refused =
          ParticipantPreconditions.check(role, clusterVersion, checked, parsed, request.epoch());
      if (refused == null && !clock.merge(parsed.latest())) {
        refused = new Failure.ClockSkew("the request names a time too far in the future");
      }
      if (refused != null) {
        reply.fail(refused);
        return;
      }
      submit(new ParticipantCall.Remote(parsed, reply, lease.session(), checked));
    } catch (HalcyonException e) {
      reply.fail(e.failure());
    }
  }

  /// Queues a read and starts a run. The caller must hold no lock.
  public void read(ParticipantCall.Read read) {
    submit(read);
    flush.run();
  }

  private void submit(ParticipantCall call) {
    if (role.problem() == null) {
      calls.add(call);
    } else {
      ParticipantResponder.fail(call, role.notLeader());
    }
  }

  public boolean isEmpty() {
    return calls.isEmpty();
  }

  public @Nullable ParticipantCall poll() {
    return calls.poll();
  }

  public void failAll(Failure failure) {
    ParticipantCall call;
    while ((call = calls.poll()) != null) {
      ParticipantResponder.fail(call, failure);
    }
  }
}
