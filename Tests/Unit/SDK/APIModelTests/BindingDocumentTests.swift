// How the withdrawable amount, a what-if's verdict and the rule behind a refusal appear in documents, and the warnings about
// gap allowances.

import APIModel
import Clearing
import Execution
import Platform
import Primitives
import RandomMarkets
import Testing

@Suite struct BindingDocumentTests {
  private let dollar: Amount = 1_000_000
  private let point: ReadPoint = ReadPoint(StatePoint(height: 1, root: .zero, consistency: .local))

  private func receipt(_ status: TransactionStatus, by rule: BindingRule?, code: RejectionCode = .insufficientMargin)
    -> ReceiptDocument
  {
    var outcome = TransactionOutcome(hash: .zero, input: 0, status: status)
    outcome.errors = [ActionError(action: 0, code: code, rule: rule)]
    outcome.orders = [
      OrderOutcome(
        action: 0, id: 0, clientID: nil, instrument: InstrumentID(raw: 0), filled: 0, remaining: 1, state: .rejected,
        error: code, rule: rule)
    ]
    let receipt = Receipt(transaction: .zero, height: 1, index: 0, stateRoot: .zero, outcome: outcome)
    return ReceiptDocument(receipt, of: nil, underlyings: [])
  }

  @Test func aRefusalKeepsItsCodeAndNamesItsRule() throws {
    let rejected = receipt(.rejected, by: .gapAllowance)
    let error = try #require(rejected.error)
    #expect(error.code == "insufficientMargin" && error.rule == "gapAllowance")
    #expect(error.message.contains("gap allowance") && !error.message.contains("initial margin"))
    #expect(rejected.orders.map(\.rule) == ["gapAllowance"])
    #expect(receipt(.executed, by: .gapAllowance).refused?.map(\.error.rule) == ["gapAllowance"])
    #expect(receipt(.rejected, by: .initialMargin).error?.message == RejectionCode.insufficientMargin.message)
    #expect(!JSONText.render(receipt(.rejected, by: nil)).contains("\"rule\""))
  }

  @Test func `GAP-6: a refusal names its deposit in a key and in words, which a proof moves to the advice`() throws {
    var outcome = TransactionOutcome(hash: .zero, input: 0, status: .rejected)
    outcome.errors = [ActionError(action: 0, code: .insufficientMargin, rule: .gapAllowance, deposit: 667 * dollar)]
    let stored = Receipt(transaction: .zero, height: 1, index: 0, stateRoot: .zero, outcome: outcome)
    var rejected = ReceiptDocument(stored, of: nil, underlyings: [])
    let sentence = "A deposit of 667 USD would make room."
    #expect(rejected.error?.deposit == "667.000000" && rejected.error?.message.hasSuffix(sentence) == true)
    rejected.useWordsOfCodes(keepingAdvice: true)
    #expect(rejected.error?.deposit == "667.000000" && rejected.error?.advice?.message.hasSuffix(sentence) == true)
    #expect(!JSONText.render(receipt(.rejected, by: .gapAllowance)).contains("\"deposit\""))
  }

  @Test func `CARRY-4: a refusal promises no new price, but a proven one keeps its released words`() {
    var rejected = receipt(.rejected, by: nil, code: .degradedSurface)
    #expect(rejected.error?.message.contains("overdue") == true && rejected.error?.hint.contains("Wait") == false)
    rejected.useWordsOfCodes()
    #expect(rejected.error?.message == RejectionCode.degradedSurface.message)
    #expect(rejected.error?.hint == "Wait for the next price update; orders that reduce a position are still accepted.")
  }

  @Test func aWhatIfAnswerHasTheVerdictAndTheLimits() throws {
    let market = Generator.market(seed: 1)
    let house = ClearingHouse(genesis: market.genesis, chain: market.chain)
    let funded = try #require(market.genesis.accounts.first { $0.amount > 0 })
    func answer(cash: Amount) throws -> MarginAnswerDocument {
      var question = WhatIf()
      question.cash = cash
      let view = try house.whatIf(funded.account, question, withVerdict: true)
      return MarginAnswerDocument(view, at: point, underlyings: market.genesis.underlyings)
    }

    let accepted = try answer(cash: -1)
    #expect(accepted.accepted == true && accepted.refusal == nil)
    #expect(accepted.before.withdrawable == money(funded.amount) && accepted.before.withdrawableLimitedBy == "cash")
    #expect(accepted.after.withdrawable == money(funded.amount - 1))

    let refused = try answer(cash: -funded.amount - 1)
    #expect(refused.accepted == false && refused.refusal?.part == "cash" && refused.refusal?.error.code == "badAmount")
  }

  @Test func `GAP-2: the status names allowances that are too small or full`() throws {
    let underlying = try #require(Generator.market(seed: 1).genesis.underlyings.first)
    func sentences(allowance: Amount, rise: Amount) -> [String] {
      let gap = GapView(allowance: allowance * dollar, fall: 0, rise: rise * dollar)
      return AllowanceWarnings.sentences([gap], underlyings: [underlying])
    }
    #expect(sentences(allowance: 1_000, rise: 999) == [])
    #expect(sentences(allowance: 0, rise: 0).map { $0.contains("permits no leverage") } == [true])
    #expect(sentences(allowance: 1_000, rise: 1_000).map { $0.contains("\(underlying.symbol) is full") } == [true])
  }
}
