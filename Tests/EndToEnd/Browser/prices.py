"""Checks the top of the dashboard in headless Chromium: the market's state, its prices and their charts.

The node must have prices for BTC and ETH, and no history index yet. `ScreenTests` runs this script.
"""

import argparse
import tempfile
from pathlib import Path

from dashboard import STATUS, Browser

HELPERS: str = """
var card = document.querySelector('#prices article'), line = () => card.querySelector('path');
var requests = () => performance.getEntriesByType('resource').filter(entry => entry.name.includes('/v1/candles/'));
var right = element => element.getBoundingClientRect().right;
var inView = element => element.getBoundingClientRect().bottom < innerHeight;
"""


def check(browser: Browser, screenshots: Path | None) -> None:
    browser.expect("a live page", f"{STATUS} == 'live'")
    browser.evaluate(HELPERS)
    browser.expect("an open market", r"/^BTC index [\d,.]+ open$/.test(card.querySelector('h2').textContent)")
    browser.expect("a line through the live prices", "line().getAttribute('d').includes('L')")
    for width in (1200, 390):
        browser.call("Emulation.setDeviceMetricsOverride", width=width, height=800, deviceScaleFactor=1, mobile=False)
        browser.expect(
            f"both charts on the first screen at {width} px",
            "[...document.querySelectorAll('#prices svg')].filter(inView).length == 2",
        )
        browser.expect(
            "the newest price at the chart's right end",
            "right(line()) > 0.7 * right(card) && right(line()) < right(card)",
        )
        browser.expect("no sideways scrolling", f"document.documentElement.scrollWidth <= {width}")
        browser.screenshot(screenshots, f"prices-{width}")

    browser.expect(
        "no request for history", "!requests().length && card.querySelector('.quote').dataset.history == 'unbuilt'"
    )
    browser.evaluate("card.querySelector('button').click()")
    browser.expect("candles on request", "charts[0].closes.length > 0 && card.querySelector('button').hidden")
    browser.expect("the other chart to use the index too", "charts[1].closes.length > 0")


def main() -> None:
    parser: argparse.ArgumentParser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--screenshots", type=Path, help="a folder for pictures of the page")
    parser.add_argument("url", help="the dashboard")
    arguments: argparse.Namespace = parser.parse_args()
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as profile:
        browser: Browser = Browser(profile, arguments.url)
        try:
            check(browser, arguments.screenshots)
        finally:
            browser.close()


if __name__ == "__main__":
    main()
