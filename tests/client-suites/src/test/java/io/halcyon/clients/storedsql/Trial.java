package io.halcyon.clients.storedsql;

import io.halcyon.clients.storedsql.Difference.Route;
import io.halcyon.clients.storedsql.Probes.Probe;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A database in each system, to which the same statements are applied.
///
/// A statement takes effect in both or in neither, so a trial goes on after a difference. It
/// reports only the first difference of each object.
final class Trial implements AutoCloseable {
  /// @param dumps a directory for dumps
  record Servers(String postgres, String halcyon, Path dumps) {}

  private final Servers servers;
  private final Database postgres;
  private final Database halcyon;
  private final List<String> script = new ArrayList<>();
  private final List<Difference> differences = new ArrayList<>();
  private final Set<Long> differing = new HashSet<>();

  Trial(Servers servers) throws SQLException {
    this.servers = servers;
    postgres = new Database(servers.postgres);
    halcyon = new Database(servers.halcyon);
  }

  Database postgres() {
    return postgres;
  }

  List<Difference> differences() {
    return List.copyOf(differences);
  }

  /// Returns whether the two databases no longer have the same objects.
  boolean hasDiverged() {
    return differing.contains(Probes.INVENTORY.object());
  }

  /// Applies a statement, to which PostgreSQL would give an answer, and returns whether it took
  /// effect.
  boolean apply(String sql, Answer expected) throws SQLException {
    // A transaction only where it is needed to undo a part, since autocommit is the usual path.
    boolean atomic = !expected.succeeded() || sql.replace("; end", "").contains("; ");
    Answer actual = atomic ? halcyon.run("begin; " + sql) : halcyon.run(sql);
    boolean agrees = actual.agreesWith(expected);
    if (atomic) {
      Answer end = halcyon.run(agrees && actual.succeeded() ? "commit" : "rollback");
      actual = end.succeeded() ? actual : end;
    }
    if (isDocumentedRefusal(actual)) {
      return false;
    }
    if (!actual.agreesWith(expected)) {
      differences.add(
          new Difference(Route.DIRECT, List.copyOf(script), sql, expected, actual, List.of()));
      return false;
    }
    if (expected.succeeded()) {
      Answer committed = postgres.run(sql);
      if (!committed.succeeded()) {
        throw new IllegalStateException(sql + " no longer works in PostgreSQL: " + committed);
      }
      script.add(sql);
    }
    return expected.succeeded();
  }

  /// Recognizes the refusals that `postgresql-differences.md` lists, and that protect stored
  /// results, hidden rows and the binder's stack.
  private static boolean isDocumentedRefusal(Answer actual) {
    return switch (actual.state()) {
      case "0A000" ->
          actual.message().contains("renaming a label that functions may see")
              || actual.message().contains("function in the default of a parameter");
      case "2BP01" -> actual.message().contains("function whose results are stored");
      case "42501" -> actual.message().contains("(USING expression)");
      default -> false;
    };
  }

  void compare(List<Probe> probes) throws SQLException {
    for (Probe probe : probes) {
      if (!differing.contains(probe.object())) {
        Answer expected = postgres.attempt(probe.sql());
        Answer actual = halcyon.attempt(probe.sql());
        if (!actual.agreesWith(expected) && !isDocumentedRefusal(actual)) {
          differing.add(probe.object());
          differences.add(
              new Difference(
                  Route.DIRECT, List.copyOf(script), probe.sql(), expected, actual, List.of()));
        }
      }
    }
  }

  /// Compares restored databases with PostgreSQL's.
  ///
  /// PostgreSQL cannot restore every dump of its own, such as one with a row that a check refuses
  /// in another session. An answer that its own restore changes has no oracle, and is not compared.
  void compareRestored(List<Route> routes, List<Probe> probes) throws SQLException, IOException {
    Path theirs = postgres.dump(servers.dumps);
    List<Probe> kept = new ArrayList<>();
    List<Answer> answers = new ArrayList<>();
    boolean restorable;
    try (Database restored = new Database(servers.postgres)) {
      restorable = restored.restore(theirs).isEmpty();
      for (Probe probe : probes) {
        Answer answer = postgres.attempt(probe.sql());
        if (!differing.contains(probe.object())
            && restored.attempt(probe.sql()).agreesWith(answer)) {
          kept.add(probe);
          answers.add(answer);
        }
      }
    }
    Path ours =
        routes.equals(List.of(Route.POSTGRES_TO_HALCYON)) ? theirs : halcyon.dump(servers.dumps);
    for (Route route : routes) {
      try (Database restored =
          new Database(route == Route.HALCYON_TO_POSTGRES ? servers.postgres : servers.halcyon)) {
        List<String> errors = restored.restore(route == Route.POSTGRES_TO_HALCYON ? theirs : ours);
        Set<Long> reported = new HashSet<>();
        for (int i = 0; i < kept.size(); i++) {
          Probe probe = kept.get(i);
          Answer actual = restored.attempt(probe.sql());
          if (!actual.agreesWith(answers.get(i))
              && !isDocumentedRefusal(actual)
              && reported.add(probe.object())) {
            differences.add(
                new Difference(
                    route, List.copyOf(script), probe.sql(), answers.get(i), actual, errors));
          }
        }
        if (restorable && reported.isEmpty() && !errors.isEmpty() && differing.isEmpty()) {
          differences.add(
              new Difference(
                  route,
                  List.copyOf(script),
                  "",
                  Answer.of(List.of()),
                  Answer.error("restore", errors.getFirst()),
                  errors));
        }
      }
    }
  }

  @Override
  public void close() throws SQLException {
    try (var _ = postgres) {
      halcyon.close();
    }
  }
}
