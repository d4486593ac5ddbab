import TestSupport
import Testing

/// The commands decode a node's answer into its type, so that the compiler checks each member that they read. With a string key, a
/// wrong name would print an empty cell.
@Suite struct KeyedReadTests {
  /// These read JSON that a user has written.
  private static let readersOfUsersFiles: [String] = ["Sources/CLI/TraderCommands/Trade/SubmitCommand.swift"]

  /// Finds a subscript by a member's name, and any subscript whose result is used as a `JSONValue`.
  private static func readsByKey(_ line: Substring) -> Bool {
    guard line.contains("]") else { return false }
    return line.contains(/[\w)\]?]\["[a-z]\w*"\]/)
      || line.contains(/\]\?\.(?:array|bool|decimalText|double|integer|object|scalarText|string)\b/)
  }

  @Test func theCommandsReadNoAnswerByKey() {
    let readers = PackageRoot.swiftFiles(under: "Sources/CLI").filter {
      $0.text.split(separator: "\n").contains(where: Self.readsByKey)
    }
    #expect(readers.map(\.path) == Self.readersOfUsersFiles)
  }

  @Test func aKeyedReadIsToldFromAListOrATable() {
    let reads: [Substring] = [#"status["height"]"#, #"try await read(path)?["keys"]"#, "row[name]?.integer"]
    let others: [Substring] = [#"names + ["result"]"#, #"balances["USD"]"#, "marks[name]?.price"]
    #expect((reads + others).filter(Self.readsByKey) == reads)
  }
}
