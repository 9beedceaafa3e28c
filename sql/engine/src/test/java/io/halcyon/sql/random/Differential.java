package io.halcyon.sql.random;

import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.random.RandomQueries.RandomQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/// Sends random statements to two servers, and notes what is not alike, made small. Each seed has
/// tables of its own and {@link #PER_SEED} statements, and an eighth as many of each {@link
/// Grammar}.
final class Differential {
  static final int PER_SEED = 500;
  private static final int GRAMMAR_SHARE = 8;
  private static final int SHOWN_MAX = 40;
  private static final int EXAMPLES_MAX = 2;

  private final Function<String, Answer> postgres;
  private final Function<String, Answer> halcyon;
  private final Map<String, Integer> verdicts = new TreeMap<>();
  private final List<String> differences = new ArrayList<>();

  /// @param postgres answers a statement as PostgreSQL does
  Differential(Function<String, Answer> postgres, Function<String, Answer> halcyon) {
    this.postgres = postgres;
    this.halcyon = halcyon;
  }

  /// Returns how often there was which verdict.
  Map<String, Integer> verdicts() {
    return verdicts;
  }

  /// Returns statements whose answers differ for no known reason.
  List<String> differences() {
    return differences;
  }

  void run(long seed, int count) {
    RandomTables tables = RandomTables.of(seed);
    for (RandomTables.Table table : tables.tables()) {
      var _ = postgres.apply("DROP TABLE IF EXISTS " + table.name());
      var _ = halcyon.apply("DROP TABLE IF EXISTS " + table.name());
    }
    runAll(tables.statements());
    compare(seed, count, new RandomQueries(tables, seed, RandomTables.edges(seed))::next);
    for (String name : Grammar.NAMES) {
      run(new Grammar(name, seed), seed, count / GRAMMAR_SHARE);
    }
  }

  void run(Grammar grammar, long seed, int count) {
    runAll(grammar.tearDown());
    runAll(grammar.setUp());
    compare(seed, count, grammar::next);
    runAll(grammar.tearDown());
  }

  private void runAll(List<String> statements) {
    for (String statement : statements) {
      Answer wanted = postgres.apply(statement);
      Answer got = halcyon.apply(statement);
      if (wanted.error() != null || got.error() != null) {
        throw new IllegalStateException(statement + "\n" + wanted + "\n" + got);
      }
    }
  }

  private void compare(long seed, int count, Supplier<RandomQuery> queries) {
    for (int i = 0; i < count; i++) {
      RandomQuery query = queries.get();
      String verdict = judge(query.sql(), query.ordered());
      int times = verdicts.merge(verdict, 1, Integer::sum);
      if (verdict.equals(Comparison.DIFFERENT)) {
        differences.add(
            times > SHOWN_MAX ? "seed " + seed + ": " + query.sql() : shown(seed, query, verdict));
      } else if (!verdict.equals(Comparison.ALIKE) && times <= EXAMPLES_MAX) {
        System.out.println(verdict + ": " + shown(seed, query, verdict));
      }
    }
  }

  private String judge(String sql, boolean ordered) {
    return Comparison.judge(sql, ordered, undone(sql, postgres), undone(sql, halcyon));
  }

  /// Asks a server, and takes back what a statement has changed.
  private static Answer undone(String sql, Function<String, Answer> server) {
    if (!sql.matches("(WITH c AS \\(|)(INSERT|UPDATE|DELETE|MERGE) .*")) {
      return server.apply(sql);
    }
    var _ = server.apply("BEGIN");
    Answer answer = server.apply(sql);
    if (sql.startsWith("MERGE INTO ") && answer.error() == null) {
      answer = server.apply("TABLE " + sql.split(" ", 4)[2]);
    }
    var _ = server.apply("ROLLBACK");
    return answer;
  }

  private String shown(long seed, RandomQuery query, String verdict) {
    String kind = kind(query.sql());
    String small =
        Shrinking.smallest(
            query.sql(),
            // Without its end a recursion has none.
            sql ->
                (sql.contains("n < 3") || !sql.contains("RECURSIVE"))
                    && judge(sql, query.ordered() && sql.contains("ORDER BY")).equals(verdict)
                    && kind(sql).equals(kind));
    return "seed %d: %s%s%s"
        .formatted(
            seed,
            small,
            lines("PostgreSQL", undone(small, postgres)),
            lines("Halcyon   ", undone(small, halcyon)));
  }

  /// Returns what must not change while a statement gets smaller: the codes of errors.
  private String kind(String sql) {
    Answer.Failure wanted = undone(sql, postgres).error();
    Answer.Failure got = undone(sql, halcyon).error();
    return (wanted == null ? "" : wanted.sqlState()) + "/" + (got == null ? "" : got.sqlState());
  }

  private static String lines(String who, Answer answer) {
    StringBuilder text = new StringBuilder();
    answer.lines().stream()
        .limit(8)
        .forEach(line -> text.append("\n  ").append(who).append(' ').append(line));
    return text.toString();
  }
}
