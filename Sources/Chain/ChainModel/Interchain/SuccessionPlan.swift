// How a relayer brings the next succession to a pin: alone (LINK-11), or with a proof of its committee (LINK-12).

public import ClearingModel
public import Primitives
public import Threshold

/// Checks no endorsement. That is left to the network that holds the pin.
public struct SuccessionPlan: Sendable {
  public let succession: KeySuccession
  private var pin: PeerPin
  private let now: Timestamp

  /// `values` are the peer's records of `pin.successionNames`. Nil if none of them replaces the pinned key.
  public init?(for pin: PeerPin, among values: [[UInt8]?], at now: Timestamp) {
    guard let next = pin.nextSuccession(among: values) else { return nil }
    succession = next
    self.pin = pin
    self.now = now
  }

  /// Why the pin would refuse the succession: `stalePin` or `badSuccession`.
  public var obstacle: RejectionCode? {
    guard pin.isFresh(at: now) else { return .stalePin }
    return pin.committee == succession.committee ? nil : .badSuccession
  }

  /// The generation whose `CommitteeProof` could remove the obstacle.
  public var wantedProof: UInt32? { obstacle == nil ? nil : succession.generation }

  /// The proof need not be trustworthy.
  public mutating func receive(_ proof: CommitteeProof) { pin.catchUp(with: succession, by: proof, now: now) }
}
