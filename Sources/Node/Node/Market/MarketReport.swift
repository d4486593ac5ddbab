// The one source of the sentences that say why an underlying cannot be traded. Every screen and the log repeat them.

public import APIModel
import Platform
import Primitives

public struct MarketReport: Sendable {
  /// Where prices come from.
  enum Source {
    case validators(Int, quorum: Int)
    case anchor
  }

  /// How this node sees the chain.
  enum Sight: Equatable {
    case current
    /// No block has become final here since the start.
    case starting
    case catchingUp
    case stalled(for: Int64)
  }

  /// A sentence without its subject, so that underlyings in the same trouble can share it.
  private struct Trouble: Equatable {
    let condition: UnderlyingStatus.Condition
    let state: String
    /// What is missing, and for how long.
    let symptom: String
    /// What is still accepted, the likely cause and what to check.
    var explanation: String = ""

    func headline(about symbols: [String]) -> String {
      let verb = condition == .unknown ? "may be" : symbols.count == 1 ? "is" : "are"
      return "\(MarketReport.list(symbols)) \(verb) \(state): \(symptom)"
    }

    func sentence(about symbols: [String]) -> String { headline(about: symbols) + explanation }
  }

  public private(set) var underlyings: [UnderlyingStatus] = []
  /// One sentence for each halt or reduce-only measure, then for each group of underlyings in the same trouble, the worst first.
  public private(set) var warnings: [String] = []
  /// Why the market is known to be closed, such as "BTC is halted: no price for 1 min 10 s".
  public private(set) var closure: String?
  /// DSR-10: every underlying with instruments takes new risk. While none has any, all count.
  public private(set) var isOpen: Bool = true

  /// `lasted`: nanoseconds for which the survey's condition has been seen.
  init(_ surveys: [(survey: UnderlyingSurvey, lasted: Int64)], source: Source, sight: Sight) {
    let isAnyListed = surveys.contains { $0.survey.hasInstruments }
    var groups: [(trouble: Trouble, symbols: [String], closes: Bool)] = []
    for (survey, lasted) in surveys {
      let trouble = Self.trouble(survey, lasted: lasted, source, sight)
      underlyings.append(Self.status(survey, trouble, source))
      let restrictions = survey.measures.filter(\.restrictsTrading).map(\.summary)
      warnings += restrictions
      if !restrictions.isEmpty, survey.hasInstruments, closure == nil {
        closure = "\(survey.symbol) is \(survey.isHalted ? "halted" : "reduce-only")"
      }
      guard let trouble else { continue }
      let closes = survey.isClosed && (survey.hasInstruments || !isAnyListed)
      if let place = groups.firstIndex(where: { $0.trouble == trouble && $0.closes == closes }) {
        groups[place].symbols.append(survey.symbol)
      } else {
        groups.append((trouble, [survey.symbol], closes))
      }
    }
    groups = UnderlyingStatus.Condition.allCases.reversed().flatMap { worst in
      groups.filter { $0.trouble.condition == worst }
    }
    warnings += groups.map { $0.trouble.sentence(about: $0.symbols) }
    isOpen = closure == nil && !groups.contains { $0.closes }
    if let worst = groups.first(where: { $0.closes && $0.trouble.condition != .unknown }) {
      closure = worst.trouble.headline(about: worst.symbols)
    }
  }

  private static func status(_ survey: UnderlyingSurvey, _ trouble: Trouble?, _ source: Source) -> UnderlyingStatus {
    var sentences = survey.measures.filter(\.restrictsTrading).map(\.summary)
    if let trouble { sentences.append(trouble.sentence(about: [survey.symbol])) }
    let fed: Int? = if case .validators = source { survey.fed } else { nil }
    return UnderlyingStatus(
      name: survey.symbol, condition: condition(of: survey, trouble),
      priceAgeSeconds: survey.age.map { $0 / Duration64.second }, fedValidators: fed,
      warning: sentences.isEmpty ? nil : sentences.joined(separator: ". "), measures: survey.measures,
      surface: survey.surface)
  }

  /// The worse of what the prices and the measures allow. A node that cannot judge the prices may have old measures too.
  private static func condition(of survey: UnderlyingSurvey, _ trouble: Trouble?) -> UnderlyingStatus.Condition {
    if survey.isHalted, trouble?.condition != .unknown { return .halted }
    return trouble?.condition ?? (survey.measures.contains(where: \.restrictsTrading) ? .reduceOnly : .open)
  }

  private static func trouble(_ survey: UnderlyingSurvey, lasted: Int64, _ source: Source, _ sight: Sight) -> Trouble? {
    guard survey.condition != .open else { return nil }
    // The measure has a sentence of its own, and the feeders are not to blame.
    if survey.condition == .disputed, survey.isDoubtedOnRequest { return nil }
    if sight == .starting || sight == .catchingUp {
      let activity = sight == .starting ? "has seen no block since it started" : "is catching up"
      let price = survey.age.map { "its last price is \(seconds($0)) old" } ?? "it has no price"
      return Trouble(condition: .unknown, state: "halted", symptom: "this node \(activity), and \(price)")
    }
    var state = survey.condition == .unpriced ? "not trading" : survey.condition.rawValue
    var price = "price"
    if case .expiries(let affected, let all) = survey.subject {
      state += affected == all ? " in its options" : " in \(affected) of \(all) expiries"
      price = "forward or volatilities"
    }
    let symptom =
      switch (survey.subject, survey.condition, survey.age) {
      case (.listing, _, _): "the listing authority has stopped every instrument for at least \(seconds(lasted))"
      case (_, .disputed, _): "the validators have disagreed on the \(price) for \(seconds(lasted))"
      case (_, _, let age?): "no \(price) for \(seconds(age))"
      case (_, _, nil): "no \(price) yet"
      }
    return Trouble(
      condition: survey.condition, state: state, symptom: symptom, explanation: explanation(survey, source, sight))
  }

  private static func explanation(_ survey: UnderlyingSurvey, _ source: Source, _ sight: Sight) -> String {
    if case .stalled(let time) = sight {
      return "; no block for \(seconds(time)), so nothing executes; check the validators and this node's connections"
    }
    let accepted =
      survey.condition == .unpriced
      ? "" : ", so only \(survey.acceptsReducing ? "reducing orders and " : "")cancellations are accepted"
    guard survey.subject != .listing else { return accepted }
    guard case .validators(let count, let quorum) = source else {
      return accepted + "; this shard takes its prices from its anchor; check the relayer and the anchor"
    }
    let fed = "; \(survey.fed) of \(count) validator\(count == 1 ? "" : "s") \(survey.fed == 1 ? "is" : "are") fed"
    if survey.fed < quorum { return accepted + fed + " (\(quorum) needed); check the feeders" }
    return accepted + fed
      + (survey.condition == .disputed ? "; compare the feeders' venues" : ", but late; check their clocks and links")
  }

  /// For example, "BTC, ETH and SOL".
  static func list(_ symbols: [String]) -> String {
    [symbols.dropLast().joined(separator: ", "), symbols.last ?? ""].filter { !$0.isEmpty }.joined(separator: " and ")
  }

  /// In whole seconds, and at least one.
  private static func seconds(_ nanoseconds: Int64) -> String {
    HumanText.duration(max(1, nanoseconds / Duration64.second) * Duration64.second)
  }
}
