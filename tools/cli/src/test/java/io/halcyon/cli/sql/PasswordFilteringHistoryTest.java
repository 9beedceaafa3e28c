package io.halcyon.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PasswordFilteringHistoryTest {
  @Test
  void statementsWithPasswordsAreNotKept() {
    PasswordFilteringHistory history = new PasswordFilteringHistory();

    history.add("create user alice\n  PassWord'secret';");
    history.add("do $$ begin alter role alice password 'secret'; end $$;");
    history.add("show password_encryption;");

    assertThat(history.size()).isEqualTo(1);
    assertThat(history.get(0)).isEqualTo("show password_encryption;");
  }
}
