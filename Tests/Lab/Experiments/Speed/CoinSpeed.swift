// What the coin of one election costs a validator (ASYNC-5).

import Benchmarks
import CommitteeKey
import Consensus
import DealtCoins
import Platform
import Primitives
import Threshold

/// Microseconds of processor time, as the mean of many elections.
public struct CoinSpeed: Codable, Sendable {
  public var validators: Int
  /// Making the own share.
  public var shareMicroseconds: Double
  /// Checking one share.
  public var checkMicroseconds: Double
  /// Combining f + 1 shares.
  public var combineMicroseconds: Double
  /// The own share, a check of every other validator's, and the combination.
  public var electionMicroseconds: Double

  private static let elections: Int = 100

  /// For a committee of this many nodes, or of the nearest size that a key can have.
  static func measure(nodes: Int) throws(CommandFailure) -> CoinSpeed {
    let validators: Int = min(max(nodes, 1), Frost.participantsMax)
    let threshold: Int = VoteRules(n: validators).f + 1
    let coins: [ThresholdCoin] = ThresholdCoin.dealt(validators: validators, threshold: threshold, committee: .zero)
    var (making, checking, combining): (Int64, Int64, Int64) = (0, 0, 0)
    for view: View in 0..<View(elections) {
      let start: Int64 = ProcessFigures.threadProcessorTime
      let shares: [(validator: ValidatorIndex, share: [UInt8])] = (0..<threshold).map {
        (ValidatorIndex($0), coins[$0].share(for: view) ?? [])
      }
      let made: Int64 = ProcessFigures.threadProcessorTime
      let areValid: Bool = shares.allSatisfy { coins[0].isValid($0.share, from: $0.validator, in: view) }
      let checked: Int64 = ProcessFigures.threadProcessorTime
      guard areValid, coins[0].leader(from: shares, in: view) != nil else {
        throw CommandFailure(.failed, "valid coin shares named no leader")
      }
      combining += ProcessFigures.threadProcessorTime - checked
      checking += checked - made
      making += made - start
    }
    let share: Double = mean(making, of: elections * threshold)
    let check: Double = mean(checking, of: elections * threshold)
    let combine: Double = mean(combining, of: elections)
    return CoinSpeed(
      validators: validators, shareMicroseconds: share, checkMicroseconds: check, combineMicroseconds: combine,
      electionMicroseconds: share + Double(validators - 1) * check + combine)
  }

  private static func mean(_ nanoseconds: Int64, of count: Int) -> Double {
    Double(nanoseconds) / Double(count) / 1_000
  }
}
