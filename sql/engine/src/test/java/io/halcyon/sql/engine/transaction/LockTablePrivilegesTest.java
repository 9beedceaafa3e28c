package io.halcyon.sql.engine.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.error.SqlError;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The privileges that each mode of `LOCK TABLE` needs, as in PostgreSQL 15.
class LockTablePrivilegesTest {
  private final EngineRunner owner = new EngineRunner();
  private final EngineRunner alice = owner.as("alice");

  @BeforeEach
  void create() {
    owner.run("create user alice");
    owner.run("create table t (id int)");
  }

  /// Returns `+` for each mode that is allowed, and `-` for each that is denied.
  private String allowed(String relation, String... modes) {
    return Stream.of(modes)
        .map(mode -> {
          try {
            alice.block("select", "lock %s in %s mode".formatted(relation, mode));
            return "+";
          } catch (SqlError e) {
            assertThat(e.sqlState()).isEqualTo("42501");
            return "-";
          }
        })
        .collect(Collectors.joining());
  }

  @ParameterizedTest
  @CsvSource({
    "select, +----",
    "select (id), -----",
    "insert, --+--",
    "update, -++++",
    "delete, -++++",
    "truncate, -++++"
  })
  void aPrivilegeAllowsItsModes(String privilege, String expected) {
    owner.run("grant %s on t to alice".formatted(privilege));

    assertThat(
            allowed("t", "access share", "row share", "row exclusive", "share", "access exclusive"))
        .isEqualTo(expected);
  }

  @Test
  void aViewLocksItsTablesAsItsOwner() {
    owner.run("grant select on t to alice");
    owner.run("grant create on schema public to alice");
    owner.run("create view granted as table t");
    owner.run("grant update on granted to alice");
    alice.run("create view own as table t");

    assertThat(allowed("own", "access share", "row exclusive")).isEqualTo("+-");
    assertThat(allowed("granted", "access share", "row exclusive")).isEqualTo("-+");
  }
}
