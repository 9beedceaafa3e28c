package io.halcyon.clients.storedsql;

import io.halcyon.clients.storedsql.Difference.Route;
import io.halcyon.clients.storedsql.Draws.NoCandidate;
import io.halcyon.clients.storedsql.Probes.Probe;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// Draws a schema and its changes, and leads a trial through them.
final class Scenario {
  /// When the databases are dumped and restored. All probes run then, and after the last step.
  enum Dumps {
    NEVER,
    AT_END,
    EACH_STEP
  }

  private static final int ATTEMPTS_MAX = 40;

  /// The refusals of a change that depend on stored SQL. After any other, a change is drawn again.
  private static final Set<String> REFUSALS = Set.of("2BP01");

  private static final List<Route> RESTORES =
      List.of(Route.HALCYON_TO_POSTGRES, Route.POSTGRES_TO_HALCYON, Route.HALCYON_TO_HALCYON);

  private final Draws draw;
  private final Trial trial;
  private Catalog catalog;

  Scenario(Draws draw, Trial trial) throws SQLException {
    this.draw = draw;
    this.trial = trial;
    catalog = Catalog.of(trial.postgres());
  }

  void run(int steps, Dumps dumps) throws SQLException, IOException {
    for (String sql : Definitions.PREAMBLE) {
      apply(_ -> sql, Set.of());
    }
    List<Function<Definitions, String>> stored =
        draw.some(Definitions.STORED, Definitions.STORED.size());
    for (Function<Definitions, String> definition : Scope.concat(Definitions.FOUNDATION, stored)) {
      apply(now -> definition.apply(new Definitions(draw, now)), Set.of());
    }
    for (int step = 1; step <= steps && !trial.hasDiverged(); step++) {
      String sql = apply(now -> new Changes(draw, now).change(), REFUSALS);
      if (sql.endsWith(" cascade")) {
        trial.compare(List.of(Probes.INVENTORY));
      }
      if (step == steps) {
        apply(now -> new Definitions(draw, now).sessionCheckAndIndex(), Set.of());
      }
      List<Probe> probes = Probes.of(catalog);
      boolean thorough = step == steps || dumps == Dumps.EACH_STEP;
      trial.compare(thorough ? probes : Probes.inTurn(probes, step));
      if (thorough && dumps != Dumps.NEVER) {
        trial.compareRestored(RESTORES, Scope.concat(probes, List.of(Probes.INVENTORY)));
      }
    }
  }

  /// Draws until PostgreSQL accepts a statement or gives one of the refusals, and applies that.
  ///
  /// @return the statement if it took effect, or else the empty string
  private String apply(Function<Catalog, String> statement, Set<String> refusals)
      throws SQLException {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      String sql;
      try {
        sql = statement.apply(catalog);
      } catch (NoCandidate _) {
        continue;
      }
      Answer expected = trial.postgres().attempt(sql);
      if (expected.succeeded() || refusals.contains(expected.state())) {
        if (!trial.apply(sql, expected)) {
          return "";
        }
        catalog = Catalog.of(trial.postgres());
        return sql;
      }
    }
    return "";
  }
}
