package io.halcyon.router.rpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.halcyon.proto.v1.KvGrpc;
import io.halcyon.proto.v1.LeasesGrpc;
import io.halcyon.proto.v1.LocksGrpc;
import io.halcyon.proto.v1.SqlGrpc;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.TransactionsGrpc;
import io.halcyon.proto.v1.TxnRequest;
import io.halcyon.rpc.trace.TraceHeader;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.rpc.trace.Tracing;
import java.util.Set;

/// Starts a span for each unary data call, and passes the `traceparent` of streaming calls and of
/// SQL to their services.
record TracedCalls(Tracing tracing) implements ServerInterceptor {
  private static final Context.Key<TraceSpan> SPAN = Context.keyWithDefault("span", TraceSpan.NONE);
  private static final Context.Key<String> PARENT = Context.keyWithDefault("traceparent", "");
  private static final Set<String> SERVICES =
      Set.of(
          KvGrpc.SERVICE_NAME,
          TransactionsGrpc.SERVICE_NAME,
          LeasesGrpc.SERVICE_NAME,
          LocksGrpc.SERVICE_NAME,
          SqlGrpc.SERVICE_NAME);

  /// Returns the span of the unary call that is being served.
  static TraceSpan span() {
    return SPAN.get();
  }

  /// Returns the `traceparent` of the SQL call that is being served; empty if it has none.
  static String parent() {
    return PARENT.get();
  }

  /// Returns a request with its stream's parent, unless it has its own.
  static SqlRequest withParent(SqlRequest request) {
    return PARENT.get().isEmpty() || !request.getTraceparent().isEmpty()
        ? request
        : request.toBuilder().setTraceparent(PARENT.get()).build();
  }

  static TxnRequest withParent(TxnRequest request) {
    return !request.hasBegin()
            || PARENT.get().isEmpty()
            || !request.getBegin().getTraceparent().isEmpty()
        ? request
        : request.toBuilder()
            .setBegin(request.getBegin().toBuilder().setTraceparent(PARENT.get()))
            .build();
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    MethodDescriptor<Q, A> method = call.getMethodDescriptor();
    if (!tracing.enabled() || !SERVICES.contains(method.getServiceName())) {
      return next.startCall(call, headers);
    }
    String parent = TraceHeader.of(headers);
    if (method.getType() != MethodDescriptor.MethodType.UNARY
        || SqlGrpc.SERVICE_NAME.equals(method.getServiceName())) {
      return Contexts.interceptCall(
          Context.current().withValue(PARENT, parent), call, headers, next);
    }
    TraceSpan span = tracing.request(method.getFullMethodName(), parent);
    // gRPC cancels the context however the call ends.
    Context.current().addListener(_ -> span.end(), Runnable::run);
    ServerCall<Q, A> watched =
        new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
          @Override
          public void close(Status status, Metadata trailers) {
            if (!status.isOk()) {
              span.fail(status.getCode().name());
            }
            super.close(status, trailers);
          }
        };
    return Contexts.interceptCall(Context.current().withValue(SPAN, span), watched, headers, next);
  }
}
