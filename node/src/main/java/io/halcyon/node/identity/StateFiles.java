package io.halcyon.node.identity;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.proto.internal.v1.ClusterDelta;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.rpc.state.ClusterDeltas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A node's durable copy of the cluster state: a snapshot file and a file with the delta from it.
/// Each save replaces one of them atomically. Not thread-safe.
final class StateFiles {
  private static final int FILE_BYTES_MAX = 16 << 20;

  /// Also the size up to which a state is saved in full, since a delta would cost the same.
  private static final int DELTA_BYTES_MAX = 16 << 10;

  private final Path snapshotFile;
  private final Path deltaFile;
  // The known content of the snapshot file.
  private @Nullable ClusterState snapshot;

  StateFiles(Path directory) {
    this.snapshotFile = directory.resolve("cluster-state.pb");
    this.deltaFile = directory.resolve("cluster-state.delta");
  }

  Optional<ClusterState> read() throws IOException {
    if (!StrictFiles.exists(snapshotFile)) {
      return Optional.empty();
    }
    ClusterState base = parse(snapshotFile, ClusterState.parser());
    if (!StrictFiles.exists(deltaFile)) {
      return Optional.of(base);
    }
    ClusterDelta delta = parse(deltaFile, ClusterDelta.parser());
    // A crash can leave the delta of an earlier snapshot behind.
    boolean stale = delta.getBaseVersion() > 0 && delta.getBaseVersion() < base.getVersion();
    try {
      return Optional.of(stale ? base : ClusterDeltas.apply(base, delta));
    } catch (IllegalArgumentException e) {
      throw damaged(deltaFile, e);
    }
  }

  void write(ClusterState state) throws IOException {
    // An earlier release reads the cluster version from the snapshot, in order to refuse it.
    if (snapshot != null
        && snapshot.getLevel() == state.getLevel()
        && snapshot.getSerializedSize() > DELTA_BYTES_MAX) {
      ClusterDelta delta = ClusterDeltas.between(snapshot, state);
      if (delta.getSerializedSize() <= DELTA_BYTES_MAX) {
        DurableFiles.write(deltaFile, delta.toByteArray());
        return;
      }
    }
    snapshot = null; // a failed write may have replaced the file
    DurableFiles.write(snapshotFile, state.toByteArray());
    Files.deleteIfExists(deltaFile);
    snapshot = state;
  }

  private static <M> M parse(Path file, Parser<M> parser) throws IOException {
    if (Files.size(file) > FILE_BYTES_MAX) {
      throw new IOException("cluster state file " + file + " is too large to be one");
    }
    try {
      return parser.parseFrom(Files.readAllBytes(file));
    } catch (InvalidProtocolBufferException e) {
      throw damaged(file, e);
    }
  }

  private static IOException damaged(Path file, Exception cause) {
    return new IOException(
        "cluster state file " + file + " is damaged: " + cause.getMessage(), cause);
  }
}
