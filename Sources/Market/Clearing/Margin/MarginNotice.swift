// MARGIN-5: on a chain that upgrades to version 3, the floor applies to initial margin at once and to maintenance margin after a notice.
// STOP-9: so does the stop level of version 4.
//
// The stage follows a record, not the version: the activation block may be a waiting block, and a locked batch of sealed orders
// must execute under the rules of its close.

import Governance
public import Ledger
public import Primitives
public import Wire

public struct MarginNoticeRecord: TableRecord, Hashable {
  /// In real time, plus the outages since.
  public private(set) var began: Timestamp
  public let isOver: Bool

  fileprivate init(began: Timestamp, isOver: Bool) { (self.began, self.isOver) = (began, isOver) }

  /// PERIOD-3
  mutating func pause(for span: Timestamp) { began = began.saturatingAdding(span) }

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

  /// Of the floor or the stop level.
  private var floorNoticeEnd: Timestamp? {
    end(of: tables.marginNotice[SingletonKey()]) ?? end(of: tables.stopNotice[SingletonKey()])
  }

  private func end(of notice: MarginNoticeRecord?) -> Timestamp? {
    guard let notice, !notice.isOver else { return nil }
    return notice.began.saturatingAdding(parameter(.marginNoticeSeconds).multiplied(by: Duration64.second) ?? 0)
  }

  private var riskNoticeEnd: Timestamp? {
    tables.amendments[SingletonKey()]?.announced.first { $0.setting.changesMargin }?.from
  }

  /// The highest maintenance margin that an account will need at present prices as the notices end. Nil unless one is running.
  public mutating func announcedMaintenance(of id: AccountID) -> Amount? {
    guard marginNoticeEnd != nil, let number = portfolios.find(id) else { return nil }
    guard riskNoticeEnd != nil, portfolios[number].holdingCount > 0 else {
      return portfolios.statement(number, .announced).maintenance
    }
    var scratch = part(of: number, for: WhatIf())
    var highest: Amount?
    var steps = amendments
    while let next = steps.announced.first(where: { $0.setting.changesMargin })?.from {
      _ = steps.enact(at: next)
      guard let then = steps.terms(over: genesis), let number = scratch.portfolios.find(id) else { break }
      scratch.adopt(then)
      highest = max(highest ?? 0, scratch.portfolios.statement(number, .announced).maintenance)
    }
    // The floor's notice may end first, under the present parameters.
    guard floorNoticeEnd ?? .max < riskNoticeEnd ?? .max else { return highest }
    return max(highest ?? 0, portfolios.statement(number, .announced).maintenance)
  }

  /// At the start of a block that is not waiting, after governance.
  mutating func advanceMarginNotice() {
    let (floor, stop) = (tables.marginNotice[SingletonKey()], tables.stopNotice[SingletonKey()])
    guard floor?.isOver != true || stop?.isOver != true else { return }
    let (hasFloor, hasStop) = (marks.stage == .inForce || Mutant.has(.marginNoticeSkipped), marks.stopStage == .inForce)
    if rules.marginsBetweenScenarios, floor?.isOver != true, let record = notice(after: floor, isNeedless: hasFloor) {
      tables.marginNotice.put(record, for: SingletonKey())
      refreshRates()
    }
    guard rules.curesAtStopLevel, stop?.isOver != true, checksSolvency || !isSharingLoss(),
      let record = notice(after: stop, isNeedless: hasStop || Mutant.has(.stopNoticeSkipped))
    else { return }
    tables.stopNotice.put(record, for: SingletonKey())
    refreshRates()
    if !hasStop { block.hasNewMargins = true }
  }

  /// STOP-9: version 4 does not know who won an earlier gap. A grace and the turns of DEFAULT-4 take at most 900 rounds.
  private mutating func isSharingLoss() -> Bool {
    var left = Int128(portfolios.cash(.houseCapital)) + Int128(portfolios.cash(.insurance))
    let now = round(at: totals.timestamp)
    for key in tables.liquidations.sortedKeys()
    where (tables.liquidations[key]?.found ?? 0).saturatingAdding(900) >= now {
      guard let account = portfolios.find(key.id) else { continue }
      left -= Int128(portfolios.requirement(account).debt)
    }
    return left < 0
  }

  /// Nil while it is running.
  private func notice(after known: MarginNoticeRecord?, isNeedless: Bool) -> MarginNoticeRecord? {
    let isOver = end(of: known).map { $0 <= totals.timestamp } ?? isNeedless
    return isOver || known == nil ? MarginNoticeRecord(began: known?.began ?? totals.timestamp, isOver: isOver) : nil
  }

  /// A chain that is founded with a rule needs no notice. It gets its record in block 1 (VER-7).
  var marginStages: (floor: MarginStage, stop: MarginStage) {
    let isFounding = tables.governance.protocolState.versionRecord?.since == 0
    func stage(_ record: MarginNoticeRecord?, _ applies: Bool) -> MarginStage {
      record.map { $0.isOver ? .inForce : .notice } ?? (applies && isFounding ? .inForce : .scenarios)
    }
    return (
      stage(tables.marginNotice[SingletonKey()], rules.marginsBetweenScenarios),
      stage(tables.stopNotice[SingletonKey()], rules.curesAtStopLevel && rules.hasOneSolvencyCheck)
    )
  }
}
