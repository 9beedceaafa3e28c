package io.halcyon.sql.engine.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.engine.SessionRunner;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class PrivilegeCheckerCacheTest {
  @Test
  void aCheckerIsBuiltOnceForACatalogAndRole() {
    SessionRunner owner = new SessionRunner();
    owner.run(
        "create table t (n int); create role reader; create role ann login; grant reader to ann; grant insert on t to ann");
    SessionRunner ann = new SessionRunner(owner.storage, "ann", Map.of());
    PrivilegeCheckerCache privileges = new PrivilegeCheckerCache();
    CatalogSnapshot catalog = catalogOfAnInsert(ann);
    PrivilegeChecker first = privileges.in(catalog, ann.session().context());

    assertThat(catalogOfAnInsert(ann)).isSameAs(catalog);
    assertThat(privileges.in(catalog, ann.session().context())).isSameAs(first);
    ann.run("set role reader");
    assertThat(privileges.in(catalog, ann.session().context())).isNotSameAs(first);
  }

  private static CatalogSnapshot catalogOfAnInsert(SessionRunner user) {
    user.run("insert into t values (1)");
    return Objects.requireNonNull(user.session().engine().lastStatementServices().lastCatalogView())
        .snapshot();
  }
}
