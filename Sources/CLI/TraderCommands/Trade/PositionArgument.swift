// A position as it is typed.

import Clearing
import Client
import CommandKit
import Platform
import Primitives

/// Contracts of one instrument: BTC-27MAR26-100000-C:0.5, with a minus for a short position.
struct PositionArgument: TypedArgument {
  var instrument: String
  var quantity: Quantity

  init(typed text: String) throws(TypedValueError) {
    guard let colon: String.Index = text.lastIndex(of: ":") else {
      throw TypedValueError(text, "is not INSTRUMENT:CONTRACTS, such as BTC-27MAR26-100000-C:-0.5")
    }
    instrument = String(text[..<colon])
    do {
      quantity = try TypedDecimal.quantity(text[colon...].dropFirst())
    } catch {
      throw TypedValueError(text, "has a quantity that \(error.reason)")
    }
    guard quantity != 0 else { throw TypedValueError(text, "has a quantity of zero") }
  }

  static func transfer(
    _ positions: [PositionArgument], account: AccountID, cash: Amount, _ terms: NetworkTerms
  ) throws(CommandFailure) -> PositionTransfer {
    var moved: [MovedPosition] = []
    for position in positions {
      moved.append(MovedPosition(instrument: try terms.instrument(position.instrument), quantity: position.quantity))
    }
    return PositionTransfer(account: account, positions: moved.sorted { $0.instrument < $1.instrument }, cash: cash)
  }
}
