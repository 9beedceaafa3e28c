package io.halcyon.sql.engine.catalog;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineConfig;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.time.Duration;

/// An engine with catalog leases that serves the first database, and a session of another engine in
/// the database `busy`, which has another class.
public final class LeasingRouter implements AutoCloseable {
  /// Database time stands still in memory, so this only sets the pace of the renewals.
  private static final Duration LEASE = Duration.ofMillis(600);

  public final InMemoryStorage storage = new InMemoryStorage();
  public final DistributedSqlEngine engine;
  public final SessionRunner session;
  public final SessionRunner busy;

  public LeasingRouter() {
    new SessionRunner(storage).run("create database busy");
    EngineConfig plain = EngineConfig.DEFAULT;
    var config =
        new EngineConfig(
            plain.statementBytesMax(),
            plain.memoryBytesMax(),
            plain.spillDirectory(),
            plain.spillBytesMax(),
            LEASE,
            plain.jobLease(),
            plain.spread(),
            plain.subscriber());
    engine = new DistributedSqlEngine(storage, config, SystemClock.INSTANCE);
    session = new SessionRunner(storage, engine, "test");
    busy = SessionRunner.inDatabase(storage, "busy");
  }

  /// Runs DDL in `busy`, and leaves the engine a lease of the catalog before it.
  public void fallBehind(String ddl) {
    awaitLeaseOf(engine.catalog().version());
    long before = engine.catalog().version();
    busy.run(ddl);
    awaitLeaseOf(before);
  }

  private void awaitLeaseOf(long version) {
    Eventually.holds(
        "a lease",
        () -> {
          session.run("select 1");
          return engine.isLeased(version);
        });
  }

  @Override
  public void close() {
    engine.releaseCatalogLease();
  }
}
