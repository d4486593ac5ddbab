// What one node gives the network, or would give it with a seat, as far as the asking node knows.

public import Primitives

public struct Seat: Sendable {
  public enum Presence: Sendable {
    /// It votes. Without a seat, it is connected and in sync.
    case working
    /// It has a seat, but is down, behind or withholding its votes.
    case notVoting
    // The next three are about a node without a seat.
    case disconnected
    case catchingUp
    /// It is connected, and does not offer to take a seat.
    case notOffering
    /// The asking node is an observer, or is behind.
    case unknown
  }

  public let name: String
  public let key: PublicKey
  public var presence: Presence
  /// Nil if they are not known.
  public var prices: Set<PriceNeed>?
  /// The transactions a second that it grants each gateway. Nil if they are not known.
  public var gateways: [PublicKey: UInt32]?

  public init(
    name: String, key: PublicKey, presence: Presence, prices: Set<PriceNeed>?, gateways: [PublicKey: UInt32]?
  ) {
    self.name = name
    self.key = key
    self.presence = presence
    self.prices = prices
    self.gateways = gateways
  }

  /// Whether it is known not to vote. A new node that is not connected or not in sync yet may still be in time. It has a check
  /// of its own, and gets no seat before it follows the chain.
  var isOut: Bool { presence == .notVoting || presence == .notOffering }

  /// A node that catches up reports the prices for a market of the past.
  var knownPrices: Set<PriceNeed>? { presence == .catchingUp ? nil : prices }

  /// Whether it is known not to publish these prices. The last observations of a validator that has just died are still fresh.
  func lacks(_ need: PriceNeed) -> Bool { isOut || knownPrices?.contains(need) == false }
}
