package io.halcyon.router.sql;

import io.halcyon.core.config.Describe;
import io.halcyon.sql.engine.spread.SpreadSettings;
import java.time.Duration;

/// Settings of the automatic spreading of tables, prefix `router.sql.spread`.
///
/// @param tableBytes the size, with indexes, from which a table spreads
/// @param groupBytes the size of a colocation group from which its largest table spreads
/// @param keyRate the single-key requests per second from which a group on a saturated machine is
///   hot
/// @param interval the time between two checks; zero if this router spreads no table
/// @param pauseMax the longest time for which an ordinary attempt to end a move makes transactions
///   wait
@Describe("Automatic spreading of colocated tables. Give all routers the same values.")
public record SpreadConfig(
    @Describe("Size of a colocated table with its indexes from which it spreads.") long tableBytes,
    @Describe("Size of a colocation group from which its largest table spreads.") long groupBytes,
    @Describe(
            "Single-key requests per second to a colocation group from which its busiest table "
                + "spreads, if they saturate the leader's machine and another has spare CPU.")
        int keyRate,
    @Describe(
            "Time between checks of the tables that have changed; 0s turns spreading off. A move "
                + "yields to open transactions for 240 times as long.")
        Duration interval,
    @Describe(
            "Longest time for which an ordinary attempt to end a move makes new transactions wait. "
                + "Open transactions get three tenths of it to end, and eight times as much in a "
                + "few later attempts.")
        Duration pauseMax) {
  public static final SpreadConfig DEFAULT =
      new SpreadConfig(
          SpreadSettings.DEFAULT.tableBytes(),
          SpreadSettings.DEFAULT.groupBytes(),
          SpreadSettings.DEFAULT.keyRate(),
          SpreadSettings.DEFAULT.interval(),
          SpreadSettings.DEFAULT.pauseMax());

  public SpreadConfig {
    require(tableBytes > 0, "table-bytes must be positive: " + tableBytes);
    require(groupBytes > 0, "group-bytes must be positive: " + groupBytes);
    require(keyRate > 0, "key-rate must be positive: " + keyRate);
    require(
        interval.isZero() || (interval.toMillis() >= 10 && interval.toHours() < 24),
        "interval must be 0s, or at least 10ms and below 24h: " + interval);
    require(
        pauseMax.toMillis() >= 100 && pauseMax.compareTo(Duration.ofMinutes(1)) <= 0,
        "pause-max must be between 100ms and 1m: " + pauseMax);
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException("router.sql.spread." + problem);
    }
  }
}
