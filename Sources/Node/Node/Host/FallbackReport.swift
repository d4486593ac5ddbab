// What operators are told about the asynchronous fallback: the status, a warning and metrics.

public import APIModel
import Clearing
import Governance
import Primitives
public import Replica
public import ServiceKit
import Threshold

/// Taken on the host's loop in one moment.
public struct FallbackReport: Sendable {
  public static let activeWarning: String =
    "the asynchronous fallback is active: leaders do not get through in time, so the validators elect them by coin and "
    + "orders take longer; check the links between validators"

  public let document: FallbackDocument
  /// A node that is behind sees keys and elections of the past.
  public let isCurrent: Bool
  private let invalidMessages: UInt64

  public init(_ document: FallbackDocument, isCurrent: Bool, invalidMessages: UInt64) {
    self.document = document
    self.isCurrent = isCurrent
    self.invalidMessages = invalidMessages
  }

  public init(_ replica: Replica, _ host: ReplicaHost) {
    let status: FallbackStatus = replica.fallback
    let isHeld: Bool? = replica.index == nil || !status.available ? nil : replica.coinKey.map(replica.holdsShare(of:))
    self.init(
      FallbackDocument(
        available: status.available, active: status.active, elections: status.elections, finalised: status.finalised,
        reason: status.available ? nil : Self.obstacle(in: replica), ownShare: isHeld.map { $0 ? .held : .missing }),
      isCurrent: host.isStarted && !replica.isBehind, invalidMessages: status.invalidMessages)
  }

  private static func obstacle(in replica: Replica) -> FallbackDocument.Reason {
    guard replica.clearing.rules.electsLeaders else { return .notActive }
    guard replica.clearing.parameter(.fallback) == 1 else { return .disabled }
    return replica.keySchedule.settings.isOn ? .generating : .noGroupKey
  }

  /// Whether the network is meant to have a coin key.
  public var isEnabled: Bool { document.available || document.reason == .generating }

  public var isShareMissing: Bool { isCurrent && document.ownShare == .missing }

  public var warnings: [String] { isCurrent && document.active ? [Self.activeWarning] : [] }

  public func render(into text: inout PrometheusText) {
    text.add(
      .gauge("novation_fallback_enabled", "1 while the network is meant to have a coin key."), isEnabled ? 1 : 0)
    text.add(
      .gauge("novation_fallback_available", "1 while the committee has a coin key."), document.available ? 1 : 0)
    text.add(.gauge("novation_fallback_active", "1 while leaders are elected by coin."), document.active ? 1 : 0)
    text.add(
      .gauge("novation_fallback_share_missing", "1 while this validator has no share of the coin key."),
      isShareMissing ? 1 : 0)
    text.add(.counter("novation_fallback_elections_total", "Elections joined since start."), Double(document.elections))
    text.add(
      .counter("novation_fallback_finalised_total", "Elected blocks that became final since start."),
      Double(document.finalised))
    text.add(
      .counter("novation_fallback_invalid_messages_total", "Election messages dropped as invalid since start."),
      Double(invalidMessages))
  }
}
