package io.halcyon.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What a recording cannot show of `is_superuser`: logins, reports to the client and lost
/// attributes.
class SuperuserStatusTest {
  private final SessionRunner admin = new SessionRunner();

  @BeforeEach
  void createRoles() {
    admin.run("create role clerk login; create role root login superuser");
  }

  private SessionRunner login(String user, Map<String, String> settings) {
    return new SessionRunner(admin.storage, user, settings, true);
  }

  private static @Nullable String reported(SessionRunner session) {
    session.session().settings().reportChanges(session);
    return session.reported.get("is_superuser");
  }

  @Test
  void aLoginIsToldItsStatusBeforeItsFirstStatement() {
    assertThat(reported(login("clerk", Map.of()))).isEqualTo("off");
    assertThat(reported(login("root", Map.of()))).isEqualTo("on");
    assertThat(reported(admin)).isEqualTo("on");

    SessionRunner asClerk = login("root", Map.of("role", "clerk"));
    assertThat(reported(asClerk)).isEqualTo("off");
    asClerk.run("set role none");
    assertThat(reported(asClerk)).isEqualTo("on");
  }

  @Test
  void aFixedSettingCannotBeReset() {
    assertThat(admin.sqlState("reset is_superuser")).isEqualTo("55P02");
    assertThat(admin.sqlState("set is_superuser to default")).isEqualTo("55P02");
    assertThat(admin.sqlState("select set_config('is_superuser', null, false)")).isEqualTo("55P02");
    assertThat(admin.sqlState("reset server_version")).isEqualTo("55P02");
  }

  @Test
  void eachChangeOfRoleIsReported() {
    SessionRunner session = login("root", Map.of());
    session.run("set session authorization clerk");
    assertThat(reported(session)).isEqualTo("off");
    session.run("reset session authorization");
    assertThat(reported(session)).isEqualTo("on");

    session.run("begin; set local role clerk");
    assertThat(session.sqlState("select 1 / 0")).isEqualTo("22012");
    assertThat(reported(session)).isEqualTo("off");
    session.run("rollback");
    assertThat(reported(session)).isEqualTo("on");
  }

  @Test
  void aSessionLosesItWithItsRolesAttribute() {
    SessionRunner session = login("root", Map.of());
    assertThat(session.run("select current_setting('is_superuser')")).containsExactly("on");

    admin.run("alter role root nosuperuser");

    assertThat(session.run("select current_setting('is_superuser')")).containsExactly("off");
  }
}
