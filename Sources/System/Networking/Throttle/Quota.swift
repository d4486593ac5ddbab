// What is limited, and how much of it one client, or all clients together, may use.

public import Primitives

/// Something that is used up, and limited per second.
public enum Meter: Int, CaseIterable, Sendable {
  case requests
  case transactions
  /// Transactions that an observer passes on to the validators.
  case forwarded
  /// Nanoseconds of the event loop that runs consensus.
  case replicaTime
  /// Nanoseconds spent on searching history or on estimates.
  case scanTime
}

/// Something that is held and given back, and limited in number.
public enum Slot: Int, CaseIterable, Sendable {
  case connections
  /// Connections over the limit that are waiting to be told so.
  case excessConnections
  case streams
  case pendingReads
  case pendingTransactions
  case scans
}

public struct Quota: Sendable {
  public struct Rate: Sendable {
    let perSecond: Int64
    /// How many nanoseconds' worth may be used at once.
    let burst: Int64

    public init(perSecond: Int64, burst: Int64 = 2 * Duration64.second) {
      self.perSecond = max(1, perSecond)
      self.burst = burst
    }
  }

  let rates: [Rate]
  let slots: [Int64]

  public init(rate: (Meter) -> Rate, slots: (Slot) -> Int64) {
    rates = Meter.allCases.map(rate)
    self.slots = Slot.allCases.map(slots)
  }

  /// This quota, lowered so that it leaves at least half of `total` to others. No limit falls below one.
  func fitting(into total: Quota) -> Quota {
    Quota(
      rate: {
        let (own, all): (Rate, Rate) = (rates[$0.rawValue], total.rates[$0.rawValue])
        return Rate(perSecond: min(own.perSecond, all.perSecond / 2), burst: min(own.burst, all.burst))
      }, slots: { min(slots[$0.rawValue], max(1, total.slots[$0.rawValue] / 2)) })
  }
}
