package io.halcyon.node.replica.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.tenant.FairQueue;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.WeightedTenant;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.txn.participant.Request;
import io.halcyon.txnwire.TenantTag;
import io.halcyon.txnwire.TxnCodec;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The calls that wait for a shard's participant.
///
/// The chunks of large commits wait among the {@link LargeCalls}, undecoded, so that they delay
/// neither the event loop nor short calls. So do large reads and locks while several tenants are
/// active. The protocol tolerates that reordering as it does the network's. Reads, locks and chunks
/// whose caller has given up are dropped.
///
/// Thread-safe.
public final class ParticipantCallQueue {
  private static final int LARGE_BYTES = 16 << 10;
  private static final long RESIGNING_NANOS = TimeUnit.SECONDS.toNanos(30);

  static final Failure GIVEN_UP =
      new Failure.DeadlineExceeded("the request timed out in the queue");

  private final ReplicaRole role;
  private final ReplicaData data;
  private final HlcClock clock;
  private final Runnable flush;
  private final Queue<ParticipantCall> calls = new ConcurrentLinkedQueue<>();
  private final LargeCalls large;
  private final Consumer<Tenant> onTenant;
  private volatile OptionalLong resigningUntilNanos = OptionalLong.empty();

  /// @param flush starts a run of the shard's executor
  /// @param wake starts one on another thread
  /// @param onTenant told the tenant of each request
  public ParticipantCallQueue(
      ReplicaRole role,
      ReplicaData data,
      HlcClock clock,
      Runnable flush,
      Runnable wake,
      Consumer<Tenant> onTenant) {
    this.large = new LargeCalls(clock.physical(), wake);
    this.onTenant = onTenant;
    this.role = role;
    this.data = data;
    this.clock = clock;
    this.flush = flush;
  }

  /// Checks and queues a TXN_CALL from a transaction's coordinator. The caller then starts a run.
  ///
  /// An empty call is a router's probe, which asks only whether this replica still leads.
  public void transact(OpRequest request, Reply reply) {
    Failure refused = ParticipantPreconditions.checkLeader(role);
    if (request.bodyLength() == 0 && (refused == null || isAboutToServe(refused))) {
      large.revokeOverdue();
      confirmUnlessResigning(reply);
    } else if (request.bodyLength() > Command.CALL_BYTES_MAX) {
      reply.fail(
          new Failure.Invalid(
              "request of "
                  + request.bodyLength()
                  + " bytes exceeds the limit of "
                  + Command.CALL_BYTES_MAX
                  + " bytes; split it"));
    } else if (refused != null) {
      reply.fail(refused);
    } else {
      enqueue(request, reply);
    }
  }

  private void enqueue(OpRequest request, Reply reply) {
    WeightedTenant tenant =
        TenantTag.read(request.buffer(), request.bodyOffset(), request.bodyLength());
    onShortWork(tenant.tenant());
    if (request.bodyLength() > LARGE_BYTES
        && TxnCodec.isCommitChunk(request.buffer(), request.bodyOffset(), request.bodyLength())
        && role.problem() == null) {
      large.add(tenant, reply, deadline(request), inTurn -> decode(request, inTurn));
      return;
    }
    ParticipantCall.Remote call = decode(request, reply);
    if (call == null) {
      return;
    }
    // Decoded calls of a lone tenant are spared the queue and its change of threads.
    if (LargeCalls.isLarge(call.request())
        && !tenant.tenant().equals(Tenant.SYSTEM)
        && large.queue().isShared()
        && role.problem() == null) {
      large.add(tenant, call, deadline(request));
      return;
    }
    if (call.request() instanceof Request.Release release) {
      large.takeLocksOf(release.txn(), this::submit);
    } else if (call.request() instanceof Request.Unlock unlock) {
      large.takeLocksOf(unlock.txn(), this::submit);
    }
    submit(call);
  }

  private long deadline(OpRequest request) {
    return nowNanos() + TimeUnit.MILLISECONDS.toNanos(request.deadlineMillis());
  }

  /// Records that a tenant is active at this shard and its node.
  public void onShortWork(Tenant tenant) {
    large.queue().onShortWork(tenant);
    onTenant.accept(tenant);
  }

  /// Returns the queue of the large calls, for metrics.
  public FairQueue fairQueue() {
    return large.queue();
  }

  /// Records that the leader has asked another replica to take over because its disk hangs. It may
  /// then be unable to step down, and routers must not keep waiting for it.
  public void onResigning() {
    resigningUntilNanos = OptionalLong.of(nowNanos() + RESIGNING_NANOS);
  }

  private void confirmUnlessResigning(Reply probe) {
    OptionalLong until = resigningUntilNanos;
    if (until.isPresent() && nowNanos() - until.getAsLong() < 0) {
      probe.fail(new Failure.Unavailable("the leader is resigning"));
    } else {
      probe.ok(new byte[0]);
    }
  }

  /// Returns whether a leader refuses requests only until a renewal of its lease arrives.
  private boolean isAboutToServe(Failure refusal) {
    return refusal instanceof Failure.Overloaded && role.leader() != null;
  }

  /// Returns null if the call was refused.
  private ParticipantCall.@Nullable Remote decode(OpRequest request, Reply reply) {
    try {
      TxnCodec.Classified call =
          TxnCodec.decodeCall(request.buffer(), request.bodyOffset(), request.bodyLength());
      Request parsed = call.request();
      Ownership checked = data.ownership();
      Failure refused = ParticipantPreconditions.checkOwner(checked, parsed, request.epoch());
      if (refused == null && !clock.merge(parsed.latest())) {
        refused = new Failure.ClockSkew("the request names a time too far in the future");
      }
      if (refused == null) {
        RequestLoad.recordRequest(data.load(), parsed, call.loadClass());
        return new ParticipantCall.Remote(parsed, call.loadClass(), reply, checked);
      }
      reply.fail(refused);
    } catch (HalcyonException e) {
      reply.fail(e.failure());
    }
    return null;
  }

  private long nowNanos() {
    return clock.physical().monotonicNanos();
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
    return calls.isEmpty() && !large.hasReady();
  }

  public boolean hasShort() {
    return !calls.isEmpty();
  }

  public boolean hasLarge() {
    return large.hasReady();
  }

  /// Returns the next short call; null if there is none.
  public @Nullable ParticipantCall poll() {
    ParticipantCall call = calls.poll();
    while (call instanceof ParticipantCall.Remote remote
        && remote.reply().isAbandoned()
        && servesOnlyItsCaller(remote.request())) {
      remote.reply().fail(GIVEN_UP);
      call = calls.poll();
    }
    return call;
  }

  private static boolean servesOnlyItsCaller(Request request) {
    return request instanceof Request.Read
        || request instanceof Request.Lock
        || request instanceof Request.Prepare
        || request instanceof Request.Refresh;
  }

  /// Passes on the next large call whose turn has come, unless there is none or it is refused. A
  /// dropped resolution is sent again by its coordinator, or left to the sweeper.
  ///
  /// @param taker also gets an action that releases the call's slot before its response
  public void pollLarge(BiConsumer<ParticipantCall, Runnable> taker) {
    large.poll(taker);
  }

  public void failAll(Failure failure) {
    ParticipantCall call;
    while ((call = calls.poll()) != null) {
      ParticipantResponder.fail(call, failure);
    }
    large.failAll(failure);
  }
}
