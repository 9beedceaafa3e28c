package io.halcyon.rpc;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.halcyon.rpc.tls.Tls;
import java.util.Objects;
import java.util.concurrent.Executor;

/// Sends the current login with each call of a channel. Thread-safe.
final class LoginCredentials extends CallCredentials implements ClientInterceptor {
  private final Tls tls;

  LoginCredentials(Tls tls) {
    this.tls = tls;
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return next.newCall(method, options.withCallCredentials(this));
  }

  @Override
  public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier applier) {
    Metadata headers;
    try {
      headers = GrpcSecurity.headers(Objects.requireNonNull(tls.login(), "it returned null"));
    } catch (RuntimeException e) {
      applier.fail(
          Status.UNAUTHENTICATED.withDescription("the login's supplier failed").withCause(e));
      return;
    }
    applier.apply(headers);
  }
}
