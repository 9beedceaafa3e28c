package io.halcyon.testkit;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.testing.Eventually;
import io.halcyon.sql.context.SnapshotName;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;

/// Times for `AS OF SYSTEM TIME`.
public final class Moments {
  private Moments() {}

  /// Returns a time after every earlier commit, and before every later one.
  public static Instant betweenCommits(Connection connection) throws SQLException {
    long snapshot =
        SnapshotName.parse(Jdbc.rows(connection, "select pg_export_snapshot()").getFirst());
    Instant moment = Instant.ofEpochMilli(HlcTimestamp.millisOf(snapshot) + 1);
    Eventually.holds(
        "the clock to pass " + moment,
        () ->
            Jdbc.rows(connection, "select clock_timestamp() > '%s'".formatted(moment.plusMillis(1)))
                .contains("t"));
    return moment;
  }
}
