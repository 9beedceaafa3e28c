-- What is the same before and after leaving.sql has gone through a dump.
select extname, extnamespace::regnamespace from pg_extension order by 1;
select number, name, role, mail, aliases, scores, code, is_admin, hash from people order by number;
select * from compared order by number;
select * from summed order by is_ann;
select * from app.alike order by 1, 2;
table app.admins;
table app.whole;
select * from named();
select app.all_badges(), * from app.cards(), app.pairs() as p(x int, y int);
insert into people (number, role, bio) values (4, 'uSER', 'new') returning name, mail, aliases, code, is_admin, length(salt), id <> token;
update people set name = 'ANN' where number = 1 returning name;
-- Each of these fails.
\set VERBOSITY sqlstate
\set ON_ERROR_STOP 0
update people set name = 'Anna' where number = 1;
insert into people (number, name) values (5, 'system');
insert into people (number, name) values (5, 'xavier');
insert into people (number, name) values (5, 'null');
insert into people (number, name) values (5, 'BOB');
insert into people (number, name, role) values (1, 'Di', 'Admin');
insert into people (number, name, mail) values (5, 'Di', 'root@example.org');
insert into people (number, name, scores) values (5, 'Di', '{0}');
insert into app.copies (number, name) values (5, 'system');
insert into app.bookings values (2, 'ANN', '[2026-01-01,2026-01-03)');
insert into app.badges values ('GOLD');
