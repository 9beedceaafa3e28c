package io.halcyon.router.rpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.Caller;
import io.halcyon.router.access.RequestCategory;
import io.halcyon.rpc.CallGuard;
import io.halcyon.rpc.ClientAddress;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.Failures;
import io.halcyon.rpc.GrpcSecurity;
import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.PeerRole;
import io.halcyon.sql.error.SqlError;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Authenticates and authorizes gRPC calls. Looking up a role may block, so the check runs on its
/// own thread, and the call then starts on its event loop. Thread-safe.
final class AuthInterceptor implements ServerInterceptor {
  private static final Context.Key<Caller> CALLER =
      Context.keyWithDefault("caller", Caller.ANONYMOUS);
  private static final Set<String> PUBLIC_SERVICES =
      Set.of("grpc.health.v1.Health", "grpc.reflection.v1.ServerReflection");
  private static final Set<String> ADMIN_METHODS =
      Set.of("ListTransactions", "GetTransaction", "AbortTransaction");

  private final Access access;
  private final EventLoops loops;

  AuthInterceptor(Access access, EventLoops loops) {
    this.access = access;
    this.loops = loops;
  }

  /// Returns the caller of the current call.
  static Caller caller() {
    return CALLER.get();
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String service = String.valueOf(call.getMethodDescriptor().getServiceName());
    if (access.isOpen() || PUBLIC_SERVICES.contains(service)) {
      return next.startCall(call, headers);
    }
    RequestCategory category =
        categoryOf(service, String.valueOf(call.getMethodDescriptor().getBareMethodName()));
    BufferingListener<Q> waiting = new BufferingListener<>();
    Executor loop = loops.here();
    Context outer = Context.current();
    CallGuard.startThread(
        "halcyon-login",
        () -> {
          Runnable then;
          try {
            Caller caller = authenticate(call, headers);
            access.require(caller, category);
            Context context = outer.withValue(CALLER, caller);
            then = () -> waiting.begin(Contexts.interceptCall(context, call, headers, next));
          } catch (SqlError refused) {
            Status status =
                (refused.sqlState().equals(SqlState.INSUFFICIENT_PRIVILEGE)
                        ? Status.PERMISSION_DENIED
                        : Status.UNAUTHENTICATED)
                    .withDescription(refused.getMessage());
            then = () -> call.close(status, new Metadata());
          } catch (HalcyonException e) {
            then = () -> call.close(Failures.status(e.failure()), Failures.trailers(e.failure()));
          }
          loop.execute(CallGuard.current().bind(then));
        });
    return waiting;
  }

  private static RequestCategory categoryOf(String service, String method) {
    return switch (service) {
      case "halcyon.v1.Sql", "halcyon.v1.Feeds" -> RequestCategory.SQL;
      case "halcyon.v1.Kv", "halcyon.v1.Leases", "halcyon.v1.Locks" -> RequestCategory.KEY_VALUE;
      case "halcyon.v1.Transactions" ->
          ADMIN_METHODS.contains(method)
              ? RequestCategory.ADMINISTRATION
              : RequestCategory.KEY_VALUE;
      default -> RequestCategory.ADMINISTRATION;
    };
  }

  private Caller authenticate(ServerCall<?, ?> call, Metadata headers) {
    String from = ClientAddress.host(call);
    Optional<Login> login = GrpcSecurity.login(headers);
    if (login.isPresent()) {
      return access.admit(login.get(), from);
    }
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    String name = session == null ? "" : commonName(session);
    if (name.isEmpty()) {
      throw new SqlError(
          SqlState.INVALID_AUTHORIZATION,
          "authentication required: present a client certificate, or a user name and "
              + "password");
    }
    return PeerRole.isMember(name) ? access.admitMember(from) : access.admit(name, from);
  }

  private static String commonName(SSLSession session) {
    try {
      return session.getPeerCertificates()[0] instanceof X509Certificate certificate
          ? PeerRole.commonName(certificate)
          : "";
    } catch (SSLPeerUnverifiedException none) {
      return "";
    }
  }

  /// Buffers a call's events until it is authorized. Owned by the call's event loop.
  private static final class BufferingListener<Q> extends ServerCall.Listener<Q> {
    private final List<Consumer<ServerCall.Listener<Q>>> early = new ArrayList<>();
    private ServerCall.@Nullable Listener<Q> begun;

    void begin(ServerCall.Listener<Q> listener) {
      begun = listener;
      early.forEach(each -> each.accept(listener));
      early.clear();
    }

    private void pass(Consumer<ServerCall.Listener<Q>> event) {
      if (begun == null) {
        early.add(event);
      } else {
        event.accept(begun);
      }
    }

    @Override
    public void onMessage(Q message) {
      pass(listener -> listener.onMessage(message));
    }

    @Override
    public void onHalfClose() {
      pass(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void onCancel() {
      pass(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
      pass(ServerCall.Listener::onComplete);
    }

    @Override
    public void onReady() {
      pass(ServerCall.Listener::onReady);
    }
  }
}
