package io.halcyon.router.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.router.admin.Finding;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IndexFindingsTest {
  private static final SqlCheck.Queries ONE_INVALID =
      _ ->
          List.of(
              Map.of(
                  "kind",
                  "invalid",
                  "reason",
                  "queries do not use it",
                  "statement",
                  "REINDEX INDEX public.by_mail",
                  "database",
                  "shop",
                  "object",
                  "public.by_mail"));

  @Test
  void anInvalidIndexIsAWarningWithItsRemedy() {
    assertThat(IndexFindings.of(ONE_INVALID, Audience.OPERATOR))
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.severity()).isEqualTo(Finding.Severity.WARNING);
          assertThat(finding.where()).isEqualTo("public.by_mail in database shop");
          assertThat(finding.advice()).contains("REINDEX INDEX public.by_mail");
        });
  }

  @Test
  void thePublicLearnsOnlyTheirNumber() {
    assertThat(IndexFindings.of(ONE_INVALID, Audience.PUBLIC))
        .singleElement()
        .asString()
        .contains("1 are invalid")
        .doesNotContain("by_mail", "shop");
  }
}
