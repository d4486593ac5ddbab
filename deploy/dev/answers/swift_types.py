"""Reads Swift's structs, enums and typealiases as `make format` lays them out, with two spaces for each level.

This is no parser of Swift. A line that it cannot read is an error as soon as an answer needs that line's type.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Literal

MODIFIERS = r"(?:(?:public|package|internal|fileprivate|private)(?:\(set\))? |final |indirect )*"
OPENING = re.compile(rf"{MODIFIERS}(struct|enum|class|actor|extension) ([\w.]+)(.*)")
ALIAS = re.compile(rf"{MODIFIERS}typealias (\w+) = (.+)")
VARIABLE = re.compile(rf"((?:@\w+(?:\(.*\))? )*){MODIFIERS}(?:var|let) (.*)")
# `name: Type? = value`, unless a second property follows the value.
STORED = re.compile(r"`?(\w+)`?: ([\w.\[\]:? ]+?)(\?)?(?: = (?!.*, \w+:[^)]*$).*)?")
# A brace before any `=` opens a getter, unless an observer follows it.
COMPUTED = re.compile(r"[^=]*\{(?! (?:didSet|willSet)).*")
CASE = re.compile(r'`?(\w+)`?(?: = "([^"\\]*)")?')

Presence = Literal["always", "nullable", "optional"]


class Unreadable(Exception):
    pass


@dataclass(frozen=True)
class Comment:
    """A doc comment. Each line of the form `- Name: value` is a note, and no part of the text."""

    text: str
    notes: dict[str, str]

    @classmethod
    def of(cls, lines: list[str]) -> "Comment":
        text, *notes = re.split(r"(?:^| )- (Values|Pattern|Format|Count): ", " ".join(filter(None, lines)))
        return cls(text, dict(zip(notes[::2], notes[1::2], strict=True)))


@dataclass(frozen=True)
class Property:
    name: str
    type: str
    presence: Presence
    comment: Comment


@dataclass(eq=False)
class Declaration:
    """A type, whose `name` includes those around it. Only a typealias has a `target`, and only an enum has `cases`."""

    kind: str
    name: str
    place: str
    comment: Comment
    is_codable: bool = False
    target: str = ""
    properties: list[Property] = field(default_factory=list)
    cases: dict[str, Comment] = field(default_factory=dict)
    faults: list[str] = field(default_factory=list)

    def read_member(self, code: str, comment: Comment) -> None:
        if re.search(r"\benum CodingKeys\b|\bfunc encode\(to \w+: any Encoder", code):
            self.faults.append("it chooses its own keys")
        elif code.startswith("#if"):
            self.faults.append("its members depend on the build")
        elif self.kind == "enum" and code.startswith("case "):
            self._read_cases(code, comment)
        elif (variable := VARIABLE.fullmatch(code)) and not COMPUTED.fullmatch(variable[2]):
            self._read_property(variable[1].strip(), variable[2], comment)

    def _read_cases(self, code: str, comment: Comment) -> None:
        for text in code.removeprefix("case ").split(", "):
            if case := CASE.fullmatch(text):
                self.cases[case[2] or case[1]] = comment
            else:
                self.faults.append(f"cannot read '{code}'")

    def _read_property(self, wrapper: str, code: str, comment: Comment) -> None:
        stored = STORED.fullmatch(code)
        if not stored or wrapper not in ("", "@Nullable"):
            self.faults.append(f"cannot read '{code}'; declare one property on a line, with its type")
            return
        presence: Presence = "nullable" if wrapper else "optional" if stored[3] else "always"
        self.properties.append(Property(stored[1], stored[2], presence, comment))


def _lines(source: str) -> Iterator[tuple[int, int, str, Comment]]:
    """Each line of code with its number, its depth and its doc comment."""
    comment: list[str] = []
    attributes = ""
    for number, line in enumerate(source.splitlines(), 1):
        code = line.lstrip()
        if code.startswith("///"):
            comment.append(code[3:].strip())
        elif re.fullmatch(r"@\w+", code):
            attributes += f"{code} "
        elif code and not code.startswith("//"):
            yield number, (len(line) - len(code)) // 2, attributes + code.split("  //")[0], Comment.of(comment)
            comment, attributes = [], ""


def declarations(path: Path) -> Iterator[Declaration]:
    """The types and extensions of a file, except those inside functions."""
    scopes: list[Declaration] = []
    for number, depth, code, comment in _lines(path.read_text("utf-8")):
        if code == "{":
            continue
        del scopes[depth:]
        if depth > len(scopes):
            continue
        prefix, place = f"{scopes[-1].name}." if scopes else "", f"{path.name}:{number}"
        if scopes:
            scopes[-1].read_member(code, comment)
        if alias := ALIAS.fullmatch(code):
            yield Declaration("typealias", prefix + alias[1], place, comment, is_codable=True, target=alias[2])
        elif opening := OPENING.fullmatch(code):
            conformances, _, body = opening[3].partition("{")
            is_codable = bool(re.search(r"\b(Codable|Encodable|Decodable)\b", conformances))
            scopes.append(Declaration(opening[1], prefix + opening[2], place, comment, is_codable))
            if opening[1] == "enum" and not conformances.startswith(": String"):
                scopes[-1].faults.append("its cases are not strings")
            if opening[1] in ("class", "actor"):
                scopes[-1].faults.append("it is no struct")
            scopes[-1].read_member(body.removesuffix("}").strip(), Comment.of([]))
            yield scopes[-1]


class SwiftTypes:
    """The types that some folders declare."""

    def __init__(self, folders: list[Path]) -> None:
        self._types: dict[str, list[Declaration]] = {}
        found = [each for folder in folders for file in sorted(folder.rglob("*.swift")) for each in declarations(file)]
        for each in found:
            if each.kind != "extension":
                self._types.setdefault(each.name, []).append(each)
        for extension in (each for each in found if each.kind == "extension"):
            for extended in self._types.get(extension.name, []):
                extended.is_codable |= extension.is_codable
                extended.faults += extension.faults

    @property
    def codable_names(self) -> list[str]:
        return [name for name, found in self._types.items() if any(each.is_codable for each in found)]

    def find(self, name: str, scope: str = "") -> Declaration:
        """What `name` means inside the type `scope`. It is an error unless its JSON follows from its declaration."""
        outer = scope.split(".") if scope else []
        for depth in range(len(outer), -1, -1):
            found = [each for each in self._types.get(".".join([*outer[:depth], name]), []) if each.is_codable]
            if len(found) > 1:
                raise Unreadable(f"{name} is declared twice, at {found[0].place} and {found[1].place}")
            if found and found[0].faults:
                raise Unreadable(f"{found[0].place}: {found[0].name}: {found[0].faults[0]}")
            if found:
                return found[0]
        raise Unreadable(f"cannot find the Codable type {name}" + (f", which {scope} uses" if scope else ""))
