"""psycopg 3: types that it looks up, pipelines, COPY in binary, cursors of the server."""
import decimal
import enum

import psycopg
from psycopg.types.enum import EnumInfo, register_enum


class Mood(enum.Enum):
    a = 1
    b = 2


with psycopg.connect("", options="-c search_path=psycopg_suite", autocommit=True) as connection:
    connection.execute("drop schema if exists psycopg_suite cascade; create schema psycopg_suite")
    connection.execute("create type mood as enum ('a', 'b'); create table item (id serial primary key, mood mood, price numeric)")
    register_enum(EnumInfo.fetch(connection, "mood"), connection, Mood)
    connection.cursor().executemany("insert into item (mood, price) values (%s, %s)", [(Mood.b, i) for i in range(5)])
    assert connection.execute("select mood from item where id = %b", [1], binary=True).fetchone() == (Mood.b,)
    assert connection.execute("select currval(%s)", ["item_id_seq"]).fetchone() == (5,)

    try:
        with connection.pipeline():
            connection.execute("insert into item default values")
            connection.execute("select 1 / 0")
        raise AssertionError("the pipeline has not failed")
    except psycopg.errors.DivisionByZero:
        assert connection.execute("select count(*) from item").fetchone() == (5,)

    with connection.cursor().copy("copy item (price) from stdin (format binary)") as copy:
        copy.set_types(["numeric"])
        copy.write_row((decimal.Decimal("7.5"),))
    with connection.transaction(), connection.cursor("prices", scrollable=True) as cursor:
        cursor.execute("select price from item where price > %s order by 1", [1])
        assert len(cursor.fetchall()) == 4
        cursor.scroll(-3)
        assert cursor.fetchall() == [(4,), (decimal.Decimal("7.5"),)]

    connection.execute("select set_config('TimeZone', 'Europe/Berlin', false)")
    assert str(connection.info.timezone) == "Europe/Berlin"
print(f"covered: psycopg {psycopg.__version__}: enums, names as parameters, pipelines, binary COPY, cursors that scroll, settings")
