package io.halcyon.clients.liquibase;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.clients.ClusterOfSuites;
import io.halcyon.clients.Covered;
import java.sql.Connection;
import java.util.logging.Level;
import java.util.logging.Logger;
import liquibase.Contexts;
import liquibase.LabelExpression;
import liquibase.Liquibase;
import liquibase.UpdateSummaryOutputEnum;
import liquibase.database.Database;
import liquibase.database.DatabaseFactory;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.ClassLoaderResourceAccessor;
import liquibase.snapshot.DatabaseSnapshot;
import liquibase.snapshot.SnapshotControl;
import liquibase.snapshot.SnapshotGeneratorFactory;
import liquibase.structure.core.Column;
import liquibase.structure.core.ForeignKey;
import liquibase.structure.core.Index;
import liquibase.structure.core.Sequence;
import liquibase.structure.core.Table;
import liquibase.util.LiquibaseUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class LiquibaseIT {
  @RegisterExtension static final ClusterOfSuites CLUSTER = new ClusterOfSuites();

  private static final String SCHEMA = "liquibase_suite";
  private static final Contexts ALL = new Contexts();
  // Held, since loggers that nothing refers to forget their level.
  private static final Logger LOGGER = Logger.getLogger("liquibase");

  @BeforeAll
  static void beQuiet() {
    LOGGER.setLevel(Level.SEVERE);
  }

  @AfterAll
  static void say() {
    Covered.say(
        "Liquibase " + LiquibaseUtil.getBuildVersion(),
        "update, its lock, roll back, tables read back, drop all");
  }

  @Test
  void aChangeLogIsRunRolledBackAndReadBack() throws Exception {
    CLUSTER.freshSchema(SCHEMA);
    try (Connection connection = CLUSTER.connect(SCHEMA, "")) {
      Database database =
          DatabaseFactory.getInstance()
              .findCorrectDatabaseImplementation(new JdbcConnection(connection));
      try (Liquibase liquibase =
          new Liquibase("changelog.yaml", new ClassLoaderResourceAccessor(), database)) {
        liquibase.setShowSummaryOutput(UpdateSummaryOutputEnum.LOG);
        liquibase.update(ALL, new LabelExpression());
        assertThat(liquibase.listUnrunChangeSets(ALL, new LabelExpression())).isEmpty();
        assertThat(liquibase.listLocks()).isEmpty();
        requireSchema(database);
        liquibase.rollback(1, "");
        assertThat(liquibase.listUnrunChangeSets(ALL, new LabelExpression())).hasSize(1);
        liquibase.update(ALL, new LabelExpression());
        liquibase.dropAll();
        assertThat(snapshot(database).get(Table.class)).isEmpty();
      }
    }
  }

  private static DatabaseSnapshot snapshot(Database database) throws Exception {
    return SnapshotGeneratorFactory.getInstance()
        .createSnapshot(database.getDefaultSchema(), database, new SnapshotControl(database));
  }

  private static void requireSchema(Database database) throws Exception {
    DatabaseSnapshot found = snapshot(database);
    assertThat(found.get(Table.class))
        .extracting(Table::getName)
        .contains("customer", "purchase", "databasechangelog");
    assertThat(found.get(Column.class))
        .filteredOn(column -> column.getRelation().getName().equals("customer"))
        .extracting(Column::getName)
        .containsExactlyInAnyOrder("id", "email", "enabled", "name");
    assertThat(found.get(ForeignKey.class))
        .extracting(ForeignKey::getName)
        .containsExactly("purchase_customer");
    assertThat(found.get(Index.class)).extracting(Index::getName).contains("purchase_made");
    assertThat(found.get(Sequence.class)).extracting(Sequence::getName).contains("invoice");
  }
}
