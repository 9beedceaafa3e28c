package io.halcyon.node.rpc;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.placement.CheckpointThrottle;
import io.halcyon.proto.internal.v1.CheckpointChunk;
import io.halcyon.proto.internal.v1.FetchCheckpointRequest;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaCopy;
import io.halcyon.raftstorage.log.CheckpointSource;
import io.halcyon.raftstorage.log.StoreDirectory;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;

/// Fetches checkpoints from other nodes by gRPC. Every file's checksum is verified and everything
/// is forced to disk before it returns. Thread-safe.
public final class GrpcCheckpoints implements CheckpointSource {
  /// How often a waiting fetch is reclassified: its shard may have lost a replica, which makes the
  /// fetch urgent.
  private static final Duration PERMIT_TIMEOUT = Duration.ofSeconds(1);

  /// Syncing a whole file at once would delay the logs on the same disk.
  private static final int UNFORCED_BYTES_MAX = 1 << 20;

  private final GrpcPeers peers;
  private final ClusterView view;
  private final CheckpointThrottle throttle;
  private final PhysicalClock clock;
  private final Map<ShardId, ReplicaCopy> copies = new ConcurrentHashMap<>();

  public GrpcCheckpoints(
      GrpcPeers peers, ClusterView view, CheckpointThrottle throttle, PhysicalClock clock) {
    this.clock = clock;
    this.peers = peers;
    this.view = view;
    this.throttle = throttle;
  }

  @Override
  public void fetch(ShardId shard, NodeId from, long minIndex, Path into) throws IOException {
    copies.put(shard, ReplicaCopy.getDefaultInstance());
    // The sender retains the checkpoint's files until the call ends.
    try (var _ = acquirePermit(shard);
        Context.CancellableContext call = Context.ROOT.withCancellation()) {
      Context before = call.attach();
      try {
        fetchNow(shard, from, minIndex, into);
      } finally {
        call.detach(before);
      }
    } finally {
      copies.remove(shard);
    }
  }

  /// Returns the progress of a shard's fetch, if there is one.
  public Optional<ReplicaCopy> progress(ShardId shard) {
    return Optional.ofNullable(copies.get(shard));
  }

  private CheckpointThrottle.Permit acquirePermit(ShardId shard) throws InterruptedIOException {
    try {
      Optional<CheckpointThrottle.Permit> permit;
      do {
        permit = throttle.acquire(view.current(), shard, PERMIT_TIMEOUT);
      } while (permit.isEmpty());
      return permit.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while other replicas were fetched");
    }
  }

  private void fetchNow(ShardId shard, NodeId from, long minIndex, Path into) throws IOException {
    String address =
        view.node(from)
            .map(NodeRecord::getRpcAddress)
            .orElseThrow(() -> new IOException("the address of node " + from + " is unknown"));
    copies.put(shard, ReplicaCopy.newBuilder().setElapsedMillis(0).build());
    try {
      Iterator<CheckpointChunk> chunks =
          peers.fetchCheckpoint(
              address,
              FetchCheckpointRequest.newBuilder()
                  .setShard(shard.value())
                  .setMinIndex(minIndex)
                  .addAllHeld(SstFingerprints.ofDirectory(into))
                  .build());
      receive(shard, chunks, into.toAbsolutePath().normalize());
    } catch (StatusRuntimeException e) {
      throw new IOException("fetching a checkpoint from node " + from + " failed: " + e, e);
    }
  }

  private void receive(ShardId shard, Iterator<CheckpointChunk> chunks, Path into)
      throws IOException {
    CheckpointChunk first = next(chunks);
    keepOnly(Set.copyOf(first.getKeptList()), into);
    long began = clock.monotonicNanos();
    IntConsumer arrived = bytes -> arrived(shard, bytes, first.getBytes(), began);
    for (CheckpointChunk chunk = first; !chunk.getLast(); chunk = next(chunks)) {
      receiveFile(chunk, chunks, into, arrived);
    }
    DurableFiles.force(into);
  }

  private static CheckpointChunk next(Iterator<CheckpointChunk> chunks) throws IOException {
    if (!chunks.hasNext()) {
      throw new IOException("the checkpoint ended early");
    }
    return chunks.next();
  }

  private static void keepOnly(Set<String> kept, Path directory) throws IOException {
    try (var files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        if (!kept.contains(file.getFileName().toString())) {
          StoreDirectory.deleteTree(file);
        }
      }
    }
  }

  private void arrived(ShardId shard, int bytes, long ofBytes, long beganNanos) {
    // The stream's flow control propagates the pause to the sender.
    LockSupport.parkNanos(throttle.delayFor(view.current(), shard, bytes).toNanos());
    long elapsed = Duration.ofNanos(clock.monotonicNanos() - beganNanos).toMillis();
    copies.computeIfPresent(
        shard,
        (_, copy) ->
            ReplicaCopy.newBuilder()
                .setBytes(ofBytes)
                .setBytesCopied(copy.getBytesCopied() + bytes)
                .setElapsedMillis(elapsed)
                .build());
  }

  private static void receiveFile(
      CheckpointChunk first, Iterator<CheckpointChunk> chunks, Path into, IntConsumer arrived)
      throws IOException {
    Path file = into.resolve(first.getFile()).normalize();
    if (!file.startsWith(into) || file.equals(into)) {
      throw new IOException("the checkpoint names a file outside its directory");
    }
    Files.createDirectories(file.getParent());
    CRC32C crc = new CRC32C();
    CheckpointChunk chunk = first;
    long forced = 0;
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      while (true) {
        ByteString data = chunk.getData();
        crc.update(data.asReadOnlyByteBuffer());
        for (ByteBuffer rest = data.asReadOnlyByteBuffer(); rest.hasRemaining(); ) {
          channel.write(rest);
        }
        if (chunk.hasCrc32C() || channel.position() - forced >= UNFORCED_BYTES_MAX) {
          channel.force(false);
          forced = channel.position();
        }
        arrived.accept(data.size());
        if (chunk.hasCrc32C()) {
          break;
        }
        chunk = next(chunks);
        if (!chunk.getFile().equals(first.getFile())) {
          throw new IOException("file " + first.getFile() + " of the checkpoint is cut off");
        }
      }
    }
    if ((int) crc.getValue() != chunk.getCrc32C()) {
      Files.delete(file);
      throw new IOException("file " + first.getFile() + " of the checkpoint is damaged");
    }
  }
}
