// The risk manager and the measures for an underlying: HALT-1 to HALT-8, and HALT-12.

import Clearing
import Governance
import Primitives

struct Controls {
  var manager: PublicKey?
  var measures: [ActiveMeasure] = []
  /// HALT-3: by underlying and kind, when the manager last began one, plus the outages since.
  var begun: [UnderlyingID: [Measure.Kind: Timestamp]] = [:]
}

extension Model {
  private static let measureLifetime: Timestamp = 3_600 * second

  private func measures(_ kind: Measure.Kind, _ underlying: UnderlyingID) -> [ActiveMeasure] {
    controls.measures.filter { $0.measure.kind == kind && $0.measure.underlying == underlying }
  }

  func isHalted(_ underlying: UnderlyingID) -> Bool {
    !measures(.halt, underlying).isEmpty || !doubters(of: underlying).isEmpty
  }

  /// HALT-12: whose measures put the index in doubt.
  func doubters(of underlying: UnderlyingID) -> [ActiveMeasure.Source] {
    measures(.doubtPrice, underlying).map(\.source)
  }

  func isRestricted(_ underlying: UnderlyingID) -> Bool {
    isHalted(underlying) || !measures(.reduceOnly, underlying).isEmpty
  }

  func marginRaisePpm(of underlying: UnderlyingID) -> Int64 {
    10_000 * Int64(measures(.margin, underlying).map(\.measure.raisePercent).max() ?? 0)
  }

  func tradesFreely(_ id: InstrumentID) -> Bool {
    state.instruments[id]?.state == .open && !isRestricted(id.underlying)
  }

  /// HALT-8, STOP-12
  func transferable(_ firm: Firm) -> [InstrumentID] {
    guard !awaitsSmile(firm) else { return [] }
    return firm.usable.filter {
      !isRestricted($0.underlying) && ![.halted, .cancelOnly].contains(state.instruments[$0]?.state)
    }
  }

  func isMostlyRestricted(_ firm: Firm) -> Bool {
    let scope = firm.usable.filter { isRestricted($0.underlying) }
    return !scope.isEmpty
      && 2 * cover(held(by: firm.id), after: nil, scope: scope).maintenance > cover(firm).maintenance
  }

  /// HALT-2
  mutating func changeMeasure(_ change: MeasureChange, signer: PublicKey) throws(Rejection) {
    let isAuthority = signer == inForce.listingAuthority
    switch change {
    case .lift where isAuthority: try changeMeasure(change, by: .listingAuthority)
    case .impose(let measure, _) where isAuthority && [.halt, .reduceOnly].contains(measure.kind):
      try changeMeasure(change, by: .listingAuthority)
    case .impose where signer == controls.manager: try changeMeasure(change, by: .riskManager)
    default: throw Rejection(.notAuthorized)
    }
  }

  mutating func changeMeasure(_ change: MeasureChange, by source: ActiveMeasure.Source) throws(Rejection) {
    guard Int(change.underlying) < inForce.underlyings.count else { throw Rejection(.badTerms) }
    switch change {
    case .impose(let measure, let seconds): try impose(measure, lasting: Int64(seconds) * Self.second, by: source)
    case .lift(let underlying, let kind):
      let named = controls.measures.filter {
        $0.measure.underlying == underlying && (kind == nil ? $0.measure.kind != .margin : $0.measure.kind == kind)
      }
      let own = named.filter { $0.source == source || source == .quorum }
      guard !own.isEmpty else { throw Rejection(named.isEmpty ? .badTerms : .notAuthorized) }
      for entry in own { endMeasure(entry, .lifted) }
    }
  }

  private mutating func impose(_ measure: Measure, lasting span: Timestamp, by source: ActiveMeasure.Source)
    throws(Rejection)
  {
    guard measure.fault == nil, source != .riskManager || span <= Self.measureLifetime else {
      throw Rejection(.badTerms)
    }
    var span = span
    if measure.kind == .doubtPrice {
      let longest = (source == .quorum ? 3_600 : 300) * Self.second
      guard span <= longest else { throw Rejection(.badTerms) }
      if span == 0 { span = longest }
    }
    let alike = measures(measure.kind, measure.underlying)
    let managers = alike.first { $0.source == .riskManager }
    var until: Timestamp? = span == 0 ? nil : state.timestamp + span
    if source == .riskManager {
      guard alike.allSatisfy({ $0.source == .listingAuthority || $0.measure.raisePercent < measure.raisePercent })
      else {
        throw Rejection(.badTerms)
      }
      let last = controls.begun[measure.underlying]?[measure.kind]
      let isFree = last.map { state.timestamp - $0 >= 6 * Self.measureLifetime } ?? true
      guard isFree || managers != nil else { throw Rejection(.tooEarly) }
      if isFree { controls.begun[measure.underlying, default: [:]][measure.kind] = state.timestamp }
      until = managers?.until ?? until ?? state.timestamp + Self.measureLifetime
    }
    let entry = ActiveMeasure(measure, by: source, until: until)
    controls.measures = controls.measures.filter { !alike.contains($0) || $0.source != source } + [entry]
    state.emit(.measure(MeasureEvent(.imposed, entry)))
    if measure.kind == .doubtPrice {
      state.feeds[Series(underlying: measure.underlying)]?.confidence = 0
      revalue()
    }
    guard source == .quorum else { return }
    controls.begun[measure.underlying]?[measure.kind] = nil
    if let managers, managers.measure.raisePercent <= measure.raisePercent { endMeasure(managers, .confirmed) }
  }

  mutating func lapseMeasures(after outage: Timestamp) {
    controls.begun = controls.begun.mapValues { $0.mapValues { $0 + outage } }
    controls.measures = controls.measures.map {
      ActiveMeasure($0.measure, by: $0.source, until: $0.until.map { $0 + outage })
    }
    for entry in controls.measures where entry.until ?? .max <= state.timestamp { endMeasure(entry, .lapsed) }
  }

  private mutating func endMeasure(_ entry: ActiveMeasure, _ how: MeasureEvent.State) {
    controls.measures.removeAll { $0 == entry }
    state.emit(.measure(MeasureEvent(how, entry)))
    // HALT-7
    let (underlying, wasHalt) = (entry.measure.underlying, [.halt, .doubtPrice].contains(entry.measure.kind))
    guard how != .confirmed, !isHalted(underlying) else { return }
    if wasHalt { reopen(underlying) }
    let stale = state.orders.values.filter { order in
      let isContinuous = [.open, .postOnly, .reduceOnly].contains(state.instruments[order.instrument]?.state)
      guard order.instrument.underlying == underlying, isContinuous, value(of: order.instrument) != nil, edge(order) < 0
      else { return false }
      return wasHalt || stillClosable(order.side, order.instrument, portfolio(order.account)) < 0
    }
    for order in stale.sorted(by: { $0.id < $1.id }) { remove(order, .band) }
  }

  private mutating func reopen(_ underlying: UnderlyingID) {
    let span = max(inForce.trading.outageAuction, inForce.trading.volatilityAuction)
    guard span > 0 else { return }
    for id in state.instruments.keys.sorted() where id.underlying == underlying && state.combos[id] == nil {
      let endsSooner = state.auctions[id].map { $0.until < state.timestamp + span } ?? false
      if state.instruments[id]?.state == .open || endsSooner { callAuction(id, .called, lasting: span) }
    }
  }
}
