import ClearingModel
import Client
import Ethereum
import Platform
import Primitives
import Testing
import VaultServices

@Suite struct VaultReportTests {
  private let vault = ModelVault(deposits: Array(1...70), balance: 5, paidTotal: 6)

  @Test func aReportGivesItsDepositsAndEachWithdrawalsProgress() throws {
    let bytes = vault.bytes(from: 3, progress: [.number(0), .number(8), .word(Array(repeating: 255, count: 32))])
    let report = try VaultReport(bytes, firstDeposit: 3, withdrawalCount: 3)
    #expect(report.deposits.map(\.amount) == Array(3...66) && report.depositedSince == 2_482)
    #expect(report.progress == [.unrequested, .requested(ready: 8 * Duration64.second), .paid])
    #expect(report.announcement == nil && report.successor == nil && report.balance == 5 && report.paidTotal == 6)
  }

  @Test func theAnswerToAnotherCallIsRefused() {
    let bytes = vault.bytes(from: 60, progress: [.number(0)])
    for (first, count) in [(59, 1), (61, 1), (60, 0), (60, 2)] as [(UInt64, Int)] {
      #expect(throws: ABIReader.Fault.self) { try VaultReport(bytes, firstDeposit: first, withdrawalCount: count) }
    }
  }

  @Test func aReportThatIsCutOrExtendedIsRefused() {
    let bytes = vault.bytes(from: 69)
    for altered in bytes.indices.map({ Array(bytes[..<$0]) }) + [bytes + [0]] {
      #expect(throws: ABIReader.Fault.self) { try VaultReport(altered, firstDeposit: 69, withdrawalCount: 0) }
    }
  }

  @Test func noAlteredByteOfAnAmountIsAccepted() {
    let bytes = vault.bytes(from: 70)
    // The last deposit's amount stands before the count of the withdrawals.
    for index in bytes.indices.dropLast(32).suffix(32) {
      var altered = bytes
      altered[index] ^= 0x80
      #expect(throws: ABIReader.Fault.self) { try VaultReport(altered, firstDeposit: 70, withdrawalCount: 0) }
    }
  }

  @Test func aVaultServesItsOwnNetworkAndAnAnnouncedOne() throws {
    let resumed = Digest(words: (2, 2, 2, 2))
    func binding(_ vault: ModelVault, _ chain: Digest, _ source: String = "usdc-vault") throws -> VaultBinding {
      try VaultBinding(of: vault.report(from: 1), to: NetworkTerms(chain: chain, underlyings: [], sources: [source]))
    }
    #expect(try binding(vault, ModelVault.chain) == .current)
    #expect(try binding(ModelVault(announcedChain: resumed), resumed) == .announced)
    #expect(throws: CommandFailure.self) { try binding(vault, resumed) }
    #expect(throws: CommandFailure.self) { try binding(vault, ModelVault.chain, "bank") }
  }
}

@Suite struct VerdictTests {
  private static let second = Duration64.second

  /// It may be paid from second 100 until half a second after second 200.
  private let record = WithdrawalRecord(
    account: .zero, amount: 10, destination: [1], height: 1, source: 0, requested: 50 * second,
    payableFrom: 100 * second, payableUntil: 200 * second + second / 2)

  private func verdict(
    _ progress: VaultReport.Progress, ethereum: Int64, books: Int64, _ binding: VaultBinding = .current,
    of other: WithdrawalRecord? = nil
  ) -> Bool? {
    Verdicts.payment(
      of: other ?? record, progress, at: block(at: ethereum), binding: binding, booksTime: books * Self.second)
  }

  @Test func `VAULT-7: nothing is refunded until a finalized block is past the payment period`() {
    for progress in [VaultReport.Progress.unrequested, .requested(ready: 1)] {
      #expect(verdict(progress, ethereum: 200, books: 1_000_000) == nil)
      #expect(verdict(progress, ethereum: 201, books: 200) == nil)
      #expect(verdict(progress, ethereum: 201, books: 201) == false)
      #expect(verdict(progress, ethereum: 201, books: 201, .announced) == nil)
    }
  }

  @Test func `VAULT-7: a payment is attested however late it is seen`() {
    #expect(verdict(.paid, ethereum: 150, books: 150) == true)
    #expect(verdict(.paid, ethereum: 999, books: 999) == true)
    #expect(verdict(.paid, ethereum: 99, books: 99) == nil)
  }

  @Test func `VAULT-4: a held withdrawal keeps its ID, and can be paid but not refunded`() {
    var held = record
    (held.payableFrom, held.payableUntil) = (WithdrawalRecord.heldFrom, .max)
    #expect(held.vaultID(number: 7) == record.vaultID(number: 7))
    #expect(held.vaultID(number: 8) != record.vaultID(number: 7))
    #expect(verdict(.paid, ethereum: 999, books: 999, .announced, of: held) == true)
    #expect(verdict(.unrequested, ethereum: 999, books: 999, of: held) == nil)
  }

  @Test func `VAULT-8: a deposit that cannot open its account goes to the overflow account`() throws {
    let books = holdings(credited: [1, 3])
    let report = try ModelVault(deposits: [10, 20, 30, 40]).report(from: books.deposits.next)
    let found = Verdicts.deposits(in: report, holdings: books, unopenable: [ModelVault.account(of: 4)])
    #expect(
      found == [
        .deposit(source: 0, number: 2, account: ModelVault.account(of: 2), amount: 20),
        .deposit(source: 0, number: 4, account: ModelVault.overflow, amount: 40),
      ])
  }

  @Test func `VAULT-7: an attestation is repeated before it lapses, or if it has changed`() {
    let key = PublicKey(words: (1, 2, 3, 4))
    let said = Attestation.payment(withdrawal: 1, paid: true)
    let waiting = AttestationsRecord(entries: [.init(validator: key, time: 0, attestation: said)])
    #expect(Verdicts.stands(said, by: key, in: waiting, at: 11 * Duration64.hour))
    #expect(!Verdicts.stands(said, by: key, in: waiting, at: 12 * Duration64.hour))
    #expect(!Verdicts.stands(said, by: .zero, in: waiting, at: 0))
    #expect(!Verdicts.stands(.payment(withdrawal: 1, paid: false), by: key, in: waiting, at: 0))
  }

  @Test func `VAULT-3: only a vault's destinations are checked`() throws {
    let terms = NetworkTerms(chain: .zero, underlyings: [], sources: ["usdc-vault", "vault", "usdc-vault-2"])
    let address = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed"
    func request(to destination: String, source: String?) throws -> WithdrawalRequest {
      try WithdrawalRequest(of: 5, to: destination, source: source, isPublic: false, terms: terms)
    }
    #expect(
      try request(to: address, source: "usdc-vault").action(cipher: nil, clientID: nil)
        == .withdraw(amount: 5, destination: Array(address.utf8), source: 0))
    #expect(try request(to: "a", source: "vault").isEncrypted)
    #expect(throws: CommandFailure.self) { try request(to: address, source: nil) }
    for source in ["usdc-vault", "usdc-vault-2"] {
      #expect(throws: CommandFailure.self) { try request(to: address.lowercased(), source: source) }
      #expect(throws: CommandFailure.self) { try request(to: address.dropLast() + "e", source: source) }
    }
  }
}

@Suite struct ReserveTests {
  /// A vault and its books, between which money moves in random steps.
  private struct World {
    var vault = ModelVault()
    var credited: [UInt64] = []
    var held: Amount = 0
    /// By the order of their requests. A closed one is nil.
    var open: [Amount?] = []
    var paid: Set<Int> = []

    mutating func move(using generator: inout SeededRandom) {
      for _ in 0..<Int.random(in: 0...40, using: &generator) { step(using: &generator) }
    }

    private mutating func step(using generator: inout SeededRandom) {
      let amount = Amount.random(in: 1...1_000, using: &generator)
      let some = open.indices.filter { open[$0] != nil }.randomElement(using: &generator)
      switch Int.random(in: 0..<6, using: &generator) {
      case 0, 1:
        vault.deposits.append(amount)
        vault.balance += amount
      case 2:
        let books = holdings(credited: credited).deposits
        let number = books.next + UInt64.random(in: 0...3, using: &generator)
        guard number <= vault.deposits.count, !books.hasExecuted(number) else { return }
        credited.append(number)
        held += vault.deposits[Int(number) - 1]
      case 3: if amount <= held - open.reduce(0, { $0 + ($1 ?? 0) }) { open.append(amount) }
      case 4:
        guard let some, let due = open[some], paid.insert(some).inserted else { return }
        vault.balance -= due
        vault.paidTotal += due
      default:
        guard let some, let due = open[some] else { return }
        open[some] = nil
        if paid.contains(some) { held -= due }
      }
    }
  }

  /// Reads in the order of a survey. With `moves`, the world goes on between the reads.
  private func surplus(_ world: inout World, moves: Bool, using generator: inout SeededRandom) throws -> Int128? {
    let start = world
    if moves { world.move(using: &generator) }
    let paidOpen = start.paid.reduce(Amount(0)) { $0 + (world.open[$1] ?? 0) }
    if moves { world.move(using: &generator) }
    let books = holdings(held: world.held, credited: world.credited)
    if moves { world.move(using: &generator) }
    return Reserves(
      paidBefore: start.vault.paidTotal, paidOpen: Int128(paidOpen), holdings: books,
      report: try world.vault.report(from: books.deposits.next), block: block(at: 0))?.surplus
  }

  @Test(arguments: UInt64(1)...10)
  func `VAULT-9: money under way never shows as a shortfall, and a false credit does`(seed: UInt64) throws {
    var generator = SeededRandom(seed: seed)
    var world = World()
    for _ in 0..<15 {
      #expect(try #require(try surplus(&world, moves: true, using: &generator)) >= 0)
      #expect(try surplus(&world, moves: false, using: &generator) == 0)
    }
    #expect(world.vault.deposits.count - world.credited.count > 64 && !world.paid.isEmpty)
    world.held += 1
    #expect(try surplus(&world, moves: false, using: &generator) == -1)
  }

  @Test func `VAULT-9: a number that the vault has not reached is noticed, also without an amount`() throws {
    for (credited, ahead) in [([], 0), ([1, 2], 0), ([2], 0), ([1, 2, 3], 1), ([1, 65], 63)] as [([UInt64], UInt64)] {
      let books = holdings(credited: credited)
      let report = try ModelVault(deposits: [10, 20], balance: 30).report(from: books.deposits.next)
      let reserves = Reserves(paidBefore: 0, paidOpen: 0, holdings: books, report: report, block: block(at: 0))
      #expect(reserves?.numbersAhead == ahead)
    }
  }

  @Test func `VAULT-9: there is no verdict from a node that is behind, or on a vault that has been replaced`() throws {
    func reserves(_ vault: ModelVault, booksAt seconds: Int64) throws -> Reserves? {
      Reserves(
        paidBefore: 0, paidOpen: 0, holdings: holdings(held: 5, seconds: seconds), report: try vault.report(from: 1),
        block: block(at: 1_000))
    }
    #expect(try reserves(ModelVault(), booksAt: 1_300)?.surplus == -5)
    #expect(try reserves(ModelVault(), booksAt: 1_301) == nil)
    #expect(try reserves(ModelVault(successor: 4), booksAt: 1_000) == nil)
  }
}
