package io.halcyon.clients.storedsql;

import io.halcyon.clients.storedsql.Difference.Route;
import io.halcyon.clients.storedsql.Probes.Probe;
import io.halcyon.clients.storedsql.Trial.Servers;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Removes statements from the script of a difference while the difference remains.
///
/// PostgreSQL alone tells, cheaply, which statements the expected answer needs. The others are
/// removed in ever smaller runs, as in delta debugging (Zeller and Hildebrandt 2002).
final class Shrinker {
  private static final int REPLAYS_MAX = 30;

  private final Servers servers;
  private final Database empty;
  private final Difference original;
  private int replays;

  private Shrinker(Servers servers, Database empty, Difference original) {
    this.servers = servers;
    this.empty = empty;
    this.original = original;
  }

  static Difference shrink(Servers servers, Difference difference)
      throws SQLException, IOException {
    try (Database empty = new Database(servers.postgres())) {
      return new Shrinker(servers, empty, difference).shrink();
    }
  }

  private Difference shrink() throws SQLException, IOException {
    List<Integer> all = new ArrayList<>();
    for (int i = 0; i < original.script().size(); i++) {
      all.add(i);
    }
    Difference smallest = original;
    List<Integer> kept = all;
    List<Integer> needed = needed(all, List.of());
    for (int run = all.size(); run > 0; run = run == 1 ? 0 : Math.ceilDiv(run, 2)) {
      List<Integer> optional = without(kept, needed);
      for (int start = 0; start < optional.size() && replays < REPLAYS_MAX; start += run) {
        List<Integer> removed = optional.subList(start, Math.min(optional.size(), start + run));
        List<Integer> candidate = needed(kept, without(kept, removed));
        Optional<Difference> found = candidate.equals(kept) ? Optional.empty() : replay(candidate);
        if (found.isPresent()) {
          smallest = found.get();
          kept = candidate;
        }
      }
    }
    return smallest;
  }

  /// Returns the fixed statements, and those others that they and the expected answer need.
  private List<Integer> needed(List<Integer> statements, List<Integer> fixed) throws SQLException {
    List<Integer> kept = statements;
    for (int statement : without(statements, fixed).reversed()) {
      List<Integer> candidate = without(kept, List.of(statement));
      if (empty.leadsTo(script(candidate), original.probe(), original.expected())) {
        kept = candidate;
      }
    }
    return kept;
  }

  private Optional<Difference> replay(List<Integer> statements) throws SQLException, IOException {
    replays++;
    try (Trial trial = new Trial(servers)) {
      for (String sql : script(statements)) {
        if (!trial.apply(sql, Answer.of(List.of()))) {
          return Optional.empty();
        }
      }
      List<Probe> probe = List.of(new Probe(0, original.probe()));
      if (original.route() == Route.DIRECT) {
        trial.compare(probe);
      } else {
        trial.compareRestored(List.of(original.route()), probe);
      }
      return trial.differences().stream()
          .filter(found -> found.actual().state().equals(original.actual().state()))
          .findFirst();
    }
  }

  private List<String> script(List<Integer> statements) {
    return statements.stream().map(original.script()::get).toList();
  }

  private static List<Integer> without(List<Integer> statements, List<Integer> removed) {
    return statements.stream().filter(statement -> !removed.contains(statement)).toList();
  }
}
