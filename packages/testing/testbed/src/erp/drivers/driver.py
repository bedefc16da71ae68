"""The test driver in Python: see protocol.ts. Its argument names one of the stacks."""

from __future__ import annotations

import json
import os
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, nullcontext, suppress
from typing import Any

from stacks import STACKS, Stack, Tools, sql_savepoint
from tranca import Client, Connector, DrawnNumber, DrawnNumbers, Numbers, Sequence, TrancaError, connect, spec, tls

env = os.environ
writing = threading.Lock()
SETTLEMENTS = {True: "confirmed", False: "returned", None: "pending"}


class Act:
    def __init__(self, tranca: Client, stack: Stack, act: dict[str, Any]) -> None:
        self._tranca, self._stack, self._act = tranca, stack, act
        name, company, width = (act["sequence"][field] for field in ("name", "company", "width"))
        self._sequence = tranca.owner(f"u{act['id']}").sequence(name, company=company, spec=spec(width=width))
        self._drawn: list[str] = []
        self._settled: list[str] = []
        self._settle_last: Callable[[], None] = lambda: None
        self._rows = ""
        self._late: Callable[[], None] | None = None

    @property
    def _numbers(self) -> Numbers:
        return self._stack.numbers(self._tranca)

    def play(self) -> None:
        answer: dict[str, Any] = {"id": self._act["id"], "numbers": self._drawn, "settled": self._settled}
        began = time.monotonic()
        try:
            with self._begin(self._act["form"]) as tools:
                self._run(self._act["steps"], tools)
        except Exception as error:
            answer.update(describe(error))
        self._settle_last()
        answer["ms"] = (time.monotonic() - began) * 1000
        try:
            if self._late is not None:
                self._late()
        except Exception as error:
            answer["late"] = describe(error)["error"]
        write({**answer, "isLost": isinstance(self._tranca, Client) and self._tranca.is_lost})

    def _begin(self, form: str) -> Any:
        if form == "transaction":
            return self._transaction(None)
        if form == "borrowed":
            return self._borrowed()
        return (self._stack.framework(self._tranca) if form == "hook" else None) or self._by_hand(form)

    @contextmanager
    def _transaction(self, connection: Any) -> Iterator[Tools]:
        with self._numbers.transaction(connection) as tx:
            yield Tools(tx.connection, tx.draw, tx.draw_many, lambda: self._stack.savepoint(tx.connection))

    @contextmanager
    def _borrowed(self) -> Iterator[Tools]:
        with self._stack.take(self._act.get("at")) as connection, self._transaction(connection) as tools:
            yield tools

    @contextmanager
    def _by_hand(self, form: str) -> Iterator[Tools]:
        drawn: list[DrawnNumber | DrawnNumbers] = []
        committed = False
        with self._stack.take(None, autocommit=form == "autocommit") as connection:

            def draw(sequence: Sequence) -> DrawnNumber:
                drawn.append(number := self._numbers.draw(connection, sequence))
                return number

            def draw_many(sequence: Sequence, count: int) -> DrawnNumbers:
                drawn.append(numbers := self._numbers.draw_many(connection, sequence, count))
                return numbers

            def settle() -> None:
                for number in drawn:
                    if form == "hook":
                        number.settle_later(committed)
                    else:
                        self._settled.append(SETTLEMENTS[number.settle(committed)])

            try:
                yield Tools(connection, draw, draw_many, lambda: sql_savepoint(connection))
                for number in [] if self._act.get("skipsVerify") else drawn:
                    number.verify()
                connection.commit()
                committed = True
            except Exception:
                with suppress(Exception):
                    connection.rollback()
                raise
            finally:
                if self._act.get("settlesLast"):
                    self._settle_last = settle
                else:
                    settle()

    def _run(self, steps: list[Any], tools: Tools) -> None:
        for kind, *given in steps:
            self._step(kind, given[0] if given else None, tools)

    def _step(self, kind: str, given: Any, tools: Tools) -> None:
        if kind == "draw":
            self._drawn.append(tools.draw(self._sequence).text)
        elif kind == "many":
            texts = [number.text for number in tools.draw_many(self._sequence, given)]
            self._drawn += texts
            self._rows = ", ".join(f"('{text}', {self._act['id']})" for text in texts)
        elif kind == "fail":
            raise TrancaError("failed", "the user gives up")
        elif kind == "sql":
            sql = given.replace("{number}", "".join(self._drawn[-1:])).replace("{rows}", self._rows)
            tools.connection.cursor().execute(sql.replace("{emergency}", "false"))
        elif kind == "sleep":
            time.sleep(given / 1000)
        elif kind == "nested":
            with self._transaction(tools.connection) as inner:
                self._run(given, inner)
        elif kind == "beside":
            self._late = ThreadPoolExecutor(1).submit(self._run, given, tools).result
        elif kind == "late":
            self._late = lambda: self._run(given, tools)
        else:
            pipeline = getattr(tools.connection, "pipeline", nullcontext)
            blocks: dict[str, Any] = {"try": lambda: suppress(Exception), "savepoint": tools.savepoint, "batch": pipeline}
            with blocks[kind]():
                self._run(given, tools)


def main() -> None:
    files = tls(env["TRANCA_CA"], env.get("TRANCA_CERT"), env.get("TRANCA_KEY")) if env.get("TRANCA_CA") else None
    session: dict[str, Any] = {"client": env["ERP_WORKER"], "ttl_ms": int(env["ERP_TTL_MS"]), "tls": files}
    try:
        stack = STACKS[sys.argv[1]]()
        opened: Any = Connector if env.get("ERP_CONNECTOR") else connect
        tranca = opened(env["TRANCA_ADDRESSES"], env["TRANCA_NAMESPACE"], **session)
        if not env.get("ERP_OPENS_LATE"):
            stack.start(tranca)
    except Exception as error:
        write(describe(error))
        return
    write({})
    with tranca:
        threads: list[threading.Thread] = []
        for line in sys.stdin:
            threads = [*filter(threading.Thread.is_alive, threads), threading.Thread(target=Act(tranca, stack, json.loads(line)).play)]
            threads[-1].start()
        for thread in threads:
            thread.join()
        if env.get("ERP_CLOSES_POOL") == "first":
            stack.close_pool()
    if env.get("ERP_CLOSES_POOL") == "last":
        stack.close_pool()


def describe(error: Exception) -> dict[str, Any]:
    return {"error": error.code if isinstance(error, TrancaError) else "driver", "message": f"{type(error).__name__}: {error}"}


def write(answer: dict[str, Any]) -> None:
    with writing:
        print(json.dumps(answer), flush=True)


if __name__ == "__main__":
    main()
