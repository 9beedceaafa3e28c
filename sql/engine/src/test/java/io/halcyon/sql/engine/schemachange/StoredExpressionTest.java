package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.answer.AnswerCorpus;
import io.halcyon.sql.answer.AnswerCorpus.Entry;
import io.halcyon.sql.engine.SessionRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/// An expression keeps its value when the catalog stores it as text and parses it again, and when
/// its definition is shown and run again. Samples the recorded answers; `-Dhalcyon.expressions=N`
/// takes about N of them.
class StoredExpressionTest {
  private static final int SAMPLE = Integer.getInteger("halcyon.expressions", 40);
  private static final Pattern SUBQUERY = Pattern.compile("(?i)\\b(select|values)\\b");

  private final SessionRunner session = new SessionRunner();
  private final List<String> wrong = new ArrayList<>();

  @SeededTest(runs = 1)
  void expressionsKeepTheirValues(RandomGenerator random) {
    List<String> all =
        AnswerCorpus.FAMILIES.stream()
            .flatMap(family -> AnswerCorpus.read(family).stream())
            .filter(entry -> entry.answer().size() == 2 && entry.answer().getLast().startsWith("="))
            .map(Entry::sql)
            .filter(sql -> sql.regionMatches(true, 0, "select ", 0, 7))
            .map(sql -> "(" + sql.substring(7) + "\n)::text")
            .toList();
    int checked = 0;
    for (String expression : all) {
      if (random.nextInt(all.size()) < SAMPLE && check(expression)) {
        checked++;
      }
    }
    assertThat(wrong).isEmpty();
    assertThat(checked).isGreaterThan(0);
  }

  /// Returns false if the text is no expression with one stable value.
  private boolean check(String expression) {
    Answer value = session.ask("select " + expression);
    if (value.error() != null || !value.equals(session.ask("select " + expression))) {
      return false;
    }
    compare(
        value,
        "create view v as select %s as c".formatted(expression),
        "table v",
        "select pg_get_viewdef('v')");
    if (SUBQUERY.matcher(expression).find()
        || session.ask("select where %s is null".formatted(expression)).error() != null) {
      return true;
    }
    String same = "c is not distinct from " + expression;
    compare(
        value,
        """
        create table t (id int primary key, c text default %s check (%s));
        create policy p on t using (%2$s);
        alter table t rename id to k
        """
            .formatted(expression, same),
        "insert into t (k) values (1) returning c",
        "select 'select ' || pg_get_expr(adbin, adrelid) from pg_attrdef");
    String indexed = "create index on t ((c || %s)) where %s".formatted(expression, same);
    Answer index = undone("create table t (c text); " + indexed + "; insert into t values ('a')");
    if (index.error() != null && !index.error().sqlState().equals("42P17")) {
      wrong.add(indexed + "\n  " + index.lines());
    }
    return true;
  }

  /// @param shown a query that gives a query made from the stored definition
  private void compare(Answer value, String definition, String use, String shown) {
    Answer stored = undone(definition + "; " + use);
    if (!stored.rows().equals(value.rows())) {
      wrong.add(definition + "\n  " + value.lines() + "\n  " + stored.lines());
      return;
    }
    for (var row : undone(definition + "; " + shown).rows()) {
      Answer again = session.ask(String.valueOf(row.getFirst()));
      if (!again.rows().equals(value.rows())) {
        wrong.add(row.getFirst() + "\n  " + value.lines() + "\n  " + again.lines());
      }
    }
  }

  private Answer undone(String statements) {
    var _ = session.run("begin");
    Answer answer = session.ask(statements);
    var _ = session.run("rollback");
    return answer;
  }
}
