package io.halcyon.integration.everything;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.migrate.schema.CatalogQueries;
import io.halcyon.rpc.FreePorts;
import io.halcyon.sql.engine.SessionRunner;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks in memory that a cutover's comparison sees each kind of object that Halcyon has.
@Tag("slow")
class ComparedCatalogTest {
  private final SessionRunner session = new SessionRunner();
  private final Sql sql = session::run;

  @Test
  void everySampleThatIsMigratedChangesTheComparedCatalog() {
    List<String> unseen = new ArrayList<>();
    List<String> before = catalog();
    for (ObjectSample sample : ObjectSamples.all("host=127.0.0.1 port=" + FreePorts.take())) {
      sql.runAll(sample.definition());
      List<String> after = catalog();
      if (after.equals(before)) {
        unseen.add(String.join("; ", sample.definition()));
      }
      before = after;
    }

    assertThat(unseen)
        .allMatch(ddl ->
            ddl.matches("(?is)(comment|create (publication|subscription|tablespace|database)) .*"));
  }

  private List<String> catalog() {
    return CatalogQueries.OF_TARGET.stream()
        .flatMap(query -> sql.run(query).stream())
        .sorted()
        .toList();
  }
}
