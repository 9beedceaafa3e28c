package io.halcyon.sql.engine.schemachange;

import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/// Generates DDL over so few names that objects often depend on each other. Many statements fail.
final class RandomDdl {
  static final List<String> SETUP =
      List.of(
          "create user r0",
          "create user r1",
          "create schema s0",
          "grant all on schema public, s0 to public",
          "create type e0 as enum ('a')",
          "create function f0(a int) returns int immutable return a",
          "create table t0 (id serial primary key, n int, e e0)",
          "alter table t0 owner to r0",
          "create view v0 as select id, n from t0 group by id");

  private static final List<String> STATEMENTS =
      """
      create table t# (id serial primary key, n int, e e#)
      create table t# (id int primary key, n int references t#, d d#)
      create table t# (id int primary key, n int default nextval('q#'))
      create table s#.t# (id int primary key, n int check (f#(n) > 0))
      create type e# as enum ('a')
      create type "é #" as enum ('a')
      create domain d# as e# default 'a'
      create domain d# as int check (value > 0)
      create type c# as (d d#, e e#[])
      create sequence q#
      create schema s#
      create user r#
      create or replace function f#(a int) returns int immutable return a + #
      create or replace function f1(a int) returns int immutable return f0(a)
      create or replace function f#(a bigint) returns int immutable return #
      create or replace function g#(e e# default 'a') returns int return 1
      create function rows#() returns setof t# language sql as 'table t#'
      create function k#() returns trigger language plpgsql as 'begin return new; end'
      create trigger k# before insert on t# for each row execute function k#()
      create view v# as select id, n from t# group by id
      create view w# as select f#(n) from v#
      create view w# as select g#(), 'q#'::regclass
      create view w# as select 1 from t# where e = 'a'
      create view w# as select 'a'::"é #"::text
      create view w# as select * from rows#()
      create view w# as select public.t0.n from t0
      create index i# on t# (f#(n))
      create index t# on t# (n)
      create policy p# on t# to r# using (n in (select n from v#))
      alter table t# add check ('a'::e# is not null)
      alter table t# add foreign key (n) references t#
      alter table t# drop constraint t#_pkey cascade
      alter table t# drop n ?
      alter table t# add n int
      alter table t# rename to t#
      alter table t# set schema s#
      alter table t# owner to r#
      alter function f#(int) owner to r#
      alter type e# add value 'b'
      alter type e# rename value 'a' to 'c'
      alter type e# rename to e#
      alter type c# add attribute x int
      alter domain d# set not null
      alter schema s# rename to s#
      alter default privileges grant select on tables to r#
      comment on table t# is '#'
      truncate t# ?
      grant all on t# to r#
      grant select on v# to r#
      grant r0 to r1
      revoke select on t# from r#
      revoke select on v# from r#
      drop table t# ?
      drop view v# ?
      drop view w#
      drop index i#
      drop sequence q# ?
      drop type e# ?
      drop type "é #" ?
      drop domain d# ?
      drop function f#(int) ?
      drop function k# ?
      drop schema s# ?
      drop owned by r1 ?
      drop user r1
      """
          .lines()
          .toList();

  /// Changes of roles, privileges and settings, several of which share one descriptor.
  private static final List<String> AUTHORIZATION =
      """
      create role g#
      create role h# in role g#
      grant g# to r#
      grant g# to g#
      grant r# to g#
      revoke g# from r#
      revoke g# from g#
      drop role g#
      drop role r#
      alter role r# superuser
      alter role r# nosuperuser
      alter role r# noinherit
      alter role r# bypassrls
      alter role r# nobypassrls
      alter role g# connection limit #
      alter role r# set work_mem = '1#MB'
      alter role r# in database halcyon set work_mem = '1#MB'
      alter database halcyon set work_mem = '1#MB'
      comment on database halcyon is '#'
      comment on schema s# is '#'
      create extension citext schema s#
      create extension pgcrypto schema s#
      grant all on t# to g#
      grant select on t# to public
      grant select (n) on t# to r#
      grant select on t# to r# with grant option
      grant select on v# to g#
      grant select on v# to public
      grant usage on schema s# to g#
      revoke all on t# from g#
      revoke all on t# from public
      revoke all on t# from r# cascade
      revoke usage on schema s# from public
      revoke create on schema s# from public
      alter default privileges for role r# grant select on tables to g#
      alter view v# owner to r#
      alter table t# owner to g#
      alter table t# enable row level security
      create policy q# on t# to g# using (true)
      reassign owned by r# to g#
      drop owned by g#
      """
          .lines()
          .toList();

  private static final List<String> CREATIONS =
      STATEMENTS.stream().filter(each -> each.startsWith("create")).toList();

  private RandomDdl() {}

  static String next(RandomGenerator random) {
    return next(random, random.nextInt(3) == 0 ? CREATIONS : STATEMENTS);
  }

  /// Like {@link #next}, but mostly about roles and privileges.
  static String nextWithAuthorization(RandomGenerator random) {
    return random.nextInt(3) == 0 ? next(random) : next(random, AUTHORIZATION);
  }

  private static String next(RandomGenerator random, List<String> choice) {
    return Pattern.compile("#")
        .matcher(choice.get(random.nextInt(choice.size())))
        .replaceAll(_ -> Integer.toString(random.nextInt(2)))
        .replace("?", random.nextBoolean() ? "cascade" : "");
  }
}
