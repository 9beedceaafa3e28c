package io.halcyon.router.sql;

import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.router.access.Caller;
import io.halcyon.sql.auth.login.SessionStartup;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.context.ClientConnection;
import io.halcyon.sql.session.SqlSession;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The session in which unary calls run, one at a time, with its cached statements and plans. Owned
/// by the thread of its current call.
final class CallSession {
  private static final int KINDS_MAX = 128;
  private static final int TEXT_MAX = 4 << 10;

  /// All that a session's initial state depends on, apart from the catalog.
  record Key(
      Caller caller,
      @Nullable InetSocketAddress client,
      @Nullable InetSocketAddress server,
      String database,
      Map<String, String> settings) {}

  private final Key key;
  private final long catalogVersion;
  private final long role;
  private final SqlSession session;
  private final RequestExecutor executor;
  private final Map<String, StatementKind> kinds = new LinkedHashMap<>(16, 0.75f, true);

  /// @throws SqlError if a setting is invalid
  CallSession(SqlServices services, Key key, SessionStartup startup, int sessionsMax) {
    this.key = key;
    this.catalogVersion = startup.catalog().version();
    String user = key.caller().name();
    RoleDescriptor stored = startup.catalog().role(user);
    this.role = RequestFingerprint.role((stored == null ? 0 : stored.id()) + "/" + user);
    this.session =
        services.unlisted(
            startup,
            key.caller(),
            new ClientConnection(key.client(), key.server()),
            key.settings(),
            services.processIds().getAsInt());
    this.executor = new RequestExecutor(services, session);
    session.settings().connectionsMax(sessionsMax);
  }

  Key key() {
    return key;
  }

  /// Returns the version of the catalog against which the session was admitted.
  long catalogVersion() {
    return catalogVersion;
  }

  /// Returns the caller's part of a request's fingerprint. A later role of that name has another.
  long role() {
    return role;
  }

  SqlSession session() {
    return session;
  }

  RequestExecutor executor() {
    return executor;
  }

  /// Returns the remembered kind of a text; null if it must be parsed.
  @Nullable StatementKind knownKind(String sql) {
    return kinds.get(sql);
  }

  void rememberKind(String sql, StatementKind kind) {
    if (sql.length() <= TEXT_MAX && kinds.put(sql, kind) == null && kinds.size() > KINDS_MAX) {
      kinds.remove(kinds.keySet().iterator().next());
    }
  }
}
