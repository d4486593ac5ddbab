// `novation oracle`: how real prices come in. `publish` takes them from a feeder of the operator's own.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Glibc
import Node
import Platform
import Primitives

struct OracleCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "oracle", abstract: "Feed external prices to a validator.",
    subcommands: [FeedCommand.self, Publish.self])

  struct Publish: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "publish",
      abstract: "Have a validator sign and publish prices read as JSON lines from standard input.",
      discussion: """
        Run a price feeder, in any language, next to each validator. It writes lines such as
          {"underlying": "BTC", "price": "97000.5", "time": "2026-03-27T08:00:00.250Z"}
          {"underlying": "BTC", "expiry": "2026-03-27T08:00:00Z", "forward": "97400", "volatilities": ["0.71", \
        ...],
           "time": 1774598400250}
        with nine annual implied volatilities, at -3, -2, -1.2816, -0.6745, 0, 0.6745, 1.2816, 2 and 3 standard \
        deviations. time is wall-clock time, in ISO 8601 or as a Unix timestamp. Each round, the validator \
        publishes the latest prices that are at most three seconds old; they override replayed and synthetic \
        prices. Malformed, unlisted, stale, future-dated and outlier lines are rejected, counted and reported on \
        standard error. A price more than 20 % from the network's last price is an outlier (reason "wild") until \
        the feeder has stayed within 2 % of it for three seconds.
        At the end of the input, exits with 0 if any line was accepted or the input was empty, and with 1 \
        otherwise.
        """)
    @OptionGroup var socket: LocalSocketOption
    @OptionGroup var timeout: TimeoutOption
    @Flag(help: "Do not report rejected lines and unused keys on standard error.") var quiet = false
    @OptionGroup var json: JSONFlag

    func run() async throws {
      // Refusals that nobody reads must not hold up prices.
      ProcessLog.start()
      var input = LineInput(descriptor: STDIN_FILENO)
      var tally = Tally()
      var unusedKeys: Set<String> = []
      while let lines = try input.next() {
        guard !lines.isEmpty else { continue }
        let answer = try await socket.api.publish(lines.map(\.bytes), timeout: timeout.timeout.duration)
        tally.add(answer)
        guard !quiet else { continue }
        report(answer.refused, of: lines)
        for line in lines where unusedKeys.count < 100 {
          for key in ObservationLine.unusedKeys(in: line.bytes) where unusedKeys.insert(key).inserted {
            Terminal.warn("the key \"\(printable(String(key.prefix(40))))\" is not used, first in line \(line.number)")
          }
        }
      }
      if json.json {
        Terminal.output.line(JSONText.render(tally.document))
      } else {
        Terminal.output.line(tally.text)
      }
      guard tally.accepted > 0 || tally.refused.isEmpty else {
        throw CommandFailure(
          .failed, "no line was accepted", hint: "see the reasons above and `novation oracle publish --help`")
      }
    }

    private func report(_ refused: [FeedDocument.Refused], of lines: [LineInput.Line]) {
      for refusal in refused {
        let place = max(0, refusal.line) - 1
        let number = lines.indices.contains(place) ? lines[place].number : 0
        Terminal.error.line(
          "line \(number): \(printable(refusal.reason)): \(printable(refusal.message))")
      }
    }
  }

  /// What became of all lines.
  private struct Tally {
    struct Document: Encodable {
      let accepted: Int64
      let refused: Int64
      let reasons: [String: Int64]
    }

    var accepted: Int64 = 0
    var refused: [String: Int64] = [:]

    mutating func add(_ answer: FeedDocument) {
      accepted = accepted.saturatingAdding(Int64(answer.accepted))
      for refusal in answer.refused { refused[refusal.reason, default: 0] += 1 }
    }

    var document: Document { Document(accepted: accepted, refused: refused.values.reduce(0, +), reasons: refused) }

    var text: String {
      let reasons = refused.sorted { $0.key < $1.key }.map { "\($0.value) \(printable($0.key))" }
      return "\(accepted) accepted" + (reasons.isEmpty ? "" : ", rejected: " + reasons.joined(separator: ", "))
    }
  }
}

/// Lines of a descriptor as they come: those that are there at once, at most a batch of them.
struct LineInput {
  struct Line {
    /// From 1.
    var number: Int
    var bytes: [UInt8]
  }

  private let descriptor: Int32
  private var rest: [UInt8] = []
  private var count = 0
  private var isAtEnd = false
  /// Bytes dropped from the line that is being read.
  private var dropped: Int = 0
  /// So many of the longest lines fit the default limit of a request body.
  private static let batch = 255
  /// Input with a longer line is not JSON lines at all.
  private static let endlessLine: Int = 64 << 20
  /// A longer line is handed over cut, and refused for its length.
  private static let lineMax = ObservationLine.bytesMax + 1

  init(descriptor: Int32) { self.descriptor = descriptor }

  /// Waits for at least a part of a line; nil at the end.
  mutating func next() throws -> [Line]? {
    var lines = take()
    if !lines.isEmpty || isAtEnd { return lines.isEmpty ? nil : lines }
    var buffer = [UInt8](repeating: 0, count: 64 << 10)
    let got = buffer.withUnsafeMutableBytes { read(descriptor, $0.baseAddress, $0.count) }
    if got < 0 {
      guard errno == EINTR else {
        throw CommandFailure(.failed, "cannot read standard input: \(String(cString: strerror(errno)))")
      }
      return []
    }
    if got == 0 {
      isAtEnd = true
      if !rest.isEmpty { rest.append(0x0a) }
    } else {
      rest += buffer[..<got]
    }
    lines = take()
    guard dropped <= Self.endlessLine else {
      throw CommandFailure(
        .failed, "line \(count + 1) of standard input has no end after \(ByteSize.format(Int64(Self.endlessLine)))",
        hint: "write one JSON object of at most \(ObservationLine.bytesMax) bytes on each line")
    }
    return lines.isEmpty && isAtEnd ? nil : lines
  }

  /// Whole lines that were read; blank ones only count.
  private mutating func take() -> [Line] {
    var lines: [Line] = []
    var start = 0
    while lines.count < Self.batch, let end = rest[start...].firstIndex(of: 0x0a) {
      count += 1
      dropped = 0
      let bytes = rest[start..<end]
      if bytes.contains(where: { $0 > 0x20 }) {
        lines.append(Line(number: count, bytes: Array(bytes.prefix(Self.lineMax))))
      }
      start = end + 1
    }
    rest.removeFirst(start)
    // Of a line without end only so much is kept as shows that it is too long.
    if rest.count > 2 * Self.lineMax, !rest.contains(0x0a) {
      dropped += rest.count - Self.lineMax
      rest.removeSubrange(Self.lineMax..<rest.count)
    }
    return lines
  }
}
