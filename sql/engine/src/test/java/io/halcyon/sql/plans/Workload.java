package io.halcyon.sql.plans;

import io.halcyon.sql.plans.Queries.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The statements of one seed: tables, then queries between changes, in and outside of blocks.
final class Workload {
  private Workload() {}

  /// @param queries how many of the statements are
  static List<Query> of(long seed, int queries) {
    SeededChoices dice = new SeededChoices(seed);
    Conditions conditions = new Conditions(dice);
    Tables tables = new Tables(dice, conditions);
    Queries asked = new Queries(dice, conditions);
    List<Query> all = new ArrayList<>();
    Consumer<String> run = sql -> all.add(new Query(sql, false));
    tables.make().forEach(run);
    boolean inBlock = false;
    for (int i = 0; i < queries; i++) {
      if (!inBlock && dice.oneIn(25)) {
        inBlock = true;
        run.accept(
            "BEGIN ISOLATION LEVEL "
                + dice.any("SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"));
        run.accept(tables.change());
        run.accept("SAVEPOINT s");
      } else if (inBlock && dice.oneIn(15)) {
        inBlock = false;
        run.accept(dice.any("COMMIT", "ROLLBACK"));
      } else if (inBlock && dice.oneIn(4)) {
        run.accept(dice.oneIn(5) ? "ROLLBACK TO s" : tables.change());
      }
      all.add(asked.next());
    }
    if (inBlock) {
      run.accept("ROLLBACK");
    }
    return all;
  }
}
