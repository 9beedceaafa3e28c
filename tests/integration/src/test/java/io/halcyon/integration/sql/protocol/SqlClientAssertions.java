package io.halcyon.integration.sql.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/// Assertions about the errors of the Java client's SQL interface.
public final class SqlClientAssertions {
  private SqlClientAssertions() {}

  public static void failsWith(String sqlState, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            SqlException.class, e -> assertThat(e.sqlState()).as(e.text()).isEqualTo(sqlState));
  }
}
