package io.halcyon.rpc;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Makes the caller's address available to a service, for diagnostics. Stateless.
public final class ClientAddress implements ServerInterceptor {
  private static final Context.Key<Attributes> KEY =
      Context.keyWithDefault("client-address", Attributes.EMPTY);

  /// Returns `host:port` of the client whose call is being served; empty if it is not known.
  public static String current() {
    return text(KEY.get().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
  }

  /// Returns the client's end of the current call's connection; null unless that is over TCP.
  public static @Nullable InetSocketAddress remote() {
    return KEY.get().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress end
        ? end
        : null;
  }

  /// Like {@link #remote}, for the server's end.
  public static @Nullable InetSocketAddress local() {
    return KEY.get().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR) instanceof InetSocketAddress end
        ? end
        : null;
  }

  /// Returns the address of the machine that a call comes from; empty if it is not known.
  public static String host(ServerCall<?, ?> call) {
    return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
            instanceof InetSocketAddress address
        ? address.getHostString()
        : "";
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    Context context = Context.current().withValue(KEY, call.getAttributes());
    return Contexts.interceptCall(context, call, headers, next);
  }

  private static String text(@Nullable SocketAddress remote) {
    return remote instanceof InetSocketAddress address
        ? new HostPort(address.getHostString(), address.getPort()).toString()
        : Objects.toString(remote, "");
  }
}
