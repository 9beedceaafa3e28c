package io.halcyon.sql.answer;

import io.halcyon.sql.engine.SessionRunner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/// The two servers that `tools/bench/differential.sh` compares.
///
/// | system property | |
/// |---|---|
/// | `halcyon.differential.postgres` | port of the PostgreSQL, which trusts user postgres on loopback |
/// | `halcyon.differential.router` | port of a router; left out, an engine in this process answers |
/// | `halcyon.differential.seed`, `.queries` | the first seed (1), and how many statements (10,000) |
public final class Servers implements AutoCloseable {
  private static final String PREFIX = "halcyon.differential.";

  /// Without it there is nothing to compare with.
  public static final String POSTGRES = PREFIX + "postgres";

  private final Map<Integer, PostgresSession> open = new HashMap<>();

  public static long firstSeed() {
    return Long.getLong(PREFIX + "seed", 1);
  }

  public static int queries() {
    return Integer.getInteger(PREFIX + "queries", 10_000);
  }

  public Function<String, Answer> postgres() throws IOException {
    return at(Integer.getInteger(POSTGRES));
  }

  /// Without a router each call makes a new engine.
  public Function<String, Answer> halcyon() throws IOException {
    Integer port = Integer.getInteger(PREFIX + "router");
    return SuitePlacement.MIXED.in(port == null ? new SessionRunner()::ask : at(port));
  }

  private Function<String, Answer> at(int port) throws IOException {
    if (!open.containsKey(port)) {
      open.put(port, new PostgresSession(port));
    }
    PostgresSession session = Objects.requireNonNull(open.get(port));
    session.setZone("UTC");
    return sql -> {
      try {
        return session.ask(sql);
      } catch (IOException gone) {
        throw new UncheckedIOException(gone);
      }
    };
  }

  @Override
  public void close() throws IOException {
    for (PostgresSession session : open.values()) {
      session.close();
    }
  }
}
