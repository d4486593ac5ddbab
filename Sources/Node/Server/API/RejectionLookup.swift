// Gathers what the state can add to a receipt with a rejection: advice for this signer and action, and the figures.

import APIModel
import Clearing
import Execution
import Primitives
import Replica

struct RejectionLookup {
  struct Findings {
    /// For the receipt's first refusal.
    var advice: RefusalAdvice?
    var figures: RejectionFiguresDocument?

    func add(to document: inout ReceiptDocument) {
      document.figures = figures
      guard let advice else { return }
      if document.error != nil {
        document.error?.use(advice)
      } else if document.refused?.isEmpty == false {
        document.refused?[0].error.use(advice)
      }
    }
  }

  private let outcome: TransactionOutcome
  private let transaction: Transaction?
  private let figures: FiguresLookup?

  /// Whether something was rejected that the state could explain.
  static func concerns(_ outcome: TransactionOutcome) -> Bool {
    outcome.rejection != nil || !outcome.errors.isEmpty || FiguresLookup.firstError(in: outcome) != nil
  }

  /// Nil unless the lookup `concerns` the outcome.
  init?(_ outcome: TransactionOutcome, of transaction: Transaction?) {
    guard Self.concerns(outcome) else { return nil }
    figures = FiguresLookup(outcome, of: transaction)
    self.outcome = outcome
    self.transaction = transaction
  }

  func findings(in replica: inout Replica) -> Findings {
    let advice = advice(in: replica.clearing)
    return Findings(advice: advice, figures: figures?.figures(in: &replica))
  }

  private func advice(in clearing: borrowing ClearingHouse) -> RefusalAdvice? {
    // Nil where the transaction was refused as a whole.
    let error = outcome.errors.first { $0.code != .allOrNothing }
    // The errors of an opened envelope are about actions that the node does not keep.
    guard let transaction, outcome.sealed == nil, let code = outcome.rejection ?? error?.code else { return nil }
    // A named rule has exact words already.
    guard code.wording(under: error?.note.rule) == nil else { return nil }
    let place = Int(error?.action ?? 0)
    guard let signer = SignerAdvice(transaction, actionAt: place) else { return nil }
    if let advice = signer.advice(on: code, in: clearing) { return advice }
    let action = transaction.actions[place]
    let advice = error == nil ? nil : ActionAdvice.advice(on: code, of: action)
    guard let reminder = signer.reminder(after: code, in: clearing) else { return advice }
    return RefusalAdvice(
      message: advice?.message ?? code.message,
      hint: "The key signed for its own account. \(reminder) Otherwise: \(advice?.hint ?? code.generalHint)")
  }
}
