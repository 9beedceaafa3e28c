package io.halcyon.integration.faults;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.InternalChannelz;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.halcyon.rpc.HostPort;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/// Makes the calls that ask for it throw once, in a server of this JVM. Thread-safe.
final class InjectedBugs implements ServerInterceptor {
  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("injected-bug", Metadata.ASCII_STRING_MARSHALLER);

  /// Where and what a call throws.
  enum Bug {
    EXCEPTION_AT_START,
    ERROR_AT_REQUEST,
    /// On whichever thread, or in whichever callback, the handler responds.
    EXCEPTION_AT_RESPONSE,
    ERROR_AT_RESPONSE;

    /// @param message of what is thrown
    Metadata headers(String message) {
      Metadata headers = new Metadata();
      headers.put(HEADER, name() + " " + message);
      return headers;
    }
  }

  /// Becomes the innermost interceptor of a running server, and returns that server.
  static Server install(String address) throws ReflectiveOperationException {
    int port = HostPort.parse(address).port();
    Server server =
        InternalChannelz.instance().getServers(0, 10_000).servers.stream()
            .map(Server.class::cast)
            .filter(each -> listensOn(each, port))
            .findAny()
            .orElseThrow();
    Field field = server.getClass().getDeclaredField("interceptors");
    field.setAccessible(true);
    field.set(
        server,
        Stream.concat(
                Stream.of(new InjectedBugs()),
                Arrays.stream((ServerInterceptor[]) field.get(server)))
            .toArray(ServerInterceptor[]::new));
    return server;
  }

  private static boolean listensOn(Server server, int port) {
    try {
      return server.getPort() == port;
    } catch (IllegalStateException notRunning) {
      return false;
    }
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String asked = headers.get(HEADER);
    if (asked == null) {
      return next.startCall(call, headers);
    }
    String[] parts = asked.split(" ", 2);
    return switch (Bug.valueOf(parts[0])) {
      case EXCEPTION_AT_START -> throw new IllegalStateException(parts[1]);
      case ERROR_AT_REQUEST ->
          new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
              throw new AssertionError(parts[1]);
            }
          };
      case EXCEPTION_AT_RESPONSE ->
          next.startCall(
              failing(
                  call,
                  () -> {
                    throw new IllegalStateException(parts[1]);
                  }),
              headers);
      case ERROR_AT_RESPONSE ->
          next.startCall(
              failing(
                  call,
                  () -> {
                    throw new AssertionError(parts[1]);
                  }),
              headers);
    };
  }

  private static <Q, A> ServerCall<Q, A> failing(ServerCall<Q, A> call, Runnable bug) {
    AtomicBoolean thrown = new AtomicBoolean();
    return new SimpleForwardingServerCall<>(call) {
      @Override
      public void sendMessage(A message) {
        throwOnce();
        super.sendMessage(message);
      }

      @Override
      public void close(Status status, Metadata trailers) {
        throwOnce();
        super.close(status, trailers);
      }

      private void throwOnce() {
        if (!thrown.getAndSet(true)) {
          bug.run();
        }
      }
    };
  }
}
