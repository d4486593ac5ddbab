// What the node's units run after every stop. They restart a node however often it fails, and systemd before version 254
// cannot lengthen the delay between such restarts, so this command does.

import ArgumentParser
import CommandKit
import Glibc
import Platform
import Primitives

struct PauseAfterFailureCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "pause-after-failure", abstract: "Delay the restart of a node that keeps failing; for ExecStopPost=.",
    shouldDisplay: false)

  /// Seconds after the first failure of a series, the second, and so on. The last must fit into `TimeoutStopSec`.
  private static let pauses: [UInt32] = [0, 0, 5, 10, 25]
  /// A failure that comes this long after the one before begins a new series.
  private static let calm: Instant = 10 * Duration64.minute

  @Option(help: "File that counts the failures. It should not outlast a boot.") var record: String

  func run() {
    // systemd.exec(5) describes both variables. A node that exits with 2 is not restarted.
    guard Self.variable("SERVICE_RESULT") != "success", Self.variable("EXIT_STATUS") != "2" else {
      unlink(record)
      return
    }
    let now = Clock.sinceBoot
    let failures = min(earlierFailures(at: now) + 1, Self.pauses.count)
    let isCounted = (try? FileAccess.write(Array("\(failures) \(now)\n".utf8), to: record, mode: 0o600)) != nil
    let pause = Self.pauses[(isCounted ? failures : Self.pauses.count) - 1]
    guard pause > 0 else { return }
    Terminal.warn("the node keeps failing, so its next start waits \(pause) s; the lines above give the cause")
    sleep(pause)
  }

  private func earlierFailures(at now: Instant) -> Int {
    let text = String(decoding: (try? FileAccess.read(record, limit: 64)) ?? [], as: UTF8.self)
    let words = text.split(whereSeparator: \.isWhitespace)
    guard words.count == 2, let count = UInt8(words[0]), let last = Instant(words[1]), last > now - Self.calm else {
      return 0
    }
    return Int(count)
  }

  private static func variable(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }
}
