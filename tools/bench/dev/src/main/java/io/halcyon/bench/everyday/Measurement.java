package io.halcyon.bench.everyday;

import io.halcyon.bench.report.Quartiles;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/// The time and the answer of one statement on one target.
///
/// @param millis the median of the later half of the runs
/// @param rows those of the first run, sorted
record Measurement(double millis, List<String> rows) {
  /// Writes leave old versions behind, which would slow the statements after them.
  private static final int WRITES_MAX = 20;

  private static final int QUERIES_MAX = 5_000;

  /// Runs a statement at least twice, and until it has taken a time.
  static Measurement of(Suite.Entry entry, Target target, Duration time)
      throws SQLException, IOException {
    double[] millis = new double[entry.isQuery() ? QUERIES_MAX : WRITES_MAX];
    List<String> first = List.of();
    long end = System.nanoTime() + time.toNanos();
    int runs = 0;
    for (; runs < 2 || (runs < millis.length && System.nanoTime() < end); runs++) {
      long start = System.nanoTime();
      List<String> rows = target.run(entry.sql());
      millis[runs] = (System.nanoTime() - start) / 1e6;
      first = runs == 0 ? rows : first;
      if (!entry.undo().isEmpty()) {
        var _ = target.run(entry.undo());
      }
    }
    return new Measurement(
        Quartiles.of(Arrays.stream(millis, runs / 2, runs)).median(),
        first.stream().sorted().toList());
  }
}
