import Foundation
import TestSupport

/// Finds the places where a Swift file asks which protocol version applies, other than in a function's opening guards.
///
/// It relies on the project's format: a block's opening brace ends a line, and what the block holds is indented further.
struct VersionQuestions {
  /// The yes-or-no properties of `ProtocolRules` and `Era`.
  static let flags = Set(
    ["Sources/Base/Primitives/ProtocolRules.swift", "Sources/Market/ClearingModel/Era.swift"].flatMap { path in
      let text = (try? String(contentsOfFile: PackageRoot.path(path), encoding: .utf8)) ?? ""
      return text.matches(of: /public (?:var|let) (\w+): Bool/).map { String($0.1) }
    })

  private let lines: [String]

  init(_ source: SwiftSource) { lines = source.lines }

  /// Each misplaced question, with its line number and its code.
  var misplaced: [(line: Int, code: String)] {
    var found: [(line: Int, code: String)] = []
    var index = 0
    // The last line of the latest opening guard. Another one may follow it.
    var endOfGuards: Int?
    while index < lines.count {
      defer { index += 1 }
      let code = code(at: index)
      if code.hasPrefix("guard "), let end = endOfHandOver(from: index),
        let previous = previousLine(before: index), previous == endOfGuards || opensFunction(at: previous)
      {
        endOfGuards = end
        index = end
      } else if Self.asksForVersion(code) || code.contains("EarlierRules") && !isStepOfItsOwn(at: index) {
        found.append((index + 1, code))
      }
    }
    return found
  }

  /// Whether the code reads a flag, compares a version, or asks whether the rules include one.
  private static func asksForVersion(_ code: String) -> Bool {
    let words = code.utf8.split { !isLetter($0) }.map { String(decoding: $0, as: UTF8.self) }
    if words.contains(where: flags.contains) { return true }
    guard words.contains(where: { $0 == "includes" || $0 == "version" || $0.hasSuffix("Version") }) else {
      return false
    }
    return code.contains(/[rR]ules\.includes\(|[vV]ersion (?:[<>]=?|[=!]=) | (?:[<>]=?|[=!]=) [\w.]*[vV]ersion\b/)
  }

  private static func isLetter(_ byte: UInt8) -> Bool { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20) }

  /// The last line of the guard that begins here, if a reader of today's rules can skip all of it: its conditions are only flags
  /// that are true today and mutants, and it leaves at once.
  private func endOfHandOver(from start: Int) -> Int? {
    guard Self.asksForVersion(code(at: start)) else { return nil }
    var end = start
    var text = code(at: start)
    while !text.hasSuffix("}") || indent(at: end) > indent(at: start), end + 1 < lines.count {
      end += 1
      text += " " + code(at: end)
    }
    guard let parts = text.wholeMatch(of: /guard (.+?) else \{ +(?:return|throw)\b.*\}/) else { return nil }
    let isSkippable = parts.1.split(separator: /,|\|\||&&/).allSatisfy { condition in
      let condition = condition.trimmingCharacters(in: .whitespaces)
      if condition.wholeMatch(of: /!?Mutant\.has\(\.\w+\)|rules\.includes\([\w.]+\.since\)/) != nil { return true }
      return condition.wholeMatch(of: /(?:\w+\.)*(\w+)/).map { Self.flags.contains(String($0.1)) } ?? false
    }
    return isSkippable ? end : nil
  }

  /// Whether this line ends the head of a function, an initializer or a computed property, and not that of a loop or a closure.
  private func opensFunction(at index: Int) -> Bool {
    guard code(at: index).hasSuffix("{") else { return false }
    let depth = indent(at: index)
    var start = index
    while start > 0, indent(at: start) > depth || code(at: start).hasPrefix("{") || code(at: start).hasPrefix(")") {
      start -= 1
    }
    return code(at: start).contains(/^(?:[@\w]+(?:\(\w+\))? )*(?:func |init[?(<]|subscript\(|var \w+: [^=]+\{$)/)
  }

  /// A step that only earlier versions or upgrades have may be called as a whole statement, since no result depends on it.
  private func isStepOfItsOwn(at index: Int) -> Bool {
    guard code(at: index).contains(/^(?:try )?EarlierRules\.\w+\(/), let previous = previousLine(before: index) else {
      return false
    }
    if code(at: previous).hasPrefix("case ") { return true }
    // A deeper line continues an expression. A function's only statement may be its result.
    guard code(at: previous).hasSuffix("{") else { return indent(at: index) <= indent(at: previous) }
    return !opensFunction(at: previous) || !code(at: previous).contains(/->|\bvar\b/)
  }

  private func code(at index: Int) -> String {
    String(decoding: lines[index].utf8.dropFirst(indent(at: index)), as: UTF8.self).trimmingCharacters(in: .whitespaces)
  }

  private func indent(at index: Int) -> Int { lines[index].utf8.prefix { $0 == UInt8(ascii: " ") }.count }

  private func previousLine(before index: Int) -> Int? { (0..<index).last { !code(at: $0).isEmpty } }
}
