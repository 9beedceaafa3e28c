package io.halcyon.sql.answer;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Settings, catalogs and inquiry functions depend on the role and the session as they do in
/// PostgreSQL 15, from which {@link RoleSurvey} has recorded `roles.txt`. The recording also covers
/// what Halcyon lacks, so an addition is compared at once. {@link CatalogComparisonTest} compares
/// what the superuser sees.
@Tag("slow")
class RoleComparisonTest {
  private static final List<String> CONSTANT =
      Collections.nCopies(RoleSurvey.Viewpoint.values().length, RoleSurvey.SAME);

  @Test
  void whatVariesInPostgresqlVariesAlikeAndNothingElseDoes() {
    Map<String, List<String>> theirs = new HashMap<>();
    CatalogSurvey.resource("roles.txt")
        .lines()
        .map(line -> List.of(line.split("\t", -1)))
        .forEach(cells -> theirs.put(cells.getFirst(), cells.subList(1, cells.size())));
    Map<String, List<String>> ours = RoleSurvey.of(new SessionRunner()::ask);
    assertThat(ours)
        .containsKeys("setting is_superuser", "call has_table_privilege($secret, 'select')");

    Map<String, String> findings = new TreeMap<>();
    ours.forEach((item, values) -> {
      List<String> recorded = theirs.get(item);
      List<String> expected = recorded == null ? CONSTANT : recorded.subList(1, recorded.size());
      if (!values.subList(1, values.size()).equals(expected)) {
        findings.put(item, "\t" + (recorded == null ? "constant" : recorded) + "\t" + values);
      }
    });
    theirs.forEach((item, recorded) -> {
      if (recorded.getFirst().equals(RoleSurvey.ABSENT) && !ours.containsKey(item)) {
        findings.put(item, "\t" + recorded + "\tnever shown");
      }
    });
    KnownDifferences.requireExactly("role-differences.txt", findings);
  }
}
