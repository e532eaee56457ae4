"""A FastAPI service that follows the required steps of ../../protocol.md. Start it with `python main.py`."""

import asyncio
import logging
import os

import uvicorn
from fastapi import FastAPI

from corral import Corral

ADDRESS = os.environ.get("ADDRESS", "127.0.0.1")
PORT = int(os.environ.get("PORT", "8080"))

app = FastAPI()


@app.get("/greeting")
async def greeting() -> dict[str, str]:
    return {"greeting": app.state.greeting}


def apply(values: dict) -> None:
    text = values.get("greeting", "hello")
    if not isinstance(text, str) or not text:
        raise ValueError("greeting must be a text that is not empty")
    app.state.greeting = text


class Server(uvicorn.Server):
    """FastAPI's lifespan begins before the port opens and ends after it has closed, so it can neither register nor drain."""

    async def startup(self, sockets=None) -> None:
        self.corral = Corral("shop", "greeter", ADDRESS, PORT, apply)
        while not (self.corral.running or self.should_exit):
            await asyncio.sleep(0.05)
        if self.should_exit:
            await asyncio.to_thread(self.corral.leave)
            raise SystemExit(0)
        await super().startup(sockets)
        self.corral.is_serving = True

    async def shutdown(self, sockets=None) -> None:
        await asyncio.to_thread(self.corral.drain)
        await super().shutdown(sockets)
        await asyncio.to_thread(self.corral.leave)


if __name__ == "__main__":
    logging.basicConfig()
    Server(uvicorn.Config(app, host=ADDRESS, port=PORT, timeout_graceful_shutdown=10)).run()
