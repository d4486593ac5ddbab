// Compares the JSON reader with Foundation's, which version 1 used, on seeded random documents and their mutations.

import Foundation
import Platform
import Primitives
import TestSupport
import Testing

@Suite struct JSONDifferentialTests {
  private struct Writer {
    var random: SeededRandom

    mutating func below(_ count: Int) -> Int { Int(random.below(UInt64(count))) }
    mutating func pick(_ texts: [String]) -> String { texts[below(texts.count)] }
    mutating func space() -> String { pick(["", "", " ", "\n", "\r\n\t"]) }

    mutating func characters() -> String {
      let pieces = ["a", "Z", "0", " ", "é", "€", "😀", "/", "{", "\u{7f}", #"\n"#, #"\""#, #"\\"#, #"\/"#, #"\u00E9"#]
      return (0..<below(6)).map { _ in pick(pieces + [#"\ud83d\ude00"#, #"\b\f\r\t"#]) }.joined()
    }

    /// At most 15 digits, which a `Double` keeps.
    mutating func number() -> String {
      let fraction = pick(["", "", ".0", ".\(below(100_000))", ".00\(below(100))"])
      return pick(["", "-"]) + String(below(1 << below(24))) + fraction + pick(["", "", "e2", "E-3", "e+0", "e-30"])
    }

    mutating func value(depth: Int) -> String {
      let count = below(5)
      let end = (count > 0 && below(8) == 0 ? "," : "") + space()
      switch below(depth == 0 ? 4 : 8) {
      case 0: return pick(["null", "true", "false", "9223372036854775807", "18446744073709551615"])
      case 1: return "\"\(characters())\""
      case 2, 3: return number()
      case 4, 5:
        return "[" + (0..<count).map { _ in space() + value(depth: depth - 1) }.joined(separator: ",") + end + "]"
      default:
        let members = (0..<count).map { "\"\($0)\(characters())\"\(space()):\(space())\(value(depth: depth - 1))" }
        return "{" + members.joined(separator: "," + space()) + end + "}"
      }
    }

    mutating func mutated(_ text: [UInt8]) -> [UInt8] {
      var text = text
      let (place, alphabet) = (below(text.count), Array("{}[],:\"\\-+.eE019tfnu \n\t/'".utf8) + [0x80, 0xc3, 0xff])
      switch below(3) {
      case 0: text.remove(at: place)
      case 1: text.insert(alphabet[below(alphabet.count)], at: place)
      default: text[place] = alphabet[below(alphabet.count)]
      }
      return text
    }
  }

  /// Foundation reads numbers through `Double`.
  private func isAlike(_ ours: JSONValue, _ theirs: JSONValue) -> Bool {
    switch (ours, theirs) {
    case (.array(let left), .array(let right)): left.elementsEqual(right, by: isAlike)
    case (.object(let left), .object(let right)):
      left.count == right.count && left.allSatisfy { key, value in right[key].map { isAlike(value, $0) } ?? false }
    case (.string, _), (_, .string): ours == theirs
    default: ours == theirs || (ours.double != nil && ours.double == theirs.double)
    }
  }

  @Test(arguments: 1...4 as ClosedRange<UInt64>) func bothReadTheSame(seed: UInt64) throws {
    var writer = Writer(random: SeededRandom(seed: seed))
    var verdicts = (accepted: 0, refused: 0)
    for _ in 0..<TestVolume.choose(quick: 150, full: 3_000) {
      let text = Array("[\(writer.value(depth: 4))]".utf8)
      #expect(try JSONText.read(JSONValue.self, text) == JSONDecoder().decode(JSONValue.self, from: Data(text)))
      for _ in 0..<6 {
        let changed = writer.mutated(text)
        let shown = Comment(rawValue: String(decoding: changed, as: UTF8.self))
        let theirs = try? JSONDecoder().decode(JSONValue.self, from: Data(changed))
        do {
          let ours = try JSONText.read(JSONValue.self, changed)
          verdicts.accepted += 1
          // Foundation refuses what is beyond the range of a `Double`.
          let isExtreme = String(decoding: changed, as: UTF8.self).contains(/[eE][-+]?\d{3}/)
          #expect(theirs.map { isAlike(ours, $0) } ?? isExtreme, shown)
        } catch {
          verdicts.refused += 1
          #expect(theirs == nil || error.reason.contains(/duplicate key|limit of 400/), "\(error): \(shown)")
        }
      }
    }
    #expect(verdicts.accepted > 50 && verdicts.refused > 50)
  }
}
