package io.halcyon.sql.engine.schemachange;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Definitions with a literal that release 0.2.0 accepted and that is now refused. Their tables
/// stay readable, and the definitions can be dropped.
class StoredLiteralTest {
  private static final String TABLE =
      "CREATE TABLE t (id int PRIMARY KEY, at time, doc jsonb); INSERT INTO t VALUES (1, '10:00', '{}')";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          ALTER TABLE t ADD CONSTRAINT c CHECK (at < '23:59:59.5')            | ALTER TABLE t DROP CONSTRAINT c          | 22008
          ALTER TABLE t ADD CONSTRAINT c CHECK (at <> ALL ('{23:59:59.5}'))   | ALTER TABLE t DROP CONSTRAINT c          | 22008
          ALTER TABLE t ADD CONSTRAINT c CHECK (NOT doc @? '$.key')           | ALTER TABLE t DROP CONSTRAINT c          | 42601
          ALTER TABLE t ADD CONSTRAINT c CHECK (doc::text !~ '[a-cde]')       | ALTER TABLE t DROP CONSTRAINT c          | 2201B
          ALTER TABLE t ALTER at SET DEFAULT '23:59:59.5'                     | ALTER TABLE t ALTER at DROP DEFAULT      | 22008
          CREATE INDEX i ON t (id) WHERE at < time '23:59:59.5'               | DROP INDEX i                             | 22008
          CREATE INDEX i ON t ((doc @? '$.key'))                              | DROP INDEX i                             | 42601
          ALTER TABLE t ADD g bool GENERATED ALWAYS AS (doc @? '$.key') STORED | ALTER TABLE t DROP g                    | 42601
          CREATE VIEW v AS SELECT id FROM t WHERE at < '23:59:59.5'           | DROP VIEW v                              | 22008
          """)
  void onlyWhatEvaluatesTheLiteralFails(String definition, String removal, String error) {
    InMemoryStorage storage = new InMemoryStorage();
    SessionRunner before = new SessionRunner(storage);
    before.run(TABLE);
    assertThat(before.ask(refused(definition)).lines().getFirst()).startsWith("! " + error);
    before.run(definition);
    before.close();
    storage
        .committed()
        .forEach((key, value) ->
            storage.store(key, refused(new String(value, ISO_8859_1)).getBytes(ISO_8859_1)));
    SessionRunner after = new SessionRunner(storage);
    String use = "INSERT INTO t (id, doc) VALUES (2, '{}')";

    assertThat(after.run("SELECT id FROM t WHERE id > 0 AND at < '11:00'")).containsExactly("1");
    assertThat(
            after
                .ask(definition.contains("VIEW") ? "TABLE v" : withTime(use, definition))
                .lines()
                .getFirst())
        .startsWith("! " + error);
    after.run("ALTER TABLE t ADD other int");
    after.run(removal);
    after.run(use);
    assertThat(after.run("SELECT count(*) FROM t")).containsExactly("2");
  }

  /// A comparison with NULL need not evaluate its other side.
  private static String withTime(String insert, String definition) {
    return definition.contains("DEFAULT") ? insert : "INSERT INTO t VALUES (2, '9:00', '{}')";
  }

  /// Replaces valid literals by refused ones of the same length.
  private static String refused(String text) {
    return text.replace("23:59:59.5", "23:59:60.5")
        .replace("$.key", "@.key")
        .replace("[a-cde]", "[a-c-e]");
  }
}
