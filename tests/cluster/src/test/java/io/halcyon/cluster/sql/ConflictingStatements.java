package io.halcyon.cluster.sql;

import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/// Random statements over so few rows that any two are likely to meet: in a row, a unique key, a
/// foreign key, an index or a trigger.
final class ConflictingStatements {
  static final String SCHEMA =
      """
      CREATE EXTENSION IF NOT EXISTS amcheck;
      CREATE TABLE item (id int PRIMARY KEY, n int CHECK (n >= 0), code int UNIQUE, kind int);
      CREATE INDEX kinds ON item (kind) INCLUDE (n);
      CREATE INDEX large ON item (n) WHERE n > 20;
      CREATE TABLE plain (id int PRIMARY KEY, n int);
      CREATE TABLE part (id int PRIMARY KEY, item int REFERENCES item ON DELETE CASCADE ON UPDATE CASCADE, n int);
      CREATE INDEX parts ON part (item);
      CREATE TABLE tag (id int PRIMARY KEY, code int REFERENCES item (code) ON DELETE SET NULL INITIALLY DEFERRED);
      CREATE TABLE total (id int PRIMARY KEY, n int);
      CREATE VIEW small AS SELECT * FROM item WHERE n <= 20;
      CREATE FUNCTION add_up() RETURNS trigger LANGUAGE plpgsql AS
        'BEGIN UPDATE total SET n = n + coalesce(new.n, 0) - coalesce(old.n, 0) WHERE id = 1; RETURN NULL; END';
      CREATE TRIGGER add_up AFTER INSERT OR UPDATE OF n OR DELETE ON part FOR EACH ROW EXECUTE FUNCTION add_up();
      CREATE FUNCTION bump(int) RETURNS int LANGUAGE sql AS 'UPDATE plain SET n = n + 1 WHERE id = $1 RETURNING n';
      CREATE FUNCTION try(statement text) RETURNS boolean LANGUAGE plpgsql AS
        'BEGIN EXECUTE statement; RETURN true; EXCEPTION WHEN integrity_constraint_violation THEN RETURN false; END';
      """;

  static final String RESET =
      """
      DELETE FROM total; DELETE FROM tag; DELETE FROM part; DELETE FROM item; DELETE FROM plain;
      INSERT INTO total VALUES (1, 0);
      INSERT INTO item VALUES (1, 10, 1, 1), (2, 20, 2, 1), (3, 30, 3, 2);
      INSERT INTO plain VALUES (1, 1), (2, 2), (4, 4);
      INSERT INTO part VALUES (1, 1, 5), (2, 2, 7);
      INSERT INTO tag VALUES (1, 1)
      """;

  static final String ALL_ROWS =
      """
      SELECT 'item' || x::text FROM item x UNION ALL SELECT 'plain' || x::text FROM plain x
      UNION ALL SELECT 'part' || x::text FROM part x UNION ALL SELECT 'tag' || x::text FROM tag x
      """;

  /// Names what holds under every isolation, and does not; fails if an index is wrong.
  static final String VIOLATIONS =
      """
      SELECT 'a code twice' FROM item WHERE code + 0 > 0 GROUP BY code HAVING count(n) > 1
      UNION ALL SELECT 'a part of nothing' FROM part WHERE item NOT IN (SELECT id FROM item)
      UNION ALL SELECT 'a tag of nothing' FROM tag WHERE code > 0 AND NOT EXISTS (SELECT FROM item WHERE code = tag.code)
      UNION ALL SELECT 'a wrong total' FROM total WHERE n <> (SELECT coalesce(sum(n), 0) FROM part)
      UNION ALL SELECT name FROM unnest('{kinds,large,parts,item_code_key}'::text[]) name
        WHERE bt_index_check(name::regclass, true)::text <> ''
      """;

  /// In these `#` stands for a number from 1 to 4, `@` for one of {@link #CONDITIONS}.
  private static final List<String> OF_VALUES =
      List.of(
          "SELECT * FROM item WHERE @",
          "SELECT count(*), sum(n) FROM item WHERE @",
          "SELECT n FROM item WHERE @ FOR UPDATE",
          "SELECT n FROM item WHERE @ FOR SHARE",
          "SELECT id FROM item WHERE @ ORDER BY id DESC LIMIT 1",
          "SELECT max(n) FROM item WHERE n > 20",
          "SELECT n FROM plain WHERE id = #",
          "SELECT i.n, p.n FROM item i LEFT JOIN part p ON p.item = i.id WHERE kind = #",
          "SELECT bump(#)",
          "UPDATE item SET n = n + # WHERE @ RETURNING n",
          "UPDATE item SET n = n - 6 * # WHERE @",
          "UPDATE item SET n = 10 * # WHERE @",
          "UPDATE item SET kind = # WHERE @",
          "UPDATE item SET n = n + (SELECT count(*) FROM plain WHERE n > #) WHERE @",
          "UPDATE small SET n = n * 2 WHERE @",
          "UPDATE item i SET n = i.n + p.n FROM plain p WHERE p.id = i.id AND kind = #",
          "UPDATE plain SET n = # WHERE id = #",
          "UPDATE plain SET n = (SELECT sum(n) FROM item WHERE @) WHERE id = #",
          "UPDATE part SET n = n + # WHERE item = #",
          "DELETE FROM item WHERE @ RETURNING n",
          "DELETE FROM plain WHERE id = #",
          "DELETE FROM part WHERE id = #",
          "INSERT INTO plain VALUES (2 * #, #)",
          "INSERT INTO plain VALUES (2 * #, #) ON CONFLICT (id) DO UPDATE SET n = plain.n + excluded.n RETURNING n",
          "INSERT INTO plain SELECT 4 + #, 0 WHERE NOT EXISTS (SELECT FROM plain WHERE n = 0)",
          "INSERT INTO item VALUES (1 + 2 * #, 25, 2 + #, #)",
          "WITH taken AS (UPDATE item SET n = n - 1 WHERE @ RETURNING n) UPDATE plain SET n = n + (SELECT sum(n) FROM taken) WHERE id = #",
          "MERGE INTO plain p USING (VALUES (1 + # % 2)) v (id) ON p.id = v.id WHEN MATCHED AND p.n > 2 THEN DELETE"
              + " WHEN MATCHED THEN UPDATE SET n = p.n + 2 WHEN NOT MATCHED THEN INSERT VALUES (v.id, 0)");

  /// With these others wait, or fail, than in PostgreSQL: see
  /// docs/reference/postgresql-differences.md.
  private static final List<String> OF_KEYS =
      List.of(
          "INSERT INTO plain VALUES (#, #)",
          "UPDATE item SET id = 2 + # WHERE id = #",
          "UPDATE item SET code = 2 + # WHERE id = #",
          "UPDATE item SET code = NULL WHERE @",
          "UPDATE part SET item = # WHERE id = #",
          "UPDATE tag SET code = # WHERE id = 1",
          "INSERT INTO part VALUES (2 + #, #, #)",
          "INSERT INTO part SELECT 4 + id, id, n FROM item WHERE @",
          "INSERT INTO tag VALUES (1 + #, #)",
          "DELETE FROM tag WHERE code = #",
          "INSERT INTO item VALUES (1 + #, 15, 1 + #, #) ON CONFLICT DO NOTHING",
          "INSERT INTO item VALUES (3 + #, 15, #, #) ON CONFLICT (code) DO UPDATE SET n = item.n + 1");

  private static final List<String> CONDITIONS =
      List.of(
          "id = #",
          "id = #",
          "id IN (#, #)",
          "id > #",
          "code = #",
          "kind = #",
          "n > 20",
          "n < 10 * #",
          "(id = # OR code = #)",
          "id IN (SELECT item FROM part)");

  private static final Pattern NUMBER = Pattern.compile("#");

  private ConflictingStatements() {}

  /// Returns one that changes no key, and adds neither a reference nor a row that others name.
  static String ofValues(RandomGenerator random) {
    return filled(OF_VALUES, random);
  }

  /// Returns any; some survive the violation of a constraint.
  static String any(RandomGenerator random) {
    String sql = filled(random.nextInt(3) == 0 ? OF_KEYS : OF_VALUES, random);
    return random.nextInt(4) == 0 ? "SELECT try('" + sql + "')" : sql;
  }

  private static String filled(List<String> forms, RandomGenerator random) {
    return NUMBER
        .matcher(oneOf(forms, random).replace("@", oneOf(CONDITIONS, random)))
        .replaceAll(_ -> Integer.toString(1 + random.nextInt(4)));
  }

  private static String oneOf(List<String> all, RandomGenerator random) {
    return all.get(random.nextInt(all.size()));
  }
}
