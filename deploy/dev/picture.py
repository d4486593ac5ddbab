#!/usr/bin/env python3
"""Draws docs/terminal.svg: `novation top` as a terminal shows it, while a generated session clears on a local network.

usage: deploy/dev/picture.py     (needs tmux and .build/novation; takes half a minute)
"""
import html
import os
import re
import shutil
import subprocess
import tempfile
import time
import unicodedata

os.chdir(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", ".."))
NOVATION = os.path.abspath(".build/novation")
COLUMNS, ROWS = 96, 30
# Of one character, in pixels; every run of characters is stretched to its columns, whatever font there is.
WIDTH, HEIGHT, MARGIN = 8, 18, 18
# On a ground of its own, so that the page's does not matter.
GROUND, PLAIN, DIM = "#10161d", "#d5dde5", "#8796a5"
COLOURS = {31: "#ff8a80", 32: "#8bd49c", 33: "#f2cc60", 34: "#82b1ff", 35: "#d7a8ff", 36: "#7fdbca", 90: DIM}


def capture():
    """The pane with its escape sequences."""
    folder = tempfile.mkdtemp(prefix="novation-picture.")
    network, tmux = folder + "/net", ["tmux", "-L", os.path.basename(folder)]
    session = None
    try:
        subprocess.run(
            [NOVATION, "devnet", "up", "--dir", network, "--detach", "--no-instruments", "--clock-start",
             "2026-01-05T00:00:00Z", "--clock-rate", "7200"], check=True)
        session = subprocess.Popen([NOVATION, "replay", "--tape", "1", "--dir", network], stdout=subprocess.DEVNULL)
        top = f"{NOVATION} top --socket {network}/node0/novation.sock"
        size = ["-x", str(COLUMNS), "-y", str(ROWS)]
        subprocess.run(tmux + ["-f", "/dev/null", "new-session", "-d"] + size + [top], check=True)
        time.sleep(20)
        return subprocess.run(tmux + ["capture-pane", "-ep"], check=True, capture_output=True, text=True).stdout
    finally:
        if session:
            session.terminate()
            session.wait()
        subprocess.run(tmux + ["kill-server"], stderr=subprocess.DEVNULL)
        subprocess.run([NOVATION, "devnet", "down", "--dir", network])
        shutil.rmtree(folder)


def runs(line, style):
    """Texts of one style with the column where each begins; `style` goes on from line to line."""
    column = 0
    for part in re.split(r"(\x1b\[[0-9;]*m)", line):
        code = re.fullmatch(r"\x1b\[([0-9;]*)m", part)
        if code:
            for number in (int(word or 0) for word in code[1].split(";")):
                if number == 0:
                    style.clear()
                elif number in (1, 2):
                    style["weight" if number == 1 else "dim"] = True
                elif number == 22:
                    style.pop("weight", None), style.pop("dim", None)
                elif number == 39:
                    style.pop("colour", None)
                elif number in COLOURS:
                    style["colour"] = COLOURS[number]
            continue
        # Blanks need no ink, and would be stretched.
        for word in re.finditer(r"\S+(?: \S+)*", part):
            yield column + word.start(), word[0], dict(style)
        column += sum(2 if unicodedata.east_asian_width(sign) in "WF" else 1 for sign in part)


def draw(text):
    lines = text.rstrip("\n").split("\n")
    while lines and not re.sub(r"\x1b\[[0-9;]*m", "", lines[-1]).strip():
        lines.pop()
    width, height = COLUMNS * WIDTH + 2 * MARGIN, len(lines) * HEIGHT + 2 * MARGIN
    out = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" role="img" '
        'aria-label="The live screen of a validator: finality, rates, validators and prices">',
        f'<rect width="{width}" height="{height}" rx="10" fill="{GROUND}"/>',
        f'<g font-family="ui-monospace, SFMono-Regular, Menlo, Consolas, DejaVu Sans Mono, monospace" font-size="13" '
        f'fill="{PLAIN}" xml:space="preserve">',
    ]
    style = {}
    for row, line in enumerate(lines):
        for column, word, look in runs(line, style):
            colour = look.get("colour", DIM if look.get("dim") else None)
            attributes = (f' fill="{colour}"' if colour else "") + (' font-weight="700"' if look.get("weight") else "")
            x, y = MARGIN + column * WIDTH, MARGIN + row * HEIGHT + 13
            out.append(
                f'<text x="{x}" y="{y}" textLength="{len(word) * WIDTH}" lengthAdjust="spacingAndGlyphs"{attributes}>'
                f"{html.escape(word)}</text>")
    return "\n".join(out + ["</g>", "</svg>", ""])


if __name__ == "__main__":
    picture = draw(capture())
    with open("docs/terminal.svg", "w", encoding="utf-8") as file:
        file.write(picture)
