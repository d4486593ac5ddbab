// Cancels the resting orders of a selection and leaves its stops, on a network before protocol version 7.
//
// Such a network's mass cancels take both. But a trader who clears her bids in an instrument does not mean to leave her position
// there without its stop. So if the selection has stops, its orders are cancelled by their IDs.

import APIModel
import Clearing
import Client
import CommandKit
import Platform
import Primitives

struct RestingOrderCancel {
  let actions: [Action]
  /// How many stops and take-profits of the selection stay.
  let stopsKept: Int

  init(_ scope: RestingScope, of account: AccountDocument, terms: NetworkTerms) throws(CommandFailure) {
    stopsKept = account.triggers.count { Self.selects(scope, $0.instrument, side: $0.side, terms: terms) }
    guard stopsKept > 0 else {
      actions = [.cancel(scope.withTriggers)]
      return
    }
    let selected = account.orders.filter { Self.selects(scope, $0.instrument, side: $0.side, terms: terms) }
    actions = selected.compactMap { UInt64($0.id) }.map { .cancel(.order($0)) }
    guard (1...Limits.maxActions).contains(actions.count) else {
      throw CommandFailure(
        .failed,
        actions.isEmpty
          ? "the selection has only stop and take-profit orders, and they stay"
          : "the selection has too many orders to cancel them without its stops",
        hint: "to cancel the stops too, add --all")
    }
  }

  private static func selects(_ scope: RestingScope, _ name: String, side: String, terms: NetworkTerms) -> Bool {
    guard let instrument = try? terms.instrument(name) else { return false }
    switch scope {
    case .instrument(let wanted): return instrument == wanted
    case .underlying(let wanted): return instrument.underlying == wanted
    case .expiry(let underlying, let expiry): return instrument.underlying == underlying && instrument.expiry == expiry
    case .side(let wanted): return Side(name: side) == wanted
    }
  }
}
