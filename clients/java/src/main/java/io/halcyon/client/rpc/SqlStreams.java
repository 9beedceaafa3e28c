package io.halcyon.client.rpc;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.halcyon.proto.v1.SqlErrorDetail;
import io.halcyon.proto.v1.SqlGrpc;
import org.jspecify.annotations.Nullable;

/// Opens SQL sessions. Thread-safe.
public final class SqlStreams {
  private static final Metadata.Key<SqlErrorDetail> ERROR =
      Metadata.Key.of(
          "halcyon-sql-error-bin",
          ProtoUtils.metadataMarshaller(SqlErrorDetail.getDefaultInstance()));

  private final RouterChannels channels;

  public SqlStreams(RouterChannels channels) {
    this.channels = channels;
  }

  /// Returns the SQL error with which a unary call has failed; null for any other failure.
  public static @Nullable SqlErrorDetail errorOf(Throwable thrown) {
    Metadata trailers = Status.trailersFromThrowable(thrown);
    return trailers == null ? null : trailers.get(ERROR);
  }

  public String address(int router) {
    return channels.address(router);
  }

  /// Opens a stream to a router; returns at once.
  public SqlStream open(int router) {
    int generation = channels.generation(router);
    SqlStream stream = new SqlStream(() -> channels.generation(router) != generation);
    ManagedChannel channel = channels.channel(router);
    channel.resetConnectBackoff(); // the caller applies its own backoff
    SqlGrpc.newStub(channel).session(stream.observer());
    return stream;
  }
}
