package io.halcyon.bench.micro;

import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.statement.EngineSession;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/// Measures statement planning: all the work of a router before it sends a request to a shard.
/// Queries are opened, and closed before their first row is read
/// (docs/internals/optimizer.md#plan-cache).
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class SqlPlanningBenchmark {
  private static final SessionContext CONTEXT = SessionContext.FOR_TEXTS;

  private static final Map<String, String> QUERIES =
      Map.of(
          "point",
          "SELECT id, name, balance FROM accounts WHERE id = %s",
          "index",
          "SELECT id, name, balance FROM accounts WHERE owner = %s",
          "join",
          "SELECT a.id, a.balance, o.name FROM accounts a JOIN owners o ON o.id = a.owner"
              + " WHERE a.id = %s");

  @Param({"point", "index", "join"})
  public String query = "";

  private @Nullable Open open;

  private record Open(
      EmbeddedCluster cluster, EngineSession session, String text, Prepared prepared) {}

  @Setup
  public void start() throws IOException {
    EmbeddedCluster cluster = Halcyon.cluster(1).start();
    cluster
        .client()
        .sql()
        .update(
            """
            CREATE TABLE owners (id int PRIMARY KEY, name text);
            CREATE TABLE accounts (id int PRIMARY KEY, owner int, name text, balance bigint);
            CREATE INDEX ON accounts (owner)
            """);
    EngineSession session = cluster.router().sqlEngine().open(DatabaseDescriptor.FIRST_ID);
    session
        .transactions()
        .begin(TransactionOptions.of(TransactionMode.DEFAULT, TransactionOptions.Scope.IMPLICIT));
    String form = Objects.requireNonNull(QUERIES.get(query));
    open =
        new Open(cluster, session, form.formatted("4711"), prepare(session, form.formatted("$1")));
  }

  private static Prepared prepare(EngineSession session, String text) {
    return session.prepare(Parser.parse(text).getFirst(), List.of(), CONTEXT);
  }

  /// A statement that its client has prepared.
  @Benchmark
  public void prepared() {
    Open now = Objects.requireNonNull(open);
    now.session().execute(now.prepared(), new Object[] {4711}, CONTEXT).close();
  }

  /// A statement with literals, for which nothing is cached.
  @Benchmark
  public void fromText() {
    Open now = Objects.requireNonNull(open);
    now.session().execute(prepare(now.session(), now.text()), new Object[0], CONTEXT).close();
  }

  @TearDown
  public void stop() {
    Open now = Objects.requireNonNull(open);
    now.session().close();
    now.cluster().close();
  }
}
