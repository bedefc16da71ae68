"""Documents from Python: `load.py ADDRESSES WORK CLIENTS`. Each client is a thread, and all share one pool and one connector.

It says {"ready":true}, then answers each line `run WARM_MS RECORD_MS` with a line of JSON. LOAD_SERIES=nextval: without Tranca.
LOAD_TRANSACTION=own: the program begins and commits the transaction itself, with the calls of a framework's hooks.
"""

from __future__ import annotations

import json
import os
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import tranca
from psycopg2.pool import ThreadedConnectionPool

Post = Callable[[], None]


def write(connection: Any, series: str, number: str | int) -> None:
    with connection.cursor() as cursor:
        cursor.execute("INSERT INTO invoice VALUES (%s, %s, '000001')", (series, int(number)))


def with_nextval(pool: Any, count: int) -> list[Post]:
    def post() -> None:
        connection = pool.getconn()
        with connection.cursor() as cursor:
            cursor.execute("SELECT nextval('invoice_number')")
            (number,) = cursor.fetchone()
        write(connection, "nextval", number)
        connection.commit()
        pool.putconn(connection)

    return [post] * count


def with_tranca(pool: Any, count: int, addresses: str) -> list[Post]:
    files = [os.environ.get(f"LOAD_{name}") for name in ("CA", "CERT", "KEY")]
    connector = tranca.Connector(addresses, os.environ["LOAD_NAMESPACE"], tls=tranca.tls(*files) if all(files) else None)
    numbers = connector.numbers(pool)

    def client(index: int) -> Post:
        invoices = connector.owner(f"user-{index}").sequence("document-python", company="01", spec=tranca.spec(width=12))

        def post() -> None:
            with numbers.transaction() as tx:
                write(tx.connection, "python", tx.draw(invoices).value)

        def post_in_own_transaction() -> None:
            connection = pool.getconn()
            number = numbers.draw(connection, invoices)
            write(connection, "python", number.value)
            number.verify()
            connection.commit()
            number.settle_later(True)
            pool.putconn(connection)

        return post_in_own_transaction if os.environ.get("LOAD_TRANSACTION") == "own" else post

    return [client(index) for index in range(count)]


def measure(clients: list[Post], warm_ms: int, record_ms: int) -> dict[str, float]:
    begin = time.monotonic() + warm_ms / 1000
    end = begin + record_ms / 1000

    def work(post: Post) -> list[float]:
        took_ms = []
        while (since := time.monotonic()) < end:
            post()
            if begin <= (now := time.monotonic()) <= end:
                took_ms.append((now - since) * 1000)
        return took_ms

    def cpu_at(moment: float) -> float:
        time.sleep(max(0, moment - time.monotonic()))
        return time.process_time()

    with ThreadPoolExecutor(len(clients) + 2) as threads:
        before, after = threads.submit(cpu_at, begin), threads.submit(cpu_at, end)
        times = sorted(one for took_ms in threads.map(work, clients) for one in took_ms)
    shares = {"p50Ms": 0.5, "p99Ms": 0.99, "p999Ms": 0.999, "maxMs": 1}
    return {
        "operations": len(times),
        "elapsedMs": record_ms,
        "meanMs": sum(times) / max(1, len(times)),
        **{name: times[int(share * (len(times) - 1))] if times else 0 for name, share in shares.items()},
        "cpuSeconds": after.result() - before.result(),
        "silenceMs": 0,
    }


def main(addresses: str, count: int) -> None:
    # One more for the background work of the client.
    pool = ThreadedConnectionPool(count + 1, count + 1, os.environ["LOAD_URL"])
    is_alone = os.environ.get("LOAD_SERIES") == "nextval"
    clients = with_nextval(pool, count) if is_alone else with_tranca(pool, count, addresses)
    print('{"ready":true}', flush=True)
    for line in sys.stdin:
        _, warm_ms, record_ms = line.split()
        print(json.dumps(measure(clients, int(warm_ms), int(record_ms))), flush=True)


main(sys.argv[1], int(sys.argv[3]))
