// One venue's options on one underlying, as one reply gives them.

package import Primitives
package import SmileFit

package struct OptionChain: Sendable {
  package struct Expiry: Sendable {
    package var time: Timestamp
    package var forward: Double
    package var options: [ChainQuote]

    package init(time: Timestamp, forward: Double, options: [ChainQuote]) {
      self.time = time
      self.forward = forward
      self.options = options
    }
  }

  /// The venue's timestamp.
  package var time: Timestamp
  /// The venue's index at that time, if the reply gives it.
  package var index: Double?
  /// By time; never empty.
  package var expiries: [Expiry]

  package init(time: Timestamp, index: Double?, expiries: [Expiry]) {
    self.time = time
    self.index = index
    self.expiries = expiries
  }
}

extension OptionChain {
  /// The chain is as old as its newest row, or else as the reply. A row that the venue has stopped updating is left out.
  init(_ rows: [OptionRow], sentAt: Timestamp?) throws(SourceFault) {
    guard !rows.isEmpty else { throw SourceFault(.empty, "no option has a forward and a volatility") }
    guard let time = rows.compactMap(\.time).max() ?? sentAt else {
      throw SourceFault(.malformed, "the chain has no time")
    }
    let oldest = time.subtracting(QuoteBoard.unchangedMax) ?? .min
    let current = rows.filter { $0.time ?? time >= oldest }
    // The rows of one expiry are not all computed at the same instant.
    let expiries = Dictionary(grouping: current, by: \.expiry).compactMap { expiry, rows in
      let options = rows.map {
        ChainQuote(strike: $0.strike, isCall: $0.isCall, volatility: $0.volatility, mark: $0.mark)
      }
      return median(rows.map(\.forward)).map { Expiry(time: expiry, forward: $0, options: options) }
    }
    self.init(time: time, index: median(current.compactMap(\.index)), expiries: expiries.sorted { $0.time < $1.time })
  }
}
