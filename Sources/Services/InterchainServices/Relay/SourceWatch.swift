// How a relayer waits for work without making its source sign blocks.

import APIModel
import Client
import Interchain
import Ledger
import Platform
import Primitives

/// Every certified read has a busy network sign a few more blocks (TSS-13). So after a survey with a certificate, a relayer
/// reads the same records without one, until one of them changes. A node that lies about them only delays the next survey.
struct SourceWatch: Sendable {
  /// Keeps a relayer cheap while a busy network makes blocks that hold nothing for it.
  static let pollInterval: Int64 = 40 * Duration64.millisecond
  /// Some work shows in none of the records, such as a link that the target has opened, or a new group key.
  private static let surveyInterval: Int64 = Duration64.second

  private var names: [RecordName] = []
  private var values: [[UInt8]?] = []
  /// The newest that the source has shown. After a halt, its surveys are of an older one (PROOF-3).
  private var height: Height?
  private var nextSurvey: Instant = .min

  mutating func note(_ survey: CertifiedRecords) {
    // The totals have the time, so every block changes them.
    let entries = survey.entries.filter { $0.name != .totals }
    names = entries.map(\.name)
    values = entries.map(\.value)
    height = max(height ?? 0, survey.height)
    nextSurvey = Clock.monotonic + Self.surveyInterval
  }

  /// The target may not have taken what the last survey found, so the next block is reason enough for another.
  mutating func hasten() { nextSurvey = .min }

  /// Returns when a record has changed, with the first block after the next survey is due, or after five seconds without a block.
  mutating func waitForNews(at source: RelayNode) async throws(CommandFailure) {
    while true {
      let began = Clock.monotonic
      let answer = try await source.api.records(names + [.totals], after: height, timeout: RelayNode.timeout)
      height = answer.height
      guard answer.values.starts(with: values), Clock.monotonic < nextSurvey else { return }
      let pause = max(0, began + Self.pollInterval - Clock.monotonic)
      guard (try? await Task.sleep(for: .nanoseconds(pause))) != nil else { return }
    }
  }
}
