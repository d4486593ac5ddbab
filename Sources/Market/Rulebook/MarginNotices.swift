// The notices that traders get before a higher margin can cause a margin call.
//
// A quorum's setting that changes margins is announced, and applies when its notice ends (GOV-2). An upgrade can raise
// margins too, as the margin floor (MARGIN-5), the stop level (STOP-9) and the shapes of smiles (MARGIN-9) did. Such a
// rule applies to the initial margin at once, and its notice has a record here. No notice runs while nobody can
// act.
//
// A lower risk parameter waits too. Margin is not monotone in all of them, since a smaller range moves the scenarios,
// and lower margins put the members' contributions at risk. A higher initial margin does not wait, or traders could add
// risk and withdraw on the old terms throughout a crisis.

import ClearingModel
import Governance
public import Ledger
public import Portfolios
public import Primitives
public import Wire

public struct MarginNoticeRecord: TableRecord, Hashable {
  /// In real time, plus the outages since.
  public private(set) var began: Timestamp
  public let isOver: Bool

  init(began: Timestamp, isOver: Bool) {
    self.began = began
    self.isOver = isOver
  }

  /// A notice does not run during an outage (PERIOD-3).
  fileprivate mutating func pause(for span: Timestamp) { began = began.saturatingAdding(span) }

  public func encode(to writer: inout WireWriter) {
    writer.write(began)
    writer.write(isOver)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    began = try reader.read()
    isOver = try reader.readBool()
  }
}

extension Rulebook {
  /// The real time at which the first running notice of new margins ends.
  public var marginNoticeEnd: Timestamp? { [floorNoticeEnd, riskNoticeEnd].compactMap { $0 }.min() }

  /// The end of the notice of the floor or, after that, of the stop level and then of the shapes of smiles.
  public var floorNoticeEnd: Timestamp? {
    end(of: tables.marginNotice[SingletonKey()]) ?? end(of: tables.stopNotice[SingletonKey()])
      ?? end(of: tables.smileNotice[SingletonKey()])
  }

  /// When the first announced setting that changes margins applies (GOV-2).
  public var riskNoticeEnd: Timestamp? {
    tables.amendments[SingletonKey()]?.announced.first { $0.setting.changesMargin }?.from
  }

  /// Which notices of an upgrade are running.
  public var runningNotices: RunningNotices {
    RunningNotices(
      ofFloor: tables.marginNotice[SingletonKey()]?.isOver == false,
      ofStopLevel: tables.stopNotice[SingletonKey()]?.isOver == false,
      ofSmileShapes: tables.smileNotice[SingletonKey()]?.isOver == false)
  }

  /// Moves the end of every running notice, because nobody could act during `span` (PERIOD-3).
  public mutating func prolongNotices(by span: Timestamp) {
    let key = SingletonKey()
    if tables.amendments[key]?.announced.isEmpty == false { tables.amendments.update(key) { $0.postpone(by: span) } }
    if tables.marginNotice[key]?.isOver == false { tables.marginNotice.update(key) { $0.pause(for: span) } }
    if tables.stopNotice[key]?.isOver == false { tables.stopNotice.update(key) { $0.pause(for: span) } }
    if tables.smileNotice[key]?.isOver == false { tables.smileNotice.update(key) { $0.pause(for: span) } }
  }

  /// The real time at which a notice ends. Nil unless it is running.
  func end(of notice: MarginNoticeRecord?) -> Timestamp? {
    guard let notice, !notice.isOver else { return nil }
    let length = parameter(.marginNoticeSeconds).multiplied(by: Duration64.second) ?? 0
    return notice.began.saturatingAdding(length)
  }
}
