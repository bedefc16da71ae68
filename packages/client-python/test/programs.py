"""This client as a driver of generated programs (packages/testing/client-kit/README.md): `python3 programs.py threads|asyncio`."""

from __future__ import annotations

import asyncio
import contextvars
import json
import os
import queue
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))

import tranca
import tranca.aio

Request = dict[str, Any]
writing = threading.Lock()


class Thrown(Exception):
    """An error of the program itself."""


def answer(request: Request, result: Request | BaseException) -> None:
    codes = {Thrown: "thrown", asyncio.CancelledError: "canceled", ValueError: "invalid"}
    if isinstance(result, BaseException):
        outcome: Request = {"failed": codes.get(type(result)) or getattr(result, "code", repr(result))}
    else:
        outcome = {"ok": result}
    with writing:
        print(json.dumps({"id": request["id"], **outcome}), flush=True)


class Program:
    """The state of one program, and the calls that look the same with threads and with asyncio."""

    connector: Any

    def __init__(self) -> None:
        self.clients: dict[str, Any] = {}
        self.closed: list[Any] = []
        self.handles: dict[int, Any] = {}
        self.tasks: dict[str, Any] = {}

    def owner(self, request: Request) -> Any:
        return self.clients[request["client"]].owner(request["owner"])

    def take(self, request: Request) -> Any:
        options = {"reentrant": True} if request.get("reentrant") else {}
        if "within" in request:
            options["within"] = None if request["within"] is None else self.handles[request["within"]]
        if "owner" not in request:
            connector = self.clients[request["client"]]
            return connector.lock(request["names"], user=request["user"], mode=request["mode"], wait_ms=request["waitMs"], **options)
        owner, kind, wait_ms = self.owner(request), request["kind"], request["waitMs"]
        if kind == "lock":
            return owner.lock(request["names"], request["mode"], wait_ms, **options)
        if kind == "permits":
            return owner.permits(request["name"], request["count"], request["total"], wait_ms)
        if kind == "license":
            return owner.license(request["product"], request["user"], request["group"], wait_ms=wait_ms, units=request["units"])
        return owner.hold_code(request["name"]) if kind == "code" else owner.reserve(request["name"], spec=request["spec"])

    def keep(self, request: Request, handle: Any) -> None:
        self.handles[request["handle"]] = handle
        answer(request, {"value": handle.value} if request["kind"] == "number" else {"token": handle.token})

    def call(self, request: Request) -> Any:
        op, handle = request["op"], self.handles.get(request.get("handle", 0))
        if op == "open":
            client = self.connector(request["addresses"], request["namespace"], ttl_ms=request["ttlMs"])
            self.clients[request["client"]] = client
            return client.client()
        if op == "close":
            self.closed.append(self.clients[request["client"]])
            return self.clients[request["client"]].close()
        if op == "next":
            return self.owner(request).next(request["name"], spec=request["spec"])
        if op == "releaseOwner":
            return self.owner(request).release()
        if op == "downgrade":
            return handle.downgrade()
        if isinstance(handle, tranca.Number):
            return handle.confirm() if request["confirm"] else handle.rollback()
        return handle.release()

    def held(self) -> Request:
        return {"held": [identity for identity, handle in list(self.handles.items()) if handle.is_held]}


class Threads(Program):
    connector = tranca.Connector

    def accept(self, request: Request) -> None:
        if request["op"] not in ("take", "leave", "fork"):
            threading.Thread(target=self.perform, args=(request,), daemon=True).start()
            return
        if request["task"] not in self.tasks:
            self.start(request["task"], contextvars.Context())
        self.tasks[request["task"]].put(request)

    def start(self, task: str, context: contextvars.Context) -> None:
        self.tasks[task] = queue.SimpleQueue()
        threading.Thread(target=context.run, args=(self.serve, self.tasks[task]), daemon=True).start()

    def take_handle(self, request: Request) -> Any:
        """The kit expects no proof for a handle. A blocking call cannot see that no `with` follows, so another thread makes it."""
        with ThreadPoolExecutor(1) as thread:
            return thread.submit(contextvars.copy_context().run, self.take, request).result()

    def perform(self, request: Request) -> None:
        try:
            if request["op"] == "cancel":
                answer(request, {"canceled": False})
            elif request["op"] == "held":
                # A call that raced with `close` has connected again.
                for client in self.closed:
                    client.close()
                answer(request, self.held())
            else:
                result = self.call(request)
                answer(request, {"value": result} if request["op"] == "next" else {})
        except Exception as error:
            answer(request, error)

    def serve(self, requests: queue.SimpleQueue[Request]) -> Request:
        """Returns the `leave` of the block that it runs in."""
        while (request := requests.get())["op"] != "leave":
            if request["op"] == "fork":
                self.start(request["child"], contextvars.copy_context())
                answer(request, {})
                continue
            last = request
            try:
                if not request["block"]:
                    self.keep(request, self.take_handle(request))
                    continue
                with self.take(request) as handle:
                    self.keep(request, handle)
                    last = self.serve(requests)
                    if last["throws"]:
                        raise Thrown
                answer(last, {})
            except Exception as error:
                answer(last, error)
        return request


class Tasks(Program):
    connector = tranca.aio.Connector

    def __init__(self) -> None:
        super().__init__()
        self.running: list[asyncio.Task[Any]] = []
        self.asking: dict[int, Any] = {}

    def accept(self, request: Request) -> None:
        if request["op"] not in ("take", "leave", "fork"):
            self.running.append(asyncio.create_task(self.perform(request)))
            return
        if request["task"] not in self.tasks:
            self.start(request["task"])
        self.tasks[request["task"]].put_nowait(request)

    def start(self, task: str) -> None:
        self.tasks[task] = asyncio.Queue()
        self.running.append(asyncio.create_task(self.serve(self.tasks[task])))

    async def perform(self, request: Request) -> None:
        try:
            if request["op"] == "cancel":
                task = self.asking.pop(request["handle"], None)
                answer(request, {} if task is not None and task.cancel() else {"canceled": False})
            elif request["op"] == "held":
                for client in self.closed:
                    await client.close()
                answer(request, self.held())
            else:
                result = await self.call(request)
                answer(request, {"value": result} if request["op"] == "next" else {})
        except Exception as error:
            answer(request, error)

    def keep(self, request: Request, handle: Any) -> None:
        self.asking.pop(request["handle"], None)
        super().keep(request, handle)

    async def serve(self, requests: asyncio.Queue[Request]) -> Request:
        while (request := await requests.get())["op"] != "leave":
            if request["op"] == "fork":
                self.start(request["child"])
                answer(request, {})
                continue
            last = request
            self.asking[request["handle"]] = asyncio.current_task()
            try:
                if not request["block"]:
                    self.keep(request, await self.take(request))
                    continue
                async with self.take(request) as handle:
                    self.keep(request, handle)
                    last = await self.serve(requests)
                    if last["throws"]:
                        raise Thrown
                answer(last, {})
            except (Exception, asyncio.CancelledError) as error:
                self.asking.pop(request["handle"], None)
                answer(last, error)
        return request


async def main(kind: type[Threads] | type[Tasks]) -> None:
    program = kind()
    while line := await asyncio.to_thread(sys.stdin.readline):
        request = json.loads(line)
        if request["op"] != "begin":
            program.accept(request)
            continue
        for task in program.tasks:
            program.accept({"op": "leave", "task": task})
        program = kind()
        answer(request, {"sameTaskProves": True, "fixedOrder": True, "forks": True})


asyncio.run(main({"threads": Threads, "asyncio": Tasks}[sys.argv[1]]))
