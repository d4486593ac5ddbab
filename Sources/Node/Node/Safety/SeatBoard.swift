// The latest seat report of each connected peer, and this node's own (GUARD-4).

public import Primitives
import Wire

/// Holds one report for each peer number, so the host's limit on sessions bounds it.
public struct SeatBoard {
  private static let lifetime: Instant = 3 * Duration64.second

  /// Nil on a node that may not take a seat.
  var own: PeerSeatReport?
  private var reports: [ValidatorIndex: (report: PeerSeatReport, at: Instant)] = [:]

  public init() {}

  /// Returns false for any other message. That includes a malformed report, which the replica then holds against its sender.
  public mutating func take(_ message: [UInt8], from peer: ValidatorIndex, at now: @autoclosure () -> Instant) -> Bool {
    guard message.first == PeerSeatReport.kind, let report = try? WireReader.decode(PeerSeatReport.self, from: message)
    else {
      return false
    }
    reports[peer] = (report, now())
    return true
  }

  /// Call it when a session begins or gets another number, because the number may have been another node's.
  public mutating func forget(_ peer: ValidatorIndex) { reports[peer] = nil }

  public func report(of peer: ValidatorIndex, at now: Instant) -> PeerSeatReport? {
    reports[peer].flatMap { now - $0.at <= Self.lifetime ? $0.report : nil }
  }
}
