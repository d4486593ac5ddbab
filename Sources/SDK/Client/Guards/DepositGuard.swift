// A deposit is the only payment that opens an account, so the network cannot tell a wrong recipient from a new trader.
// This refuses the two kinds of new account that are usually mistakes, before any money moves.

import APIModel
import ChainModel
import ClearingModel
import Ledger
public import Platform
public import Primitives

public struct DepositGuard: Sendable {
  /// What a node says of a missing account whose key signs, or once signed, for another.
  private static let delegationPhrase: String = "a delegated key of"

  private let api: NodeAPI
  private let timeout: Duration
  /// How the caller overrides a refusal, as the end of a sentence.
  private let override: String

  public init(api: NodeAPI, timeout: Duration, override: String) {
    self.api = api
    self.timeout = timeout
    self.override = override
  }

  /// - Parameter text: The account as it was given.
  public func check(_ account: AccountID, givenAs text: String) async throws(CommandFailure) {
    let name = RecordName(ClearingTable.accounts, AccountKey(account))
    let height = try await api.head(timeout: timeout).height
    guard try await api.records([name], atLeast: height, timeout: timeout).values.allSatisfy({ $0 == nil }) else {
      return
    }
    if AccountID(hex: TypedID.digits(String(text.prefix { $0 != "/" }))) != nil {
      throw CommandFailure(
        .failed, "there is no account \(account.hex), and hexadecimal digits have no checksum to show a typing error",
        hint: "give its owner's address (novation1...), or \(override)")
    }
    if await isDelegatedKey(account) {
      throw CommandFailure(
        .failed, "\(account.address) is a delegated key, so the money would open a second account, under that key",
        hint: "deposit to the account for which it trades; if it is to trade for itself, \(override)")
    }
  }

  /// Checks the deposits among JSON actions. What is malformed is left to `ActionDocument`.
  public func check(_ actions: [JSONValue]) async throws(CommandFailure) {
    for action in actions where ActionDocument.withCanonicalType(action)["type"] == .string("attest") {
      guard let text = action["account"]?.string, let account = try? AccountID(text: text),
        let amount = action["amount"]?.decimalText.flatMap({ try? TypedDecimal.money($0) }), amount > 0
      else { continue }
      try await check(account, givenAs: text)
    }
  }

  private func isDelegatedKey(_ account: AccountID) async -> Bool {
    do {
      _ = try await api.account(account, timeout: timeout)
      return false
    } catch {
      return error.description.contains(Self.delegationPhrase)
    }
  }
}
