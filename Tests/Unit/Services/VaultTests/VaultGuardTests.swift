import ClearingModel
import Client
import Ethereum
import Platform
import Primitives
import Testing

@Suite struct VaultGuardTests {
  private static let vault: String = address(0x99)
  /// That of `ModelVault`, whose daily limit is 100.
  private static let token: String = address(2)
  private static let terms: NetworkTerms = NetworkTerms(
    chain: ModelVault.chain, underlyings: [], sources: ["usdc-vault", "usdc-vault-2", "bank"])

  private static func address(_ last: UInt8) -> String { "0x" + Hex.encode([UInt8](repeating: 0, count: 19) + [last]) }

  /// Nil if the withdrawal passes.
  private func refusal(
    of amount: Amount = 100, to destination: String = address(7), source: SourceID = 0,
    by model: ModelVault = ModelVault()
  ) throws -> String? {
    let action = Action.withdraw(amount: amount, destination: Array(destination.utf8), source: source)
    let withdrawals = VaultGuard.withdrawals(in: [action], terms: Self.terms)
    let report = try model.report(from: 1)
    let vault = try EthereumAddress(Self.vault)
    do {
      try VaultGuard.check(withdrawals, against: report, at: vault, terms: Self.terms)
      return nil
    } catch {
      return error.message
    }
  }

  @Test("the whole daily limit passes, and a millionth more does not")
  func limit() throws {
    #expect(try refusal() == nil)
    #expect(try refusal(of: 101)?.contains("daily limit") == true)
  }

  @Test("a destination that the vault never pays is refused", arguments: [vault, token, address(0), "a bank"])
  func destination(_ text: String) throws {
    #expect(try refusal(to: text)?.contains("destination") == true)
  }

  @Test("another vault's source is refused, and so is a vault that is frozen or whose funds have moved")
  func source() throws {
    #expect(try refusal(source: 1)?.contains("only for the source usdc-vault") == true)
    #expect(try refusal(by: ModelVault(isFrozen: true))?.contains("frozen") == true)
    #expect(try refusal(by: ModelVault(successor: 5))?.contains("have moved") == true)
  }

  @Test("a source that is no vault needs no guard")
  func otherSource() throws {
    #expect(try refusal(of: 101, to: "a bank", source: 2) == nil)
  }

  @Test("a guard that has read nothing signs nothing")
  func withoutMemory() throws {
    let contract = VaultContract(
      at: try EthereumAddress(Self.vault), onChain: nil, through: try EthereumURL("http://127.0.0.1:1"))
    #expect(throws: CommandFailure.self) {
      try VaultGuard(contract).checkFromMemory([], terms: Self.terms, advice: "call `check` first")
    }
  }
}
