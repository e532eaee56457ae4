"""The required steps of Corral's protocol. It needs Python 3.11 or later."""

import asyncio
import json
import logging
import os
import random
import secrets
import socket
from collections.abc import Awaitable, Callable

import httpx

DRAIN_S = 5
SUBSCRIBER_HEARTBEAT_S = 12

log = logging.getLogger("corral")


class Corral:
    def __init__(self, namespace: str, service: str, address: str, port: int, apply: Callable[[dict], None]):
        """`apply` puts the values of a release into effect, or rejects them with a ValueError."""
        token = os.environ.get("CORRAL_TOKEN")
        self.http = httpx.AsyncClient(headers={"Authorization": f"Bearer {token}"} if token else {}, timeout=5)
        self.urls = [url.strip().rstrip("/") for url in os.environ.get("CORRAL_URL", "http://127.0.0.1:8181").split(",")]
        self.url = random.choice(self.urls)
        self.host = socket.gethostname()
        self.name = f"{self.host}-{port}"
        self.process = {"incarnation": secrets.token_hex(8)}
        self.instance = {"id": self.name, "address": address, "port": port, "host": self.host, **self.process}
        self.instances = f"/v1/registry/services/{service}/instances"
        self.application = f"/v1/config/namespaces/{namespace}/applications/{service}"
        self.subscriber = f"{self.application}/subscribers/{self.name}"
        self.apply = apply
        self.running: str | None = None
        self.last_event_id: str | None = None
        self.lease: dict[str, str] | None = None
        self.is_draining = False
        self.tasks: list[asyncio.Task] = []

    async def subscribe(self, is_stopping: Callable[[], bool]) -> bool:
        """Follows the configuration, and waits until a release is in effect. Returns False if the process stops first."""
        self.tasks.append(asyncio.create_task(self._repeat(self._watch, 4)))
        while self.running is None and not is_stopping():
            await asyncio.sleep(0.05)
        return not is_stopping()

    def register(self) -> None:
        self.tasks.append(asyncio.create_task(self._repeat(self._keep_registered, 3)))

    async def drain(self) -> None:
        self.is_draining = True
        if self.lease:
            await self._try("PATCH", f"{self.instances}/{self.name}", params=self.lease, json={"status": "DRAINING"})
        await asyncio.sleep(DRAIN_S)

    async def leave(self) -> None:
        for task in self.tasks:
            task.cancel()
        await asyncio.gather(*self.tasks, return_exceptions=True)
        if self.lease:
            await self._try("DELETE", f"{self.instances}/{self.name}", params=self.lease)
        await self._try("DELETE", self.subscriber, params=self.process)
        await self.http.aclose()

    async def _keep_registered(self, url: str) -> None:
        while self.lease or not self.is_draining:
            if self.lease:
                answer = await self.http.put(f"{url}{self.instances}/{self.name}/heartbeat", params=self.lease)
                if answer.status_code == 404:
                    self.lease = None
                    continue
            else:
                answer = await self.http.post(url + self.instances, json=self.instance)
            # After 409 the old lease is kept, so that this process does not take the id back from its successor.
            lease = checked(answer).json()["lease"]
            self.lease = {"leaseId": lease["leaseId"]}
            await asyncio.sleep(lease["heartbeatEveryMs"] / 1000)

    async def _watch(self, url: str) -> None:
        query = {"acknowledge": True, "heartbeats": True, "instance": self.name, "host": self.host, **self.process}
        headers = {"Last-Event-ID": self.last_event_id} if self.last_event_id else {}
        timeout = httpx.Timeout(5, read=60)
        request = self.http.build_request("GET", f"{url}{self.application}/watch", params=query, headers=headers, timeout=timeout)
        stream = await asyncio.wait_for(self.http.send(request, stream=True), 20)
        try:
            if not stream.is_success:
                await stream.aread()
                checked(stream)
            async with asyncio.TaskGroup() as group:
                heartbeats = group.create_task(self._stay_present(url))
                await self._read_events(url, stream)
                heartbeats.cancel()
        except ExceptionGroup as errors:
            raise errors.exceptions[0] from None
        finally:
            await stream.aclose()

    async def _read_events(self, url: str, stream: httpx.Response) -> None:
        # aiter_lines would also split at Unicode's line separators, which a value may contain.
        rest = b""
        async for chunk in stream.aiter_bytes():
            *lines, rest = (rest + chunk).split(b"\n")
            for line in lines:
                if line == b": stale" and self.running:
                    raise ConnectionError("the platform has lost the ensemble")
                if line.startswith(b"data: "):
                    await self._acknowledge(url, json.loads(line.removeprefix(b"data: ")))

    async def _acknowledge(self, url: str, config: dict) -> None:
        report = {"revision": config["revision"], **self.process}
        try:
            self.apply(config["values"])
            self.running = config["revision"]
        except ValueError as error:
            log.warning("rejected revision %s: %s", config["revision"], error)
            report |= {"error": str(error)[:1000], "running": self.running or "0.0"}
        # If the report is lost, the next stream must send the configuration again.
        self.last_event_id = None
        checked(await self.http.post(f"{url}{self.subscriber}/acknowledgement", json=report))
        self.last_event_id = config["revision"]

    async def _stay_present(self, url: str) -> None:
        while True:
            await asyncio.sleep(SUBSCRIBER_HEARTBEAT_S)
            answer = await self.http.post(f"{url}{self.subscriber}/heartbeat", params=self.process)
            if answer.status_code in (403, 404):
                self.last_event_id = None
            checked(answer)

    async def _repeat(self, work: Callable[[str], Awaitable[None]], pause_s_max: float) -> None:
        """Runs `work` again whenever it ends, and after a failure at the next platform."""
        pause_s = 1.0
        while True:
            url, asked_s = self.url, 0
            try:
                await work(url)
                pause_s = 0.5
            except (httpx.HTTPError, OSError, ValueError) as error:
                self._failed(url, error)
                pause_s = min(2 * pause_s, pause_s_max) if isinstance(error, httpx.TimeoutException | TimeoutError) else 1
                if isinstance(error, httpx.HTTPStatusError) and error.response.status_code == 429:
                    asked_s = int(error.response.headers.get("Retry-After", "1"))
            await asyncio.sleep(asked_s + pause_s * random.uniform(0.5, 1.5))

    async def _try(self, method: str, path: str, **options) -> None:
        """Gives up soon, because an outage must not keep a process from stopping."""
        for _ in range(max(2, len(self.urls))):
            url = self.url
            try:
                checked(await self.http.request(method, url + path, timeout=2, **options))
                return
            except httpx.HTTPError as error:
                self._failed(url, error)

    def _failed(self, url: str, error: Exception) -> None:
        log.warning("failed to call %s: %r", url, error)
        self.url = self.urls[(self.urls.index(url) + 1) % len(self.urls)]


def checked(answer: httpx.Response) -> httpx.Response:
    if answer.is_success:
        return answer
    raise httpx.HTTPStatusError(f"{answer.status_code} {answer.text}", request=answer.request, response=answer)
