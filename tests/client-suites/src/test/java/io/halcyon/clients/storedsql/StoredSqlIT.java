package io.halcyon.clients.storedsql;

import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.halcyon.clients.LocalPostgres;
import io.halcyon.clients.storedsql.Scenario.Dumps;
import io.halcyon.clients.storedsql.Trial.Servers;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.Seeds;
import io.halcyon.core.testing.Tier;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// No DDL, search path or dump changes what stored SQL means.
///
/// Each seed draws a schema with every kind of stored SQL, and then changes it. After each change,
/// every object must give PostgreSQL's rows and SQLSTATEs. A failing seed writes its scripts to
/// `target/stored-sql`.
@Tag("environment")
class StoredSqlIT {
  private static final String PREFIX = "halcyon.stored-sql.";
  private static final int SEEDS = Integer.getInteger(PREFIX + "seeds", Tier.configured().scale(4));
  private static final int STEPS = Integer.getInteger(PREFIX + "steps", 10);

  /// How many differences of a seed are shrunk.
  private static final int SHRUNK = Integer.getInteger(PREFIX + "shrunk", 2);

  private static final Dumps DUMPS =
      Dumps.valueOf(System.getProperty(PREFIX + "dumps", "at_end").toUpperCase(Locale.ROOT));

  private static final long[] REGRESSIONS = {
    // An added column takes a name in a policy.
    4095285899639789136L,
    // An added column changes a view of the rows of a function.
    3684453750024441887L,
    // A restore breaks a view with a column list, and one that groups by a key.
    // An index on a function changes the user that a check sees.
    -5641346006583060777L
  };

  @TempDir static Path dumps;
  @TempDir static Path data;

  private static EmbeddedCluster cluster;
  private static LocalPostgres postgres;

  @BeforeAll
  static void startServers() throws IOException, SQLException {
    cluster = Halcyon.cluster(1).shards(2).readyWithin(Duration.ofMinutes(5)).start();
    postgres = LocalPostgres.start(data);
    Database.administer(cluster.routerPostgresAddress(), Database.CREATE_ROLE);
    Database.administer(postgres.address(), Database.CREATE_ROLE);
  }

  @AfterAll
  static void stopServers() {
    try (var _ = cluster) {
      postgres.close();
    }
  }

  @TestFactory
  Stream<DynamicTest> storedSqlKeepsItsMeaning() {
    return Seeds.configured()
        .many(LongStream.of(REGRESSIONS), SEEDS)
        .mapToObj(seed -> dynamicTest("seed " + seed, () -> check(seed)));
  }

  private static void check(long seed) throws SQLException, IOException {
    Servers servers = new Servers(postgres.address(), cluster.routerPostgresAddress(), dumps);
    Path file = Path.of("target", "stored-sql", "seed" + seed + ".sql");
    Files.deleteIfExists(file);
    String replay = "seed %1$d (replay with -Dhalcyon.seed=%1$d)".formatted(seed);
    List<Difference> differences;
    System.out.println(replay);
    try (Trial trial = new Trial(servers)) {
      new Scenario(new Draws(Randomness.seeded(seed)), trial).run(STEPS, DUMPS);
      differences = trial.differences();
    } catch (SQLException | RuntimeException | AssertionError e) {
      throw new AssertionError(replay + ": " + e, e);
    }
    if (!differences.isEmpty()) {
      String report = report(servers, differences);
      Files.createDirectories(file.getParent());
      Files.writeString(file, report);
      fail(
          "%s has %d differences; see %s%n%s",
          replay, differences.size(), file.toAbsolutePath(), report);
    }
  }

  /// Shrinks the first differences that look unlike each other, and lists the rest with the whole
  /// script.
  private static String report(Servers servers, List<Difference> differences)
      throws SQLException, IOException {
    StringBuilder shrunk = new StringBuilder();
    StringBuilder rest = new StringBuilder();
    Set<String> kinds = new HashSet<>();
    Difference last = null;
    for (Difference difference : differences) {
      String kind =
          difference.route() + difference.expected().state() + difference.actual().state();
      if (kinds.size() < SHRUNK && kinds.add(kind)) {
        shrunk.append(Shrinker.shrink(servers, difference).reproduction()).append('\n');
      } else {
        rest.append(
                "-- After %d statements of the last script:\n"
                    .formatted(difference.script().size()))
            .append(difference.summary());
        last = difference;
      }
    }
    return shrunk.toString() + rest + (last == null ? "" : "\n" + last.reproduction());
  }
}
