package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.Incarnation;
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
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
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
/// AppendSerializer} preserves the order. If the role changes between the check and the append, the
/// event loop waits for the group's Ratis lock, which only costs time.
final class RaftInbound {
  private static final Logger log = LoggerFactory.getLogger(RaftInbound.class);
  private final RaftServer server;
  private final Executor blocking;
  private final RaftRpcCounters counters;
  private final PhysicalClock clock;
  private final SilentLeaders silentLeaders = new SilentLeaders();
  private final Map<ByteString, AppendSerializer> serializers = new ConcurrentHashMap<>();
  private final Map<RaftCall, PeerService> services = new EnumMap<>(RaftCall.class);

  /// Passes a request to Ratis. May block.
  private interface Handler<Q> {
    CompletableFuture<? extends MessageLite> handle(Q request) throws IOException;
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
    services.put(RaftCall.SNAPSHOT, this::snapshot);
    services.put(RaftCall.STAGE, files::receive);
    services.put(
        RaftCall.VOTE,
        offloaded(
            RequestVoteRequestProto.parser(),
            RequestVoteRequestProto::getServerRequest,
            this::vote));
    services.put(
        RaftCall.START_ELECTION,
        offloaded(
            StartLeaderElectionRequestProto.parser(),
            StartLeaderElectionRequestProto::getServerRequest,
            request -> CompletableFuture.completedFuture(server.startLeaderElection(request))));
    services.put(
        RaftCall.READ_INDEX,
        offloaded(
            ReadIndexRequestProto.parser(),
            ReadIndexRequestProto::getServerRequest,
            server::readIndexAsync));
  }

  void register(PeerTransport transport) {
    services.forEach((call, service) -> transport.serve(call.service, service));
  }

  void unregister(PeerTransport transport) {
    services.forEach((call, service) -> transport.unserve(call.service, service));
  }

  /// See {@link DurableAppendGuard#isWriting}.
  boolean isWriting(RaftGroupId group) {
    AppendSerializer serializer = serializers.get(group.toByteString());
    DurableAppendGuard guard = serializer == null ? null : serializer.guard();
    return guard != null && guard.isWriting();
  }

  /// Checks the log of a candidate, which may be this replica, against the {@link KnownCommit}.
  ///
  /// @throws IOException if it lacks a committed entry
  void requireCommittedEntries(RequestVoteRequestProto request) throws IOException {
    ByteString group = request.getServerRequest().getRaftGroupId().getId();
    AppendSerializer serializer = serializers.get(group);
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

  private CompletableFuture<RequestVoteReplyProto> vote(RequestVoteRequestProto request)
      throws IOException {
    requireCommittedEntries(request);
    return CompletableFuture.completedFuture(server.requestVote(request));
  }

  SilentLeaders silentLeaders() {
    return silentLeaders;
  }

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
    AppendSerializer serializer = serializer(request.getServerRequest());
    DurableAppendGuard known = serializer.guard();
    if (known != null && isSteady(known.division(), from, request) && serializer.tryEnter()) {
      try {
        counters.inlineAppends.increment();
        handle(request, known::append, responder);
      } finally {
        serializer.leave();
      }
    } else {
      counters.handedOverAppends.increment();
      handOver(
          serializer,
          request.getServerRequest(),
          responder,
          guard -> handle(request, guard::append, responder));
    }
  }

  private void snapshot(Incarnation from, byte[] body, PeerResponder responder) {
    InstallSnapshotRequestProto request =
        parse(InstallSnapshotRequestProto.parser(), body, responder);
    if (request != null && isFrom(from, request.getServerRequest(), responder)) {
      AppendSerializer serializer = serializer(request.getServerRequest());
      handOver(
          serializer,
          request.getServerRequest(),
          responder,
          guard ->
              handle(
                  request,
                  r -> CompletableFuture.completedFuture(guard.handleSnapshotNotice(r)),
                  responder));
    }
  }

  private <Q extends MessageLite> PeerService offloaded(
      Parser<Q> parser, Function<Q, RaftRpcRequestProto> header, Handler<Q> handler) {
    return (from, body, responder) -> {
      Q request = parse(parser, body, responder);
      if (request != null && isFrom(from, header.apply(request), responder)) {
        blocking.execute(() -> handle(request, handler, responder));
      }
    };
  }

  private AppendSerializer serializer(RaftRpcRequestProto header) {
    return serializers.computeIfAbsent(
        header.getRaftGroupId().getId(), _ -> new AppendSerializer(blocking));
  }

  private void handOver(
      AppendSerializer serializer,
      RaftRpcRequestProto header,
      PeerResponder responder,
      Consumer<DurableAppendGuard> task) {
    ByteString group = header.getRaftGroupId().getId();
    serializer.submit(() -> {
      RaftServer.Division division;
      try {
        division = server.getDivision(RaftGroupId.valueOf(group));
      } catch (IOException e) {
        // Do not leak a serializer for a group that is not on this node.
        serializers.remove(group, serializer);
        responder.fail(e.toString());
        return;
      }
      DurableAppendGuard guard = serializer.guard(division);
      if (division.getInfo().getLifeCycleState().isClosingOrClosed()) {
        // Ratis would log an error for each heartbeat, and a stalled replica closes slowly.
        responder.fail("the replica is closing");
      } else if (guard.started()) {
        task.accept(guard);
      } else {
        responder.fail("the replica is still reading its log");
      }
    });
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

  @SuppressWarnings("FutureReturnValueIgnored") // its outcome is sent as the response
  private static <Q> void handle(Q request, Handler<Q> handler, PeerResponder responder) {
    try {
      handler
          .handle(request)
          .whenComplete((reply, failure) -> {
            if (failure == null) {
              responder.ok(new ProtoMessage(reply));
            } else {
              responder.fail(String.valueOf(failure));
            }
          });
    } catch (GroupMismatchException e) {
      responder.fail(e.toString());
    } catch (IOException | RuntimeException e) {
      log.atDebug().setCause(e).log("Raft request failed");
      responder.fail(e.toString());
    }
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
