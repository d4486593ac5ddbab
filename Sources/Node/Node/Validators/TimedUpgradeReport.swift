// What an upgrade that is scheduled for a time still waits for (UPGRADE-1 to UPGRADE-3).

public import APIModel
public import Clearing
import Governance
import Platform
public import Primitives

public struct TimedUpgradeReport {
  private let upgrade: TimedUpgrade
  /// Nil until the upgrade is due.
  private let activation: Height?
  private let hasTimeCome: Bool
  /// The names of the validators that have not declared the version, or have fallen silent since.
  private let unready: [String]
  /// How many of them a quorum lacks.
  private let shortfall: Int

  /// Nil unless such an upgrade is approved.
  public init?(of clearing: ClearingHouse) {
    guard let upgrade = clearing.timedUpgrade else { return nil }
    self.upgrade = upgrade
    activation = clearing.upgrade?.from
    hasTimeCome = clearing.timestamp >= upgrade.time
    unready = clearing.validators.filter { !clearing.isReady($0.key, for: upgrade.version) }.map(\.name)
    shortfall = max(0, clearing.voters.quorum - (clearing.validators.count - unready.count))
  }

  public var document: TimedUpgradeDocument {
    TimedUpgradeDocument(version: upgrade.version, time: time, unready: unready, waitsFor: waitsFor)
  }

  /// For a node that runs `newest` at most. Once the activation block is known, the warnings about that block take over.
  public func warnings(newest: ProtocolVersion) -> [String] {
    guard activation == nil else { return [] }
    var sentences = newest < upgrade.version ? [upgrade.warning(for: newest)] : []
    guard !unready.isEmpty else { return sentences }
    let consequence = shortfall > 0 ? "the upgrade waits until a quorum is ready" : "their nodes stop when it activates"
    sentences.append(
      "not ready for protocol version \(upgrade.version), which is scheduled for \(time): \(names); \(consequence)")
    return sentences
  }

  private var time: String { ISO8601.format(upgrade.time) }
  private var names: String { unready.joined(separator: ", ") }

  private var waitsFor: String {
    if let activation { return "block \(activation)" }
    var conditions = hasTimeCome ? [] : ["its time, \(time)"]
    if shortfall > 0 { conditions.append("\(shortfall) more of \(names) to run version \(upgrade.version)") }
    return conditions.isEmpty
      ? "the change of the validators that is under way" : conditions.joined(separator: ", and ")
  }
}

extension TimedUpgrade {
  /// What the operator of a program has to know that runs `newest` at most.
  func demand(on newest: ProtocolVersion) -> String {
    "version \(version) of the protocol is scheduled for \(ISO8601.format(time)), and this program runs version \(newest) at most"
  }

  func warning(for newest: ProtocolVersion) -> String {
    demand(on: newest) + ": install a newer novation, or the node will halt when that version activates"
  }
}
