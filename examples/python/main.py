"""SQL over gRPC, with stubs generated from Halcyon's .proto files."""

import os
import secrets
import time

import grpc
from halcyon.v1 import kv_pb2, sql_pb2, sql_pb2_grpc

TIMEOUT_SECONDS = 30
ATTEMPTS = 5
TRANSIENT = {
    grpc.StatusCode.UNAVAILABLE,
    grpc.StatusCode.UNKNOWN,
    grpc.StatusCode.DEADLINE_EXCEEDED,
    grpc.StatusCode.ABORTED,
}
KINDS = {bool: "boolean", int: "integer", float: "real", bytes: "binary"}


def to_value(value):
    if value is None:
        return sql_pb2.SqlValue()
    kind = KINDS.get(type(value))
    return sql_pb2.SqlValue(**{kind: value} if kind else {"text": str(value)})


def from_value(value):
    kind = value.WhichOneof("kind")
    return getattr(value, kind) if kind else None


def request(text, *values, **options):
    return sql_pb2.SqlExecuteRequest(sql=text, parameters=map(to_value, values), **options)


def rows(response):
    return [tuple(map(from_value, row.values)) for row in response.results[0].rows]


def new_request_id():
    return kv_pb2.RequestId(session=secrets.randbits(64), created_millis=int(time.time() * 1000))


def execute_with_retries(sql, identified):
    """Repeats a request that has a request id. It takes effect at most once."""
    for attempt in range(1, ATTEMPTS + 1):
        try:
            return sql.Execute(identified, timeout=TIMEOUT_SECONDS)
        except grpc.RpcError as error:
            if error.code() not in TRANSIENT or attempt == ATTEMPTS:
                raise
            time.sleep(0.1 * 2**attempt)


router = os.environ.get("HALCYON_ROUTER", "127.0.0.1:7400").split(",")[0]
with grpc.insecure_channel(router) as channel:
    sql = sql_pb2_grpc.SqlStub(channel)
    create = """CREATE TABLE IF NOT EXISTS example_payments (
        id uuid PRIMARY KEY DEFAULT gen_random_uuid(), cents bigint CHECK (cents > 0), note text)"""
    sql.Execute(request(create), timeout=TIMEOUT_SECONDS)

    insert = "INSERT INTO example_payments (cents, note) VALUES ($1, $2) RETURNING id"
    payment = request(insert, 2500, None, request_id=new_request_id())
    first = execute_with_retries(sql, payment)
    again = execute_with_retries(sql, payment)  # as after a lost response
    print(f"replayed: {again.replayed}, same key: {rows(again) == rows(first)}")

    [(key,)] = rows(first)
    select = request("SELECT cents, note FROM example_payments WHERE id = $1", key)
    print(rows(sql.Execute(select, timeout=TIMEOUT_SECONDS)))

    try:
        sql.Execute(request(insert, -1, "refund"), timeout=TIMEOUT_SECONDS)
    except grpc.RpcError as error:
        print(error.code().name, dict(error.trailing_metadata())["halcyon-sqlstate"])
