package io.halcyon.router.activity;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.rpc.room.Room;
import io.halcyon.rpc.trace.Tracing;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.Timeouts;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The sessions of SQL at this router, over whichever protocol. Thread-safe.
public final class OpenSessions {
  final PhysicalClock clock;
  final Timeouts timeouts;
  final Room room;
  final StatementLog statements;
  final Tracing tracing;
  final Supplier<String> router;
  private final Map<Integer, OpenSession> open = new ConcurrentHashMap<>();

  /// @param router tells `host:port` of this one
  public OpenSessions(
      PhysicalClock clock,
      Timeouts timeouts,
      Room room,
      StatementLog statements,
      Tracing tracing,
      Supplier<String> router) {
    this.room = room;
    this.tracing = tracing;
    this.clock = clock;
    this.timeouts = timeouts;
    this.statements = statements;
    this.router = router;
  }

  /// The calling thread serves a session, until the result is closed, which closes that too.
  ///
  /// @param client the host that it comes from
  public OpenSession open(SqlSession session, String client, OpenSession.Control control) {
    OpenSession opened = new OpenSession(this, session, client, control);
    open.put(session.identity().processId(), opened);
    return opened;
  }

  /// Returns the room for large messages.
  public Room room() {
    return room;
  }

  void closed(int processId) {
    open.remove(processId);
  }

  public Optional<OpenSession> find(int processId) {
    return Optional.ofNullable(open.get(processId));
  }

  public Stream<OpenSession> all() {
    return open.values().stream();
  }
}
