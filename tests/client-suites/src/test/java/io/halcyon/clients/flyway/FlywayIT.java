package io.halcyon.clients.flyway;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.clients.ClusterOfSuites;
import io.halcyon.clients.Covered;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.MigrationState;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.flywaydb.core.internal.license.VersionPrinter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class FlywayIT {
  @RegisterExtension static final ClusterOfSuites CLUSTER = new ClusterOfSuites();

  private static final String SCHEMA = "flyway_suite";

  private static Flyway flyway() {
    FluentConfiguration configuration =
        Flyway.configure()
            .dataSource(CLUSTER.jdbc(SCHEMA, ""), null, null)
            .schemas(SCHEMA)
            .locations("classpath:migrations")
            .cleanDisabled(false);
    return configuration.load();
  }

  @BeforeEach
  void dropSchema() throws SQLException {
    CLUSTER.freshSchema(SCHEMA);
  }

  @AfterAll
  static void say() {
    Covered.say(
        "Flyway " + VersionPrinter.getVersion(),
        "migrate, also two at a time; info, validate, clean");
  }

  @Test
  void migrationsRunOnce() throws SQLException {
    assertThat(flyway().migrate().migrationsExecuted).isEqualTo(3);
    assertThat(flyway().migrate().migrationsExecuted).isZero();
    flyway().validate();
    assertThat(flyway().info().applied())
        .extracting(info -> info.getState())
        .containsOnly(MigrationState.SUCCESS);
    assertThat(purchases()).isEqualTo(2);
    flyway().clean();
    assertThat(flyway().migrate().migrationsExecuted).isEqualTo(3);
  }

  @Test
  void whoComesSecondWaits() throws Exception {
    try (ExecutorService threads = Executors.newFixedThreadPool(3)) {
      Callable<Integer> migrate = () -> flyway().migrate().migrationsExecuted;
      List<Future<Integer>> under = threads.invokeAll(List.of(migrate, migrate, migrate));
      List<Integer> executed = new ArrayList<>();
      for (Future<Integer> one : under) {
        executed.add(one.get());
      }
      // Flyway acquires its lock separately for each migration.
      assertThat(executed.stream().mapToInt(Integer::intValue).sum()).isEqualTo(3);
    }
    assertThat(purchases()).isEqualTo(2);
  }

  private static int purchases() throws SQLException {
    try (Connection connection = CLUSTER.connect(SCHEMA, "");
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("select count(*) from open_purchase")) {
      rows.next();
      return rows.getInt(1);
    }
  }
}
