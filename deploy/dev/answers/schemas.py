"""Writes the last part of docs/openapi.yaml: the schemas of the events, and of all that the first part refers to."""

import json
import re
from collections.abc import Iterator
from typing import TypeAlias

from catalog import Array, Catalog, Dictionary, OrNull, Shape
from swift_types import Comment, Declaration, Property, Unreadable

MARKER = "    # `make docs` writes everything below from the Swift types. Change those, and not this.\n"
REFERENCE = "#/components/schemas/"

Value: TypeAlias = "str | int | list[Value] | Schema"
Schema: TypeAlias = dict[str, Value]


def regenerated(description: str, catalog: Catalog) -> str:
    head, marker, _ = description.partition(MARKER)
    if not marker:
        raise Unreadable(f"cannot find the line '{MARKER.strip()}'")
    by_hand = re.findall(r"(?m)^    (\w+):$", head.partition("\n  schemas:\n")[2])
    referred = [name for name in re.findall(rf"{REFERENCE}(\w+)", head) if name not in by_hand]
    schemas: Schema = {}
    for each in catalog.reachable([*map(catalog.with_schema_name, dict.fromkeys(referred)), *catalog.events]):
        name = catalog.schema_name(each)
        if name in schemas or name in by_hand:
            raise Unreadable(f"{each.place}: another schema is called {name}; give {each.name} a name in names.toml")
        schemas[name] = _declared(each, catalog)
    return head + MARKER + "".join(f"    {line}\n" for line in _yaml(dict(sorted(schemas.items()))))


def _declared(declaration: Declaration, catalog: Catalog) -> Schema:
    comment = declaration.comment
    if declaration.kind == "typealias":
        return _described(comment.text) | _schema(catalog.shape(declaration.target, declaration), comment, catalog)
    if declaration.kind == "enum":
        cases = [f"`{name}`: {case.text}" for name, case in declaration.cases.items() if case.text]
        return _described(" ".join([comment.text, *cases]).strip()) | {"type": "string", "enum": [*declaration.cases]}
    schema = _described(comment.text) | {"type": "object"}
    if required := [each.name for each in declaration.properties if each.presence != "optional"]:
        schema["required"] = [*required]
    schema["properties"] = {each.name: _property(each, declaration, catalog) for each in declaration.properties}
    return schema


def _property(member: Property, owner: Declaration, catalog: Catalog) -> Schema:
    shape = catalog.shape(member.type, owner)
    shape = OrNull(shape) if member.presence == "nullable" else shape
    return _described(member.comment.text) | _schema(shape, member.comment, catalog)


def _described(text: str) -> Schema:
    return {"description": text} if text else {}


def _schema(shape: Shape, comment: Comment, catalog: Catalog) -> Schema:
    notes = comment.notes
    match shape:
        case Declaration() if notes.keys() - {"Count"}:
            raise Unreadable(f"a comment cannot narrow the type {shape.name}, as this one would: {notes}")
        case Declaration():
            return {"$ref": REFERENCE + catalog.schema_name(shape)}
        case Array(element):
            count: Schema = {key: int(notes["Count"]) for key in ("minItems", "maxItems") if "Count" in notes}
            return {"type": "array", **count, "items": _schema(element, comment, catalog)}
        case Dictionary(value):
            return {"type": "object", "additionalProperties": _schema(value, comment, catalog)}
        case OrNull(value):
            return _or_null(_schema(value, comment, catalog))
    scalar: Schema = {"type": shape}
    if "Values" in notes:
        scalar["enum"] = [*notes["Values"].split(", ")]
    return scalar | {key.lower(): notes[key].strip("`") for key in ("Pattern", "Format") if key in notes}


def _or_null(schema: Schema) -> Schema:
    if "$ref" in schema or "enum" in schema:
        return {"oneOf": [schema, {"type": "null"}]}
    return schema | {"type": [schema["type"], "null"]}


def _yaml(mapping: Schema) -> Iterator[str]:
    for key, value in mapping.items():
        key = key if key == "$ref" else _scalar(key)
        if isinstance(value, dict):
            yield f"{key}:"
            yield from (f"  {line}" for line in _yaml(value))
        elif isinstance(value, list) and (choices := [each for each in value if isinstance(each, dict)]):
            yield f"{key}:"
            for choice in choices:
                yield from (f"  {' ' if index else '-'} {line}" for index, line in enumerate(_yaml(choice)))
        elif isinstance(value, list):
            yield f"{key}: [{', '.join(map(_scalar, value))}]"
        else:
            yield f"{key}: {_scalar(value)}"


def _scalar(value: Value) -> str:
    """Only a word that no version of YAML takes for something else goes without quotes."""
    is_plain = isinstance(value, str) and re.fullmatch(r"(?i)(?!(null|true|false|yes|no|on|off|y|n)$)[a-z]\w*", value)
    return str(value) if is_plain else json.dumps(value, ensure_ascii=False)
