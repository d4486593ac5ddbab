"""The API's schemas and the Python models: they are current, follow the Swift types, and leave nothing out silently."""

import shutil
import subprocess
import tempfile
import textwrap
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
NAMES = "deploy/dev/answers/names.toml"
DESCRIPTION = "docs/openapi.yaml"
MODELS = "Sources/SDK/Python/novation/models/_answers.py"
SOURCE = "Sources/SDK/APIModel/Example.swift"

EXAMPLE = """\
/// A price that somebody asks.
public struct QuoteDocument: Codable, Sendable {
  public enum State: String, Codable { case open, gone = "withdrawn" }

  public static let sizeMax: Int = 5
  public var height: UInt64
  // MEMBERS
  public var isOpen: Bool { height > 0 }

  public init() {
    let local: Int = 0
  }
}
"""


def run(root: Path, *options: str) -> subprocess.CompletedProcess[str]:
    command = [str(ROOT / "deploy/dev/answers/generate.py"), "--root", str(root), *options]
    return subprocess.run(command, capture_output=True, text=True, timeout=600)


class CheckoutTests(unittest.TestCase):
    def test_the_schemas_and_the_models_are_current(self) -> None:
        result = run(ROOT, "--check")
        self.assertEqual((result.returncode, result.stderr), (0, ""))


class ExampleTests(unittest.TestCase):
    """A checkout whose only answer is `EXAMPLE`."""

    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        marker = next(line for line in (ROOT / DESCRIPTION).read_text().splitlines() if "everything below" in line)
        self.head = f'paths:\n  $ref: "#/components/schemas/Quote"\ncomponents:\n  schemas:\n{marker}\n'
        self.write(DESCRIPTION, self.head)
        self.write(MODELS, "")
        self.write(NAMES, 'events = []\nwithout_models = []\n[schemas]\n[models]\nQuote = "QuoteDocument"\n')
        self.declare("")
        shutil.copy(ROOT / "Sources/SDK/APIModel/TextKinds.swift", (self.root / SOURCE).parent)
        self.generate()

    def write(self, name: str, text: str) -> None:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def declare(self, members: str) -> None:
        self.write(SOURCE, EXAMPLE.replace("  // MEMBERS", textwrap.indent(members, "  ")))

    def rename(self, old: str, new: str) -> None:
        self.write(NAMES, (self.root / NAMES).read_text().replace(old, new))

    def outputs(self) -> tuple[str, str]:
        return (self.root / DESCRIPTION).read_text(), (self.root / MODELS).read_text()

    def generate(self) -> tuple[str, str]:
        result = run(self.root)
        self.assertEqual((result.returncode, result.stderr), (0, ""))
        return self.outputs()

    def refusal(self, *options: str) -> str:
        before = self.outputs()
        result = run(self.root, *options)
        self.assertEqual((result.returncode, self.outputs()), (1, before))
        self.assertNotIn("Traceback", result.stderr)
        return result.stderr

    def test_only_stored_properties_count(self) -> None:
        description, models = self.outputs()
        schema = """\
            Quote:
              description: "A price that somebody asks."
              type: object
              required: [height]
              properties:
                height:
                  type: integer
        """
        self.assertEqual(description, self.head + textwrap.indent(textwrap.dedent(schema), "    "))
        self.assertTrue(
            models.endswith('class Quote(Model):\n    """A price that somebody asks."""\n\n    height: int\n')
        )

    def test_a_new_property_is_noticed_and_then_written(self) -> None:
        self.declare("/// The time\n/// of `expiry`.\npublic var goodTill: TimeText")
        self.assertRegex(self.refusal("--check"), "(?s)openapi.yaml.*make docs.*_answers.py.*make docs")
        description, models = self.generate()
        self.assertIn("required: [height, goodTill]\n", description)
        self.assertIn('goodTill: description: "The time of `expiry`." $ref:', " ".join(description.split()))
        self.assertIn('format: "date-time"\n', description)
        self.assertIn("    good_till: datetime\n", models)
        self.assertEqual(run(self.root, "--check").returncode, 0)

    def test_each_form_of_a_property(self) -> None:
        decimal = '$ref: "#/components/schemas/Decimal"'
        for swift, is_required, schema, attribute in (
            ("var x: DecimalText?", False, f"x: {decimal}", "x: Decimal | None = None"),
            ("@Nullable var x: DecimalText?", True, f'x: oneOf: - {decimal} - type: "null"', "x: Decimal | None"),
            ("@Nullable\nvar x: Int?", True, 'x: type: [integer, "null"]', "x: int | None"),
            ("let x: [Bool]?", False, "items: type: boolean", "x: list[bool] = field(default_factory=list)"),
            ("var x: [Double?] = []", True, 'items: type: [number, "null"]', "x: list[float | None]"),
            ("var x: [String: DecimalText]", True, f"additionalProperties: {decimal}", "x: dict[str, Decimal]"),
            ("var x: State", True, "QuoteState: type: string enum: [open, withdrawn]", "x: str"),
            ("/// - Values: on,\n///   idle\nvar x: String", True, 'x: type: string enum: ["on", idle]', "x: str"),
            ("/// - Count: 9\nvar x: [Int]", True, "minItems: 9 maxItems: 9", "x: list[int]"),
            ("var `from`: IntegerText", True, 'from: $ref: "#/components/schemas/Integer"', "from_: int"),
        ):
            with self.subTest(swift):
                self.declare(swift)
                description, models = self.generate()
                self.assertEqual("required: [height]\n" not in description, is_required)
                self.assertIn(schema, " ".join(description.split()))
                self.assertTrue(models.endswith(f"    {attribute}\n"), models)

    def test_a_nested_type_gets_a_class_unless_the_names_say_otherwise(self) -> None:
        self.declare("struct Leg: Codable {\n  var ratio: Int\n}\nvar legs: [Leg]")
        self.assertRegex(self.generate()[1], r"(?s)class QuoteLeg\(.*class Quote\(.*legs: list\[QuoteLeg\]")
        self.rename("without_models = []", 'without_models = ["QuoteDocument.Leg"]')
        description, models = self.generate()
        self.assertIn("    QuoteLeg:\n", description)
        self.assertNotIn("leg", models.lower())

    def test_a_class_for_two_types_requires_only_what_both_have(self) -> None:
        self.declare("struct Event: Codable {\n  var height: UInt64\n}\nvar size: Int")
        self.rename('"QuoteDocument"', '"QuoteDocument QuoteDocument.Event"')
        self.assertTrue(self.generate()[1].endswith("    height: int\n    size: int | None = None\n"))

    def test_the_state_that_a_read_saw_is_not_compared(self) -> None:
        self.declare("var stateRoot: HashText\nvar consistency: ConsistencyText?")
        models = self.generate()[1]
        self.assertIn("height: int = field(compare=False)\n", models)
        self.assertIn("consistency: str | None = field(default=None, compare=False)\n", models)

    def test_what_cannot_be_read_is_an_error(self) -> None:
        for swift, message in (
            ("var x = 0", "Example.swift:2: QuoteDocument: cannot read 'x = 0'"),
            ("var x, y: Int", "cannot read"),
            ("var x: Int = 0, y: Int = 0", "cannot read"),
            ("var x: Set<Int>", "cannot read"),
            ("@Clamped var x: Int", "cannot read"),
            ("@Clamped(to: 5) var x: Int", "cannot read"),
            ("#if QUICK\n  var x: Int\n#endif", "depend on the build"),
            ("class Base: Codable {}\nvar x: Base", "no struct"),
            ("/// - Values: 1, 2\nvar x: DecimalText", "cannot narrow"),
            ("var x: Unheard", "cannot find the Codable type Unheard, which QuoteDocument uses"),
            ("var x: [Int: Int]", "cannot find"),
            ("var x: [QuoteDocument]", "contains itself"),
            ("var document: Int", "no model can have the attribute document"),
            ("enum CodingKeys: String, CodingKey { case height }", "its own keys"),
            ("func encode(to encoder: any Encoder) throws {}", "its own keys"),
            ("enum Rank: Int, Codable { case low }\nvar x: Rank", "not strings"),
            ("enum Rank: String, Codable {\n  case low,\n    high\n}\nvar x: Rank", "cannot read"),
            ("struct StateDocument: Codable {}\nvar x: StateDocument\nvar y: State", "another schema is called"),
        ):
            with self.subTest(swift):
                self.declare(swift)
                self.assertIn(message, self.refusal())

    def test_a_reference_to_no_type_is_an_error(self) -> None:
        self.write(DESCRIPTION, self.head.replace("/Quote", "/Offer"))
        self.assertIn("0 Swift types have the schema name Offer", self.refusal())


if __name__ == "__main__":
    unittest.main()
