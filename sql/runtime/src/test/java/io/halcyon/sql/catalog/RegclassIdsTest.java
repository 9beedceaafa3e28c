package io.halcyon.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RegclassIdsTest {
  private static final String TEXT =
      "f(20001::regclass, CAST(20002 AS pg_catalog.regclass), 1259::pg_catalog.regclass,"
          + " '20003::regclass', \"CAST(20004 AS pg_catalog.regclass)\", x20005::regclass)";

  @Test
  void idsInLiteralsAndNamesAreSkipped() {
    assertThat(RegclassIds.regclassIds(TEXT)).containsExactly(20001, 20002, 1259);
    assertThat(RegclassIds.relationsIn(TEXT)).containsExactly(20001);
  }

  @Test
  void eachRewriteChangesOnlyItsOwnForm() {
    assertThat(RegclassIds.withRelations(TEXT, id -> id + 7))
        .isEqualTo(TEXT.replace("20001", "20008").replace("1259", "1266"));
    assertThat(RegclassIds.renumbered(TEXT, id -> id + 7))
        .isEqualTo(TEXT.replace("20002", "20009"));
    assertThat(RegclassIds.withStoredRelations(TEXT))
        .isEqualTo(
            TEXT.replace("CAST(20002 AS pg_catalog.regclass)", "20002::pg_catalog.regclass"));
  }

  @Test
  void aReplacementIsTakenLiterally() {
    assertThat(RegclassIds.replaceRegclasses(TEXT, id -> id == 20001 ? "$1" : null))
        .isEqualTo(TEXT.replace("20001::regclass", "$1"));
  }
}
