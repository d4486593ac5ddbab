// One comparison of the vault with the books. The order of its reads matters, and Reserves.swift says why.

public import ClearingModel
public import Client
public import Ethereum
public import Platform
import Primitives

public struct VaultSurvey: Sendable {
  public let terms: NetworkTerms
  public let binding: VaultBinding
  /// The block at which payments were counted.
  public let start: EthereumBlock
  /// What the vault at that block proves about open withdrawals. Attest it only if the block is finalized.
  public let settlements: [Attestation]
  /// Authorised withdrawals that the vault had not paid.
  public let unpaidCount: Int
  public let holdings: Holdings
  /// The newest block, and the vault there from the books' lowest open deposit on.
  public let latest: EthereumBlock
  public let report: VaultReport
  public let reserves: Reserves?
  /// Whether the vault has retired the announced group key since. Enacting the change then leaves its key alone.
  let announcesRetiredKey: Bool
  /// How long the reads of the books took.
  let booksTime: Instant

  /// `onProgress` hears how many withdrawals have been compared.
  public init(
    _ vault: VaultContract, _ api: NodeAPI, from tag: EthereumBlock.Tag, onProgress: (Int) -> Void = { _ in }
  ) async throws(CommandFailure) {
    // The chain ID comes first. If the node resumes under another during the survey, nothing signed for this one executes.
    let terms = try await NetworkTerms.load(from: api, timeout: .seconds(10))
    let start = try await vault.block(tag)
    let before = try await vault.report(at: start)
    let binding = try VaultBinding(of: before, to: terms)

    var books = Books(api)
    var tally = WithdrawalTally(at: start, binding: binding)
    var next: UInt64? = 0
    while let first = next {
      let page = try await books.page(from: first, of: before.source)
      next = page.next
      guard !page.withdrawals.isEmpty else { continue }
      let ids = page.withdrawals.map { $0.record.vaultID(number: $0.number) }
      for (withdrawal, progress) in zip(page.withdrawals, try await vault.report(at: start, withdrawals: ids).progress)
      {
        tally.add(withdrawal.number, withdrawal.record, progress, at: page.time)
      }
      onProgress(tally.count)
    }

    let holdings = try await books.holdings(of: before.source)
    let latest = try await vault.block(.latest)
    let report = try await vault.report(at: latest, firstDeposit: holdings.deposits.next)
    if let key = report.announcement?.network.groupKey, key != report.network.groupKey {
      announcesRetiredKey = try await vault.isRetired(key, at: latest) == true
    } else {
      announcesRetiredKey = false
    }
    self.terms = terms
    self.binding = binding
    self.start = start
    self.holdings = holdings
    self.latest = latest
    self.report = report
    booksTime = books.readingTime
    settlements = tally.settlements
    unpaidCount = tally.unpaidCount
    reserves = Reserves(
      paidBefore: before.paidTotal, paidOpen: tally.paidOpen, holdings: holdings, report: report, block: latest)
  }
}

private struct WithdrawalTally {
  private let block: EthereumBlock
  private let binding: VaultBinding
  private(set) var count: Int = 0
  private(set) var unpaidCount: Int = 0
  private(set) var paidOpen: Int128 = 0
  private(set) var settlements: [Attestation] = []

  init(at block: EthereumBlock, binding: VaultBinding) {
    self.block = block
    self.binding = binding
  }

  mutating func add(_ number: UInt64, _ record: WithdrawalRecord, _ progress: VaultReport.Progress, at time: Timestamp)
  {
    count += 1
    if progress == .paid {
      paidOpen += Int128(record.amount)
    } else if record.isAuthorised(at: time) {
      unpaidCount += 1
    }
    if let paid = Verdicts.payment(of: record, progress, at: block, binding: binding, booksTime: time) {
      settlements.append(.payment(withdrawal: number, paid: paid))
    }
  }
}
