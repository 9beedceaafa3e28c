package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.transport.ConnectionWatcher;
import io.halcyon.raftstorage.transport.PeerFailureException;
import io.halcyon.raftstorage.transport.PeerTransport;
import io.halcyon.raftstorage.transport.ReplyHandler;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;

/// A Ratis server's RPC to its peers, over the peer transport.
///
/// Ratis's synchronous calls (votes, start of an election) block the calling thread for at most the
/// request timeout. Thread-safe.
///
/// Without its workaround for Ratis, this test fails:
/// - `HalcyonRpcIT#aFounderThatHasNoEntryYetIsPartOfAMajority`
final class PeerRaftRpc implements RaftServerRpc, RaftServerAsynchronousProtocol {
  private final RaftServer server;
  private final RpcType type;
  private final PeerTransport transport;
  private final RaftRpcConfig config;
  private final RaftRpcCounters counters;
  private final Duration requestTimeout;
  private final long electionTimeoutMillis;
  private final ExecutorService blocking =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("raft-rpc-", 0).factory());
  private final Map<NodeId, FollowerLoop> loops = new ConcurrentHashMap<>();
  private final Map<LeaderState, FollowerLatencies> latencies =
      Collections.synchronizedMap(new WeakHashMap<>());
  private final AtomicBoolean closed = new AtomicBoolean();
  private final RaftInbound inbound;
  private final FileReplication files;
  private final FastFailover failover;
  private final ConnectionWatcher watcher =
      new ConnectionWatcher() {
        @Override
        public void connected(Incarnation peer) {
          FollowerLoop loop = loops.get(peer.node());
          if (loop != null) {
            loop.connected();
          }
        }

        @Override
        public void disconnected(NodeId peer) {
          // Does not use the executor, which may be shutting down.
          Thread.ofVirtual().name("raft-succession").start(() -> failover.onDisconnected(peer));
        }
      };

  PeerRaftRpc(
      RaftServer server,
      RpcType type,
      PeerTransport transport,
      RaftRpcConfig config,
      RaftRpcCounters counters) {
    this.server = server;
    this.type = type;
    this.transport = transport;
    this.config = config;
    this.counters = counters;
    this.requestTimeout =
        Duration.ofMillis(
            RaftServerConfigKeys.Rpc.requestTimeout(server.getProperties())
                .toLong(TimeUnit.MILLISECONDS));
    this.electionTimeoutMillis =
        RaftServerConfigKeys.Rpc.timeoutMin(server.getProperties()).toLong(TimeUnit.MILLISECONDS);
    counters.arrivals.begin(transport.clock().monotonicNanos());
    this.files = new FileReplication(server, transport, requestTimeout);
    this.inbound = new RaftInbound(server, blocking, counters, transport.clock(), files);
    this.failover = new FastFailover(server, this);
  }

  RaftRpcConfig config() {
    return config;
  }

  /// Returns the minimum election timeout as configured, without any stretching.
  long electionTimeoutMillis() {
    return electionTimeoutMillis;
  }

  Duration requestTimeout() {
    return requestTimeout;
  }

  PhysicalClock clock() {
    return transport.clock();
  }

  RaftRpcCounters counters() {
    return counters;
  }

  FileReplication files() {
    return files;
  }

  RaftInbound inbound() {
    return inbound;
  }

  /// Returns the executor for tasks that may block.
  Executor blocking() {
    return blocking;
  }

  FollowerLoop loop(NodeId follower, long tickMillis) {
    return loops.computeIfAbsent(
        follower,
        node ->
            new FollowerLoop(
                () -> transport.connected(node).isPresent(),
                () -> transport.sharedSlowdown(node),
                transport.clock(),
                transport.eventLoop(node),
                tickMillis,
                config.round()));
  }

  /// Returns the follower latencies that one leader's appenders share. They live as long as Ratis
  /// references that leader state.
  FollowerLatencies latencies(LeaderState leader) {
    return latencies.computeIfAbsent(leader, _ -> new FollowerLatencies());
  }

  /// Exchanges clock readings with a follower whose entries are being delayed.
  void requestClock(NodeId follower) {
    if (config.askClock()) {
      transport.requestClock(follower, Long.MAX_VALUE);
    }
  }

  void send(NodeId to, RaftCall call, MessageLite request, ReplyHandler handler) {
    send(to, call, request, requestTimeout, handler);
  }

  void send(NodeId to, RaftCall call, MessageLite request, Duration timeout, ReplyHandler handler) {
    transport.request(to, call.service, new ProtoMessage(request), timeout, handler);
  }

  @Override
  public void start() {
    inbound.register(transport);
    transport.watch(watcher);
    checkLeaders();
  }

  private void checkLeaders() {
    if (closed.get()) {
      return;
    }
    long timeout = clock().stretch(TimeUnit.MILLISECONDS.toNanos(electionTimeoutMillis));
    // Does not use the executor, which may be shutting down.
    CompletableFuture.delayedExecutor(
            timeout / SilentLeaders.CHECKS_PER_TIMEOUT,
            TimeUnit.NANOSECONDS,
            Thread::startVirtualThread)
        .execute(this::checkLeaders);
    inbound.silentLeaders().check().forEach(failover::onSilent);
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      transport.unwatch(watcher);
      inbound.unregister(transport);
      loops.values().forEach(FollowerLoop::close);
      blocking.shutdown();
    }
  }

  @Override
  public RpcType getRpcType() {
    return type;
  }

  @Override
  public InetSocketAddress getInetSocketAddress() {
    return transport.localAddress();
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    for (RaftPeer peer : peers) {
      NodeId node = PeerNames.node(peer.getId());
      if (!node.equals(transport.self().node())) {
        transport.open(node);
      }
    }
  }

  /// Nothing to do: the transport reconnects by itself.
  @Override
  public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {}

  @Override
  public RaftServerAsynchronousProtocol async() {
    return this;
  }

  /// Ratis ignores the vote of a replica with an empty log, because the log may have been lost. A
  /// group of three that was created while one member was down would then elect no leader when only
  /// that member and one other are up. In Halcyon, a replica that has lost its log knows no members
  /// and grants no votes (docs/internals/raft-and-ratis.md#workarounds). The reply is therefore
  /// returned without its last entry, which makes Ratis count the vote.
  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    RaftGroupId group = RaftGroupId.valueOf(request.getServerRequest().getRaftGroupId().getId());
    if (server.getDivision(group).getStateMachine() instanceof ElectionEligibility own
        && !own.mayStand()) {
      throw new IOException("the replica waits for its first snapshot, or does not apply its log");
    }
    inbound.requireCommittedEntries(request);
    RequestVoteReplyProto reply =
        call(RaftCall.VOTE, request.getServerRequest(), request, RequestVoteReplyProto.parser());
    return reply.getLastEntry().getTerm() > 0 ? reply : reply.toBuilder().clearLastEntry().build();
  }

  /// The request may be addressed to this server.
  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    if (request.getServerRequest().getReplyId().equals(server.getId().toByteString())) {
      return await(RaftCall.START_ELECTION, inbound.startOwnElection(request));
    }
    return call(
        RaftCall.START_ELECTION,
        request.getServerRequest(),
        request,
        StartLeaderElectionReplyProto.parser());
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    return call(
        RaftCall.APPEND, request.getServerRequest(), request, AppendEntriesReplyProto.parser());
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    return call(
        RaftCall.SNAPSHOT, request.getServerRequest(), request, InstallSnapshotReplyProto.parser());
  }

  @Override
  public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(
      AppendEntriesRequestProto request) {
    return callAsync(
        RaftCall.APPEND, request.getServerRequest(), request, AppendEntriesReplyProto.parser());
  }

  @Override
  public CompletableFuture<ReadIndexReplyProto> readIndexAsync(ReadIndexRequestProto request) {
    return CompletableFuture.failedFuture(new IOException("Halcyon does not read through Ratis"));
  }

  private <T extends MessageLite> CompletableFuture<T> callAsync(
      RaftCall call, RaftRpcRequestProto header, MessageLite request, Parser<T> parser) {
    NodeId target = PeerNames.node(header.getReplyId());
    return transport
        .request(target, call.service, new ProtoMessage(request), requestTimeout)
        .thenCompose(body -> {
          try {
            return CompletableFuture.completedFuture(ProtoMessage.parse(parser, body));
          } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
          }
        });
  }

  private <T extends MessageLite> T call(
      RaftCall call, RaftRpcRequestProto header, MessageLite request, Parser<T> parser)
      throws IOException {
    return await(call, callAsync(call, header, request, parser));
  }

  private static <T> T await(RaftCall call, CompletableFuture<T> reply) throws IOException {
    try {
      return reply.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      var interrupted = new InterruptedIOException(call + " was interrupted");
      interrupted.initCause(e);
      throw interrupted;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof PeerFailureException failure) {
        throw new PeerFailureException(failure.failure());
      }
      throw new IOException(call + " failed", e.getCause());
    }
  }
}
