package io.halcyon.node.rpc;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.node.repair.MemberReplacement;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.watch.WatchSink;
import io.halcyon.node.watch.WatchedKeys;
import io.halcyon.proto.internal.v1.CheckpointChunk;
import io.halcyon.proto.internal.v1.FetchCheckpointRequest;
import io.halcyon.proto.internal.v1.HashReplicaRequest;
import io.halcyon.proto.internal.v1.HashReplicaResponse;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensResponse;
import io.halcyon.proto.internal.v1.ReplaceReplicaRequest;
import io.halcyon.proto.internal.v1.ReplaceReplicaResponse;
import io.halcyon.proto.internal.v1.ShardsGrpc;
import io.halcyon.proto.internal.v1.WatchShardRequest;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.maintenance.Checkpoint;
import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Serves `halcyon.internal.v1.Shards`, except its pipeline, which {@link ShardFrames} serves.
/// Calls may block.
public final class ShardsService extends ShardsGrpc.ShardsImplBase {
  /// The node's operations that the service uses.
  public interface Host {
    /// @throws HalcyonException with `NotLeader` if this node hosts no replica of the shard, with
    ///   `Unavailable` while it is starting
    Replica replica(int shard);

    /// Opens an empty replica of a shard that is moving to this node.
    ///
    /// @param node the id that the caller expects this node to have
    /// @throws HalcyonException with `Unavailable` if the replica cannot be opened yet
    void prepare(int shard, NodeId node);

    /// Executes a step of a token move or split.
    MoveTokensResponse moveTokens(MoveTokensRequest request);

    /// Continues hashing a replica's snapshot.
    HashReplicaResponse hashReplica(HashReplicaRequest request);

    /// Starts a watch, and returns a task that cancels it.
    Runnable watch(Replica replica, WatchedKeys watched, long afterTimestamp, WatchSink sink);

    /// Returns a new empty directory for a checkpoint, on the stores' file system.
    Path checkpointDirectory(ShardId shard) throws IOException;
  }

  private static final int CHANGEFEED_PREFIXES_MAX = 1_000;

  private final Host host;
  private final OpenStreams streams;

  ShardsService(Host host, OpenStreams streams) {
    this.host = host;
    this.streams = streams;
  }

  @Override
  public void watchShard(WatchShardRequest request, StreamObserver<WatchResponse> responses) {
    ServerCallStreamObserver<WatchResponse> stream =
        (ServerCallStreamObserver<WatchResponse>) responses;
    OpenStreams.Outgoing<WatchResponse> outgoing = streams.open(stream);
    Runnable stop = () -> {};
    try {
      stop = watch(request, new StreamSink(outgoing));
    } catch (HalcyonException e) {
      outgoing.fail(e.failure());
    }
    Runnable stopWatch = stop;
    Runnable ended =
        () -> {
          stopWatch.run();
          streams.ended(outgoing);
        };
    stream.setOnCloseHandler(ended);
    stream.setOnCancelHandler(ended);
  }

  private Runnable watch(WatchShardRequest request, WatchSink sink) {
    if (request.getAfterTimestamp() < 0) {
      throw new HalcyonException(new Failure.Invalid("a watch cannot begin before time"));
    }
    WatchedKeys watched =
        watched(request)
            .withPurpose(request.getPurpose())
            .withWatcher(
                new WatchedKeys.Watcher(
                    new Tenant(request.getDatabase(), request.getRole()),
                    request.getAdministrator()))
            .withMessageBytes(request.getMessageBytes());
    if (!request.getRangeEnd().isEmpty()) {
      watched =
          watched.withRange(
              new WatchedKeys.Range(
                  request.getRangeStart().toByteArray(), request.getRangeEnd().toByteArray()));
    }
    return host.watch(host.replica(request.getShard()), watched, request.getAfterTimestamp(), sink);
  }

  private static WatchedKeys watched(WatchShardRequest request) {
    if (request.getFedPrefixesCount() > CHANGEFEED_PREFIXES_MAX) {
      throw new HalcyonException(
          new Failure.Invalid("a feed of more than " + CHANGEFEED_PREFIXES_MAX + " ranges"));
    }
    if (request.getFedPrefixesCount() > 0) {
      List<byte[]> prefixes =
          request.getFedPrefixesList().stream().map(ShardsService::stored).toList();
      return WatchedKeys.prefixes(prefixes, request.getEpoch(), true);
    }
    byte[] key = stored(request.getKey());
    return request.getPrefix()
        ? WatchedKeys.prefixes(List.of(key), request.getEpoch(), false)
        : WatchedKeys.key(key, request.getEpoch());
  }

  private static byte[] stored(ByteString key) {
    if (key.isEmpty() || key.size() > StoredKey.KEY_BYTES_MAX + 1) {
      throw new HalcyonException(new Failure.Invalid("a watch needs a stored key or prefix"));
    }
    return key.toByteArray();
  }

  private record StreamSink(OpenStreams.Outgoing<WatchResponse> stream) implements WatchSink {
    @Override
    public boolean ready() {
      return stream.ready();
    }

    @Override
    public void whenReady(Runnable then) {
      stream.whenReady(then);
    }

    @Override
    public void send(WatchResponse message) {
      stream.send(message);
    }

    @Override
    public void fail(Failure failure) {
      stream.fail(failure);
    }
  }

  @Override
  public void fetchCheckpoint(
      FetchCheckpointRequest request, StreamObserver<CheckpointChunk> responses) {
    CheckpointSender.serve(
        (ServerCallStreamObserver<CheckpointChunk>) responses,
        request.getHeldList(),
        new CheckpointSender.Source() {
          private @Nullable ShardStore store;

          @Override
          public void unreadable(ReadErrors.UnreadableFileException error) {
            Objects.requireNonNull(store).fail(error);
          }

          @Override
          public Path directory() throws IOException {
            return host.checkpointDirectory(host.replica(request.getShard()).shard());
          }

          @Override
          public Checkpoint checkpoint(Path directory) {
            store = host.replica(request.getShard()).store();
            Checkpoint checkpoint = store.checkpoint(directory);
            if (checkpoint.index() < request.getMinIndex()) {
              throw new HalcyonException(
                  new Failure.Unavailable(
                      "this replica has applied only up to entry " + checkpoint.index()));
            }
            return checkpoint;
          }
        });
  }

  @Override
  public void replaceReplica(
      ReplaceReplicaRequest request, StreamObserver<ReplaceReplicaResponse> responses) {
    UnaryResponses.respond(
        responses,
        () -> {
          if (request.getNode() <= 0) {
            throw new HalcyonException(new Failure.Invalid("name the node to be replaced"));
          }
          NodeId node = new NodeId(request.getNode());
          if (request.getStep() == ReplaceReplicaRequest.Step.OPEN) {
            host.prepare(request.getShard(), node);
          } else {
            MemberReplacement.step(host.replica(request.getShard()), node, request.getStep());
          }
          return ReplaceReplicaResponse.getDefaultInstance();
        });
  }

  @Override
  public void moveTokens(MoveTokensRequest request, StreamObserver<MoveTokensResponse> responses) {
    UnaryResponses.respond(responses, () -> host.moveTokens(request));
  }

  @Override
  public void hashReplica(
      HashReplicaRequest request, StreamObserver<HashReplicaResponse> responses) {
    UnaryResponses.respond(responses, () -> host.hashReplica(request));
  }
}
