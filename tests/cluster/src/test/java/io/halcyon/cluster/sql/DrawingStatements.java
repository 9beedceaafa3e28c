package io.halcyon.cluster.sql;

import io.halcyon.cluster.sql.InterleavedSessions.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Random transactions that draw sequence values and read the clock, and meet in a ledger and in
/// two accounts. A statement draws at most once, and stores the value in a new row with its own
/// number.
final class DrawingStatements {
  static final InterleavedSessions.Tables TABLES =
      new InterleavedSessions.Tables(
          """
          CREATE TABLE ledger (id bigserial PRIMARY KEY, step int, balance int);
          CREATE SEQUENCE ticket;
          CREATE TABLE stamp (step int PRIMARY KEY, ticket bigint, at timestamptz);
          CREATE TABLE entry (step int PRIMARY KEY, began timestamptz DEFAULT now(), arrived timestamptz, seen int);
          CREATE TABLE account (id int PRIMARY KEY, mail text UNIQUE, n int, step int);
          CREATE FUNCTION book() RETURNS trigger LANGUAGE plpgsql AS
            'BEGIN INSERT INTO ledger (step, balance) VALUES (new.step, new.n); RETURN NULL; END';
          CREATE TRIGGER book AFTER UPDATE OF step ON account FOR EACH ROW EXECUTE FUNCTION book();
          CREATE FUNCTION refuse_zero(who int, state text) RETURNS int LANGUAGE plpgsql AS
            'BEGIN IF (SELECT n FROM account WHERE id = who) = 0 THEN RAISE USING errcode = state; END IF; RETURN 1; END';
          """,
          """
          DELETE FROM ledger; DELETE FROM stamp; DELETE FROM entry; DELETE FROM account;
          PERFORM setval('ledger_id_seq', 1);
          INSERT INTO ledger VALUES (1, 0, 0);
          INSERT INTO account VALUES (1, 'm1', 0, 0), (2, 'm2', 0, 0)
          """,
          """
          SELECT 'ledger' || x::text FROM ledger x UNION ALL SELECT 'stamp' || x::text FROM stamp x
          UNION ALL SELECT 'account' || x::text FROM account x UNION ALL SELECT 'entry' || x::text FROM entry x
          """);

  /// Where values come from, and where they are stored.
  enum Source {
    SERIAL("ledger", "id"),
    NEXTVAL("stamp", "ticket"),
    CLOCK("stamp", "(extract(epoch FROM at) * 1000000)::bigint"),
    TRANSACTION_START("entry", "(extract(epoch FROM began) * 1000000)::bigint"),
    STATEMENT_START("entry", "(extract(epoch FROM arrived) * 1000000)::bigint");

    private final String table;
    private final String value;

    Source(String table, String value) {
      this.table = table;
      this.value = value;
    }

    /// Returns a query for the steps' numbers and their values.
    String storedValues() {
      return "SELECT step, %1$s FROM %2$s WHERE %1$s IS NOT NULL".formatted(value, table);
    }

    /// Every statement that reads these tables reads their newest row.
    boolean isReadBy(String sql) {
      return sql.contains("FROM " + table);
    }
  }

  // In these `$` stands for the step's number, `#` for an account, and `?` for an SQLSTATE.
  private static final List<String> DRAWS =
      List.of(
          "INSERT INTO ledger (step, balance) SELECT $, balance + 1 FROM ledger ORDER BY id DESC LIMIT 1",
          "INSERT INTO ledger (step, balance) VALUES ($, (SELECT sum(balance) + 1 FROM ledger))",
          "INSERT INTO ledger (step, balance) VALUES ($, 0)",
          "INSERT INTO stamp VALUES ($, nextval('ticket'), NULL)",
          "INSERT INTO stamp SELECT $, nextval('ticket'), NULL FROM stamp HAVING count(*) >= 0",
          "INSERT INTO stamp VALUES ($, NULL, <clock>)",
          "INSERT INTO stamp SELECT $, NULL, <clock> FROM stamp HAVING count(*) >= 0",
          "INSERT INTO entry VALUES ($, DEFAULT, NULL)",
          "INSERT INTO entry VALUES ($, <now>, NULL)",
          "INSERT INTO entry SELECT $, <now>, NULL, count(*) FROM entry",
          "INSERT INTO entry SELECT $, NULL, statement_timestamp(), count(*) FROM entry",
          "UPDATE account SET n = n + 1, step = $ WHERE id = #");

  private static final List<String> OTHERS =
      List.of(
          "SELECT count(*) > 0 FROM ledger",
          "SELECT max(id) FROM ledger",
          "SELECT count(*) >= 0 FROM stamp",
          "SELECT count(*) >= 0 FROM entry",
          "SELECT n FROM account WHERE id = #",
          "SELECT id FROM account WHERE id = # FOR UPDATE",
          "SELECT id FROM account WHERE mail = 'm#' FOR SHARE",
          "UPDATE account SET n = n + 1 WHERE id = #",
          "INSERT INTO account VALUES (9, 'm#', 0, 0) ON CONFLICT (mail) DO UPDATE SET n = account.n + 1");

  private static final List<String> CLOCKS =
      List.of("clock_timestamp()", "timeofday()::timestamptz");
  private static final List<String> NOWS =
      List.of("now()", "current_timestamp", "transaction_timestamp()", "localtimestamp");
  private static final Pattern READING =
      Pattern.compile(
          Stream.of(CLOCKS, NOWS, List.of("statement_timestamp()", "DEFAULT"))
              .flatMap(List::stream)
              .map(Pattern::quote)
              .collect(Collectors.joining("|")));

  private static final String RAISING = "SELECT refuse_zero(#, '?')";
  private static final List<String> STATES =
      List.of("P0001", "55P03", "53400", "57014", "58030", "XX000");

  private static final Pattern NUMBER = Pattern.compile("/\\*step\\*/ (\\d+)");

  private DrawingStatements() {}

  /// Transactions that choose evenly among all tables seldom meet twice in one. So in most sets
  /// they prefer one table.
  static List<List<Step>> transactions(int sessions, RandomGenerator random) {
    String table = oneOf(List.of("", "ledger", "stamp", "entry", "entry"), random);
    List<String> preferred = DRAWS.stream().filter(form -> form.contains(table)).toList();
    return IntStream.range(0, sessions)
        .mapToObj(session -> transaction(session, preferred, random))
        .toList();
  }

  private static List<Step> transaction(
      int session, List<String> preferred, RandomGenerator random) {
    List<Step> steps = new ArrayList<>();
    int statements = random.nextInt(1, 5);
    for (int i = 0; i < statements; i++) {
      boolean undone = statements > 1 && random.nextInt(5) == 0;
      String form =
          oneOf(
              List.of(preferred, preferred, preferred, DRAWS, OTHERS, OTHERS)
                  .get(random.nextInt(6)),
              random);
      if (undone && random.nextBoolean()) {
        form = RAISING;
      } else if (!undone && DRAWS.contains(form) && random.nextInt(4) == 0) {
        form += " RETURNING *";
      }
      String sql =
          form.replace("$", "/*step*/ " + (10 * session + i + 1))
              .replace("#", Integer.toString(random.nextInt(1, 3)))
              .replace("<clock>", oneOf(CLOCKS, random))
              .replace("<now>", oneOf(NOWS, random))
              .replace("?", oneOf(STATES, random));
      if (undone) {
        steps.add(new Step(session, "SAVEPOINT here"));
        steps.add(new Step(session, sql, true));
        steps.add(new Step(session, "ROLLBACK TO here"));
      } else {
        steps.add(new Step(session, sql));
      }
    }
    if (statements > 1 || random.nextBoolean()) {
      steps.addFirst(new Step(session, "BEGIN"));
      steps.add(new Step(session, "COMMIT"));
    }
    return steps;
  }

  /// Returns the number of a statement that draws.
  static OptionalInt numberOf(String sql) {
    Matcher number = NUMBER.matcher(sql);
    return number.find() ? OptionalInt.of(Integer.parseInt(number.group(1))) : OptionalInt.empty();
  }

  /// Returns a query that sets the ledger's next id, and answers true.
  static String setNextId(long value) {
    return "SELECT setval('ledger_id_seq', %d, false) > 0".formatted(value);
  }

  /// Replaces a statement's call of `nextval` or of a clock function by its result.
  static String withValue(String sql, long value) {
    return READING
        .matcher(sql.replace("nextval('ticket')", Long.toString(value)))
        .replaceAll("timestamptz 'epoch' + interval '%d microseconds'".formatted(value));
  }

  private static String oneOf(List<String> all, RandomGenerator random) {
    return all.get(random.nextInt(all.size()));
  }
}
