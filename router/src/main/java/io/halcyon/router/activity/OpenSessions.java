package io.halcyon.router.activity;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.trace.Tracing;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.statement.CpuYield;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The registry of this router's SQL sessions, for all protocols. Thread-safe.
public final class OpenSessions {
  final PhysicalClock clock;
  final Timeouts timeouts;
  final MessageMemoryPool pool;
  final StatementLog statements;
  final Tracing tracing;
  final Supplier<String> router;
  private final IntConsumer onClosed;
  private final Map<Integer, OpenSession> open = new ConcurrentHashMap<>();
  private volatile @Nullable CpuQueue cpu;

  /// @param router supplies this router's `host:port`
  /// @param onClosed called on a session's thread with its process id, before it is unlisted
  public OpenSessions(
      PhysicalClock clock,
      Timeouts timeouts,
      MessageMemoryPool pool,
      StatementLog statements,
      Tracing tracing,
      Supplier<String> router,
      IntConsumer onClosed) {
    this.onClosed = onClosed;
    this.pool = pool;
    this.tracing = tracing;
    this.clock = clock;
    this.timeouts = timeouts;
    this.statements = statements;
    this.router = router;
  }

  /// Makes the long statements of later sessions take turns.
  public void shareCpu(CpuQueue queue) {
    cpu = queue;
  }

  /// Registers a session that the calling thread serves. Closing the result also closes the
  /// session.
  ///
  /// @param client the client's host
  public OpenSession open(SqlSession session, String client, OpenSession.Control control) {
    OpenSession opened = new OpenSession(this, session, client, control);
    CpuQueue queue = cpu;
    CpuYield.use(queue == null ? null : queue.of(session.identity().tenant()));
    open.put(session.identity().processId(), opened);
    return opened;
  }

  /// Returns the memory pool for large messages.
  public MessageMemoryPool pool() {
    return pool;
  }

  void closed(int processId) {
    CpuYield.use(null);
    try {
      onClosed.accept(processId);
    } finally {
      open.remove(processId);
    }
  }

  public Optional<OpenSession> find(int processId) {
    return Optional.ofNullable(open.get(processId));
  }

  public Stream<OpenSession> all() {
    return open.values().stream();
  }
}
