package io.halcyon.sql.engine.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.plan.logical.RuleName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Executes the queries whose plans the planner's `RulePlansTest` records, on tables with the rows
/// that its fixture describes.
class RuleAnswersTest {
  private static final SessionRunner SQL = new SessionRunner();

  @BeforeAll
  static void tables() {
    SQL.run(
        """
        create table cities (id int primary key, region int);
        create table users (id int primary key, city int, age int);
        create table orders (id int primary key, user_id int, shop int, total int);
        insert into cities select i, i % 5 from generate_series(0, 49) i;
        insert into users select i, i % 50, i % 71 from generate_series(0, 1999) i;
        insert into orders select i, i % 2000, i % 50, i % 997 from generate_series(1, 12000) i;
        create index on orders (user_id);
        create view adults with (security_barrier) as select * from users where age >= 18
        """);
    SQL.run("analyze");
  }

  @ParameterizedTest
  @EnumSource(RuleName.class)
  void aRuleChangesThePlanAndNotTheAnswer(RuleName rule) throws IOException {
    Path file =
        Path.of(
            "../planner/src/test/resources/rules", rule.name().toLowerCase(Locale.ROOT) + ".txt");
    String query = Files.readAllLines(file).getFirst();

    SQL.run("set halcyon.disabled_rules = " + rule);
    String before = plan(query);
    List<String> answer = SQL.run(query);
    SQL.run("reset halcyon.disabled_rules");
    String after = plan(query);

    assertThat(file)
        .hasContent(String.join("\n", query, "", "-- before", before, "", "-- after", after, ""));
    assertThat(after).isNotEqualTo(before);
    assertThat(SQL.run(query)).isNotEmpty().containsExactlyInAnyOrderElementsOf(answer);
  }

  private static String plan(String query) {
    return String.join("\n", SQL.run("explain (costs off) " + query))
        .replaceAll("\n *(Shards|Placement): \\w+", "");
  }

  @Test
  void anUnknownRuleIsRefused() {
    assertThat(SQL.ask("set halcyon.disabled_rules = 'lookup_join, nonsense'").lines().getFirst())
        .contains("22023", "nonsense");
  }
}
