package io.halcyon.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.core.testing.Eventually;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.HalcyonTest;
import java.util.List;
import org.junit.jupiter.api.Test;

@HalcyonTest
class IndexFindingsIT {
  @Test
  void doctorNamesUnusedAndMissingIndexesOfAnyDatabase(EmbeddedCluster cluster) {
    cluster.client().sql().update("create database depot");
    SqlClient depot = cluster.client().sql().with(SqlOptions.DEFAULT.in("depot"));
    depot.update("create table parcels (id int primary key, label text, weight int)");
    depot.update("insert into parcels select i, 'p' || i, i from generate_series(1, 2000) i");
    depot.update("create index \"by\nweight\" on parcels (weight)");
    for (int i = 1; i <= 3; i++) {
      assertThat(depot.query("select * from parcels where label = $1", "p" + i)).hasSize(1);
    }

    // A node that stalls leaves the use of indexes undetermined.
    List<String> doctor = List.of("doctor", "--router=" + cluster.routerAddress());
    String out =
        Eventually.matches(
            "the finding", () -> Run.halcyon(doctor).out(), text -> text.contains("unused"));

    assertThat(out)
        .contains(
            "public.parcels in database depot: missing index",
            "CREATE INDEX ON public.parcels (label)",
            "weight\" in database depot: unused index, not scanned since 2",
            "DROP INDEX public.\"by")
        .doesNotContain("by\nweight");
  }
}
