"""What the package exports is a promise to other programs. This reads its source, and starts no node."""

import ast
import copy
import re
import unittest
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
LISTING = "Tests/Architecture/python-api.txt"


def is_public(name: str) -> bool:
    return not name.startswith("_") or (name.endswith("__") and name != "__post_init__")


def decorators(node: ast.ClassDef | ast.FunctionDef | ast.AsyncFunctionDef) -> str:
    return "".join(f"@{ast.unparse(decorator)} " for decorator in node.decorator_list)


def declarations(node: ast.stmt) -> Iterator[str]:
    """Without bodies. Fields are numbered, because their order is that of the constructor's arguments."""
    match node:
        case ast.ClassDef() if is_public(node.name):
            yield f"{decorators(node)}class {node.name}({', '.join(map(ast.unparse, node.bases))})"
            fields = [ast.unparse(member) for member in node.body if isinstance(member, ast.AnnAssign)]
            yield from (f"field {number} {field}" for number, field in enumerate(fields) if is_public(field))
            for member in node.body:
                if not isinstance(member, ast.AnnAssign):
                    yield from declarations(member)
            for inner in ast.walk(node):
                if isinstance(inner, ast.AnnAssign) and re.fullmatch(r"self\.[a-z]\w*", ast.unparse(inner.target)):
                    yield f"{ast.unparse(inner.target)}: {ast.unparse(inner.annotation)}"
        case ast.FunctionDef() | ast.AsyncFunctionDef() if is_public(node.name):
            keyword = "def" if isinstance(node, ast.FunctionDef) else "async def"
            result = f" -> {ast.unparse(node.returns)}" if node.returns else ""
            yield f"{decorators(node)}{keyword} {node.name}({ast.unparse(node.args)}){result}"
        case ast.Assign(targets=[ast.Name(id=name)]) | ast.AnnAssign(target=ast.Name(id=name)) if is_public(name):
            yield ast.unparse(node)


def flattened(node: ast.stmt, hidden: dict[str, ast.ClassDef]) -> ast.stmt:
    """A class with the members of its `hidden` bases in place of their names, and each operation in its own form."""
    if not isinstance(node, ast.ClassDef):
        return node
    node = copy.deepcopy(node)
    bases, node.bases = node.bases, []
    is_blocking = "Blocking" in map(ast.unparse, bases)
    for base in bases:
        if (parent := hidden.get(ast.unparse(base))) is None:
            node.bases.append(base)
        elif parent.name not in ("Blocking", "Asynchronous"):
            bases += parent.bases
            overridden = {getattr(member, "name", None) for member in node.body}
            for member in copy.deepcopy(parent.body):
                # An overridden constructor still declares attributes.
                if isinstance(member, ast.FunctionDef | ast.AsyncFunctionDef) and member.name in overridden:
                    member.name = "_overridden"
                node.body.append(member)
    for index, member in enumerate(node.body):
        if isinstance(member, ast.AsyncFunctionDef) and decorators(member) == "@operation ":
            member.decorator_list = []
            if len(member.args.posonlyargs) == 1:
                member.args.args.insert(0, member.args.posonlyargs.pop())
            node.body[index] = ast.FunctionDef(**vars(member)) if is_blocking else member
    return node


def surface(modules: dict[str, str]) -> set[str]:
    """What `__init__` imports and lists in `__all__`, and the aliases and constants that those declarations name."""
    trees = {module: ast.parse(source).body for module, source in modules.items()}
    defined: dict[tuple[str | None, str], ast.stmt] = {}
    values: dict[tuple[str, str], ast.expr] = {}
    for module, body in trees.items():
        for node in body:
            match node:
                case ast.ClassDef() | ast.FunctionDef() | ast.AsyncFunctionDef():
                    defined[module, node.name] = node
                case ast.Assign(targets=[ast.Name(id=name)]) | ast.AnnAssign(target=ast.Name(id=name)) if node.value:
                    defined[module, name], values[module, name] = node, node.value
    imports = [node for node in trees["__init__"] if isinstance(node, ast.ImportFrom)]
    homes = {alias.name: node.module for node in imports for alias in node.names}
    exported = ast.literal_eval(values["__init__", "__all__"])
    classes = (node for node in defined.values() if isinstance(node, ast.ClassDef))
    hidden = {node.name: node for node in classes if node.name not in exported}
    whole = {name: flattened(defined[homes[name], name], hidden) for name in exported if homes[name]}
    lines = {f"{name}: {text}" for name, node in whole.items() for text in declarations(node)}
    named = set(re.findall(r"\w+", " ".join(lines)))
    return lines | {f"{name} = {ast.unparse(value)}" for (_, name), value in values.items() if name in named}


def read_package(root: Path) -> dict[str, str]:
    return {path.stem: path.read_text() for path in (root / "Sources/SDK/Python/novation").glob("*.py")}


class PublicAPITests(unittest.TestCase):
    def test_the_public_api_is_the_listed_one(self) -> None:
        declared, listed = surface(read_package(ROOT)), set((ROOT / LISTING).read_text().splitlines())
        problems = [f"Removing or changing this breaks programs: {line}" for line in sorted(listed - declared)]
        problems += [f"To promise this, add it to {LISTING}: {line}" for line in sorted(declared - listed)]
        if problems:
            self.fail("\n".join(problems))

    def test_declarations_are_found(self) -> None:
        source = """
Side = Literal['buy']
Unused = int
@dataclass
class A(B):
    side: Side = 'buy'
    def __init__(self, c: int = 1, *, d: str) -> None:
        self.e: int = c
        self._f: str = d
    @property
    def g(self) -> int: ...
    def _h(self) -> None: ...
class Hidden: ...
"""
        self.assertEqual(
            surface({"__init__": "from ._a import A, Hidden\n__all__ = ['A']", "_a": source}),
            {
                "A: @dataclass class A(B)",
                "A: field 0 side: Side = 'buy'",
                "A: def __init__(self, c: int=1, *, d: str) -> None",
                "A: self.e: int",
                "A: @property def g(self) -> int",
                "Side = Literal['buy']",
            },
        )
