// What a quorum decides about the market, and the record of it that a shard takes from its anchor.

import Clearing
import Governance
import Primitives
import Wire

extension FuzzTarget {
  private static var settings: [MarketSetting] {
    let terms = Market.house.terms
    return MarketParameter.all.compactMap { parameter in terms.value(of: parameter).map { MarketSetting(parameter, $0) }
    }
  }

  private static var amendments: MarketAmendments {
    var record = MarketAmendments()
    for (time, setting) in zip(Market.start..., settings) {
      _ = record.announce([setting], of: 1, at: Market.start, from: time, after: Market.house.terms)
    }
    _ = record.enact(at: Market.start + 9)
    record.add("SOL", to: Market.house.terms, at: 3)
    record.appoint(Market.authority, as: .custodian, over: Market.genesis)
    return record
  }

  private static let raise: Measure = Measure(.margin, of: 0, raisePercent: 50, reason: "a crash")
  private static let measures: [MeasureChange] = [.impose(raise, seconds: 9), .lift(underlying: 0, kind: .halt)]
  private static let raised: MeasureEvent = MeasureEvent(.imposed, ActiveMeasure(raise, by: .riskManager, until: 9))

  private static var controls: RiskControls {
    var record = RiskControls()
    record.appoint(Market.authority)
    record.apply(raised, at: 0)
    return record
  }

  private static var changes: [MarketChange] {
    [.settings(settings), .underlying("SOL"), .role(.custodian, Market.authority), .payment(1, to: .zero)]
      + settings.map { .settings([$0]) } + measures.map(MarketChange.measure) + [.correction(correction)]
  }

  private static var correction: BookingCorrection {
    let account = AccountID(Market.authority)
    return BookingCorrection(
      reference: BookingCorrection.reference(ofDeposit: 1), booked: .init(account: account, amount: 2),
      corrected: .init(account: account, amount: 1))
  }

  /// Of kinds that the market's scripts do not produce.
  static var rareEvents: [Event] {
    let kinds = changes.prefix(4).map { EventKind.marketChange(MarketChangeEvent(1, .announced, from: 2, change: $0)) }
    return
      (kinds + [
        .settlementSpread(underlying: 0, expiry: 1, price: 2, won: 3), .measure(raised),
        .validatorChange(changeOutcomes[1]),
        .depositWaiting(account: correction.booked.account, amount: 2, reference: correction.reference, due: 3),
        .funding(
          FundingEvent(
            instrument: InstrumentID(perpetualOf: 0), total: FundingTotal(perLot: 2), previous: .zero, mark: 3,
            rate: FundingRate(carryPpb: 4, premiumPpb: -5))),
      ]).map {
        Event(sequence: 1, kind: $0)
      }
  }

  static var rareTransactions: [Transaction] {
    let delegation = Action.delegate(Delegation(key: Market.authority, scope: .trade, until: 1), expiresAt: 2)
    let naming = Action.proposeChange(.operatorKey(Market.authority, of: Market.genesis.validators[0]))
    return
      (changes.prefix(4).map { Action.proposeChange(.market($0)) } + [
        .measure(measures[0]), delegation, naming,
      ] + promptChanges.map(Action.proposeChange)
      + [.declareVersion(newestProtocolVersion + 1), .standby(.withdrawVote(Market.authority))])
      .map {
        Transaction(
          chain: Market.chain, signer: Market.custodian, nonce: 1, expiry: 1, mode: .bestEffort, actions: [$0])
      }
  }

  static let marketChanges: [FuzzTarget] = [
    decoder("market-change", { changes }) { change in
      guard case .settings(let settings) = change else { return }
      var record = amendments
      guard let terms = record.terms(over: Market.genesis),
        record.announce(settings, of: 2, at: Market.start + 9, from: Market.start + 20, after: terms) == nil
      else { return }
      for time in record.announced.map(\.from) {
        _ = record.enact(at: time)
        precondition(record.terms(over: Market.genesis) != nil, "market-change: accepted values are invalid later")
      }
      var preview = ChangePreview(of: settings, in: Market.house)
      _ = preview?.shortfalls()
    },
    decoder("risk-controls", { [controls] }) { stored in
      var record = stored
      for event in record.advance(to: Market.start, after: 1) { record.apply(event, at: Market.start) }
      precondition(record.measures.count <= stored.measures.count, "risk-controls: time has added a measure")
    },
    decoder("market-amendments", { [amendments] }) { record in
      _ = record.terms(over: Market.genesis).map(record.announcedTerms)
      _ = MarketParameter.Section.allCases.map(record.forShards.targets)
    },
  ]
}
