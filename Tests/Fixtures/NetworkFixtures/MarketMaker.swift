// docs/examples/market_maker.py as a child of the test.

import Foundation
import Glibc
import Testing

/// The process is killed when the last reference goes.
final class MarketMaker {
  static let script = Package.path("docs/examples/market_maker.py")

  private let folder: TemporaryFolder
  private let process = Process()

  init(_ arguments: [String]) throws {
    folder = try #require(TemporaryFolder())
    for name in ["out", "error"] { folder.write(name, "") }
    process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
    // The test's threads block signals, and a child would inherit that.
    process.arguments = ["--default-signal", "python3", Self.script] + arguments
    process.standardOutput = FileHandle(forWritingAtPath: folder.path("out"))
    process.standardError = FileHandle(forWritingAtPath: folder.path("error"))
    try process.run()
  }

  deinit {
    if process.isRunning { kill(process.processIdentifier, SIGKILL) }
    folder.remove()
  }

  var summary: Comment { Comment(rawValue: "\(folder.read("out").suffix(1500))\n\(folder.read("error").suffix(1500))") }

  /// The line that it printed after its latest round of quotes.
  var report: JSON {
    folder.read("out").split(separator: "\n").reversed().lazy.compactMap { JSON.parse(String($0)) }.first ?? .null
  }

  /// Waits until it quotes `count` options, and returns their names.
  func quoted(count: Int) throws -> [String] {
    var names: [String] = []
    let isQuoting = Moment.wait {
      names = report["quoted"].list.map(\.text)
      return names.count == count
    }
    try #require(isQuoting, summary)
    return names
  }

  /// Sends SIGTERM and returns the exit code; nil if it does not end.
  func stop() -> Int32? {
    kill(process.processIdentifier, SIGTERM)
    return Moment.wait { !process.isRunning } ? process.terminationStatus : nil
  }
}
