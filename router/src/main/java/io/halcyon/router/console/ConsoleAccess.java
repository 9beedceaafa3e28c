package io.halcyon.router.console;

import com.google.protobuf.Message;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.Caller;
import io.halcyon.router.access.RequestCategory;
import io.halcyon.router.audit.Actor;
import io.halcyon.router.audit.AuditedObjects;
import io.halcyon.router.audit.LoginMethod;
import io.halcyon.router.audit.Outcomes;
import io.halcyon.router.audit.Protocol;
import io.halcyon.rpc.http.HttpEndpoints;
import io.halcyon.rpc.http.HttpPage;
import io.halcyon.rpc.tls.Login;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Admits superusers to the console by password, and audits their logins and actions. Thread-safe.
public final class ConsoleAccess implements HttpEndpoints.Gate {
  /// A browser sends its password with every request, so a login is recorded only this often.
  private static final Duration LOGIN_INTERVAL = Duration.ofMinutes(10);

  private static final int LOGINS_MAX = 1_000;

  private final Access access;
  private final PhysicalClock clock;
  private final Map<Caller, Long> recordedAtNanos = new ConcurrentHashMap<>();

  public ConsoleAccess(Access access, PhysicalClock clock) {
    this.access = access;
    this.clock = clock;
  }

  @Override
  public Optional<HttpPage> refusal(@Nullable Login login, String from) {
    if (login == null) {
      return Optional.of(HttpPage.text(401, "log in as a superuser\n"));
    }
    boolean authenticated = false;
    try {
      Caller caller = access.admit(login, from);
      authenticated = true;
      access.require(caller, RequestCategory.ADMINISTRATION);
      recordLogin(caller);
      return Optional.empty();
    } catch (SqlError refused) {
      Actor actor = actor(login.user(), authenticated, from);
      access.trail().loginRefused(actor, LoginMethod.PASSWORD, refused);
      // Also 401 for missing privileges: only then does a browser prompt for another user name.
      return Optional.of(HttpPage.text(401, refused.getMessage() + "\n"));
    } catch (HalcyonException e) {
      return Optional.of(failed(e.failure()));
    }
  }

  private void recordLogin(Caller caller) {
    long now = clock.monotonicNanos();
    if (recordedAtNanos.size() >= LOGINS_MAX) {
      recordedAtNanos.clear();
    }
    recordedAtNanos.computeIfPresent(
        caller, (_, at) -> now - at < LOGIN_INTERVAL.toNanos() ? at : null);
    if (recordedAtNanos.putIfAbsent(caller, now) == null) {
      access.trail().login(actor(caller.name(), true, caller.from()), LoginMethod.PASSWORD, true);
    }
  }

  /// Runs the action of a client that was admitted, between its attempt and its outcome.
  ///
  /// @param action the name of the gRPC call that does the same
  HttpPage run(HttpEndpoints.Client client, String action, Message request, Runnable work) {
    Login login = access.isOpen() ? null : client.login();
    Actor actor = actor(login == null ? "" : login.user(), login != null, client.from());
    AuditEvent event =
        AuditEvent.of(AuditClass.ADMIN, action, "").with("change", AuditedObjects.text(request));
    try {
      Outcomes.run(access.trail().attempt(actor, event), work);
      return HttpPage.text(200, "done\n");
    } catch (SqlError notWritten) {
      return HttpPage.text(503, notWritten.message() + "\n");
    } catch (HalcyonException e) {
      return failed(e.failure());
    }
  }

  private static Actor actor(String user, boolean authenticated, String from) {
    return new Actor(user, authenticated, from, Protocol.CONSOLE, "", "");
  }

  private static HttpPage failed(Failure failure) {
    return HttpPage.text(failure instanceof Failure.Invalid ? 409 : 503, failure.message() + "\n");
  }
}
