package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Queries that an index can serve in part read few rows. Their answers are those of the same
/// tables without indexes and keys, in the schema `bare`.
class IndexUseTest {
  private static final SessionRunner SQL = new SessionRunner();

  @BeforeAll
  static void tables() {
    SQL.run(
        """
        create type state as enum ('new', 'open', 'done');
        create table people (id int primary key, email text not null, team int);
        create table tasks (id int primary key, owner int, helper int, state state not null, day int,
          due int not null, size numeric, paid bool not null, labels int[], fields jsonb not null);
        insert into people select i, 'User' || i * 7 % 3001, i % 300 from generate_series(1, 3000) i;
        insert into tasks
        select i, i % 2500, case when i % 100 = 0 then i / 100 end,
          (case i % 97 when 0 then 'new' when 1 then 'open' else 'done' end)::state,
          case when i % 1000 > 0 then i * 13 % 700 end, i * 17 % 5003, i % 211, i % 101 > 0,
          case when i % 5 = 0 then array[i % 400, 1000] end,
          jsonb_build_object('kind', i % 4) || case when i % 3 = 0 then '{"flag": 1}' else '{}' end::jsonb
        from generate_series(1, 5000) i;
        create schema bare;
        create table bare.people as select * from people;
        create table bare.tasks as select * from tasks;
        create index on people (lower(email));
        create index on people (team);
        create index on tasks (owner);
        create index on tasks (day);
        create index on tasks (due) where state in ('new', 'open');
        create index on tasks (helper) where helper is not null;
        create index on tasks (id) where not paid;
        create index on tasks (size) where size > 205;
        create index on tasks using gin (labels) where labels is not null;
        create index on tasks using gin (fields)
        """);
    SQL.run("analyze");
    SQL.storage.evaluates = false;
  }

  private record Counts(int rows, int requests) {}

  private static Counts answersAsWithoutIndexes(String query) {
    SQL.run(
        "set search_path = bare, public; set halcyon.disabled_rules = 'outer_join_to_anti_join,"
            + " eliminate_outer_join, push_top_n_through_join'");
    List<String> expected = SQL.run(query);
    SQL.run("reset search_path; reset halcyon.disabled_rules");
    int rows = SQL.storage.rowsRead.get();
    int requests = SQL.storage.requests.get();
    assertThat(SQL.run(query)).as(query).isEqualTo(expected);
    return new Counts(SQL.storage.rowsRead.get() - rows, SQL.storage.requests.get() - requests);
  }

  private static String plan(String query) {
    return String.join("\n", SQL.run("explain " + query));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        // The predicates imply that of a partial index.
        "select id, size from tasks where state = 'open' and due < 4000 order by due, id limit 9",
        "select sum(size) from tasks where state = 'new' or state = 'open'",
        "select sum(size) from tasks where helper = 7",
        "select sum(size) from tasks where not paid",
        "select sum(due) from tasks where size >= 209.5",
        "select sum(due) from tasks where labels && array[5, 10]",
        "select sum(t.size) from people p join tasks t on t.helper = p.id where p.team = 7",
        // An index has the leading keys of the order, or its expression.
        "select id, size from tasks order by day, size, id limit 10",
        "select id, size from tasks order by day desc, id limit 10 offset 5",
        "select id from people order by lower(email) desc, team limit 10",
        "select t.id, p.email from tasks t join people p on p.id = t.owner order by t.day, p.email, t.id limit 9",
        "select t.id, p.email from tasks t left join people p on p.id = t.owner order by t.day, t.size, t.id limit 9",
        "select p.id, t.id from people p left join tasks t on t.owner = p.id order by p.team, t.size, p.id, t.id limit 9",
        // The statistics show that matches are frequent.
        "select id from tasks where fields ? 'flag' order by id desc limit 9",
        // A join condition is not an equality of columns.
        "select q.id from people p join people q on lower(q.email) = lower(p.email) where p.team = 7 order by 1",
        "select sum(t.size) from people p join tasks t on t.labels @> array[p.id] where p.id = 5",
        "select count(t.id) from people p left join tasks t on t.labels @> array[p.id] where p.id = 6",
        // A left join is not needed, or only its unmatched rows.
        "select p.id from people p left join tasks t on t.owner = p.id where t.id is null and p.id > 2480 order by 1 limit 9",
        "select p.id, t.due from people p left join tasks t on t.helper = p.id where t.helper is null order by 1 limit 9",
        "select p.id from people p left join (select owner, count(*) from tasks group by 1) t on t.owner = p.team + 1 where p.id < 9 order by 1",
        // Only the first rows are joined laterally.
        "select p.id, t.* from people p, lateral (select max(size) from tasks where owner = p.id) t order by p.id limit 9",
        "select p.id, t.* from people p, lateral (select size from tasks where owner = p.id order by id limit 1) t order by p.id limit 9",
        "select p.id, t.* from people p left join lateral (select size from tasks where owner = p.id order by id limit 1) t on true order by p.id desc limit 9",
      })
  void fewRowsAreRead(String query) {
    assertThat(answersAsWithoutIndexes(query).rows()).as(plan(query)).isLessThan(250);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select count(*) from tasks where state <> 'new' and due < 50",
        "select count(*) from tasks where size >= 205",
        "select count(*) from tasks where size > 208 or size is null or size < 1",
        "select count(*) from tasks where helper <> all (array(select 1 where false))",
        "select count(*) from tasks where not helper = any (array(select 1 where false))",
        "select count(*) from tasks where helper is distinct from 7",
        "select count(*) from tasks where paid is not true or helper = 7",
        "select id from tasks order by day nulls first, size, id limit 9",
        "select id from tasks where due % 997 = 0 order by day, size, id limit 9",
        "select id from people order by upper(email), id limit 9",
        "select count(*) from people p left join tasks t on t.owner = p.id",
        "select count(*) from people p left join tasks t on t.id / 2 = p.id",
        "select count(*) from people p left join (select owner from tasks group by owner, paid) t on t.owner = p.id",
        "select count(*) from people p left join tasks t on t.owner = p.id where t.helper is null",
        "select count(*) from people p left join tasks t on t.owner = p.id and p.team > 9 where t.id is null and t.day is null",
      })
  void whatNoIndexServesStaysRight(String query) {
    answersAsWithoutIndexes(query);
  }

  @SeededTest(runs = 60)
  void theFirstRowsAreThoseOfAFullSort(RandomGenerator random) {
    String from =
        any(
            random,
            "",
            " join people p on p.id = t.owner",
            " left join people p on p.id = t.helper");
    answersAsWithoutIndexes(
        "select t.id from tasks t%s where %s order by %s %s, %s, t.id desc limit %d offset %d"
            .formatted(
                from,
                any(
                    random,
                    "true",
                    "t.paid",
                    "not t.paid",
                    "t.state = 'new'",
                    "t.size > 207",
                    "t.helper > 3"),
                any(random, "t.day", "t.owner", "t.helper", "t.due", "t.size"),
                any(random, "asc", "desc"),
                any(
                    random,
                    "t.size",
                    "t.state desc",
                    "t.due % 3",
                    from.isEmpty() ? "t.paid" : "p.team"),
                random.nextInt(30),
                random.nextInt(3) * 7));
  }

  private static String any(RandomGenerator random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  @Test
  void aLimitBelowAnAggregateIsAppliedToABatchOfOuterRows() {
    String query =
        """
        select p.id, r.* from people p left join lateral (
          select json_agg(json_build_array(t.id, h.emails)) from
            (select * from tasks where owner = p.id order by id desc limit 1) t
            left join lateral (
              select array_agg(email) emails from
                (select email from people where team = t.day order by id limit 2) h) h on true) r on true
        where p.id = any (array(select generate_series(1, 60))) order by 1
        """;
    assertThat(answersAsWithoutIndexes(query).requests())
        .as(plan("analyze " + query))
        .isLessThan(30);
  }

  @Test
  void aSubqueryOfManyRowsIsSoonReadForAllKeys() {
    String query =
        "select sum(n) from (select (select count(*) from tasks where owner = p.id) n from people p offset 0) x";
    assertThat(answersAsWithoutIndexes(query).rows())
        .as(plan("analyze " + query))
        .isLessThan(3_000 + 5_000 + 200);
  }

  @Test
  void aFunctionOfTheSelectListIsCalledOnlyForTheFirstRows() {
    SQL.run(
        "create function load(int) returns numeric stable language sql"
            + " as 'select sum(size) from public.tasks where owner = $1'");
    String query = "select id, load(id) from people where id < 300 order by email limit 3";
    assertThat(answersAsWithoutIndexes(query).requests()).isLessThan(70);
  }

  @Test
  void anEnumHasStatistics() {
    assertThat(plan("select from tasks where state = 'done'")).contains("rows=4897 ");
  }

  @Test
  void aFieldOfADocumentHasStatistics() {
    assertThat(plan("select from tasks where fields ->> 'kind' = '1'")).contains("rows=1250 ");
  }

  @Test
  void aJoinOnADeferrableKeyIsKept() {
    SQL.run(
        "create table seats (id int primary key, place int unique deferrable initially deferred)");
    SQL.run("begin; insert into seats values (1, 1), (2, 1)");
    List<String> rows =
        SQL.run("select p.id from people p left join seats s on s.place = p.id where p.id = 1");
    SQL.run("rollback");
    assertThat(rows).hasSize(2);
  }

  @Test
  void aPreparedStatementUsesAPartialIndexOnlyForTheValuesThatItHas() {
    SQL.run("prepare sized (numeric) as select count(due) from tasks where size > $1");
    for (int round = 0; round < 8; round++) {
      int before = SQL.storage.rowsRead.get();
      assertThat(SQL.run("execute sized (209)")).containsExactly("23");
      assertThat(SQL.storage.rowsRead.get() - before).isLessThan(50);
      assertThat(SQL.run("execute sized (204)")).containsExactly("138");
    }
  }

  @Test
  void aPolicyHidesRowsFromEachKindOfPlan() {
    SQL.run(
        """
        create role clerk;
        create table notes as select id, day, due, owner from tasks;
        create index on notes (day);
        alter table notes enable row level security;
        create policy even on notes using (id % 2 = 0);
        grant select on notes, people to clerk
        """);
    SQL.run("analyze notes");
    for (String query :
        List.of(
            "select id from %s n order by day, due, id limit 9",
            "select count(*) from people p join %s n on n.day between p.id and p.id + 1 and 1 / (1 - n.id %% 2) > p.team - 99 where p.id = 5",
            "select count(*) from people p left join %s n on n.owner = p.id where n.owner is null")) {
      List<String> expected =
          SQL.run(query.formatted("(select * from notes where id % 2 = 0 offset 0)"));
      SQL.run("set role clerk");
      List<String> rows = SQL.run(query.formatted("notes"));
      SQL.run("reset role");
      assertThat(rows).isEqualTo(expected);
    }
  }

  @Test
  void estimatesTellNothingAboutHiddenDocuments() {
    SQL.run(
        """
        create role guest;
        create table files as
        select id, case when id % 2 = 1 then '{"secret": 1}' else '{}' end::jsonb as fields from tasks;
        create index on files using gin (fields);
        create view even_files with (security_barrier) as select * from files where id % 2 = 0;
        alter table files enable row level security;
        create policy even on files using (id % 2 = 0);
        grant select on files, even_files to guest
        """);
    SQL.run("analyze files");
    for (String query :
        List.of(
            "select id from files where fields ? '%s'",
            "select id from files where fields ->> '%s' = '1'",
            "select (select count(*) from files where fields @> '{\"%s\": 1}')",
            "select id from even_files where fields ? '%s'")) {
      String ofOwner = plan(query.formatted("secret")).replace("secret", "absent");
      SQL.run("set role guest");
      String hidden = plan(query.formatted("secret")).replace("secret", "absent");
      String absent = plan(query.formatted("absent"));
      SQL.run("reset role");
      assertThat(hidden).isEqualTo(absent);
      assertThat(ofOwner.equals(plan(query.formatted("absent"))))
          .as("whether the owner's plans are equal: " + query)
          .isEqualTo(query.contains("even_files"));
    }
  }
}
