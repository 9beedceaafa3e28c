package io.halcyon.sql.engine.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineConfig;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The database `shop` of the plain role `ann`, with a session of hers and one of a superuser.
final class LimitedTenant {
  final InMemoryStorage storage = new InMemoryStorage();
  final DistributedSqlEngine engine = newEngine();
  final SessionRunner admin;
  final SessionRunner ann;

  LimitedTenant() {
    SessionRunner first = connect("test", "halcyon");
    first.run("CREATE USER ann");
    first.run("CREATE DATABASE shop OWNER ann");
    admin = connect("test", "shop");
    ann = connect("ann", "shop");
  }

  DistributedSqlEngine newEngine() {
    return new DistributedSqlEngine(storage, EngineConfig.DEFAULT, SystemClock.INSTANCE);
  }

  SessionRunner connect(String user, String database) {
    return SessionRunner.connect(storage, engine, user, database, Map.of());
  }

  List<String> limits() {
    return admin.run("SELECT name, parameter, setting FROM halcyon_limits ORDER BY 1, 2");
  }

  /// Asserts that a text fails, and returns the error's message.
  static String refused(SessionRunner session, String sqlState, String sql) {
    var error = session.ask(sql).error();
    assertThat(error).as(sql).isNotNull();
    assertThat(Objects.requireNonNull(error).sqlState())
        .as("%s: %s", sql, error)
        .isEqualTo(sqlState);
    return error.message();
  }
}
