// What a host keeps that starts nodes of one chain again and again, as a simulator does.

import Clearing
import Ledger
import Primitives

/// The last states that ledgers were found to hold. One is used again only for the very records that it was made from, so a
/// start finds what it would find without this.
public final class LedgerMemory {
  typealias State = (clearing: ClearingHouse, system: SystemState, tree: StateTree)

  private struct Known {
    let root: Digest
    let records: [RecordChange]
    @Indirect var state: State
  }

  private static let statesMax = 16

  /// Tables of the chain without any record.
  var empty: (ClearingHouse, SystemState)?
  let trees = TreeMemory()
  private var states: [Known] = []

  public init() {}

  func state(of records: [RecordChange], root: Digest) -> State? {
    states.first { $0.root == root && $0.records == records }?.state
  }

  func keep(_ state: State, of records: [RecordChange], root: Digest) -> State {
    if states.count >= Self.statesMax { states.removeFirst() }
    states.append(Known(root: root, records: records, state: state))
    return state
  }
}
