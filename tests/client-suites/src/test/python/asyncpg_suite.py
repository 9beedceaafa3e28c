"""asyncpg, which has all values in binary and sends Flush where others send Sync."""
import asyncio
import datetime
import decimal
import io

import asyncpg


async def fails(error, call):
    try:
        await call
    except error:
        return
    raise AssertionError(f"no {error.__name__}")


async def use(connection):
    await connection.execute(
        "drop schema if exists asyncpg_suite cascade; create schema asyncpg_suite;"
        " create type mood as enum ('a', 'b');"
        " create table item (id serial primary key, moods mood[], price numeric, took interval, flags bit(3), grid int[])"
    )
    given = (["a", "b"], decimal.Decimal("-1.50"), datetime.timedelta(1, 5), asyncpg.BitString("101"), [[1, 2], [3, None]])
    await connection.execute("insert into item values (default, $1, $2, $3, $4, $5)", *given)
    assert tuple(await connection.fetchrow("select moods, price, took, flags, grid from item")) == given
    assert await connection.fetchval("select array_agg(row(id, price)) from item") == [(1, given[1])]
    await fails(asyncpg.PostgresSyntaxError, connection.fetch("selec $1", 1))
    await fails(asyncio.TimeoutError, connection.execute("select pg_sleep(600)", timeout=0.1))

    await connection.executemany("insert into item (price) values ($1)", [(i,) for i in range(8)])
    await connection.copy_records_to_table("item", records=[(9,)], columns=["price"])
    out = io.BytesIO()
    await connection.copy_from_query("select price from item where id = $1", 10, output=out, format="csv", force_quote=True)
    assert out.getvalue() == b'"9"\n'
    async with connection.transaction(readonly=True):
        cursor = await connection.cursor("select id from item order by id")
        await cursor.forward(5)
        assert [row["id"] for row in await cursor.fetch(2)] == [6, 7]
    assert "Plan" in (await (await connection.prepare("select * from item")).explain())[0]

    await connection.execute("create type pair as (n int, word text)")
    assert await connection.fetchval("select array_agg(word || n) from unnest($1::pair[])", [(1, "a"), (2, None)]) == ["a1", None]

    spans = (asyncpg.Range(1, 5), [asyncpg.Range(None, datetime.date(2026, 1, 1))])
    assert tuple(await connection.fetchrow("select $1::int8range, $2::datemultirange", *spans)) == spans

    everything = "select * from item where id = $1"
    width = len(await connection.fetchrow(everything, 1))
    await connection.execute("alter table item add note text")
    assert len(await connection.fetchrow(everything, 1)) == width + 1


async def main():
    settings = {"search_path": "asyncpg_suite", "jit": "off"}
    async with asyncpg.create_pool(min_size=1, max_size=1, server_settings=settings) as pool:
        async with pool.acquire() as connection:
            await use(connection)
        assert await pool.fetchval("select count(*) from item") == 10


asyncio.run(main())
print(f"covered: asyncpg {asyncpg.__version__}: binary values, records, ranges, errors, timeouts, COPY, cursors, EXPLAIN, changed tables, pools")
