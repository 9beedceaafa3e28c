package io.halcyon.rpc;

import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Asks a server's gRPC health service whether it serves. Stateless.
public final class HealthProbe {
  /// The Java client does not ship the service's generated classes. These messages have the same
  /// encoding.
  private static final MethodDescriptor<Empty, Int32Value> CHECK =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(Empty.getDefaultInstance()),
              ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("grpc.health.v1.Health/Check")
          .build();

  private static final int SERVING_STATUS = 1;

  /// The result of a probe.
  public enum Health {
    SERVING,
    NOT_SERVING,
    /// No answer came in time.
    SILENT,
    /// The connection failed. A server that shuts down may still be finishing its earlier calls.
    UNREACHABLE
  }

  private HealthProbe() {}

  /// Returns at once. The future never fails.
  public static CompletableFuture<Health> check(Channel channel, Duration timeout) {
    CompletableFuture<Health> health = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        channel.newCall(
            CHECK, CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)),
        Empty.getDefaultInstance(),
        new StreamObserver<>() {
          @Override
          public void onNext(Int32Value status) {
            health.complete(
                status.getValue() == SERVING_STATUS ? Health.SERVING : Health.NOT_SERVING);
          }

          @Override
          public void onError(Throwable thrown) {
            health.complete(
                switch (Status.fromThrowable(thrown).getCode()) {
                  case DEADLINE_EXCEEDED -> Health.SILENT;
                  // A proxy that keeps the health service to itself has answered.
                  case UNIMPLEMENTED, PERMISSION_DENIED, UNAUTHENTICATED -> Health.SERVING;
                  default -> Health.UNREACHABLE;
                });
          }

          @Override
          public void onCompleted() {
            health.complete(Health.UNREACHABLE);
          }
        });
    return health;
  }
}
