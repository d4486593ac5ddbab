// Keeps one venue's last option chain that the index bears out, as bases and volatilities. Forwards are then published on
// the fresh index, so they carry neither the chain's age nor the venue's price level or currency. Pure: time is an input.

import Clearing
import Glibc
import Primitives
import SmileFit

struct ChainKeeper: Sendable {
  /// A chain in use, and when the request for it was sent.
  struct Kept: Sendable {
    let terms: TermStructure
    let askedAt: Instant
  }

  /// The largest annual rate of carry that the expiries after the first may imply. Their bases can be extreme in a crash.
  private static let laterCarryMax: Double = 2

  private let tolerance: Double
  private let staleAfter: Instant
  private let liveFor: Instant
  private let ageMax: Instant
  private var repeats: RepeatDetector = RepeatDetector()
  /// A chain waits here for an index to be compared with.
  private var waiting: (chain: OptionChain, askedAt: Instant)?
  private var latestFault: SourceFault? = SourceFault(.timeout, "no reply yet")
  private(set) var latest: Kept?
  /// Whether any request has ended, with a chain that was judged or with a fault.
  private(set) var hasAnswered: Bool = false
  /// The relative difference between the latest chain's first forward and the index.
  private(set) var deviation: Double?
  private(set) var dropped: [SourceFault.Reason: Int] = [:]

  init(_ configuration: FeederConfiguration) {
    tolerance = configuration.tolerance
    staleAfter = configuration.staleAfter
    liveFor = configuration.chainLiveFor
    ageMax = configuration.chainAgeMax
  }

  /// Nil once the kept chain is too old.
  func kept(now: Instant) -> Kept? { latest.flatMap { now - $0.askedAt <= ageMax ? $0 : nil } }

  /// Whether the kept chain is as recent as that of a venue that works.
  func isLive(now: Instant) -> Bool { kept(now: now).map { now - $0.askedAt <= liveFor } ?? false }

  /// Why the latest request brought nothing to use.
  func fault(now: Instant) -> SourceFault? {
    if waiting != nil { return SourceFault(.stale, "there is no index to compare it with") }
    return latestFault ?? (isLive(now: now) ? nil : SourceFault(.timeout, "no new chain in time"))
  }

  /// Takes the result of a request. A chain that only repeats an earlier one does not count as newer.
  mutating func take(_ result: Result<OptionChain, SourceFault>, askedAt: Instant, wall: Timestamp) {
    do {
      let chain = try result.get()
      if let fault = SourceFault(staleAt: chain.time, now: wall, limit: staleAfter) { return drop(fault) }
      let since = repeats.firstSeen(chain, now: askedAt)
      if askedAt - since.whole > staleAfter {
        drop(SourceFault(.stale, "its chain has not changed for \((askedAt - since.whole) / Duration64.second) s"))
      } else if askedAt - since.volatilities > QuoteBoard.unchangedMax {
        let seconds = (askedAt - since.volatilities) / Duration64.second
        drop(SourceFault(.stale, "its volatilities have not changed for \(seconds) s"))
      } else if since.whole == askedAt {
        waiting = (chain, askedAt)
      }
    } catch {
      drop(error)
    }
  }

  /// Keeps or drops the chain that waits, if there is one.
  /// - Parameters:
  ///   - index: the feeder's own.
  ///   - isSuspect: the venue's index is distrusted. Its chain then replaces only one that is past half its life.
  mutating func judge(index: Double, isSuspect: Bool, marketTime: Timestamp, now: Instant) {
    guard let (chain, askedAt) = waiting.take() else { return }
    guard now - askedAt <= staleAfter else {
      return drop(SourceFault(.stale, "there was no index to compare it with"))
    }
    do {
      let spot = try spot(behind: chain, index: index, marketTime: marketTime)
      if isSuspect, let latest, askedAt - latest.askedAt < ageMax / 2 {
        return drop(SourceFault(.outlier, "its index is an outlier"))
      }
      latest = Kept(terms: try fit(chain, spot: spot, marketTime: marketTime), askedAt: askedAt)
      latestFault = nil
      hasAnswered = true
    } catch {
      drop(error)
    }
  }

  private mutating func drop(_ fault: SourceFault) {
    latestFault = fault
    hasAnswered = true
    dropped[fault.reason, default: 0] += 1
  }

  /// The spot price behind the chain's forwards. If the venue shifts its index, or its index and its forwards, this still
  /// gives the true bases. Throws if the first forward is far from `index`.
  private mutating func spot(behind chain: OptionChain, index: Double, marketTime: Timestamp) throws(SourceFault)
    -> Double
  {
    let carried = chain.expiries.filter { Self.isCarried($0, marketTime: marketTime) }
    guard let front = carried.first else { throw SourceFault(.empty, "every option has expired") }
    deviation = front.forward / index - 1
    let frontYears = TermStructure.years(to: front.time, from: marketTime)
    guard gap(front.forward, index) <= 2 * tolerance + TermStructure.carryMax * frontYears else {
      throw SourceFault(.outlier, "its first forward \(front.forward) is far from the index \(index.rounded())")
    }
    // A venue that gives no index implies one: its first forward, less the carry between its first two expiries.
    let implied = carried.dropFirst().first.map { second in
      front.forward
        * pow(front.forward / second.forward, frontYears / TermStructure.years(to: second.time, from: front.time))
    }
    return (chain.index ?? implied).flatMap { median([$0, index, front.forward]) } ?? index
  }

  private func fit(_ chain: OptionChain, spot: Double, marketTime: Timestamp) throws(SourceFault) -> TermStructure {
    let slices = chain.expiries.compactMap { expiry -> TermStructure.Slice? in
      let years = TermStructure.years(to: expiry.time, from: marketTime)
      guard let smile = FittedSmile(chain: expiry.options, forward: expiry.forward, years: years) else { return nil }
      let basis = Self.isCarried(expiry, marketTime: marketTime) ? log(smile.forward / spot) : 0
      guard abs(basis) <= 4 * tolerance + Self.laterCarryMax * years else { return nil }
      return TermStructure.Slice(expiry: expiry.time, basis: basis, volatilities: smile.volatilities)
    }
    guard !slices.isEmpty else { throw SourceFault(.empty, "no expiry has usable volatilities") }
    return TermStructure(slices: slices)
  }

  /// Near its end an expiry's forward turns into a settlement average, which says nothing about carry.
  private static func isCarried(_ expiry: OptionChain.Expiry, marketTime: Timestamp) -> Bool {
    expiry.time - Limits.settlementWindow > marketTime
  }
}
