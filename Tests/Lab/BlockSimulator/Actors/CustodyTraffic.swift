// Deposits and withdrawals on one network, with a custodian who pays on proofs (PROMISE-1).

import Clearing
import Consensus
import Execution
import Ledger
import Primitives
import Sodium

final class CustodyTraffic {
  /// Two large withdrawals exceed the half of a day's limit that such withdrawals get.
  private static let large: Amount = dollars(1_200_000)

  static var terms: CustodyTerms {
    var terms = CustodyTerms(sources: ["setup", "bank"])
    (terms.least, terms.accountDaily, terms.networkDaily) = (1, dollars(100_000_000), dollars(4_000_000))
    (terms.delay, terms.lifetime) = (3 * Duration64.second, Duration64.minute)
    return terms
  }

  private let site: Site
  private let run: Run
  /// What the custodian has paid, by the withdrawal's number.
  private var paid: [UInt64: Amount] = [:]
  /// The bank's deposit that the validators have yet to book.
  private var incoming: Attestation?

  init(on site: Site, run: Run) {
    (self.site, self.run) = (site, run)
    site.watch(witness)
  }

  private var network: SimulatedNetwork { site.network }
  private var open: [(number: UInt64, record: WithdrawalRecord)] { network.house.withdrawals(from: 0, limit: .max) }

  // MARK: The custodian

  /// The released verifiers accept a withdrawal's record under any certified header whose time has reached `payableFrom`.
  private func witness(_ block: SimulatedBlock, before: BlockExecutor) {
    for case .withdrawalClosed(let number, _, let amount, let isPaid) in block.events.map(\.kind) {
      run.require(
        isPaid == (paid[number] != nil), .custody, on: site,
        "withdrawal \(number) of \(amount) was both paid and refunded")
      run.count(isPaid ? .withdrawalsPaid : Self.isOverlooked(number) ? .withdrawalsLapsed : .withdrawalsCancelled)
    }
    guard network.executor.clearing.custody.tables.withdrawals.count > 0 else { return }
    let time = site.keepsPromises ? block.header.timestamp : network.house.timestamp
    for (number, record) in open where paid[number] == nil && (record.payableFrom...record.payableUntil).contains(time)
    {
      if network.genesis.market.custody == nil || !Self.isOverlooked(number) { paid[number] = record.amount }
    }
    // CUSTODY-9 moves them just past the header's time.
    let due = network.house.timestamp + 1...max(network.house.timestamp, block.header.timestamp) + 1
    if block.isWaiting, open.contains(where: { due.contains($0.record.payableFrom) }) {
      run.count(.withdrawalsDueWhileWaiting)
    }
  }

  /// Nobody brings the custodian a proof of these.
  private static func isOverlooked(_ number: UInt64) -> Bool { number % 16 == 7 }

  // MARK: Users and validators

  func act() {
    guard !site.isHalted else { return }
    if run.has(.custody) { transact() }
    guard network.executor.clearing.custody.tables.withdrawals.count > 0 else { return }
    for (number, record) in open {
      if paid[number] != nil || network.clock.now > record.payableUntil {
        if run.isPrompt() { book(number, isPaid: paid[number] != nil) }
      }
      // An owner tries this whether or not it has been paid.
      if run.sometimes(12), let owner = site.users.first(where: { $0.account == record.account }) {
        site.send(.cancelWithdrawal(number: number), by: owner)
      }
    }
  }

  private func transact() {
    let next = network.house.source(1).next
    if case .deposit(_, let number, _, _) = incoming, number < next { incoming = nil }
    if run.sometimes(25) {
      // The last user is the one who defaults.
      let user = run.dice.pick(Array(site.users.dropLast()))
      if run.dice.chance(30) {
        site.send(.withdraw(amount: run.dice.number(in: 1...dollars(60_000)), destination: [1]), by: user)
      } else if network.cash(user.account) > Self.large + dollars(300_000) {
        site.send(.withdraw(amount: Self.large, destination: [1], source: 1), by: user)
      } else if incoming == nil {
        incoming = .deposit(source: 1, number: next, account: user.account, amount: Self.large)
      }
    }
    if let incoming { attest(incoming) }
  }

  private func book(_ number: UInt64, isPaid: Bool) {
    guard network.genesis.market.custody == nil else { return attest(.payment(withdrawal: number, paid: isPaid)) }
    site.send(.closeWithdrawal(number: number, paid: isPaid), by: network.custodian)
  }

  private func attest(_ word: Attestation) {
    for validator in network.validators.dropLast() { site.send(.attest(word), by: validator) }
  }

  // MARK: The end

  /// Whether only a new day lets any more money leave.
  var awaitsNextDay: Bool {
    let open = open
    return !open.isEmpty
      && open.allSatisfy {
        paid[$0.number] == nil
          && (Self.isOverlooked($0.number) || $0.record.payableFrom > network.clock.now + Self.terms.delay)
          && $0.record.payableUntil >= network.clock.now
      }
  }

  /// PROMISE-4: each of these owners asks for all the cash in its accounts. Returns what is still in the house.
  func withdrawEverything(of owners: [Signer]) -> InterchainFault? {
    // CUSTODY-10: a quorum may have added limits, which are never lower than these.
    let most = network.house.terms.custody == nil ? .max : Self.terms.networkDaily / 2
    var left: String? = open.first.map { "withdrawal \($0.number) is still open" }
    for (account, amount) in Holdings.payable(in: network, run: run) {
      left = "account \(account.hex) still has \(amount)"
      let main = network.account(account)?.owner ?? account
      guard let owner = owners.first(where: { $0.account == main }) else { continue }
      site.send(.withdraw(amount: min(amount, most), destination: [2]), by: owner, account: account)
    }
    let (total, debited) = (paid.values.reduce(0, +), network.house.statistics.withdrawals)
    run.require(
      left != nil || total == debited, .custody, on: site, "the custodian paid \(total) for debits of \(debited)")
    return left.map { (Promise.exit.rawValue, "on \(network.name), \($0)") }
  }
}
