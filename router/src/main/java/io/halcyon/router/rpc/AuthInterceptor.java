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
import io.halcyon.router.audit.Actor;
import io.halcyon.router.audit.LoginMethod;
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
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Authenticates, authorizes and audits gRPC calls by their {@link CallPolicies}. Looking up a role
/// may block, so the check runs on its own thread, and the call then starts on its event loop.
/// Thread-safe.
final class AuthInterceptor implements ServerInterceptor {
  private static final Context.Key<Caller> CALLER =
      Context.keyWithDefault("caller", Caller.ANONYMOUS);
  private static final Context.Key<Actor> ACTOR = Context.key("actor");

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

  /// Returns the actor of the current call, which its service records.
  static Actor actor() {
    return Objects.requireNonNull(ACTOR.get());
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    CallPolicy policy = CallPolicies.of(call.getMethodDescriptor().getFullMethodName());
    if (policy == null) {
      if (CallPolicies.isPublic(call.getMethodDescriptor().getServiceName())) {
        return next.startCall(call, headers);
      }
      throw new IllegalStateException("the call has no policy");
    }
    if (access.isOpen()) {
      ConnectionAudit connection = ConnectionAudit.of(call);
      if (connection.isFirstTrustedCall()) {
        access.trail().login(connection.actor(unverified(call, "")), LoginMethod.TRUST, true);
      }
      return policy.recording() == CallPolicy.Recording.NONE
          ? next.startCall(call, headers)
          : audited(policy, unverified(call, ""), next).startCall(call, headers);
    }
    BufferingListener<Q> waiting = new BufferingListener<>();
    Executor loop = loops.here();
    Context outer = Context.current();
    CallGuard.startThread(
        "halcyon-login",
        () -> {
          Runnable then;
          try {
            Caller caller = logIn(call, headers);
            authorize(call, caller, policy);
            Context context = outer.withValue(CALLER, caller);
            ServerCallHandler<Q, A> handler = audited(policy, caller, next);
            then = () -> waiting.begin(Contexts.interceptCall(context, call, headers, handler));
          } catch (SqlError refused) {
            Status status =
                (switch (refused.sqlState()) {
                      case SqlState.INSUFFICIENT_PRIVILEGE -> Status.PERMISSION_DENIED;
                      case SqlState.IO_ERROR -> Status.UNAVAILABLE;
                      default -> Status.UNAUTHENTICATED;
                    })
                    .withDescription(refused.getMessage());
            then = () -> call.close(status, new Metadata());
          } catch (HalcyonException e) {
            then = () -> call.close(Failures.status(e.failure()), Failures.trailers(e.failure()));
          }
          loop.execute(CallGuard.current().bind(then));
        });
    return waiting;
  }

  private <Q, A> ServerCallHandler<Q, A> audited(
      CallPolicy policy, Caller caller, ServerCallHandler<Q, A> next) {
    return switch (policy.recording()) {
      case NONE -> next;
      case BY_SERVICE ->
          (call, headers) ->
              Contexts.interceptCall(
                  Context.current().withValue(ACTOR, ConnectionAudit.of(call).actor(caller)),
                  call,
                  headers,
                  next);
      case EACH, START, SERIES ->
          (call, headers) ->
              new AuditedCall<>(
                      call, access.trail(), policy, ConnectionAudit.of(call).actor(caller))
                  .start(headers, next, loops.here());
    };
  }

  private static Caller unverified(ServerCall<?, ?> call, String name) {
    return new Caller(name, false, ClientAddress.host(call));
  }

  private void authorize(ServerCall<?, ?> call, Caller caller, CallPolicy policy) {
    try {
      access.require(caller, policy.category());
    } catch (SqlError refused) {
      access
          .trail()
          .refused(
              ConnectionAudit.of(call).actor(caller),
              policy.event(),
              AuditedCall.outcome(Status.Code.PERMISSION_DENIED));
      throw refused;
    }
  }

  private Caller logIn(ServerCall<?, ?> call, Metadata headers) {
    Login login = GrpcSecurity.login(headers).orElse(null);
    String name = login == null ? commonName(call) : login.user();
    LoginMethod method =
        login != null
            ? LoginMethod.PASSWORD
            : name.isEmpty() ? LoginMethod.NONE : LoginMethod.CERTIFICATE;
    ConnectionAudit connection = ConnectionAudit.of(call);
    Caller caller;
    try {
      String from = ClientAddress.host(call);
      caller = login == null ? admitCertified(name, from) : access.admit(login, from);
    } catch (SqlError refused) {
      access.trail().loginRefused(connection.actor(unverified(call, name)), method, refused);
      throw refused;
    }
    connection.login(caller, method, () -> access.isAdministrator(caller));
    return caller;
  }

  private Caller admitCertified(String name, String from) {
    if (name.isEmpty()) {
      throw new SqlError(
          SqlState.INVALID_AUTHORIZATION,
          "authentication required: present a client certificate, or a user name and "
              + "password");
    }
    return PeerRole.isMember(name) ? access.admitMember(from) : access.admit(name, from);
  }

  private static String commonName(ServerCall<?, ?> call) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    try {
      return session != null
              && session.getPeerCertificates()[0] instanceof X509Certificate certificate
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
