"""Writes the Python package's classes for the answers. `novation._model` reads JSON by their annotations."""

import keyword
import re
import textwrap
from dataclasses import replace

from catalog import Array, Catalog, Dictionary, OrNull, Shape
from swift_types import Declaration, Property, Unreadable

HEAD = '''"""The node's answers. `make docs` writes this file from their Swift types, so change those and not this."""

from dataclasses import field
from datetime import datetime
from decimal import Decimal
from typing import Literal

from .._actions import Side
from .._model import Model
from .._rounding import Tradable
'''
# By the name of a Swift type, or of a scalar's type in JSON Schema. Any other enum is a `str`.
ANNOTATIONS = {
    "string": "str",
    "boolean": "bool",
    "integer": "int",
    "number": "float",
    "DecimalText": "Decimal",
    "DecimalOrEmptyText": "Decimal | None",
    "IntegerText": "int",
    "SideText": "Side",
    "TimeText": "datetime",
    "StopWarningDocument.Kind": 'Literal["remains", "applies"]',
}
# A class gets its methods from a base that is written by hand.
BASES = {"Combo": "Model, Tradable"}
# Which state a read saw. Two reads of the same thing are equal whatever these say.
READ_POINT = {"height", "stateRoot", "consistency"}
LINE_LENGTH = 120


def generated(catalog: Catalog) -> str:
    classes: dict[str, list[Declaration]] = {}
    for each in catalog.reachable(catalog.model_names, for_models=True):
        if each.kind == "struct":
            name = _class_name(each, catalog)
            if each not in catalog.model_names and name in (*classes, *catalog.model_names.values()):
                raise Unreadable(f"{each.place}: another class is called {name}; give {each.name} a name in names.toml")
            classes.setdefault(name, []).append(each)
    return "\n\n".join([HEAD, *(_class(name, mirrored, catalog) for name, mirrored in classes.items())])


def _class_name(declaration: Declaration, catalog: Catalog) -> str:
    return catalog.model_names.get(declaration) or catalog.schema_name(declaration)


def _class(name: str, mirrored: list[Declaration], catalog: Catalog) -> str:
    """A class that reads several Swift types has the properties of all, and requires only those that all require."""
    attributes: dict[str, str] = {}
    for owner in mirrored:
        for member in catalog.modelled(owner):
            if not all(_has(other, member) for other in mirrored):
                member = replace(member, presence="optional")
            attributes.setdefault(member.name, _attribute(member, owner, catalog))
    lines = [*_docstring(mirrored[0].comment.text), *attributes.values()]
    return f"class {name}({BASES.get(name, 'Model')}):\n" + textwrap.indent("\n".join(lines), "    ") + "\n"


def _has(declaration: Declaration, member: Property) -> bool:
    return any((each.name, each.presence) == (member.name, member.presence) for each in declaration.properties)


def _docstring(text: str) -> list[str]:
    """In the layout of `ruff format`."""
    if not text:
        return []
    text = text.replace("\\", "\\\\").replace('"', "'")
    first, *others = textwrap.wrap(text, LINE_LENGTH - len('    """"""'))
    return [f'"""{first}', *others, '"""', ""] if others else [f'"""{first}"""', ""]


def _attribute(member: Property, owner: Declaration, catalog: Catalog) -> str:
    name = re.sub("[A-Z]", lambda capital: "_" + capital[0].lower(), member.name)
    if name in ("document", "read") or "_" in member.name:
        raise Unreadable(f"{owner.place}: no model can have the attribute {member.name} of {owner.name}")
    name += "_" if keyword.iskeyword(name) else ""
    shape = catalog.shape(member.type, owner)
    if member.presence == "optional" and isinstance(shape, Array):
        return f"{name}: {_annotation(shape, catalog)} = field(default_factory=list)"
    declared = f"{name}: {_annotation(shape if member.presence == 'always' else OrNull(shape), catalog)}"
    is_optional = member.presence == "optional"
    if member.name in READ_POINT and READ_POINT.issubset(each.name for each in owner.properties):
        return f"{declared} = field({'default=None, ' if is_optional else ''}compare=False)"
    return f"{declared} = None" if is_optional else declared


def _annotation(shape: Shape, catalog: Catalog) -> str:
    match shape:
        case Array(element):
            return f"list[{_annotation(element, catalog)}]"
        case Dictionary(value):
            return f"dict[str, {_annotation(value, catalog)}]"
        case OrNull(value):
            return _annotation(value, catalog).removesuffix(" | None") + " | None"
        case Declaration(name=name) if name in ANNOTATIONS:
            return ANNOTATIONS[name]
        case Declaration(kind="typealias"):
            return _annotation(catalog.shape(shape.target, shape), catalog)
        case Declaration():
            return "str" if shape.kind == "enum" else _class_name(shape, catalog)
    return ANNOTATIONS[shape]
