// What an operator is told about a disk that does not answer.

public import Primitives

public struct DiskStall: Sendable {
  /// How every sentence about it begins.
  public static let prefix: String = "the disk does not answer: "
  public static let remedy: String =
    "check the device or mount of that directory, and the kernel's log (`journalctl -k`); "
    + "the work continues by itself when the disk answers"

  /// The task that has waited longest.
  let task: DiskWaits.Task
  public let waited: Instant
  let others: [DiskWaits.Task]

  /// For example "the disk does not answer: a write of the journal in /var/lib/novation/ledger has waited for 7 s".
  public var text: String {
    let longest: String = "\(task.name) in \(task.directory) has waited for \(waited / Duration64.second) s"
    let rest: [String] = others.map { $0.directory == task.directory ? $0.name : "\($0.name) in \($0.directory)" }
    return printable(Self.prefix + longest + (rest.isEmpty ? "" : " (also waiting: \(rest.joined(separator: ", ")))"))
  }

  /// `text` with the remedy.
  public var warning: String { HumanText.advise(text, Self.remedy) }
}
