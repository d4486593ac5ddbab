// What `novation query position` and `query order` print as JSON.

import APIModel

/// A part of an `AccountDocument`, with the state that it describes and its proof.
struct AccountExcerpt: Encodable {
  private let account: String
  private var positions: [PositionDocument]?
  private var orders: [OrderDocument]?
  private var triggers: [TriggerDocument]?
  private let height: UInt64
  private let stateRoot: String
  private let consistency: String
  private let proof: ProofDocument?

  init(positionsOf whole: AccountDocument) {
    self.init(whole)
    positions = whole.positions
  }

  init(ordersOf whole: AccountDocument) {
    self.init(whole)
    orders = whole.orders
    triggers = whole.triggers
  }

  private init(_ whole: AccountDocument) {
    account = whole.account
    height = whole.height
    stateRoot = whole.stateRoot
    consistency = whole.consistency
    proof = whole.proof
  }
}
