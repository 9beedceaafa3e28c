"""psycopg2: values both ways, COPY, named cursors, errors, isolation levels, notifications."""
import datetime
import decimal
import io
import select
import uuid

import psycopg2
import psycopg2.errors
import psycopg2.extras

psycopg2.extras.register_uuid()
connection = psycopg2.connect("", options="-c search_path=psycopg2_suite")
with connection, connection.cursor() as cursor:
    cursor.execute("drop schema if exists psycopg2_suite cascade; create schema psycopg2_suite")
    cursor.execute(
        "create table item (id serial primary key, name text unique, price numeric, tags text[],"
        " detail jsonb, data bytea, key uuid, day date, at timestamptz)"
    )
    key = uuid.uuid4()
    at = datetime.datetime(2026, 1, 2, 3, 4, 5, 6, tzinfo=datetime.timezone.utc)
    given = ("a", decimal.Decimal("1.50"), ["x", None], {"a": [1]}, b"\0\xff", key, at.date(), at)
    values = [psycopg2.extras.Json(v) if isinstance(v, dict) else v for v in given]
    cursor.execute(
        "insert into item (name, price, tags, detail, data, key, day, at)"
        " values (%s, %s, %s, %s, %s, %s, %s, %s) returning id",
        values,
    )
    assert cursor.fetchone() == (1,)
    cursor.execute("select name, price, tags, detail, data, key, day, at from item")
    row = list(cursor.fetchone())
    row[4] = bytes(row[4])
    assert tuple(row) == given, row
    psycopg2.extras.execute_values(
        cursor, "insert into item (name, price) values %s", [(f"n{i}", i) for i in range(50)]
    )
    cursor.copy_expert("copy item (name, price) from stdin csv", io.StringIO("c1,1\nc2,2\n"))
    out = io.StringIO()
    cursor.copy_expert("copy (select name from item where name like 'c%') to stdout", out)
    assert sorted(out.getvalue().split()) == ["c1", "c2"]

with connection, connection.cursor("named") as cursor:
    cursor.itersize = 20
    cursor.execute("select id from item order by id")
    assert len(list(cursor)) == 53

with connection, connection.cursor(cursor_factory=psycopg2.extras.RealDictCursor) as cursor:
    try:
        cursor.execute("insert into item (name) values ('a')")
        raise AssertionError("a duplicate was taken")
    except psycopg2.errors.UniqueViolation as error:
        assert error.diag.constraint_name == "item_name_key"
        connection.rollback()
    cursor.execute("select count(*) as n from item")
    assert cursor.fetchone() == {"n": 53}
connection.set_session(isolation_level="SERIALIZABLE", readonly=True)
with connection, connection.cursor() as cursor:
    try:
        cursor.execute("delete from item")
        raise AssertionError("written in a transaction that only reads")
    except psycopg2.errors.ReadOnlySqlTransaction:
        connection.rollback()
connection.close()

listener = psycopg2.connect("")
listener.autocommit = True
notifier = psycopg2.connect("")
with listener.cursor() as cursor:
    cursor.execute("listen psycopg2_suite")
with notifier, notifier.cursor() as cursor:
    cursor.execute("select pg_notify('psycopg2_suite', %s)", ("one",))
while not listener.notifies:
    assert select.select([listener], [], [], 60)[0], "nothing was heard"
    listener.poll()
heard = listener.notifies.pop()
assert (heard.pid, heard.payload) == (notifier.get_backend_pid(), "one"), heard
listener.close()
notifier.close()
print(f"covered: psycopg2 {psycopg2.__version__.split()[0]}: rows, arrays, jsonb, bytea, uuid, times, COPY, named cursors, errors, read only, notifications")
