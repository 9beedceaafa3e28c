package io.halcyon.sql.answer;

import io.halcyon.core.testing.Tier;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Where a script's tables are stored. No answer may depend on it.
public enum SuitePlacement {
  /// Without key blocks, which would put a small table on one shard.
  SPREAD,
  /// The default.
  COLOCATED,
  /// In turn spread, colocated, and spread with key blocks.
  MIXED;

  private static final Pattern CREATES_TABLE =
      Pattern.compile("(?i)\\bcreate\\s+(unlogged\\s+)?(table|materialized)\\b");

  private static final String SET = "SET default_table_placement = %s; SET default_key_blocks = %s";

  private static final List<String> TURNS =
      List.of(
          SET.formatted("spread", "off"),
          SET.formatted("auto", "on"),
          SET.formatted("spread", "on"));

  /// Returns the placement of a script.
  ///
  /// @param choice its seed, or a hash of its name
  public static SuitePlacement of(long choice) {
    return values()[Math.floorMod(choice, values().length)];
  }

  /// Returns all placements in the release tier, and otherwise only the usual one.
  public static List<SuitePlacement> inTier(SuitePlacement usual) {
    return Tier.configured() == Tier.RELEASE ? List.of(values()) : List.of(usual);
  }

  /// Returns a session that creates its tables in this placement.
  public Function<String, Answer> in(Function<String, Answer> session) {
    AtomicInteger created = new AtomicInteger();
    return sql -> {
      if (this != COLOCATED && CREATES_TABLE.matcher(sql).find()) {
        int turn = this == MIXED ? created.getAndIncrement() % TURNS.size() : 0;
        Answer.Failure failure = session.apply(TURNS.get(turn)).error();
        // In an aborted transaction, the script's statement fails too.
        if (failure != null && !failure.sqlState().equals("25P02")) {
          throw new AssertionError("cannot choose the placement: " + failure);
        }
      }
      return session.apply(sql);
    };
  }
}
