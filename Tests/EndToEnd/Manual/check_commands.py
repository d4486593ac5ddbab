"""Usage: check_commands.py EXECUTABLE PAGE...

Prints each command, option and make target that a page names, in a block or a sentence, but that does not exist.
"""

import json
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

TARGETS = re.findall(r"^([a-z-]+):", (Path(__file__).resolve().parents[3] / "Makefile").read_text(), re.MULTILINE)


def snippets(page: str) -> Iterator[str]:
    """Inline code, and the lines of blocks without their comments."""
    for index, part in enumerate(page.replace("\\\n", " ").split("```")):
        yield from re.sub(r"#.*", "", part).splitlines() if index % 2 else re.findall(r"`([^`]+)`", part)


def unknown_words(command: dict[str, Any], words: list[str]) -> list[str]:
    children = {child["commandName"]: child for child in command.get("subcommands", [])}
    if children and words and words != ["--help"]:
        # The description omits aliases, which are plurals.
        if child := children.get(words[0]) or children.get(words[0].removesuffix("s")):
            return unknown_words(child, words[1:])
        if "defaultSubcommand" in command:
            return unknown_words(children[command["defaultSubcommand"]], words)
        return words[:1] if re.fullmatch(r"[a-z][a-z-]*", words[0]) else []
    known = {"--" + name["name"] for argument in command["arguments"] for name in argument.get("names", [])}
    return [word for word in words if word.startswith("--") and word.partition("=")[0] not in known]


def mistakes(root: dict[str, Any], snippet: str) -> Iterator[str]:
    if (target := re.match(r"(?:sudo )?make ([a-z-]+)", snippet)) and target[1] not in TARGETS:
        yield target[1]
    if any(snippet.startswith(child["commandName"] + " ") for child in root["subcommands"]):
        snippet = "novation " + snippet
    for call in re.findall(r"(?:^|[(|;&]|\b(?:sudo|do|until|while) ) *novation ([^()|;&]+)", snippet):
        yield from unknown_words(root, call.split())


if __name__ == "__main__":
    description = json.loads(subprocess.check_output([sys.argv[1], "--experimental-dump-help"]))["command"]
    for path in sys.argv[2:]:
        for code in snippets(Path(path).read_text()):
            for mistake in mistakes(description, code):
                print(f"{path}: no {mistake} in `{code}`")
