package io.halcyon.integration.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Generates writes and DDL on tables in the publications `p` and `q`. Many statements fail,
/// because it does not track the schema. An update or delete matches one row, since SQL leaves the
/// order of several open.
final class PublishedWorkload {
  private static final int IDS = 12;
  private static final List<String> TABLES = List.of("a", "b", "r", "r1", "r2", "x");

  private static final List<String> SCHEMA =
      List.of(
          "create schema other",
          "create type mood as enum ('ok', 'sad')",
          "create table a (id int primary key, v int, m mood default 'ok')",
          "create table b (id int primary key, v int unique, t text default 'b')",
          "create table r (id int primary key, v int) partition by range (id)",
          "create table r1 partition of r for values from (0) to (6)",
          "create table r2 (v int, id int primary key)",
          "alter table r attach partition r2 for values from (6) to (100)",
          "create table x (id int primary key, v int)",
          "create table child (id int primary key references a on update cascade on delete cascade)",
          "create table log (id int)",
          """
          create function logged() returns trigger language plpgsql
            as 'begin insert into log values (new.id); return null; end'
          """,
          "create trigger logged after insert on b for each row execute function logged()");

  private final RandomGenerator random;

  /// Two publications of a stream must not have different column lists.
  private final boolean columnLists;

  PublishedWorkload(RandomGenerator random) {
    this.random = random;
    this.columnLists = random.nextBoolean();
  }

  /// Returns the values of `publication_names` to compare.
  List<String> streams() {
    return columnLists ? List.of("p", "q") : List.of("p", "p,q");
  }

  List<String> setup() {
    List<String> all = new ArrayList<>(SCHEMA);
    all.add(
        "create publication p for %s with (%s)"
            .formatted(pick("all tables", members()), options()));
    all.add("create publication q for %s with (%s)".formatted(members(), options()));
    return all;
  }

  /// Returns the statements of a transaction, without its start and end.
  List<String> transaction() {
    int length = random.nextInt(3) == 0 ? 1 : 2 + random.nextInt(10);
    boolean ddl = random.nextBoolean();
    List<String> all = new ArrayList<>();
    boolean saved = false;
    while (all.size() < length) {
      int kind = random.nextInt(12);
      if (kind == 0 && length > 1) {
        all.add(saved && random.nextBoolean() ? "rollback to s" : "savepoint s");
        saved = true;
      } else {
        all.add(ddl && kind < 5 ? ddl() : write());
      }
    }
    return all;
  }

  private String write() {
    String table = table();
    return switch (random.nextInt(11)) {
      case 0, 1 -> "insert into %s (id, v) values %s".formatted(table, rows());
      case 2, 3 ->
          "insert into %s (id, v) values %s on conflict do nothing".formatted(table, rows());
      case 4 ->
          "insert into %s (id, v) values %s on conflict (id) do update set v = excluded.v"
              .formatted(table, rows());
      case 5, 6 -> "update %s set v = %d where id = %d".formatted(table, value(), id());
      case 7 -> "update %s set id = %d where id = %d".formatted(table, id(), id());
      case 8 -> "insert into child values (%d)".formatted(id());
      default -> "delete from %s where id = %d".formatted(table, id());
    };
  }

  private String ddl() {
    String table = table();
    String publication = pick("p", "q");
    return switch (random.nextInt(16)) {
      case 0 -> "truncate %s %s".formatted(table, pick("", "cascade", "restart identity"));
      case 1 -> "alter table %s add w int default %d".formatted(table, value());
      case 2 -> "alter table %s %s".formatted(table, pick("drop w", "rename w to z", "drop z"));
      case 3 ->
          "alter table %s alter v type %s using v + 1000"
              .formatted(table, pick("int", "bigint", "numeric(12, 1)"));
      case 4 ->
          "alter table %s replica identity %s"
              .formatted(pick("a", "b", "x"), pick("full", "full", "default"));
      case 5 -> "alter table r detach partition r1";
      case 6 -> "alter table r attach partition r1 for values from (0) to (6)";
      case 7 -> pick("alter table x set schema other", "alter table other.x set schema public");
      case 8 -> pick("drop table x", "alter table x rename to y; alter table y rename to x");
      case 9 ->
          pick(
              "create table x (id int primary key, v int)",
              "create table x as select 1 as id, 2 as v; alter table x add primary key (id)");
      case 10 -> "alter publication %s set (%s)".formatted(publication, options());
      case 11 -> "alter publication %s set %s".formatted(publication, members());
      case 12 ->
          "alter publication %s %s table %s".formatted(publication, pick("add", "drop"), table);
      case 13 -> "alter type mood rename value " + pick("'ok' to 'fine'", "'fine' to 'ok'");
      case 14 -> "alter table b drop constraint b_pkey, add primary key (id)";
      default -> "reindex table " + pick("a", "b", "x");
    };
  }

  private String members() {
    if (random.nextInt(4) == 0) {
      return "tables in schema public";
    }
    List<String> members = new ArrayList<>(List.of("log", "child"));
    for (String table : List.of("a", "b", "x")) {
      if (random.nextInt(4) > 0) {
        members.add(
            table
                + (columnLists ? pick("", " (id, v)") : "")
                + pick("", "", " where (id % 2 = 0)", " where (id > 4)"));
      }
    }
    members.add(pick("r", "r", "r1"));
    return "table " + String.join(", ", members);
  }

  private String options() {
    String all = "insert, update, delete, truncate";
    return "publish = '%s', publish_via_partition_root = %s"
        .formatted(
            pick(all, all, all, "insert, update", "update, delete", "insert, truncate"),
            random.nextBoolean());
  }

  private String rows() {
    return IntStream.rangeClosed(0, random.nextInt(4))
        .mapToObj(_ -> "(%d, %d)".formatted(id(), value()))
        .collect(Collectors.joining(", "));
  }

  private String table() {
    return TABLES.get(random.nextInt(TABLES.size()));
  }

  private int id() {
    return random.nextInt(IDS);
  }

  private int value() {
    return random.nextInt(100);
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
