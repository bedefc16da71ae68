"""A Python program that knows one address and nothing else. Writes a line `KIND MS` for each answer that it gets.

The first argument is the kind: `python` uses the client for threads, and `asyncio` the client for asyncio.
"""

import asyncio
import sys
import time

import tranca
from tranca import aio

EVERY_S = 0.01
KIND, ADDRESS = sys.argv[1:]
OPTIONS = {"namespace": "drill", "ttl_ms": 60_000, "patience_ms": 60_000, "standby": True}
SPEC = tranca.spec("fast", width=9)


def report() -> None:
    print(f"{KIND} {time.monotonic() * 1000:.1f}", flush=True)


def draw() -> None:
    with tranca.connect(ADDRESS, **OPTIONS) as cluster:
        user = cluster.owner("drill")
        while True:
            user.next(KIND, spec=SPEC)
            report()
            time.sleep(EVERY_S)


async def draw_in_loop() -> None:
    async with aio.connect(ADDRESS, **OPTIONS) as cluster:
        user = cluster.owner("drill")
        while True:
            await user.next(KIND, spec=SPEC)
            report()
            await asyncio.sleep(EVERY_S)


if KIND == "asyncio":
    asyncio.run(draw_in_loop())
else:
    draw()
