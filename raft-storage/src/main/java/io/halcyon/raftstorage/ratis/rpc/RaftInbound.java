package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.raftstorage.ratis.internal.ElectionSteps;
import io.halcyon.raftstorage.transport.PeerResponder;
import io.halcyon.raftstorage.transport.PeerService;
import io.halcyon.raftstorage.transport.PeerTransport;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles incoming Raft messages from peers.
///
/// An append from the replica's current leader in the current term only queues entries for the log
/// writer. It is therefore processed on the event loop without a thread hand-off, and Ratis
/// responds from its own thread once the entries are on disk. Messages that may change roles or
/// terms, write metadata or install a snapshot can block, so they run on another thread. A {@link
/// ReplicaSerializer} orders them all, and the steps of the replica's own elections with them.
final class RaftInbound {
  private static final Logger log = LoggerFactory.getLogger(RaftInbound.class);
  private final RaftServer server;
  private final Executor blocking;
  private final RaftRpcCounters counters;
  private final PhysicalClock clock;
  private final SilentLeaders silentLeaders = new SilentLeaders();
  private final Map<ByteString, ReplicaSerializer> serializers = new ConcurrentHashMap<>();
  private final Map<RaftCall, PeerService> services = new EnumMap<>(RaftCall.class);

  /// Passes a request to Ratis. May block.
  private interface Handler<Q, R> {
    R handle(DurableAppendGuard guard, Q request) throws IOException;
  }

  RaftInbound(
      RaftServer server,
      Executor blocking,
      RaftRpcCounters counters,
      PhysicalClock clock,
      FileReplication files) {
    this.clock = clock;
    this.server = server;
    this.blocking = blocking;
    this.counters = counters;
    services.put(RaftCall.APPEND, this::append);
    services.put(RaftCall.STAGE, files::receive);
    services.put(
        RaftCall.SNAPSHOT,
        ordered(
            InstallSnapshotRequestProto.parser(),
            InstallSnapshotRequestProto::getServerRequest,
            DurableAppendGuard::handleSnapshotNotice));
    services.put(
        RaftCall.VOTE,
        ordered(
            RequestVoteRequestProto.parser(),
            RequestVoteRequestProto::getServerRequest,
            (_, request) -> vote(request)));
    services.put(
        RaftCall.START_ELECTION,
        ordered(
            StartLeaderElectionRequestProto.parser(),
            StartLeaderElectionRequestProto::getServerRequest,
            (_, request) -> server.startLeaderElection(request)));
  }

  void register(PeerTransport transport) {
    services.forEach((call, service) -> transport.serve(call.service, service));
  }

  void unregister(PeerTransport transport) {
    services.forEach((call, service) -> transport.unserve(call.service, service));
  }

  /// See {@link DurableAppendGuard#writing}.
  CompletableFuture<?> writing(RaftGroupId group) {
    ReplicaSerializer serializer = serializers.get(group.toByteString());
    DurableAppendGuard guard = serializer == null ? null : serializer.guard();
    return guard == null ? CompletableFuture.completedFuture(null) : guard.writing();
  }

  /// See {@link HalcyonRpcType#orderElections}.
  void orderElections(RaftServer.Division division) {
    RaftGroupId group = division.getMemberId().getGroupId();
    ElectionSteps.install(
        division,
        step -> submit(group.toByteString(), _ -> step.run()),
        // During a truncation, a leader would take its new entries for synced.
        () -> writing(group).exceptionally(_ -> null).join());
  }

  /// Handles the replica's request to itself to start an election.
  CompletableFuture<StartLeaderElectionReplyProto> startOwnElection(
      StartLeaderElectionRequestProto request) {
    return inOrder(
        request.getServerRequest(), request, (_, own) -> server.startLeaderElection(own));
  }

  /// Checks the log of a candidate, which may be this replica, against the {@link KnownCommit}.
  ///
  /// @throws IOException if it lacks a committed entry
  void requireCommittedEntries(RequestVoteRequestProto request) throws IOException {
    ByteString group = request.getServerRequest().getRaftGroupId().getId();
    ReplicaSerializer serializer = serializers.get(group);
    DurableAppendGuard guard = serializer == null ? null : serializer.guard();
    if (guard == null || !guard.division().equals(server.getDivision(RaftGroupId.valueOf(group)))) {
      return;
    }
    // If this log has the entries, Ratis refuses the candidate, and also tells it the term.
    TermIndex own = guard.division().getRaftLog().getLastEntryTermIndex();
    if ((own == null || guard.knownCommit().excludes(own.toProto()))
        && guard.knownCommit().excludes(request.getCandidateLastEntry())) {
      throw new IOException("the candidate lacks committed entries");
    }
  }

  private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
    requireCommittedEntries(request);
    return server.requestVote(request);
  }

  SilentLeaders silentLeaders() {
    return silentLeaders;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the nested future is composed
  private void append(Incarnation from, byte[] body, PeerResponder responder) {
    AppendEntriesRequestProto request = parse(AppendEntriesRequestProto.parser(), body, responder);
    if (request == null || !isFrom(from, request.getServerRequest(), responder)) {
      return;
    }
    ByteString group = request.getServerRequest().getRaftGroupId().getId();
    long now = clock.monotonicNanos();
    if (request.getEntriesCount() > 0) {
      counters.arrivals.note(group, now);
    }
    silentLeaders.onAppend(from.node());
    counters.commits.note(group, KnownCommit.indexOf(request), now);
    if (!appendInline(from, request, responder)) {
      counters.handedOverAppends.increment();
      respond(
          inOrder(request.getServerRequest(), request, DurableAppendGuard::append)
              .thenCompose(reply -> reply),
          responder);
    }
  }

  /// Returns false if the append could block or overtake another message.
  private boolean appendInline(
      Incarnation from, AppendEntriesRequestProto request, PeerResponder responder) {
    ReplicaSerializer serializer =
        serializers.get(request.getServerRequest().getRaftGroupId().getId());
    if (serializer == null || !serializer.tryEnter()) {
      return false;
    }
    try {
      DurableAppendGuard guard = serializer.guard();
      if (guard == null || !isSteady(guard.division(), from, request)) {
        return false;
      }
      counters.inlineAppends.increment();
      respond(guard.append(request), responder);
    } catch (IOException | RuntimeException e) {
      respond(CompletableFuture.failedFuture(e), responder);
    } finally {
      serializer.leave();
    }
    return true;
  }

  private <Q extends MessageLite> PeerService ordered(
      Parser<Q> parser, Function<Q, RaftRpcRequestProto> header, Handler<Q, MessageLite> handler) {
    return (from, body, responder) -> {
      Q request = parse(parser, body, responder);
      if (request != null && isFrom(from, header.apply(request), responder)) {
        respond(inOrder(header.apply(request), request, handler), responder);
      }
    };
  }

  private <Q, R> CompletableFuture<R> inOrder(
      RaftRpcRequestProto header, Q request, Handler<Q, R> handler) {
    ByteString group = header.getRaftGroupId().getId();
    var result = new CompletableFuture<R>();
    submit(
        group,
        serializer -> {
          try {
            result.complete(handler.handle(guardOfRunning(group, serializer), request));
          } catch (IOException | RuntimeException e) {
            result.completeExceptionally(e);
          }
        });
    return result;
  }

  private void submit(ByteString group, Consumer<ReplicaSerializer> task) {
    ReplicaSerializer serializer =
        serializers.computeIfAbsent(group, _ -> new ReplicaSerializer(blocking));
    serializer.submit(() -> {
      if (serializer.equals(serializers.get(group))) {
        task.accept(serializer);
      } else {
        // An earlier task found no replica. One that has opened since has another serializer.
        submit(group, task);
      }
    });
  }

  private DurableAppendGuard guardOfRunning(ByteString group, ReplicaSerializer serializer)
      throws IOException {
    RaftServer.Division division;
    try {
      division = server.getDivision(RaftGroupId.valueOf(group));
    } catch (IOException e) {
      // Do not leak a serializer for a group that is not on this node.
      serializers.remove(group, serializer);
      throw e;
    }
    DurableAppendGuard guard = serializer.guard(division);
    if (division.getInfo().getLifeCycleState().isClosingOrClosed()) {
      // Ratis would log an error for each heartbeat, and a stalled replica closes slowly.
      throw new IOException("the replica is closing");
    }
    if (!guard.started()) {
      throw new IOException("the replica is still reading its log");
    }
    return guard;
  }

  /// Returns whether the replica follows the sender in the request's term, so that an append
  /// changes neither role nor term.
  private static boolean isSteady(
      RaftServer.Division division, Incarnation from, AppendEntriesRequestProto request) {
    DivisionInfo info = division.getInfo();
    return info.getLifeCycleState() == LifeCycle.State.RUNNING
        && (info.isFollower() || info.isListener())
        && info.getCurrentTerm() == request.getLeaderTerm()
        && PeerNames.id(from.node()).equals(info.getLeaderId());
  }

  private static void respond(
      CompletableFuture<? extends MessageLite> outcome, PeerResponder responder) {
    var _ =
        outcome.whenComplete((reply, failure) -> {
          if (failure == null) {
            responder.ok(new ProtoMessage(reply));
          } else {
            log.atTrace().setCause(failure).log("Raft request failed");
            responder.fail(String.valueOf(failure));
          }
        });
  }

  private static <Q extends MessageLite> @Nullable Q parse(
      Parser<Q> parser, byte[] body, PeerResponder responder) {
    try {
      return ProtoMessage.parse(parser, body);
    } catch (IOException e) {
      responder.fail("malformed Raft request: " + e.getMessage());
      return null;
    }
  }

  /// Checks that the request's sender id is that of the connection's node.
  private static boolean isFrom(
      Incarnation from, RaftRpcRequestProto header, PeerResponder responder) {
    if (header.getRequestorId().equals(PeerNames.id(from.node()).toByteString())) {
      return true;
    }
    responder.fail(from + " sent a Raft request in another's name");
    return false;
  }
}
