package io.halcyon.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.testing.BadSectors;
import io.halcyon.core.testing.Eventually;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.placement.CheckpointThrottle;
import io.halcyon.node.placement.PlacementConfig;
import io.halcyon.proto.internal.v1.CheckpointChunk;
import io.halcyon.proto.internal.v1.FetchCheckpointRequest;
import io.halcyon.proto.internal.v1.ShardsGrpc;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.raftstorage.engine.maintenance.Checkpoint;
import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.RpcServer;
import io.halcyon.rpc.RpcServerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Checkpoints over a real connection.
@Timeout(value = 50, unit = TimeUnit.SECONDS) // below the sender's timeout
@Tag("slow")
class CheckpointSenderTest {
  private static final int BYTES = 20 << 20;
  private static final ShardId SHARD = new ShardId(1);

  @TempDir Path directory;

  private final ClusterView view = new ClusterView();
  private EventLoops loops;
  private RpcServer server;
  private GrpcPeers peers;
  private GrpcCheckpoints checkpoints;
  private boolean failing;
  private boolean unreadable;
  private final CompletableFuture<IOException> readError = new CompletableFuture<>();

  @BeforeEach
  void start() throws IOException {
    loops = EventLoops.start(1);
    server =
        RpcServer.builder(
                RpcServerConfig.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                loops)
            .blocking(new Service().bindService())
            .start();
    peers = new GrpcPeers(loops);
    view.offer(
        ClusterState.newBuilder()
            .setVersion(1)
            .addNodes(NodeRecord.newBuilder().setId(1).setRpcAddress("127.0.0.1:" + server.port()))
            .build());
    checkpoints =
        new GrpcCheckpoints(
            peers,
            view,
            new CheckpointThrottle(PlacementConfig.DEFAULT, SystemClock.INSTANCE),
            SystemClock.INSTANCE);
  }

  @AfterEach
  void stop() {
    peers.close();
    server.close();
    loops.close();
  }

  private final class Service extends ShardsGrpc.ShardsImplBase {
    @Override
    public void fetchCheckpoint(
        FetchCheckpointRequest request, StreamObserver<CheckpointChunk> responses) {
      CheckpointSender.serve(
          (ServerCallStreamObserver<CheckpointChunk>) responses,
          request.getHeldList(),
          new CheckpointSender.Source() {
            @Override
            public Path directory() {
              return directory.resolve("outgoing");
            }

            @Override
            public Checkpoint checkpoint(Path into) {
              return make(into);
            }

            @Override
            public void unreadable(ReadErrors.UnreadableFileException error) {
              readError.complete(error);
            }
          });
    }
  }

  private Checkpoint make(Path into) {
    if (failing) {
      throw new HalcyonException(new Failure.Unavailable("no checkpoint today"));
    }
    try {
      Files.createDirectories(into);
      Files.write(into.resolve("large"), content());
      Files.write(into.resolve("empty"), new byte[0]);
      for (String table : List.of("1.sst", "2.sst", "3.sst")) {
        Files.writeString(into.resolve(table), "table " + table);
      }
      if (unreadable) {
        Files.delete(into.resolve("2.sst"));
        Files.createSymbolicLink(into.resolve("2.sst"), BadSectors.UNREADABLE);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Checkpoint(
        1, 7, Stream.of("1.sst", "2.sst", "3.sst", "large", "empty").map(Path::of).toList());
  }

  private static byte[] content() {
    byte[] content = new byte[BYTES];
    new Random(1).nextBytes(content);
    return content;
  }

  @Test
  void aCheckpointThatIsLargerThanTheStreamsBuffersArrives() throws IOException {
    Path into = Files.createDirectory(directory.resolve("incoming"));

    checkpoints.fetch(SHARD, new NodeId(1), 7, into);

    assertThat(into.resolve("large")).hasBinaryContent(content());
    assertThat(into.resolve("empty")).isEmptyFile();
    assertThat(directory.resolve("outgoing")).doesNotExist();
  }

  @Test
  void aFetchKeepsIdenticalSstFilesAndReplacesOtherFiles() throws IOException {
    Path into = Files.createDirectory(directory.resolve("incoming"));
    Path same = Files.writeString(directory.resolve("same"), "table 1.sst");
    Path other = Files.writeString(directory.resolve("other"), "other 2.sst");
    Files.createLink(into.resolve("1.sst"), same);
    Files.createLink(into.resolve("2.sst"), other);
    Files.writeString(into.resolve("3.sst"), "tab");
    Files.writeString(into.resolve("4.sst"), "compacted since");
    Files.writeString(into.resolve("large"), "cut off");

    checkpoints.fetch(SHARD, new NodeId(1), 7, into);

    assertThat(Files.isSameFile(into.resolve("1.sst"), same)).isTrue();
    assertThat(into.resolve("2.sst")).hasContent("table 2.sst");
    assertThat(other).as("the store's own table").hasContent("other 2.sst");
    assertThat(into.resolve("3.sst")).hasContent("table 3.sst");
    assertThat(into.resolve("4.sst")).doesNotExist();
    assertThat(into.resolve("large")).hasBinaryContent(content());
  }

  @Test
  void aFetchReportsProgressAndItsCancellationReachesTheSender() throws Exception {
    Path into = Files.createDirectory(directory.resolve("incoming"));
    var crawling = new PlacementConfig(Duration.ZERO, 1, true, Duration.ZERO, 1_000, 1_000);
    var slow =
        new GrpcCheckpoints(
            peers,
            view,
            new CheckpointThrottle(crawling, SystemClock.INSTANCE),
            SystemClock.INSTANCE);
    var fetch =
        new FutureTask<>(() -> {
          slow.fetch(SHARD, new NodeId(1), 7, into);
          return true;
        });
    Thread thread = Thread.ofPlatform().start(fetch);
    Eventually.holds(
        "a partial copy",
        () -> slow.progress(SHARD).filter(copy -> copy.getBytesCopied() > 3 * 11).isPresent());
    assertThat(slow.progress(SHARD).orElseThrow().getBytes()).isEqualTo(BYTES + 3 * 11);

    thread.interrupt();

    assertThatThrownBy(fetch::get).hasCauseInstanceOf(IOException.class);
    assertThat(slow.progress(SHARD)).isEmpty();
    Eventually.holds(
        "the checkpoint is deleted", () -> Files.notExists(directory.resolve("outgoing")));
  }

  @Test
  void aFailedCheckpointIsReportedToTheRequester() throws IOException {
    failing = true;
    Path into = Files.createDirectory(directory.resolve("incoming"));

    assertThatThrownBy(() -> checkpoints.fetch(SHARD, new NodeId(1), 7, into))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("no checkpoint today");
  }

  @Test
  @Tag("environment") // Linux
  void aFileThatCannotBeReadIsReportedToItsStore() throws IOException {
    unreadable = true;
    Path into = Files.createDirectory(directory.resolve("incoming"));

    assertThatThrownBy(() -> checkpoints.fetch(SHARD, new NodeId(1), 7, into))
        .isInstanceOf(IOException.class);

    assertThat(readError.getNow(null)).hasMessageContaining("2.sst");
  }
}
