"""Checks the dashboard's reliability charts in headless Chromium, in both colour schemes and at phone width.

`ReliabilityReportTests` runs this script, after it has given the validator 20 hours of probes with two outages.
"""

import argparse
import json
import re
import sys
import tempfile
from pathlib import Path
from typing import Any

from dashboard import STATUS, Browser

# The chart's points in the page's pixels, and its axes from the positions of their labels.
HELPERS: str = """
var all = selector => [...document.querySelectorAll(selector)];
var box = element => element.getBoundingClientRect();
var pixels = shape => [...shape.points].map(point => point.matrixTransform(shape.getScreenCTM()));
var middle = text => { const r = box(all('.curve text').find(t => t.textContent == text));
  return {x: r.x + r.width / 2, y: r.y + r.height / 2} };
var read = (selector, deadline) => {
  const x = middle(deadline).x, top = middle('100%').y, bottom = middle('0%').y;
  return pixels(document.querySelector(selector)).filter(point => Math.abs(point.x - x) < 2)
    .map(point => (bottom - point.y) / (bottom - top)) };
var kinds = () => all('.timeline g').map(g => g.querySelector('.empty') ? '_' : !g.querySelector('.failed') ? '.' :
  g.querySelector('.met') ? '!' : '#').join('');
var looks = selector => { const bar = document.querySelector(selector), style = getComputedStyle(bar);
  return {fill: style.fill, height: box(bar).height} };
"""


def require(what: str, holds: bool, found: object) -> None:
    if not holds:
        sys.exit(f"expected {what}; found {found!r}")


def check_curve(browser: Browser) -> None:
    summary: str = browser.evaluate("document.getElementById('summary').textContent")
    require(
        "the opening sentence", re.search(r"% (of orders )?were final within .* hour\.$", summary) is not None, summary
    )
    # Half of the written probes took 4 ms and half 40 ms, except for six minutes of failures.
    for deadline, share in [("10 ms", 0.45), ("100 ms", 0.9), ("1 s", 0.9)]:
        observed, band = browser.evaluate(f"[read('.observed', '{deadline}'), read('.band', '{deadline}')]")
        require(f"a curve at {share} for {deadline}", len(observed) == 1 and abs(observed[0] - share) < 0.06, observed)
        require("a band around it", len(band) == 2 and band[0] - 0.03 > observed[0] > band[1] + 0.1, band)
    browser.expect("a prediction that ends above the outage", "read('.predicted', '10 s')[0] > 0.92")
    dashes: list[str] = browser.evaluate("all('.curve .line').map(line => getComputedStyle(line).strokeDasharray)")
    require("lines that differ in more than colour", len(set(dashes)) == 2, dashes)


def check_timeline(browser: Browser) -> None:
    kinds: str = browser.evaluate("kinds()")
    pattern: str = r"_{15,17}\.{36,42}!?#{1,2}!?\.{32,38}![.!#]{1,4}_?"
    require(
        "4 empty hours, a long outage and a short one", len(kinds) == 96 and bool(re.fullmatch(pattern, kinds)), kinds
    )
    empty, failed, met = browser.evaluate("['.empty', '.failed', '.met'].map(looks)")
    require("three colours", len({empty["fill"], failed["fill"], met["fill"]}) == 3, [empty, failed, met])
    require("no data to be a mark, not a bar", 1 < empty["height"] < met["height"] / 4, [empty, met])
    rows: int = browser.evaluate("all('#timeline-figures tbody tr').length")
    require("the failures as a table", rows >= 3, rows)


def check_layout(browser: Browser, width: int) -> None:
    outside: list[str] = browser.evaluate(
        """all('.curve text, .timeline text, .legend li, #summary').filter(element => {
          const inner = box(element), outer = box(element.closest('section'));
          return inner.left < outer.left || inner.right > outer.right || inner.height < 11
        }).map(element => element.textContent)"""
    )
    require(f"legible labels inside their section at {width} px", outside == [], outside)
    page: int = browser.evaluate("document.documentElement.scrollWidth")
    require("no sideways scrolling", page <= width, page)


def check_text(browser: Browser, operator: str) -> None:
    largest: str = browser.evaluate("document.querySelector('#concentration tbody td:last-child').textContent")
    require("the declared name as text", largest.startswith(operator), largest)
    require("no element from it", browser.evaluate("all('#concentration td *').length") == 0, largest)
    nodes: list[dict[str, Any]] = browser.call("Accessibility.getFullAXTree")["nodes"]
    names: list[str] = [
        node["name"]["value"] for node in nodes if node.get("role", {}).get("value") in ("image", "img")
    ]
    for words in ["were final within", "probes missed 1 s"]:
        require(f"a chart that a screen reader describes with {words!r}", any(words in name for name in names), names)


def check(browser: Browser, operator: str, screenshots: Path | None) -> None:
    browser.expect("a live page", f"{STATUS} == 'live'")
    browser.evaluate(HELPERS + "var blocked = 0; addEventListener('securitypolicyviolation', () => blocked++)")
    backgrounds: set[str] = set()
    for width, scheme in [(1200, "light"), (1200, "dark"), (360, "light"), (360, "dark")]:
        browser.call(
            "Emulation.setDeviceMetricsOverride",
            width=width,
            height=1600 if width < 600 else 800,
            deviceScaleFactor=1,
            mobile=False,
        )
        browser.call("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])
        browser.screenshot(screenshots, f"reliability-{width}-{scheme}")
        check_curve(browser)
        check_timeline(browser)
        check_layout(browser, width)
        backgrounds.add(browser.evaluate("looks('.failed').fill"))
    require("a palette for each scheme", len(backgrounds) == 2, backgrounds)
    check_text(browser, operator)

    browser.evaluate("document.getElementById('timeline-figures').open = true")
    count: str = json.dumps(browser.evaluate("document.querySelector('#timeline p').textContent"))
    browser.expect("new probes to appear", f"document.querySelector('#timeline p').textContent != {count}")
    browser.expect("an open table to stay open", "document.getElementById('timeline-figures').open && blocked == 0")


def main() -> None:
    parser: argparse.ArgumentParser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--screenshots", type=Path, help="a folder for pictures of the page")
    parser.add_argument("url", help="the dashboard")
    parser.add_argument("operator", help="the name that the largest operator declares")
    arguments: argparse.Namespace = parser.parse_args()
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as profile:
        browser: Browser = Browser(profile, arguments.url)
        try:
            check(browser, arguments.operator, arguments.screenshots)
        finally:
            browser.close()


if __name__ == "__main__":
    main()
