"""Checks the dashboard and a plain EventSource in headless Chromium while their node fills up, stops and restarts.

The node's listener must have exactly two stream slots. `HTTPTests` runs this script.
"""

import argparse
import base64
import json
import os
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

HANG_SECONDS: int = 300
STATUS: str = "document.getElementById('live')?.textContent"
HEIGHT: str = "Number(document.querySelector('#tiles strong').textContent)"


class Browser:
    """One page, driven through the DevTools protocol on descriptors 3 and 4."""

    def __init__(self, profile: str, url: str) -> None:
        options: list[str] = [
            "--headless",
            "--no-sandbox",
            "--disable-gpu",
            "--disable-dev-shm-usage",
            "--disable-background-networking",
            "--no-proxy-server",
            "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
            "--remote-debugging-pipe",
            "--window-size=1200,800",
            f"--user-data-dir={profile}",
        ]
        self.process: subprocess.Popen[bytes] = subprocess.Popen(
            ["sh", "-c", 'exec chromium "$@" 3<&0 4>&1 </dev/null >/dev/null 2>&1', "sh", *options],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            bufsize=0,
        )
        self.unread: bytes = b""
        self.calls: int = 0
        self.session: dict[str, str] = {}
        target: str = self.call("Target.createTarget", url=url)["targetId"]
        self.session = {"sessionId": self.call("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]}

    def call(self, method: str, **parameters: object) -> Any:
        assert self.process.stdin and self.process.stdout
        self.calls += 1
        request: dict[str, object] = {"id": self.calls, "method": method, "params": parameters, **self.session}
        self.process.stdin.write(json.dumps(request).encode() + b"\0")
        while True:
            while b"\0" not in self.unread:
                self.unread += self.process.stdout.read(1 << 16) or sys.exit("Chromium has exited")
            line, self.unread = self.unread.split(b"\0", 1)
            reply: dict[str, Any] = json.loads(line)
            if reply.get("id") == self.calls:
                return reply.get("result", {})

    def evaluate(self, script: str) -> Any:
        return self.call("Runtime.evaluate", expression=script, returnByValue=True).get("result", {}).get("value")

    def expect(self, what: str, condition: str) -> None:
        deadline: float = time.monotonic() + HANG_SECONDS
        while not self.evaluate(condition):
            if time.monotonic() > deadline:
                sys.exit(f"expected {what}; the page says {self.evaluate(STATUS)!r}")
            time.sleep(0.1)

    def screenshot(self, folder: Path | None, name: str) -> None:
        if folder:
            (folder / f"{name}.png").write_bytes(base64.b64decode(self.call("Page.captureScreenshot")["data"]))

    def close(self) -> None:
        self.session = {}
        try:
            self.call("Browser.close")
            self.process.wait(HANG_SECONDS)
        finally:
            with self.process:
                self.process.kill()


def check(browser: Browser, pid: int, restart: list[str], screenshots: Path | None) -> None:
    browser.expect("a live page", f"{STATUS} == 'live'")
    browser.evaluate("var filler = new EventSource('/v1/stream')")
    browser.expect("the last slot to be taken", "filler.readyState == EventSource.OPEN")
    browser.evaluate(
        """var heights = [], errors = 0, source = new EventSource('/v1/stream?topics=blocks');
        source.onerror = () => errors++;
        source.addEventListener('block', event => heights.push(JSON.parse(event.data).height));"""
    )
    browser.expect("a full node to turn a stream away", "errors > 0")
    browser.evaluate("filler.close()")
    browser.expect("the EventSource to get the free slot", "heights.length > 0")

    os.kill(pid, signal.SIGTERM)
    browser.expect("the page to show the outage", f"{STATUS}.startsWith('connection lost')")
    browser.screenshot(screenshots, "disconnected")
    height: int = browser.evaluate(HEIGHT)
    subprocess.run(restart, check=True, stdout=subprocess.DEVNULL)
    browser.expect("the page to recover", f"{STATUS} == 'live' && {HEIGHT} > {height} + 2")
    browser.screenshot(screenshots, "live")
    browser.expect("the EventSource to resume", f"heights.at(-1) > {height} + 2")
    browser.expect("no gap and no repeat", "heights.every((height, index) => height == heights[0] + index)")


def main() -> None:
    parser: argparse.ArgumentParser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--screenshots", type=Path, help="a folder for pictures of the page")
    parser.add_argument("url", help="the dashboard")
    parser.add_argument("pid", type=int, help="the node's process")
    parser.add_argument("restart", nargs=argparse.REMAINDER, help="the command that starts the node again")
    arguments: argparse.Namespace = parser.parse_args()
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as profile:
        browser: Browser = Browser(profile, arguments.url)
        try:
            check(browser, arguments.pid, arguments.restart, arguments.screenshots)
        finally:
            browser.close()


if __name__ == "__main__":
    main()
