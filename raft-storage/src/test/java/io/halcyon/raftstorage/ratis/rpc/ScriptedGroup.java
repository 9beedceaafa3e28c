package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.testing.Eventually;
import io.halcyon.raftstorage.transport.PeerIdentity;
import io.halcyon.raftstorage.transport.PeerTransport;
import io.halcyon.raftstorage.transport.PeerTransportConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.util.MemoizedSupplier;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/// One real replica, whose two peers the test plays. Its election timer never fires by itself.
final class ScriptedGroup implements AutoCloseable {
  static final NodeId REPLICA = new NodeId(1);
  static final NodeId LEADER = new NodeId(2);
  static final NodeId RIVAL = new NodeId(3);

  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(7, 1));
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int PING = 99;

  private final Map<NodeId, InetSocketAddress> addresses = new ConcurrentHashMap<>();
  private final Map<NodeId, PeerTransport> transports = new ConcurrentHashMap<>();
  private final RaftServer server;
  final RaftServer.Division replica;
  final RaftRpcCounters counters = new RaftRpcCounters();

  /// The replica's log, whose calls {@link #beforeLogCall} does not see.
  final RaftLog log;

  /// Gets the name and the first argument of each call of the log by Ratis's server or the RPC.
  volatile BiConsumer<String, @Nullable Object> beforeLogCall = (_, _) -> {};

  /// Whether the peers grant the replica's request for a vote.
  volatile Function<RequestVoteRequestProto, CompletableFuture<Boolean>> votes =
      request -> CompletableFuture.completedFuture(request.getPreVote());

  /// The log's writer waits for it before each sync.
  volatile CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);

  /// The checkpoint that a fetch gets, if any.
  volatile @Nullable TermIndex checkpoint;

  ScriptedGroup(Path directory) throws IOException, ReflectiveOperationException {
    for (NodeId node : List.of(REPLICA, LEADER, RIVAL)) {
      listen(node);
    }
    var properties = new RaftProperties();
    var parameters = new Parameters();
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(1, TimeUnit.HOURS));
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(2, TimeUnit.HOURS));
    RaftServerConfigKeys.Rpc.setRequestTimeout(properties, TimeDuration.ONE_MINUTE);
    RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("1KB"));
    HalcyonRpcType.select(
        properties, parameters, transport(REPLICA), RaftRpcConfig.DEFAULT, counters);
    List<RaftPeer> peers =
        Stream.of(REPLICA, LEADER, RIVAL)
            .map(node -> RaftPeer.newBuilder().setId(PeerNames.id(node)).build())
            .toList();
    server =
        RaftServer.newBuilder()
            .setServerId(PeerNames.id(REPLICA))
            .setGroup(RaftGroup.valueOf(GROUP, peers))
            .setStateMachine(new Machine())
            .setProperties(properties)
            .setParameters(parameters)
            .build();
    server.start();
    replica = server.getDivision(GROUP);
    HalcyonRpcType.orderElections(replica);
    log = replica.getRaftLog();
    observeLog();
    transport(REPLICA)
        .serve(
            PING,
            (_, _, responder) ->
                responder.ok(new ProtoMessage(ReadIndexReplyProto.getDefaultInstance())));
    for (NodeId peer : List.of(LEADER, RIVAL)) {
      play(peer);
    }
  }

  private void listen(NodeId node) throws IOException {
    var config =
        new PeerTransportConfig(
            2,
            1 << 20,
            64 << 10,
            2 << 20,
            2 << 20,
            Duration.ofMillis(5),
            Duration.ofMillis(50),
            PATIENCE,
            Duration.ofSeconds(1),
            PATIENCE,
            Duration.ZERO);
    var transport =
        PeerTransport.start(
            config,
            new PeerIdentity("test", new Incarnation(node, 1)),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            peer -> addresses.containsKey(peer) ? List.of(addresses.get(peer)) : List.of(),
            new AtomicLong()::incrementAndGet,
            (_, _) -> true,
            SystemClock.INSTANCE);
    addresses.put(node, transport.localAddress());
    transports.put(node, transport);
  }

  private PeerTransport transport(NodeId node) {
    return Objects.requireNonNull(transports.get(node));
  }

  private void play(NodeId peer) {
    transport(peer)
        .serve(
            RaftCall.VOTE.service,
            (_, body, responder) -> {
              RequestVoteRequestProto request = parse(RequestVoteRequestProto.parser(), body);
              var _ =
                  votes
                      .apply(request)
                      .thenAccept(granted -> {
                        var reply =
                            RequestVoteReplyProto.newBuilder().setTerm(request.getCandidateTerm());
                        reply
                            .getServerReplyBuilder()
                            .setReplyId(PeerNames.id(peer).toByteString())
                            .setSuccess(granted);
                        responder.ok(new ProtoMessage(reply.build()));
                      });
            });
    transport(peer).open(REPLICA);
    Eventually.holds(
        "connections in both directions",
        () ->
            transport(peer).connected(REPLICA).isPresent()
                && transport(REPLICA).connected(peer).isPresent());
  }

  /// Makes a peer answer the appends and heartbeats of the replica, once that leads.
  void onAppend(
      NodeId peer,
      Function<AppendEntriesRequestProto, CompletableFuture<AppendEntriesReplyProto>> replies) {
    transport(peer)
        .serve(
            RaftCall.APPEND.service,
            (_, body, responder) -> {
              var _ =
                  replies
                      .apply(parse(AppendEntriesRequestProto.parser(), body))
                      .thenAccept(reply -> responder.ok(new ProtoMessage(reply)));
            });
  }

  private void observeLog() throws ReflectiveOperationException {
    Object observed =
        Proxy.newProxyInstance(
            RaftLog.class.getClassLoader(),
            new Class<?>[] {RaftLog.class},
            (_, method, arguments) -> {
              beforeLogCall.accept(method.getName(), arguments == null ? null : arguments[0]);
              method.setAccessible(true);
              try {
                return method.invoke(log, arguments);
              } catch (InvocationTargetException e) {
                throw Objects.requireNonNull(e.getCause());
              }
            });
    useLog(observed);
  }

  /// Makes the replica the leader. Its appenders need the real log, so {@link #beforeLogCall} ends.
  void lead() throws ReflectiveOperationException {
    useLog(log);
    votes = _ -> CompletableFuture.completedFuture(true);
    timeoutNow(LEADER, follow()).join();
  }

  private void useLog(Object used) throws ReflectiveOperationException {
    Object state = field(replica, "state").get(replica);
    MemoizedSupplier<Object> supplier = MemoizedSupplier.valueOf(() -> used);
    var _ = supplier.get();
    field(state, "log").set(state, supplier);
  }

  static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  long term() {
    return replica.getInfo().getCurrentTerm();
  }

  TermIndex last() {
    return Objects.requireNonNull(log.getLastEntryTermIndex());
  }

  /// Makes the replica follow {@link #LEADER} in a new term, with an entry of that term on disk.
  TermIndex follow() {
    var reply = append(LEADER, term() + 1, log.getLastEntryTermIndex()).join();
    if (!reply.getServerReply().getSuccess()) {
      throw new AssertionError("the replica does not follow: " + reply);
    }
    return last();
  }

  /// Sends one entry of `term`.
  CompletableFuture<AppendEntriesReplyProto> append(
      NodeId from, long term, @Nullable TermIndex previous) {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(header(from))
            .setLeaderTerm(term)
            .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
            .addEntries(
                LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(previous == null ? 0 : previous.getIndex() + 1)
                    .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder()
                            .setClientId(ClientId.randomId().toByteString())));
    if (previous != null) {
      request.setPreviousLog(previous.toProto());
    }
    return send(from, RaftCall.APPEND.service, request.build(), AppendEntriesReplyProto.parser());
  }

  CompletableFuture<RequestVoteReplyProto> vote(NodeId from, long term, TermIndex last) {
    var request =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(header(from))
            .setCandidateTerm(term)
            .setCandidateLastEntry(last.toProto());
    return send(from, RaftCall.VOTE.service, request.build(), RequestVoteReplyProto.parser());
  }

  CompletableFuture<InstallSnapshotReplyProto> notice(NodeId from, long term, TermIndex first) {
    var request =
        InstallSnapshotRequestProto.newBuilder().setServerRequest(header(from)).setLeaderTerm(term);
    request.getNotificationBuilder().setFirstAvailableTermIndex(first.toProto());
    return send(
        from, RaftCall.SNAPSHOT.service, request.build(), InstallSnapshotReplyProto.parser());
  }

  CompletableFuture<StartLeaderElectionReplyProto> timeoutNow(NodeId from, TermIndex last) {
    var request = ElectionRequests.timeoutNow(replica, PeerNames.id(from), replica.getId(), last);
    return send(
        from, RaftCall.START_ELECTION.service, request, StartLeaderElectionReplyProto.parser());
  }

  /// Does what {@link FastFailover} does after its pre-votes. May block.
  void failOver(TermIndex last) {
    try {
      var _ =
          server
              .getServerRpc()
              .startLeaderElection(
                  ElectionRequests.timeoutNow(
                      replica, PeerNames.id(LEADER), replica.getId(), last));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Does what the election timer does, even amid an append. May block.
  void fireTimer() {
    synchronized (replica) {
      if (replica.getInfo().isFollower()) {
        try {
          Method stand = replica.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
          stand.setAccessible(true);
          stand.invoke(replica, false);
        } catch (ReflectiveOperationException e) {
          throw new LinkageError("the timer cannot be fired", e);
        }
      }
    }
  }

  /// Completes when the replica's event loop has passed all earlier messages of a peer.
  CompletableFuture<?> ping(NodeId from) {
    return send(from, PING, ReadIndexReplyProto.getDefaultInstance(), ReadIndexReplyProto.parser());
  }

  private RaftRpcRequestProto header(NodeId from) {
    return ElectionRequests.header(replica, PeerNames.id(from), replica.getId());
  }

  private <T extends MessageLite> CompletableFuture<T> send(
      NodeId from, int service, MessageLite request, Parser<T> parser) {
    return transport(from)
        .request(REPLICA, service, new ProtoMessage(request), PATIENCE)
        .thenApply(body -> parse(parser, body));
  }

  private static <T extends MessageLite> T parse(Parser<T> parser, byte[] body) {
    try {
      return ProtoMessage.parse(parser, body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    disk.complete(null);
    server.close();
    transports.values().forEach(PeerTransport::close);
  }

  private final class Machine extends BaseStateMachine {
    @Override
    public CompletableFuture<Void> flush(long index) {
      return disk;
    }

    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
        RoleInfoProto role, TermIndex first) {
      return CompletableFuture.completedFuture(checkpoint);
    }
  }
}
