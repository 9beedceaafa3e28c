package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.entry.Ingestion;
import io.halcyon.raftstorage.entry.SstFile;
import io.halcyon.raftstorage.transport.PeerMessage;
import io.halcyon.raftstorage.transport.PeerResponder;
import io.halcyon.raftstorage.transport.PeerTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replicates staged files from leaders to followers (docs/internals/ingestion.md).
///
/// A message is `group (16) | term (8) | file (16) | content`, and its response confirms that the
/// file is durable. Each peer has a few dedicated sending threads. An unresponsive peer therefore
/// delays no other, and files take a bounded part of the queue that they share with appends.
///
/// Thread-safe.
public final class FileReplication {
  static final int TRANSFERS_PER_PEER = 3;

  private static final Logger log = LoggerFactory.getLogger(FileReplication.class);
  private static final int HEADER_BYTES = 3 * Long.BYTES + SstFile.ENCODED_BYTES;
  private static final int WRITERS = 8;
  private static final int THREAD_IDLE_SECONDS = 10;

  private final RaftServer server;
  private final PeerTransport transport;
  private final Duration timeout;
  private final Set<FileSender> senders = ConcurrentHashMap.newKeySet();
  private final Map<NodeId, Executor> sending = new ConcurrentHashMap<>();

  /// Its queue is bounded by the transport's bound on requests in progress.
  private final Executor writing = pool("raft-file-write-", WRITERS);

  FileReplication(RaftServer server, PeerTransport transport, Duration timeout) {
    this.server = server;
    this.transport = transport;
    this.timeout = timeout;
  }

  /// Returns the file replication of a server that uses a {@link HalcyonTransport}.
  public static FileReplication of(RaftServer server) {
    return ((PeerRaftRpc) server.getServerRpc()).files();
  }

  /// Returns a pool whose threads exit when idle, so it need not be closed.
  private static Executor pool(String name, int threads) {
    var pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            THREAD_IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name(name, 0).factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /// Returns the file that an entry ingests, or null.
  static @Nullable SstFile fileOf(LogEntryProto entry) {
    return Ingestion.fileOf(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
  }

  /// Retains the files of entries that a follower is about to append (S3). Does not block.
  ///
  /// @throws IOException if a file is not staged; the leader then resends it
  static void claimFiles(RaftServer.Division division, List<LogEntryProto> entries)
      throws IOException {
    if (division.getStateMachine() instanceof StagedFileOwner owner) {
      for (LogEntryProto entry : entries) {
        SstFile file = fileOf(entry);
        if (file != null && !owner.staged().retention().claim(file, entry.getIndex())) {
          throw new IOException("the file of entry " + entry.getIndex() + " is not staged");
        }
      }
    }
  }

  void add(FileSender sender) {
    senders.add(sender);
  }

  void remove(FileSender sender) {
    senders.remove(sender);
  }

  /// Sends a leader's file to its followers. Completes when a quorum of the voters has it.
  public CompletableFuture<Void> copyToMajority(RaftServer.Division division, SstFile file) {
    List<NodeId> voters =
        division.getRaftConf().getCurrentPeers().stream()
            .map(peer -> PeerNames.node(peer.getId()))
            .toList();
    List<CompletableFuture<Void>> copies = new ArrayList<>();
    copies.add(CompletableFuture.completedFuture(null));
    for (FileSender sender : senders) {
      if (sender.division().equals(division)) {
        CompletableFuture<Void> copy = sender.sendAhead(file);
        if (voters.contains(sender.follower())) {
          copies.add(copy);
        }
      }
    }
    return atLeast(voters.size() / 2 + 1, copies)
        .orTimeout(2 * stretchedTimeout().toMillis(), TimeUnit.MILLISECONDS);
  }

  /// A transfer that times out goes on, while its data is sent again as a file or through the log.
  private Duration stretchedTimeout() {
    return Duration.ofNanos(transport.clock().stretch(timeout.toNanos()));
  }

  private static CompletableFuture<Void> atLeast(int needed, List<CompletableFuture<Void>> copies) {
    var enough = new CompletableFuture<Void>();
    var done = new AtomicInteger();
    CompletableFuture<?>[] counted =
        copies.stream()
            .map(copy ->
                copy.thenRun(() -> {
                  if (done.incrementAndGet() == needed) {
                    enough.complete(null);
                  }
                }))
            .toArray(CompletableFuture<?>[]::new);
    var _ =
        CompletableFuture.allOf(counted)
            .whenComplete((_, cause) -> {
              if (!enough.isDone()) {
                enough.completeExceptionally(new IOException("no majority stored the file", cause));
              }
            });
    return enough;
  }

  /// Completes when the follower has the file on disk.
  CompletableFuture<Void> send(FileSender sender, SstFile file) {
    NodeId to = sender.follower();
    return CompletableFuture.runAsync(
        () -> {
          if (!senders.contains(sender) || transport.connected(to).isEmpty()) {
            throw new UncheckedIOException(new IOException(to + " is not a connected follower"));
          }
          RaftServer.Division division = sender.division();
          byte[] content = ((StagedFileOwner) division.getStateMachine()).staged().read(file);
          var message =
              new Transfer(
                  division.getMemberId().getGroupId().getUuid(),
                  division.getInfo().getCurrentTerm(),
                  file,
                  content);
          var _ = transport.request(to, RaftCall.STAGE.service, message, stretchedTimeout()).join();
        },
        sending.computeIfAbsent(to, _ -> pool("raft-file-send-" + to + "-", TRANSFERS_PER_PEER)));
  }

  private record Transfer(UUID group, long term, SstFile file, byte[] content)
      implements PeerMessage {
    @Override
    public int size() {
      return HEADER_BYTES + content.length;
    }

    @Override
    public void writeTo(ByteBuffer target) {
      target
          .putLong(group.getMostSignificantBits())
          .putLong(group.getLeastSignificantBits())
          .putLong(term);
      file.encode(target);
      target.put(content);
    }
  }

  /// Handles an incoming file transfer.
  void receive(Incarnation from, byte[] body, PeerResponder responder) {
    if (body.length < HEADER_BYTES) {
      responder.fail("a file transfer of " + body.length + " bytes is too short");
      return;
    }
    writing.execute(() -> {
      try {
        store(from.node(), ByteBuffer.wrap(body));
        responder.ok(PeerMessage.of(new byte[0]));
      } catch (IOException | RuntimeException e) {
        log.atDebug().addKeyValue("node", from.node()).setCause(e).log("staged file refused");
        responder.fail(e.toString());
      }
    });
  }

  private void store(NodeId from, ByteBuffer message) throws IOException {
    RaftServer.Division division =
        server.getDivision(RaftGroupId.valueOf(new UUID(message.getLong(), message.getLong())));
    long term = message.getLong();
    DivisionInfo info = division.getInfo();
    if (info.getCurrentTerm() != term || !PeerNames.id(from).equals(info.getLeaderId())) {
      throw new IOException(from + " is not this replica's leader in term " + term);
    }
    ((StagedFileOwner) division.getStateMachine())
        .staged()
        .receive(SstFile.decode(message), message);
  }
}
