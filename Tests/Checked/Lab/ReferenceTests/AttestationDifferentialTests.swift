// The engine against the model while validators name, revoke and lose attestation keys, and present and former keys attest.

import Clearing
import Governance
import Ledger
import Primitives
import Reference
import Testing

@Suite struct AttestationDifferentialTests {
  /// Draws the commands. A few spare keys take every role in turn, so that roles collide.
  private struct Signers {
    private static let spare: [PublicKey] = (1...12).map { PublicKey(words: (0x0b, 0, 0, $0)) }
    /// It never signs, so its deposits can be reversed.
    private static let payee: AccountID = AccountID(words: (0x0c, 0, 0, 1))

    var random: SeededRandom

    private mutating func pick<Item>(_ items: [Item]) -> Item { items[Int(random.below(UInt64(items.count)))] }

    mutating func next(_ engine: ClearingHouse, _ model: Model) -> (signer: PublicKey, action: Action) {
      let identities = engine.validators.map(\.key)
      let voters = engine.voters.validators.map(\.key)
      let named = identities.compactMap(engine.attestationKey) + [voters[0]]
      let signer = pick(pick([voters, voters, named, named, identities, Self.spare]))
      switch random.below(24) {
      case 0...4: return (signer, .proposeChange(.attestationKey(pick(Self.spare + [identities[0], .zero]))))
      case 5: return (signer, .proposeChange(.attestationKey(nil)))
      case 6: return (signer, .proposeChange(.operatorKey(pick(Self.spare), of: pick(identities))))
      case 7: return (signer, .approveChange(engine.changes.first?.id ?? 0))
      default:
        let open = model.lowestOpen(0)
        let isReversal = open > 1 && random.below(3) == 0
        let amount: Amount = isReversal ? -1_000_000 : pick([1_000_000, 1_000_000, 1_000_000, 2_000_000])
        return (
          signer,
          .attest(.deposit(source: 0, number: isReversal ? open - 1 : open, account: Self.payee, amount: amount))
        )
      }
    }
  }

  @Test(arguments: [1, 2] as [UInt64])
  func `ATTEST-1 ATTEST-2 ATTEST-3: both engines accept the same keys and book the same deposits`(seed: UInt64) throws {
    let keys = (1...6).map { PublicKey(words: (0x0a, 0, 0, $0)) }
    var genesis = MarketGenesis(
      network: "test", time: 1_767_600_000 * Duration64.second, underlyings: [UnderlyingTerms(symbol: "BTC")],
      custodian: keys[4], listingAuthority: keys[5], validators: Array(keys.prefix(4)), accounts: [])
    genesis.custody = CustodyTerms(sources: ["bank"])
    var model = Model(genesis: genesis, chain: .zero, version: newestProtocolVersion)
    var engine = ClearingHouse(genesis: genesis, chain: .zero, version: newestProtocolVersion)
    var (changes, result) = ([RecordChange](), BlockResult())
    engine.sealGenesis(into: &changes)
    var signers = Signers(random: SeededRandom(seed: seed))
    var namingRefusals: Set<RejectionCode> = []
    for height in 1...400 as ClosedRange<Height> {
      // The second half of the blocks comes a day later, when keys can be named again.
      let time = genesis.time + (height > 200 ? Duration64.day : 0)
      let commands = (0..<16).map { _ in signers.next(engine, model) }
      let inputs = zip(commands, (16 * height)...).map { command, number in
        let transaction = Transaction(
          chain: .zero, signer: command.signer, nonce: Nonce.make(time: time, random: number),
          expiry: time + Duration64.minute, actions: [command.action])
        return TransactionInput(hash: Digest(words: (number, 0, 0, 0)), transaction: transaction, signatureValid: true)
      }
      let block = BlockInput(height: height, timestamp: time, transactions: inputs)
      engine.apply(block, into: &result)
      engine.releaseBlock()
      let outcomes = model.apply(block)
      try #require(model.difference(outcomes, from: result) == nil)
      try #require(model.difference(from: &engine) == nil)
      let expected = engine.voters.validators.map { model.state.attestationKeys[$0.key] }
      try #require(genesis.validators.map(engine.attestationKey) == expected)
      for outcome in result.outcomes {
        guard case .proposeChange(.attestationKey) = commands[Int(outcome.input)].action else { continue }
        namingRefusals.formUnion(outcome.errors.map(\.code))
      }
    }
    #expect(namingRefusals == [.notAuthorized, .badTerms, .validatorConflict, .limitReached])
    #expect(model.lowestOpen(0) > 10 && !model.state.operatorKeys.isEmpty)
  }
}
