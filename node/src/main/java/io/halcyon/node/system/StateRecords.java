package io.halcyon.node.system;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.internal.v1.ClusterDelta;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.rpc.state.ClusterDeltas;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Supplier;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/// The cluster state as the system shard stores it (docs/adr/0004). Immutable.
///
/// | record | content |
/// |---|---|
/// | head | a zero byte, then the `ClusterDelta` from the snapshot; before a migration possibly a `ClusterState` |
/// | snapshot | the `ClusterDelta` from the empty state, compressed with zlib |
///
/// Every change writes the head. A change that writes the snapshot does so in the same log entry.
///
/// @param snapshot the state in the snapshot record; empty if there is none
public record StateRecords(ClusterState state, ClusterState snapshot) {
  public static final ByteString HEAD = key("cluster");
  public static final ByteString SNAPSHOT = key("cluster-snapshot");

  public static final StateRecords NONE =
      new StateRecords(ClusterState.getDefaultInstance(), ClusterState.getDefaultInstance());

  /// At 5,000 shards, heads and snapshots then cost about the same over time.
  private static final int DELTA_BYTES_MAX = 4 << 10;

  /// No protobuf message begins with this byte.
  private static final ByteString DELTA_MARK = ByteString.copyFrom(new byte[1]);

  private static ByteString key(String name) {
    return ByteString.copyFrom(StoredKey.system(name.getBytes(StandardCharsets.UTF_8)));
  }

  /// Returns the values, by stored key, that replace this state with `next` if written atomically.
  public Map<ByteString, ByteString> writes(ClusterState next) {
    if (snapshot.getVersion() != 0) {
      ClusterDelta delta = verifiedDelta(snapshot, next);
      if (delta.getSerializedSize() <= DELTA_BYTES_MAX) {
        return Map.of(HEAD, head(delta));
      }
    }
    return Map.of(
        HEAD,
        head(ClusterDeltas.between(next, next)),
        SNAPSHOT,
        compress(verifiedDelta(NONE.state, next)));
  }

  private static ByteString head(ClusterDelta delta) {
    return DELTA_MARK.concat(delta.toByteString());
  }

  /// Returns a delta after checking its round trip. A state with duplicate ids or a malformed ring
  /// would be read back differently.
  private static ClusterDelta verifiedDelta(ClusterState base, ClusterState next) {
    ClusterDelta delta = ClusterDeltas.between(base, next);
    if (!ClusterDeltas.apply(base, delta).equals(next)) {
      throw new InvariantViolation(
          "version " + next.getVersion() + " of the cluster state does not survive encoding");
    }
    return delta;
  }

  /// Decodes a head record.
  ///
  /// @param snapshots values of the snapshot record, the newest first; not called if the head
  ///   refers to this object's snapshot
  public StateRecords read(ByteString head, Supplier<? extends Iterable<ByteString>> snapshots) {
    try {
      if (!head.startsWith(DELTA_MARK)) {
        return new StateRecords(ClusterState.parseFrom(head), NONE.snapshot);
      }
      ClusterDelta delta = ClusterDelta.parseFrom(head.substring(DELTA_MARK.size()));
      long version = delta.getBaseVersion();
      ClusterState base =
          version == snapshot.getVersion() ? snapshot : find(version, snapshots.get());
      return new StateRecords(ClusterDeltas.apply(base, delta), base);
    } catch (IOException | IllegalArgumentException e) {
      throw new InvariantViolation("the cluster record is unreadable: " + e);
    }
  }

  private static ClusterState find(long version, Iterable<ByteString> snapshots)
      throws IOException {
    for (ByteString value : snapshots) {
      try (var in = new InflaterInputStream(value.newInput())) {
        ClusterState state = ClusterDeltas.apply(NONE.state, ClusterDelta.parseFrom(in));
        if (state.getVersion() == version) {
          return state;
        }
      }
    }
    throw new IOException("the snapshot of version " + version + " is missing");
  }

  private static ByteString compress(ClusterDelta whole) {
    ByteString.Output bytes = ByteString.newOutput();
    try (var out = new DeflaterOutputStream(bytes)) {
      whole.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteString();
  }
}
