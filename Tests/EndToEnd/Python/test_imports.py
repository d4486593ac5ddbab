"""The package's modules form layers. This reads their source, so imports for typing or inside a function count."""

import ast
import unittest
from graphlib import CycleError, TopologicalSorter
from importlib.util import resolve_name
from pathlib import Path

FOLDER = Path(__file__).resolve().parents[3] / "Sources/SDK/Python"


def cycle(sources: dict[str, str]) -> list[str]:
    """`sources` is by path. The result is empty if there is no cycle."""
    names = {path: path.removesuffix(".py").removesuffix("/__init__").replace("/", ".") for path in sources}
    graph: TopologicalSorter[str] = TopologicalSorter()
    for path, source in sources.items():
        for node in ast.walk(ast.parse(source)):
            if isinstance(node, ast.Import):
                graph.add(names[path], *(alias.name for alias in node.names))
            elif isinstance(node, ast.ImportFrom):
                module = resolve_name("." * node.level + (node.module or ""), ".".join(Path(path).parent.parts))
                members = (f"{module}.{alias.name}" for alias in node.names)
                graph.add(names[path], *(member if member in names.values() else module for member in members))
    try:
        graph.prepare()
    except CycleError as error:
        return list(error.args[1])
    return []


class ImportTests(unittest.TestCase):
    def test_no_module_imports_itself_through_others(self) -> None:
        sources = {str(path.relative_to(FOLDER)): path.read_text() for path in FOLDER.glob("novation/**/*.py")}
        self.assertIn("novation/_errors.py", sources)
        self.assertEqual(cycle(sources), [])

    def test_every_kind_of_import_can_close_a_cycle(self) -> None:
        for source in ("if TYPE_CHECKING: from ..a import A", "def f(): import p.a", "from .. import a", "import p"):
            with self.subTest(source):
                self.assertTrue(
                    cycle({"p/__init__.py": "from .a import A", "p/a.py": "from .q import b", "p/q/b.py": source})
                )
