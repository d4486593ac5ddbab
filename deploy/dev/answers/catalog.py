"""Which Swift types describe the API, what their properties hold, and what each type is called outside Swift."""

import tomllib
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from swift_types import Declaration, Property, SwiftTypes, Unreadable

SCALARS: dict[str, str] = {"String": "string", "Bool": "boolean", "Double": "number"} | {
    f"{sign}Int{bits}": "integer" for sign in ("", "U") for bits in ("", 8, 16, 32, 64)
}


@dataclass(frozen=True)
class Array:
    element: "Shape"


@dataclass(frozen=True)
class Dictionary:
    value: "Shape"


@dataclass(frozen=True)
class OrNull:
    value: "Shape"


# What a JSON value is. A `str` is a scalar's type in JSON Schema, such as "integer".
Shape = str | Array | Dictionary | OrNull | Declaration


class Catalog:
    def __init__(self, types: SwiftTypes, names: Path) -> None:
        table = tomllib.loads(names.read_text("utf-8"))
        self._types = types
        self._schema_names = {types.find(swift): name for name, swift in table["schemas"].items()}
        self.events: list[Declaration] = [types.find(swift) for swift in table["events"]]
        self._without_models = {types.find(swift) for swift in table["without_models"]}
        self.model_names: dict[Declaration, str] = {
            types.find(swift): name for name, mirrored in table["models"].items() for swift in mirrored.split()
        }

    def schema_name(self, declaration: Declaration) -> str:
        return self._schema_names.get(declaration) or _default_name(declaration.name)

    def with_schema_name(self, name: str) -> Declaration:
        for declaration, given in self._schema_names.items():
            if given == name:
                return declaration
        found = [self._types.find(swift) for swift in self._types.codable_names if _default_name(swift) == name]
        found = [each for each in found if each not in self._schema_names]
        if len(found) != 1:
            raise Unreadable(f"{len(found)} Swift types have the schema name {name}; see names.toml")
        return found[0]

    def shape(self, swift: str, owner: Declaration) -> Shape:
        """The meaning of a type as it is written inside `owner`."""
        if swift.endswith("?"):
            return OrNull(self.shape(swift[:-1], owner))
        if swift.startswith("[String: "):
            return Dictionary(self.shape(swift.removeprefix("[String: ")[:-1], owner))
        if swift.startswith("["):
            return Array(self.shape(swift[1:-1], owner))
        return SCALARS.get(swift) or self._types.find(swift, owner.name)

    def modelled(self, owner: Declaration) -> list[Property]:
        """The properties that become attributes in Python."""
        return [each for each in owner.properties if _leaf(self.shape(each.type, owner)) not in self._without_models]

    def reachable(self, roots: Iterable[Declaration], *, for_models: bool = False) -> list[Declaration]:
        """The roots and all the types that they use. Each follows those that it uses."""
        found: dict[Declaration, None] = {}

        def visit(owner: Declaration, path: list[Declaration]) -> None:
            if owner in path:
                raise Unreadable(f"{owner.place}: {owner.name} contains itself")
            members = self.modelled(owner) if for_models else owner.properties
            for swift in [owner.target] if owner.target else [each.type for each in members]:
                used = _leaf(self.shape(swift, owner))
                if isinstance(used, Declaration) and used not in found:
                    visit(used, [*path, owner])
            found[owner] = None

        for root in roots:
            visit(root, [])
        return list(found)


def _leaf(shape: Shape) -> str | Declaration:
    match shape:
        case Array(inner) | Dictionary(inner) | OrNull(inner):
            return _leaf(inner)
    return shape


def _default_name(swift: str) -> str:
    """`OracleDocument.Expiry` is OracleExpiry, and `DecimalText` is Decimal."""
    return "".join(part.removesuffix("Document").removesuffix("Text") for part in swift.split("."))
