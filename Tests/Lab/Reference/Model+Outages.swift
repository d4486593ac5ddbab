// The reliability record and the outage add-on: DSR-5 to DSR-8.

import Clearing
import Governance
import Primitives

extension Model {
  /// The round of the block's time.
  var currentRound: Round { Round(max(0, state.timestamp - genesis.time) / Self.second) }

  private var faultsTolerated: Int { (genesis.validators.count - 1) / 3 }

  package mutating func reach(_ reached: OutageCase) { outageCases[reached, default: 0] += 1 }

  // MARK: The record

  /// Witnesses and cuts, at the start of a block.
  mutating func watchOutages(leader: PublicKey?) {
    for (underlying, before) in state.outages.sorted(by: { $0.key < $1.key }) {
      var log: OutageLog = before
      if currentRound > log.last + 16, let leader, genesis.validators.contains(leader),
        !log.witnesses.contains(leader), log.witnesses.count <= faultsTolerated
      {
        log.witnesses.append(leader)
      }
      log.rate = min(log.rate, parameter(.outageMostPpm))
      log.announced = min(log.announced, parameter(.outageMostPpm))
      if log.rate < before.rate { reach(.cut) }
      store(log, of: underlying)
    }
  }

  /// An index round has completed.
  mutating func recordRound(_ round: Round, of underlying: UnderlyingID) {
    guard var log = state.outages[underlying] else {
      let nextAt: Timestamp = state.timestamp + 86_400 * Self.second
      state.outages[underlying] = OutageLog(round: round, nextAt: nextAt, range: priceRange(underlying))
      return
    }
    if max(round, currentRound) > log.last + 16 {
      guard log.witnesses.count > faultsTolerated else { return reach(.unwitnessedRound) }
      guard round + 3 >= currentRound else { return reach(.staleRound) }
      reach(.longGap)
    }
    if round / OutageLog.day != log.last / OutageLog.day { reach(.gapAcrossDays) }
    log.count(round)
    if state.timestamp >= log.nextAt { review(&log, of: underlying) }
    store(log, of: underlying)
  }

  private mutating func review(_ log: inout OutageLog, of underlying: UnderlyingID) {
    let before: OutageLog = log
    let target: Int64 = min(log.target, parameter(.outageMostPpm))
    let isStressed: Bool = log.review(target: target, range: priceRange(underlying), time: state.timestamp)
    reach(.review(horizon: log.horizon))
    if log.rate != before.rate { reach(log.rate > before.rate ? .rise : .fall) }
    if isStressed, before.announced > before.rate { reach(.cancelledRise) }
  }

  private mutating func store(_ log: OutageLog, of underlying: UnderlyingID) {
    let before: OutageLog? = state.outages.updateValue(log, forKey: underlying)
    guard before?.rate != log.rate || before?.announced != log.announced else { return }
    state.emit(
      .outageAddOn(underlying: underlying, addOnPpm: log.rate, nextAddOnPpm: log.announced, nextAt: log.nextAt))
  }

  // MARK: Admission

  private var hasAddOn: Bool { state.outages.values.contains { $0.rate > 0 } }

  /// Whether the account covers its initial margin, but not its add-on.
  func isShortOfAddOn(_ account: AccountID) -> Bool {
    hasAddOn && isCovered(account) && requirement(portfolio(account)).free < 0
  }

  mutating func requireAddOn(of portfolio: Portfolio, _ path: AdmissionPath) throws(Rejection) {
    guard hasAddOn, requirement(portfolio).free < 0 else { return }
    reach(.refusal(path))
    throw Rejection(.insufficientMargin)
  }

  /// For an order that has passed rule 24 and is not in the book. A nil path is the engine's own repricing.
  mutating func requireAddOn(for order: Order, _ path: AdmissionPath?) throws(Rejection) {
    let before: Portfolio = portfolio(order.account)
    var resting: Portfolio = before
    resting.orders.append(order)
    guard hasAddOn, case let margin = requirement(resting), margin.excess >= 0, margin.free < 0 else { return }
    guard let path else { return reach(.exemption(.repricing)) }
    if let exemption = exemption(of: order, before) { return reach(.exemption(exemption)) }
    let isAuction: Bool = state.instruments[order.instrument]?.state == .auction
    try requireAddOn(of: resting, isAuction ? .auctionOrder : isCombo(order.instrument) ? .comboOrder : path)
  }

  /// For a party to a trade on firm quotes or a position transfer, after the action.
  mutating func requireAddOn(
    of party: AccountID, ifRiskierThan before: Requirement, _ path: AdmissionPath, else exemption: AddOnExemption
  ) throws(Rejection) {
    let after: Requirement = requirement(portfolio(party))
    if after.total > before.total { return try requireAddOn(of: portfolio(party), path) }
    if after.excess >= 0, after.free < 0 { reach(.exemption(exemption)) }
  }

  func increasesRisk(_ order: Order, _ before: Portfolio) -> Bool { exemption(of: order, before) == nil }

  /// Nil if the order increases risk.
  private func exemption(of order: Order, _ before: Portfolio) -> AddOnExemption? {
    if stillClosable(order.side, order.instrument, before) >= order.quantity { return .closingOrder }
    if isCombo(order.instrument), onlyCloses(order, before) { return .closingCombo }
    return total(before, filling: order) <= requirement(before).total ? .hedge : nil
  }

  func onlyCloses(_ combo: Order, _ before: Portfolio) -> Bool {
    let resting: [Order] = before.orders.filter { $0.instrument == combo.instrument && $0.side == combo.side }
    let quantity: Quantity = resting.reduce(combo.quantity) { $0 + $1.remaining }
    return legs(combo.instrument).allSatisfy {
      stillClosable(side($0, combo.side), $0.instrument, before) >= abs($0.ratio) * quantity
    }
  }

  private func total(_ before: Portfolio, filling order: Order) -> Int128 {
    var after: Portfolio = before
    if isCombo(order.instrument) {
      after.filledCombo = order
    } else {
      after.positions[order.instrument, default: Position()].quantity += order.lots
    }
    return requirement(after).total
  }
}
