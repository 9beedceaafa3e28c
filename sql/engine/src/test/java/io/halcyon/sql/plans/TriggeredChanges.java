package io.halcyon.sql.plans;

import io.halcyon.sql.plans.Queries.Query;
import java.util.ArrayList;
import java.util.List;

/// Two tables with random triggers, and transactions that change them. What a trigger does never
/// depends on the order of the rows, which SQL leaves open.
record TriggeredChanges(SeededChoices dice) {
  private static final String PASS = " if tg_op = 'DELETE' then return old; end if; ";
  private static final String NOTE =
      "insert into log values (tg_name, tg_op, old.id, new.id, new.v);";

  private static final String ALL_ROWS =
      """
      select 'p' || p::text from p union all select 'c' || c::text from c
      union all select 'log' || log::text from log union all select 'counted' || counted::text from counted
      union all select 'once' || id from once\
      """;

  List<Query> statements(int changes) {
    List<String> all = new ArrayList<>(tables());
    for (int i = 2 + dice.below(5); i > 0; i--) {
      all.addAll(trigger("t" + i));
    }
    for (int i = 0; i < changes / 2; i++) {
      all.addAll(dice.oneIn(3) ? block() : List.of(change()));
      all.add(ALL_ROWS);
    }
    return all.stream().map(sql -> new Query(sql, false)).toList();
  }

  private List<String> tables() {
    String[] actions = {"cascade", "set null", "no action"};
    return List.of(
        "drop schema public cascade",
        "create schema public",
        "create table p (id int primary key, v int, u int unique, w int)",
        "create table c (id int %s, v int, u int, w int, p int references p on delete %s on update %s)"
            .formatted(
                dice.any("primary key", "unique not null"), dice.any(actions), dice.any(actions)),
        "create index on c (p, v)",
        "create index on p (v) include (w)",
        "create table log (name text, event text, old bigint, new bigint, v int)",
        "create table once (id int primary key)",
        "create table counted (id int primary key, n bigint)",
        "create table fixed as select generate_series(1, 30, 2) as id",
        "insert into counted values (1, 0), (2, 0)",
        "insert into p select g, g % 9, g * 2, 0 from generate_series(1, 20) g",
        "insert into c select g, g % 7, 0, 0, g % 20 + 1 from generate_series(1, 30) g",
        "create function note(i int) returns int language sql as $$ insert into log values ('f', 'f', i, 0, 0) returning i $$",
        "create function look(i int) returns int stable language sql as 'select v from p where id = i'");
  }

  private List<String> trigger(String name) {
    String table = dice.any("p", "c");
    boolean before = dice.oneIn(2);
    String events =
        dice.any(
            "insert",
            "update",
            "update of v",
            "delete",
            "insert or update",
            "insert or update of v or delete");
    String when = !events.contains("delete") && dice.oneIn(3) ? "when (new.v > 2)" : "";
    String body = before ? before(table) + PASS + "return new;" : after(table) + " return null;";
    return List.of(
        "create function %s() returns trigger language plpgsql as $$ begin %s end $$"
            .formatted(name, body),
        "create trigger %s %s %s on %s for each row %s execute function %1$s()"
            .formatted(name, before ? "before" : "after", events, table, when));
  }

  private String before(String table) {
    // PostgreSQL would let a trigger keep a row that a foreign key removes; see
    // docs/reference/postgresql-differences.md.
    String skipped =
        table.equals("p")
            ? "coalesce(new.id, old.id) % 5 = 0"
            : "tg_op = 'INSERT' and new.id % 5 = 0";
    return dice.any(
        NOTE,
        PASS + "new.v := coalesce(old.v, 0) + 1;",
        PASS + "new.u := new.id * 2;",
        PASS + "new.w := (select count(*) from fixed where id <= new.id);",
        "if " + skipped + " then return null; end if;",
        """
        begin insert into once values (coalesce(new.id, old.id) % 7);
        exception when unique_violation then update counted set n = n + 1 where id = 2; end;\
        """);
  }

  private String after(String table) {
    return dice.any(
        NOTE,
        "update counted set n = n + coalesce(new.v, 0) - coalesce(old.v, 0) where id = 1;",
        "insert into counted values (100 + coalesce(new.id, old.id) % 4, 1) on conflict (id) do update set n = counted.n + 1;",
        "if new.v = 13 then raise exception 'no'; end if;",
        "begin update counted set n = n + 1000; perform 1 / 0; exception when division_by_zero then null; end;",
        "if pg_trigger_depth() = 1 and tg_op = 'INSERT' then update %s set w = 99 where id = new.id; end if;"
            .formatted(table));
  }

  private List<String> block() {
    List<String> block = new ArrayList<>();
    block.add(
        "begin isolation level " + dice.any("serializable", "repeatable read", "read committed"));
    block.add("savepoint s");
    for (int i = dice.below(4); i >= 0; i--) {
      block.add(change());
      // This keeps the change, unless that has failed.
      if (!dice.oneIn(4)) {
        block.add("savepoint s");
      }
      block.add("rollback to s");
    }
    block.add("commit");
    return block;
  }

  private String change() {
    String table = dice.any("p", "c");
    int from = 1 + dice.below(45);
    int to = from + dice.below(7);
    int v = dice.below(15);
    String where =
        dice.any(
            "id = " + from,
            "id between " + from + " and " + to,
            "v = " + v,
            "id % 9 = " + from % 9);
    String parent = table.equals("p") ? "" : ", " + dice.any("null::int", "" + (from % 20 + 1));
    String series = "generate_series(%d, %d) g".formatted(from, to);
    String insert =
        "insert into %s select g, %d, g * 2, 0%s from %s".formatted(table, v, parent, series);
    String returning = dice.any("", " returning *", " returning note(id)");
    return dice.any(
        insert + returning,
        insert
            + " on conflict (id) do update set v = %s.v + excluded.v".formatted(table)
            + returning,
        insert + " on conflict do nothing" + returning,
        "update %s set v = v + 1 where %s".formatted(table, where) + returning,
        "update %s set w = note(id) where %s".formatted(table, where) + returning,
        "update c set w = look(p) where " + where + returning,
        "update %s set id = id + 50 where (%s) and id < 50".formatted(table, where) + returning,
        "delete from %s where %s".formatted(table, where) + returning,
        """
        merge into %s using %s on id = g when matched and v > 6 then delete when matched then update set v = %d
        when not matched then insert (id, v, u) values (g, %3$d, g * 2)\
        """
            .formatted(table, series, v),
        "with d as (delete from c where %s returning id) insert into log select 'd', 'd', id, 0, 0 from d"
            .formatted(where),
        "select note(id) from %s where %s".formatted(table, where),
        "update c set v = p.v from p where p.id = c.p and p.id = " + from % 20);
  }
}
