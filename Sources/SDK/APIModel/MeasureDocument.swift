// Halts, doubts of a price, reduce-only trading and margin raises as documents, and the one source of the sentences about them.

public import ClearingModel
import Governance
import Platform
public import Primitives

/// A restriction of one underlying, from protocol version 4 (docs/spec/market/controls.md).
public struct MeasureDocument: Codable, Sendable {
  public let underlying: String
  /// - Values: halt, reduceOnly, margin, doubtPrice
  public let kind: String
  /// What is added to the initial margin; 0 for the other kinds.
  public let raisePercent: Int
  /// - Values: riskManager, listingAuthority, quorum
  public let source: String
  /// The sender's own text, which may be empty. Escape it before display.
  public let reason: String
  /// The real time at which it lapses; an outage moves it later. Null if it lasts until it is lifted.
  @Nullable public var until: TimeText?
  /// One sentence for people, which may quote the reason. The wording may change.
  public private(set) var summary: String
  /// Only in an event. A confirmed measure ends because a quorum's, just imposed, has taken its place.
  /// - Values: imposed, confirmed, lifted, lapsed
  public private(set) var state: String?
  /// Only in an event.
  public private(set) var height: UInt64?

  /// Whether it refuses all new risk, as a halt and reduce-only trading do.
  public var restrictsTrading: Bool { kind != "margin" }

  public init(_ entry: ActiveMeasure, underlyings: [UnderlyingTerms]) {
    let (measure, symbol) = (entry.measure, underlyings.symbol(of: entry.measure.underlying))
    let effect =
      switch measure.kind {
      case .halt: "\(symbol) is halted"
      case .reduceOnly: "\(symbol) is made reduce-only"
      case .margin: "\(symbol)'s initial margin is raised \(measure.raisePercent) %"
      case .doubtPrice: "\(symbol) is halted, and its price put in doubt,"
      }
    let end = entry.until.map { ISO8601.format($0 / Duration64.second * Duration64.second) } ?? "further notice"
    let proviso = entry.source == .riskManager ? ", or longer if a quorum confirms it" : ""
    (underlying, kind, raisePercent) = (symbol, "\(measure.kind)", Int(measure.raisePercent))
    (source, reason) = ("\(entry.source)", measure.reason)
    summary = "\(effect) by \(entry.source.title) until \(end)\(proviso)\(measure.quotedReason)"
    until = entry.until.map { ISO8601.format($0) }
  }

  public init(_ event: MeasureEvent, height: Height, underlyings: [UnderlyingTerms]) {
    self.init(event.entry, underlyings: underlyings)
    (state, self.height) = ("\(event.state)", height)
    guard event.state != .imposed else { return }
    let outcome = event.state == .lapsed ? "has lapsed" : "is \(event.state)"
    summary = "\(event.entry.source.title)'s \(event.entry.measure.kind.title) of \(underlying) \(outcome)"
  }
}

extension MeasureChange {
  func summary(underlyings: [UnderlyingTerms]) -> String {
    let symbol = underlyings.symbol(of: underlying)
    switch self {
    case .lift(_, let kind): return "lift the \(kind?.title ?? "halt or reduce-only restriction") of \(symbol)"
    case .impose(let measure, let seconds):
      let effect =
        switch measure.kind {
        case .halt: "halt \(symbol)"
        case .reduceOnly: "make \(symbol) reduce-only"
        case .margin: "raise the initial margin of \(symbol) by \(measure.raisePercent) %"
        case .doubtPrice: "halt \(symbol) and doubt its price"
        }
      var length = Int64(seconds) * Duration64.second
      if seconds == 0, measure.kind == .doubtPrice { length = RiskControls.quorumsDoubtMax }
      let span = length == 0 ? "until further notice" : "for \(TimeSpan.format(length))"
      return "\(effect) \(span)\(measure.quotedReason)"
    }
  }
}

extension Measure {
  fileprivate var quotedReason: String { reason.isEmpty ? "" : ": \"\(printable(reason))\"" }
}

extension Measure.Kind {
  fileprivate var title: String {
    switch self {
    case .halt: "halt"
    case .reduceOnly: "reduce-only restriction"
    case .margin: "margin raise"
    case .doubtPrice: "price doubt"
    }
  }
}

extension ActiveMeasure.Source {
  fileprivate var title: String {
    switch self {
    case .riskManager: "the risk manager"
    case .listingAuthority: "the listing authority"
    case .quorum: "a quorum"
    }
  }
}
