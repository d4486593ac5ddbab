#!/usr/bin/env python3
"""Local stand-ins for the public market data APIs of Coinbase Exchange, Kraken and Deribit.

    venues.py --dir DIR [--certificate good|other-host|expired|other-ca|none]

Each venue listens on a free loopback port. Once all do, DIR/venues.json holds their URLs, the control URL and the
path of the CA's certificate. The program ends on SIGTERM or when its parent ends.

A POST to the control URL changes the market or a venue. Members that are left out keep their values:

    {"prices": {"BTC": 90000}, "market": {"volatility": 0.6}, "kraken": {"mode": "down"}, "coinbase": {"lie": 1.05}}

`Market` and `Venue` list the members. The reply, also to a GET, is the whole state with request counts.
"""

import argparse
import json
import math
import os
import socket
import ssl
import subprocess
import threading
import time
from collections.abc import Callable
from dataclasses import asdict, dataclass, field
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

YEAR = 365 * 86400
MONTHS = ("JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC")
MODES = (
    "ok",
    "down",  # closes the connection without a reply
    "hang",  # does not reply until the mode changes
    "slow",  # replies after two seconds
    "error",  # the venue's reply during an outage
    "limited",  # the venue's reply beyond its rate limit
    "stale",  # repeats its last reply, timestamps included
    "empty",  # a well-formed reply without prices
    "garbage",  # an HTML page with terminal escapes
    "huge",  # a reply of 16 MiB
    "testnet",  # Deribit's test network
)


@dataclass
class Market:
    """The true market. A forward is price * exp(carry * T), and the smile is volatility * (1 + skew z + curve z^2)."""

    volatility: float = 0.55
    skew: float = -0.04
    curve: float = 0.02
    carry: float = 0.05
    # Seconds that the chain's calendar is ahead of the clock, for a network with its own market time.
    clock_ahead: float = 0.0
    # ISO 8601 times; empty for three days, three Fridays and the last Fridays of three quarters.
    expiries: list[str] = field(default_factory=list)


@dataclass
class Venue:
    mode: str = "ok"
    # Multiplies every price that the venue reports.
    lie: float = 1.0
    # Multiplies Deribit's index, but not its forwards.
    index_lie: float = 1.0
    # Seconds in a Retry-After header of a "limited" reply; 0 for none.
    retry_after: int = 0
    requests: int = 0
    connections: int = 0


@dataclass
class Reply:
    status: int
    body: bytes
    content_type: str = "application/json"
    retry_after: int = 0


class World:
    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.prices: dict[str, float] = {"BTC": 100_000.0, "ETH": 3_500.0, "SOL": 150.0}
        self.market = Market()
        self.venues = {name: Venue() for name in ("coinbase", "kraken", "deribit")}
        self.last: dict[tuple[str, str], Reply] = {}

    def update(self, changes: dict[str, Any]) -> None:
        for name, members in changes.items():
            if name == "prices":
                self.prices.update(members)
                continue
            target = self.market if name == "market" else self.venues[name]
            for key, value in members.items():
                if not hasattr(target, key) or (key == "mode" and value not in MODES):
                    raise KeyError(f"{name}.{key} = {value}")
                setattr(target, key, value)

    def state(self) -> dict[str, Any]:
        venues = {name: asdict(venue) for name, venue in self.venues.items()}
        return {"prices": self.prices, "market": asdict(self.market), **venues}


Query = dict[str, list[str]]


def document(status: int, value: object, retry_after: int = 0) -> Reply:
    return Reply(status, json.dumps(value, separators=(",", ":")).encode(), retry_after=retry_after)


def flicker() -> float:
    """A live price is never still. This moves it by at most a cent, every second."""
    return (int(time.time()) % 3 - 1) / 100


def coinbase(world: World, venue: Venue, path: str, _: Query) -> Reply:
    if venue.mode == "limited":
        return document(429, {"message": "Public rate limit exceeded"}, venue.retry_after)
    if venue.mode == "error":
        return document(500, {"message": "Internal server error"})
    symbol = path.removeprefix("/products/").removesuffix("-USD/ticker")
    if symbol not in world.prices:
        return document(404, {"message": "NotFound"})
    if venue.mode == "empty":
        return document(200, dict.fromkeys(("ask", "bid", "volume", "trade_id", "price", "size", "time")))
    price = world.prices[symbol] * venue.lie + flicker()
    return document(
        200,
        {
            "ask": f"{price + 0.01:.2f}",
            "bid": f"{price - 0.01:.2f}",
            "volume": f"{9000 + venue.requests / 100:.8f}",
            "trade_id": 800_000_000 + venue.requests,
            "price": f"{price + 0.01:.2f}",
            "size": "0.01",
            "time": datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%S.%f000Z"),
        },
    )


def kraken(world: World, venue: Venue, path: str, query: Query) -> Reply:
    """Errors come with status 200, results have the pairs' older names, and nothing has a timestamp."""
    if venue.mode == "limited":
        return document(200, {"error": ["EGeneral:Too many requests"]}, venue.retry_after)
    if venue.mode == "error":
        return document(200, {"error": ["EService:Unavailable"]})
    if path != "/0/public/Ticker":
        return document(404, {"error": ["EGeneral:Unknown method"]})
    pairs = {"XBTUSD": ("BTC", "XXBTZUSD"), "ETHUSD": ("ETH", "XETHZUSD"), "SOLUSD": ("SOL", "SOLUSD")}
    result = {}
    for pair in query.get("pair", [",".join(pairs)])[0].split(","):
        if pair not in pairs:
            return document(200, {"error": ["EQuery:Unknown asset pair"]})
        symbol, key = pairs[pair]
        price = world.prices[symbol] * venue.lie + flicker()
        text = f"{price:.5f}"
        result[key] = {
            "a": [f"{price + 0.05:.5f}", "1", "1.000"],
            "b": [f"{price - 0.05:.5f}", "2", "2.000"],
            "c": [text, "0.01000000"],
            "v": [f"{venue.requests / 100:.8f}", f"{2000 + venue.requests / 100:.8f}"],
            "p": [text, text],
            "t": [venue.requests, 50_000 + venue.requests],
            "l": [text, text],
            "h": [text, text],
            "o": text,
        }
    return document(200, {"error": [], "result": {} if venue.mode == "empty" else result})


def deribit(world: World, venue: Venue, path: str, query: Query) -> Reply:
    def envelope(status: int, member: str, value: object, retry_after: int = 0) -> Reply:
        now = time.time_ns() // 1000
        times = {"usIn": now - 120, "usOut": now, "usDiff": 120}
        body = {"jsonrpc": "2.0", member: value, **times, "testnet": venue.mode == "testnet"}
        return document(status, body, retry_after)

    if venue.mode == "limited":
        return envelope(429, "error", {"code": 10028, "message": "too_many_requests"}, venue.retry_after)
    if venue.mode == "error":
        return envelope(503, "error", {"code": 11051, "message": "system_maintenance"})
    method = path.removeprefix("/api/v2/public/")
    if method == "get_index_price":
        symbol = query.get("index_name", [""])[0].removesuffix("_usd").removesuffix("_usdc").upper()
    elif method == "get_book_summary_by_currency":
        symbol = {"BTC": "BTC", "ETH": "ETH", "USDC": "SOL"}.get(query.get("currency", [""])[0], "")
    else:
        return envelope(400, "error", {"code": -32601, "message": "Method not found"})
    if symbol not in world.prices:
        return envelope(400, "error", {"code": -32602, "message": "Invalid params"})
    spot = world.prices[symbol] * venue.lie
    index = round(spot * venue.index_lie + flicker(), 2)
    if method == "get_index_price":
        shown = None if venue.mode == "empty" else index
        return envelope(200, "result", {"estimated_delivery_price": shown, "index_price": shown})
    return envelope(200, "result", [] if venue.mode == "empty" else chain(world.market, symbol, spot, index))


def expiries(market: Market, now: datetime) -> list[datetime]:
    if market.expiries:
        return [expiry for expiry in map(datetime.fromisoformat, market.expiries) if expiry > now]
    today = now.replace(hour=8, minute=0, second=0, microsecond=0)
    days = [day for day in (today + timedelta(days=count) for count in range(380)) if day > now]
    fridays = [day for day in days if day.weekday() == 4]
    quarters = [day for day in fridays if day.month % 3 == 0 and (day + timedelta(days=7)).month != day.month]
    return sorted({*days[:3], *fridays[:3], *quarters[:3]})


def chain(market: Market, symbol: str, spot: float, index: float) -> list[dict[str, object]]:
    """Options with 17 strikes out to four standard deviations. The highest strike has no mark yet."""
    now = datetime.now(UTC) + timedelta(seconds=market.clock_ahead)
    # Such options settle in USDC, and are marked in it.
    is_linear = symbol == "SOL"
    prefix = f"{symbol}_USDC" if is_linear else symbol
    rows: list[dict[str, object]] = []
    for expiry in expiries(market, now):
        years = (expiry - now).total_seconds() / YEAR
        forward = spot * math.exp(market.carry * years)
        deviation = market.volatility * math.sqrt(years)
        name = f"{prefix}-{expiry.day}{MONTHS[expiry.month - 1]}{expiry:%y}"
        strikes = sorted({max(1, round(forward * math.exp(step / 2 * deviation))) for step in range(-8, 9)})
        for strike in strikes:
            z = math.log(strike / forward) / deviation
            volatility = market.volatility * (1 + market.skew * z + market.curve * z * z)
            call = black_call(forward, strike, volatility * math.sqrt(years))
            is_marked = strike != strikes[-1]
            for kind, value in (("C", call), ("P", call - forward + strike)):
                rows.append(
                    {
                        "instrument_name": f"{name}-{strike}-{kind}",
                        "base_currency": symbol,
                        "quote_currency": symbol,
                        "creation_timestamp": time.time_ns() // 1_000_000,
                        "underlying_index": f"SYN.{name}",
                        "underlying_price": round(forward, 2),
                        "estimated_delivery_price": index,
                        "interest_rate": 0.0,
                        "mark_price": round(value / (1 if is_linear else forward), 8) if is_marked else None,
                        "mark_iv": round(100 * volatility, 2) if is_marked else None,
                        "open_interest": 0.0,
                        "volume": 0.0,
                        **dict.fromkeys(("bid_price", "ask_price", "mid_price", "last", "high", "low")),
                    }
                )
    return rows


def black_call(forward: float, strike: float, deviation: float) -> float:
    d = math.log(forward / strike) / deviation + deviation / 2
    return (forward * math.erfc(-d / math.sqrt(2)) - strike * math.erfc((deviation - d) / math.sqrt(2))) / 2


APIS: dict[str, Callable[[World, Venue, str, Query], Reply]] = {
    "coinbase": coinbase,
    "kraken": kraken,
    "deribit": deribit,
}


class Server(ThreadingHTTPServer):
    def __init__(self, name: str, world: World, tls: ssl.SSLContext | None) -> None:
        super().__init__(("127.0.0.1", 0), ControlHandler if name == "control" else VenueHandler)
        self.name = name
        self.world = world
        self.tls = tls
        self.url = f"https://localhost:{self.server_port}" if tls else f"http://127.0.0.1:{self.server_port}"

    def finish_request(self, request: Any, client_address: Any) -> None:
        """Shakes hands on the connection's own thread. A client that leaves or refuses the certificate is normal."""
        try:
            request.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            with self.tls.wrap_socket(request, server_side=True) if self.tls else request as connection:
                super().finish_request(connection, client_address)
        except OSError:
            pass


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Server

    def send(self, reply: Reply) -> None:
        self.send_response(reply.status)
        self.send_header("Content-Type", reply.content_type)
        self.send_header("Content-Length", str(len(reply.body)))
        if reply.retry_after:
            self.send_header("Retry-After", str(reply.retry_after))
        self.end_headers()
        self.wfile.write(reply.body)

    def log_message(self, format: str, *args: Any) -> None:
        pass


class VenueHandler(Handler):
    def setup(self) -> None:
        super().setup()
        with self.server.world.lock:
            self.server.world.venues[self.server.name].connections += 1

    def do_GET(self) -> None:
        world = self.server.world
        venue = world.venues[self.server.name]
        with world.lock:
            venue.requests += 1
        while venue.mode == "hang":
            time.sleep(0.1)
        if venue.mode == "slow":
            time.sleep(2)
        with world.lock:
            reply = None if venue.mode == "down" else self.reply(world, venue)
        if reply:
            self.send(reply)
        else:
            self.close_connection = True

    def reply(self, world: World, venue: Venue) -> Reply:
        name = self.server.name
        if name == "coinbase" and not self.headers["User-Agent"]:
            return document(400, {"message": "User-Agent header is required."})
        if venue.mode == "garbage":
            return Reply(502, b"<html>\x1b[31mBad gateway\nerror: forged line</html>", "text/html")
        if venue.mode == "huge":
            return Reply(200, b" " * (16 << 20))
        if venue.mode != "stale" or (name, self.path) not in world.last:
            url = urlsplit(self.path)
            world.last[name, self.path] = APIS[name](world, venue, url.path, parse_qs(url.query))
        return world.last[name, self.path]


class ControlHandler(Handler):
    def do_GET(self) -> None:
        with self.server.world.lock:
            reply = document(200, self.server.world.state())
        self.send(reply)

    def do_POST(self) -> None:
        try:
            changes = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            with self.server.world.lock:
                self.server.world.update(changes)
        except (AttributeError, KeyError, TypeError, ValueError) as error:
            self.send(document(400, {"error": repr(error)}))
        else:
            self.do_GET()


def make_tls(directory: Path, kind: str) -> ssl.SSLContext:
    """Writes ca.pem, and returns a context whose certificate is valid for localhost only if `kind` is "good"."""

    def openssl(command: str) -> None:
        subprocess.run(["openssl", *command.split()], cwd=directory, check=True, capture_output=True)

    new_key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
    signer = "other-ca" if kind == "other-ca" else "ca"
    for authority in {"ca", signer}:
        openssl(f"req -x509 {new_key} -keyout {authority}.key -out {authority}.pem -subj /CN={authority} -days 30")
    host = "venue.invalid" if kind == "other-host" else "localhost"
    (directory / "server.ext").write_text(f"subjectAltName=DNS:{host}\n")
    openssl(f"req {new_key} -keyout server.key -out server.csr -subj /CN={host}")
    openssl(
        f"x509 -req -in server.csr -CA {signer}.pem -CAkey {signer}.key -set_serial 1 -extfile server.ext"
        f" -days {0 if kind == 'expired' else 30} -out server.pem"
    )
    if kind == "expired":
        # It is valid only for the second in which it was made.
        time.sleep(1.1)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(directory / "server.pem", directory / "server.key")
    return context


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--dir", type=Path, required=True)
    parser.add_argument("--certificate", choices=("good", "other-host", "expired", "other-ca", "none"), default="good")
    options = parser.parse_args()
    parent = os.getppid()
    directory: Path = options.dir.resolve()
    directory.mkdir(parents=True, exist_ok=True)
    tls = None if options.certificate == "none" else make_tls(directory, options.certificate)
    world = World()
    servers = [Server(name, world, tls) for name in APIS] + [Server("control", world, None)]
    for server in servers:
        threading.Thread(target=server.serve_forever, daemon=True).start()
    places = {server.name: server.url for server in servers} | {"ca": str(directory / "ca.pem") if tls else ""}
    (directory / "venues.tmp").write_text(json.dumps(places))
    (directory / "venues.tmp").rename(directory / "venues.json")
    while os.getppid() == parent:
        time.sleep(0.5)


if __name__ == "__main__":
    main()
