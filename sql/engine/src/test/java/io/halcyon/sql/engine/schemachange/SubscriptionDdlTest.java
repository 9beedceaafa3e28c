package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The statements on subscriptions that need no source.
class SubscriptionDdlTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void subscription() {
    sql.run(
        "create subscription s connection 'postgresql://u:se%20cret@a:1,[::1]/d?sslpassword=secret'"
            + " publication p with (connect = false)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          create subscription s connection '' publication p with (connect = false) | 42710
          create subscription t connection '' publication p, p with (connect = false) | 42710
          create subscription t connection '' publication p with (connect = false, enabled) | 42601
          create subscription t connection '' publication p with (slot_name = none) | 42601
          create subscription t connection '' publication p with (streaming) | 0A000
          alter subscription s connection 'socketFactory=x' | 42601
          alter subscription s connection 'password=a secret' | 42601
          alter subscription s connection 'password=a secret=b' | 42601
          alter subscription s connection 'postgres://u:secret/x@h' | 42601
          alter subscription s connection 'host=h/?sslfactory=x' | 42601
          alter subscription s set (copy_data) | 42601
          alter subscription s set (slot_name = 'A') | 42602
          alter subscription s refresh publication | 55000
          alter subscription s add publication p with (refresh = false) | 42710
          alter subscription s drop publication p with (refresh = false) | 42P17
          alter subscription s skip (lsn = '0/0') | 22023
          begin; drop subscription s | 25001
          drop subscription t | 42704
          """)
  void refuses(String statement, String sqlState) {
    assertThatThrownBy(() -> sql.run(statement))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(sqlState))
        .hasMessageNotContaining("secret");
  }

  @Test
  void theCatalogShowsEverythingButPasswords() {
    sql.run("alter subscription s add publication q with (refresh = false)");
    sql.run("alter subscription s set (slot_name = none, disable_on_error)");
    sql.run("alter subscription s rename to t; comment on subscription t is 'note'");
    assertThat(
            sql.run(
                "select subname, subenabled, subdisableonerr, subslotname, subpublications,"
                    + " subconninfo, obj_description(oid, 'pg_subscription') from pg_subscription"))
        .containsExactly("t,f,t,NULL,{p,q},host=a,::1 port=1, dbname=d user=u,note");
    sql.run("drop subscription t");
    assertThat(sql.run("table halcyon_subscriptions")).isEmpty();
  }

  @Test
  void aPlainRoleGainsNothing() {
    sql.run("create role plain login");
    EngineRunner plain = new EngineRunner(sql.storage).as("plain");
    assertThat(plain.run("select subname, subconninfo from pg_subscription"))
        .containsExactly("s,NULL");
    assertThatThrownBy(() -> plain.run("create subscription t connection '' publication p"))
        .hasMessage("must be superuser to create subscriptions");
    assertThatThrownBy(() -> plain.run("drop subscription s"))
        .hasMessageContaining("must be owner");
    assertThatThrownBy(() -> sql.run("alter subscription s owner to plain"))
        .hasMessageContaining("permission denied");
  }
}
