package io.halcyon.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SqlRecognizerTest {
  private static final Set<String> COMMANDS = Set.of("get", "put", "delete", "scan", "cluster");

  @Test
  void statementsAndBackslashCommandsAreSql() {
    assertThat(
            List.of(
                "select 1;",
                "  SELECT",
                "select(1);",
                "(select 1)",
                "\\d",
                "-- note",
                "/* note",
                "selec 1;",
                "delete from t",
                "DELETE FROM",
                "DELETE",
                "delete from\"T\";",
                "begin;",
                "BEGIN READ ONLY;",
                "begin isolation level",
                "commit ;",
                "rollback to a;"))
        .allMatch(line -> SqlRecognizer.isSql(line, COMMANDS, false, false));
  }

  @Test
  void keyValueCommandsAreNotSql() {
    assertThat(
            List.of(
                "",
                "# select 1;",
                "put a b;",
                "get select",
                "delete key",
                "delete key;",
                "delete from",
                "delete from -o json",
                "delete from # why",
                "delete fromage",
                "delete from/a",
                "begin",
                "BEGIN read only",
                "begin # first; then",
                "commit",
                "help",
                "exit",
                "cluster",
                "gett a",
                "--help"))
        .noneMatch(line -> SqlRecognizer.isSql(line, COMMANDS, false, false));
  }

  @Test
  void theOpenTransactionClaimsTheWordsOfBothLanguages() {
    assertThat(
            List.of(
                "commit",
                "rollback to a;",
                "savepoint a;",
                "release a",
                "lock table t",
                "DELETE from"))
        .allMatch(line -> SqlRecognizer.isSql(line, COMMANDS, false, true))
        .noneMatch(line -> SqlRecognizer.isSql(line, COMMANDS, true, false));
  }
}
