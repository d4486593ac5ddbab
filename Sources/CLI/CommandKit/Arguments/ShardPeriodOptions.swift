// The periods of a shard's terms, as options of `shard register` and `devnet up`.

import ArgumentParser
import Platform
import Primitives
package import Shards

package struct ShardPeriodOptions: ParsableArguments {
  @Option(help: ArgumentHelp("Time between checkpoints. (default: 1m; 2s on a devnet)", valueName: "time"))
  var segmentPeriod: String?
  @Option(help: ArgumentHelp("Time to challenge a checkpoint. (default: 10m; 15s on a devnet)", valueName: "time"))
  var challengePeriod: String?
  @Option(help: ArgumentHelp("Time between the anchor's ticks. (default: 1m; 2s on a devnet)", valueName: "time"))
  var tickPeriod: String?
  @Option(
    help: ArgumentHelp("Silence after which a shard is closed. (default: 30m; 2m on a devnet)", valueName: "time"))
  var haltPeriod: String?
  @Option(help: ArgumentHelp("Time to decide a challenge. (default: 1h; 2m on a devnet)", valueName: "time"))
  var verdictPeriod: String?

  package init() {}

  package var isGiven: Bool {
    [segmentPeriod, challengePeriod, tickPeriod, haltPeriod, verdictPeriod].contains { $0 != nil }
  }

  package func validate() throws { _ = try replacing(ShardPeriods()) }

  package func replacing(_ defaults: ShardPeriods) throws -> ShardPeriods {
    ShardPeriods(
      segment: try span(segmentPeriod, "segment") ?? defaults.segment,
      challenge: try span(challengePeriod, "challenge") ?? defaults.challenge,
      tick: try span(tickPeriod, "tick") ?? defaults.tick, halt: try span(haltPeriod, "halt") ?? defaults.halt,
      verdict: try span(verdictPeriod, "verdict") ?? defaults.verdict)
  }

  private func span(_ text: String?, _ name: String) throws -> Timestamp? {
    guard let text else { return nil }
    let allowed: ClosedRange<Timestamp> = (100 * Duration64.millisecond)...(7 * Duration64.day)
    guard let span: Timestamp = TimeSpan.parse(text), allowed.contains(span) else {
      throw ValidationError("--\(name)-period is \"\(text)\", but must be a duration from 100ms to 7d, such as 30s.")
    }
    return span
  }
}
