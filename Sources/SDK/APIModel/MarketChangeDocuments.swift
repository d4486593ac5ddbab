// Changes of the market, and its parameters, as documents.

public import ClearingModel
public import Governance
import Platform
public import Primitives

/// One value that a change sets.
public struct ChangedValue: Codable, Sendable {
  public let name: String
  /// Null if there is none, and in events other than that of a correction.
  @Nullable public var old: String?
  public let new: String

  public init(_ name: String, old: String?, new: String) {
    (self.name, self.new) = (name, new)
    self.old = old
  }
}

extension MarketChange {
  /// settings | underlying | role | payment | measure | correction
  public var kind: String {
    switch self {
    case .settings: "settings"
    case .underlying: "underlying"
    case .role: "role"
    case .payment: "payment"
    case .measure: "measure"
    case .correction: "correction"
    }
  }

  public func summary(underlyings: [UnderlyingTerms]) -> String {
    switch self {
    case .settings:
      "set " + values(under: nil, underlyings: underlyings).map { "\($0.name) to \($0.new)" }.joined(separator: ", ")
    case .underlying(let symbol): "add the underlying \(symbol)" + Self.size(of: UnderlyingTerms(symbol: symbol))
    case .measure(let change): change.summary(underlyings: underlyings)
    case .role(.riskManager, let key): key == .zero ? "remove the risk manager" : "make \(key.hex) the risk manager"
    case .role(let role, let key): "make \(key.hex) the \(role == .custodian ? "custodian" : "listing authority")"
    case .payment(let amount, let payee): "pay \(money(amount)) USD of earned fees to \(Self.name(of: payee))"
    case .correction(let correction):
      "correct \(correction.subject) from \(Self.text(of: correction.booked)) to \(Self.text(of: correction.corrected))"
    }
  }

  public func values(under terms: MarketTerms?, underlyings: [UnderlyingTerms]) -> [ChangedValue] {
    switch self {
    case .settings(let settings):
      return settings.compactMap { setting in
        MarketParameter(code: setting.code, underlyings: underlyings).map {
          ChangedValue($0.name, old: terms?.value(of: $0).map($0.format), new: $0.format(setting.value))
        }
      }
    case .underlying(let symbol): return [ChangedValue("underlying", old: nil, new: symbol)]
    case .role(let role, let key):
      func name(_ key: PublicKey) -> String { key == .zero ? "none" : key.hex }
      return [ChangedValue("\(role)", old: terms.map { name($0[role]) }, new: name(key))]
    case .measure: return []
    case .payment(let amount, let payee):
      return [
        ChangedValue("amount", old: nil, new: money(amount)), ChangedValue("to", old: nil, new: Self.name(of: payee)),
      ]
    case .correction(let correction):
      let (old, new) = (correction.booked, correction.corrected)
      return [
        ChangedValue("booking", old: nil, new: correction.subject),
        ChangedValue("account", old: old.account.hex, new: new.account.hex),
        ChangedValue("amount", old: money(old.amount), new: money(new.amount)),
      ]
    }
  }

  private static func text(of entry: BookingCorrection.Entry) -> String {
    "\(money(entry.amount)) USD for \(entry.account.address)"
  }

  private static func size(of terms: UnderlyingTerms) -> String {
    terms.contractSize == 1 ? "" : " (\(terms.contractSize) \(terms.coin) per contract)"
  }

  private static func name(of payee: AccountID) -> String {
    SystemAccount.allCases.first { $0.id == payee }.map { "\($0)" } ?? payee.hex
  }
}

/// A decided change of the market.
public struct MarketChangeDocument: Codable, Sendable {
  /// The change's number; 0 on a shard that follows its anchor.
  public let id: UInt64
  /// - Values: announced, inForce, refused
  public let state: String
  /// The end of its notice, or else the time of the block.
  public let from: TimeText
  /// - Values: settings, underlying, role, payment, measure, correction
  public let kind: String
  public let summary: String
  public let values: [ChangedValue]
  public let height: UInt64

  public init(_ event: MarketChangeEvent, height: Height, underlyings: [UnderlyingTerms], terms: MarketTerms? = nil) {
    (id, state, from, self.height) = (event.id, "\(event.state)", ISO8601.format(event.from), height)
    (kind, summary) = (event.change.kind, event.change.summary(underlyings: underlyings))
    values = event.change.values(under: terms, underlyings: underlyings)
  }

  /// GOV-2: those whose notice is running, the earliest first.
  public static func notices(in amendments: MarketAmendments, under terms: MarketTerms, height: Height) -> [Self] {
    amendments.announced.byChange.map {
      Self(
        MarketChangeEvent($0.change, .announced, from: $0.from, change: .settings($0.settings)), height: height,
        underlyings: terms.underlyings, terms: terms)
    }
  }
}

/// What a quorum can change about the market, from protocol version 3.
public struct MarketTermsDocument: Codable, Sendable {
  public struct Parameter: Codable, Sendable {
    /// As in the genesis file, such as risk.priceRangePpm.
    public let name: String
    public let value: String
    /// In words.
    public let range: String
  }

  public let parameters: [Parameter]
  public let underlyings: [String]
  public let custodian: HashText
  public let listingAuthority: HashText
  /// Absent while there is none.
  public let riskManager: HashText?
  /// Changes whose notice is running, the earliest first.
  public let notices: [MarketChangeDocument]

  public init(_ terms: MarketTerms, _ amendments: MarketAmendments, rules: ProtocolRules, height: Height) {
    parameters = MarketParameter.governed(under: rules, underlyings: terms.underlyings).compactMap { parameter in
      terms.value(of: parameter).map {
        Parameter(name: parameter.name, value: parameter.format($0), range: parameter.range)
      }
    }
    underlyings = terms.underlyings.map(\.symbol)
    (custodian, listingAuthority) = (terms.custodian.hex, terms.listingAuthority.hex)
    riskManager = terms.controls.manager?.hex
    notices = MarketChangeDocument.notices(in: amendments, under: terms, height: height)
  }
}
