// MARGIN-5: on a chain that upgrades to version 3, the floor applies to initial margin at once and to maintenance margin after a notice.
//
// The stage follows a record, not the version: the activation block may be a waiting block, and a locked batch of sealed orders
// must execute under the rules of its close.

import Governance
public import Ledger
public import Primitives
public import Wire

public struct MarginNoticeRecord: TableRecord, Hashable {
  /// In real time.
  public let began: Timestamp
  public let isOver: Bool

  fileprivate init(began: Timestamp, isOver: Bool) { (self.began, self.isOver) = (began, isOver) }

  public func encode(to writer: inout WireWriter) {
    writer.write(began)
    writer.write(isOver)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    began = try reader.read()
    isOver = try reader.readBool()
  }
}

extension ClearingHouse {
  /// The real time at which the first running notice of new margins ends: the floor's, or that of risk parameters (GOV-2).
  public var marginNoticeEnd: Timestamp? { [floorNoticeEnd, riskNoticeEnd].compactMap { $0 }.min() }

  private var floorNoticeEnd: Timestamp? {
    guard let record = tables.marginNotice[SingletonKey()], !record.isOver else { return nil }
    return record.began.saturatingAdding(parameter(.marginNoticeSeconds).multiplied(by: Duration64.second) ?? 0)
  }

  private var riskNoticeEnd: Timestamp? {
    tables.amendments[SingletonKey()]?.announced.first { $0.setting.parameter?.section == .risk }?.from
  }

  /// The highest maintenance margin that an account will need at present prices as the notices end. Nil unless one is running.
  public mutating func announcedMaintenance(of id: AccountID) -> Amount? {
    guard marks.stage == .notice || riskNoticeEnd != nil, let number = portfolios.find(id) else { return nil }
    guard riskNoticeEnd != nil, portfolios[number].holdingCount > 0 else {
      return portfolios.requirement(number, .announced).maintenance
    }
    var scratch = part(of: number, for: WhatIf())
    var highest: Amount?
    var steps = amendments
    while let next = steps.announced.first(where: { $0.setting.parameter?.section == .risk })?.from {
      _ = steps.enact(at: next)
      guard let then = steps.terms(over: genesis), let number = scratch.portfolios.find(id) else { break }
      scratch.adopt(then)
      highest = max(highest ?? 0, scratch.portfolios.requirement(number, .announced).maintenance)
    }
    // The floor's notice may end first, under the present parameters.
    guard floorNoticeEnd ?? .max < riskNoticeEnd ?? .max else { return highest }
    return max(highest ?? 0, portfolios.requirement(number, .announced).maintenance)
  }

  /// At the start of a block that is not waiting, after governance.
  mutating func advanceMarginNotice() {
    let known = tables.marginNotice[SingletonKey()]
    guard known?.isOver != true, rules.marginsBetweenScenarios else { return }
    var isOver = marks.stage == .inForce || Mutant.has(.marginNoticeSkipped)
    if let end = floorNoticeEnd { isOver = end <= totals.timestamp }
    guard isOver || known == nil else { return }
    let record = MarginNoticeRecord(began: known?.began ?? totals.timestamp, isOver: isOver)
    tables.marginNotice.put(record, for: SingletonKey())
    refreshRates()
  }

  /// A chain that is founded with the floor needs no notice. It gets its record in block 1 (VER-7).
  var marginStage: MarginStage {
    if let record = tables.marginNotice[SingletonKey()] { return record.isOver ? .inForce : .notice }
    return rules.marginsBetweenScenarios && tables.governance.protocolState.versionRecord?.since == 0
      ? .inForce : .scenarios
  }
}
