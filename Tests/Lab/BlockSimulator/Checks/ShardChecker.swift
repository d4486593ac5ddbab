// The rules of shards, restated for one shard. It knows which checkpoints are valid, and what everybody has voted.

import Clearing
import Consensus
import Execution
import Interchain
import Ledger
import Primitives
import Shards
import Sodium

final class ShardChecker {
  enum Vote: Hashable { case signature, attestation, valid, invalid }

  /// What a committee has put out under one checkpoint.
  struct Publication {
    let checkpoint: ShardCheckpoint
    let isValid: Bool
    /// Nil if it is withheld.
    let segment: [UInt8]?
  }

  /// Of four validators.
  private static let quorum: Int = 3

  let anchor: Site
  let site: Site
  let terms: ShardTerms
  let options: ShardOptions
  /// By checkpoint hash.
  var publications: [Digest: Publication] = [:]
  /// The keys that have broken a rule on their own.
  var offenders: Set<PublicKey> = []
  /// Whether the shard's own state has left the rules.
  var isCorrupt: Bool = false
  /// Its users have left, and its committee has stopped, which is the only way to end a shard.
  var isRetired: Bool = false
  private(set) var accepted: ShardCheckpoint

  private let run: Run
  private var votes: [Digest: [Vote: Set<PublicKey>]] = [:]
  private var messages: [(account: AccountID, deposit: Amount)] = []
  private var executed: Int = 0
  private var sentHome: [(height: Height, owner: AccountID, amount: Amount)] = []
  private var paid: [AccountID: Amount] = [:]
  private var bonds: [AccountID: Amount] = [:]
  private var slashed: Amount = 0
  private var halt: HaltBounds
  /// It was closed for a halt because it could not follow its anchor's key.
  private var wasCutOff: Bool = false
  private var postedAt: [UInt64: Timestamp] = [:]
  private var challengers: [UInt64: AccountID] = [:]
  private var allowance: AllowanceBound
  /// Why the watcher could not stake against these checkpoints.
  private var refusedStakes: [UInt64: RejectionCode] = [:]
  private var doubleSigners: [PublicKey] = []
  private var anchorPrices: Set<EventKind> = []
  private var settlements: [FeedKey: Price] = [:]
  private var closingPrices: [InstrumentID: Price]?
  private var entitlements: [AccountID: ClosedRange<Amount>]?

  init(anchor: Site, site: Site, terms: ShardTerms, options: ShardOptions, run: Run) {
    (self.anchor, self.site, self.terms, self.options, self.run) = (anchor, site, terms, options, run)
    accepted = terms.genesisCheckpoint
    allowance = AllowanceBound(perDay: terms.dailyAllowance)
    halt = HaltBounds(periods: terms.periods, anchorKey: anchor.network.groupKey)
    for block in anchor.network.blocks { observe(block, on: anchor) }
  }

  var id: Digest { terms.chain }
  var registry: ShardRegistry { anchor.network.executor.system.tables.interchain.shards }
  var record: ShardRecord? { registry.shard(id) }
  var hasTurned: Bool { isRetired || options.conduct != .honest && run.step >= options.turningStep }

  /// Sends a vote to the anchor, and remembers it whether or not it arrives.
  func cast(_ vote: Vote, on checkpoint: ShardCheckpoint, by signer: Signer) {
    votes[checkpoint.hash, default: [:]][vote, default: []].insert(signer.publicKey)
    let action: ShardAction =
      switch vote {
      case .signature: .sign(checkpoint)
      case .attestation: .attest(checkpoint.id)
      case .valid, .invalid: .verdict(checkpoint.id, isValid: vote == .valid)
      }
    anchor.send(action.request, by: signer)
  }

  private func hasQuorum(_ vote: Vote, on hash: Digest) -> Bool { votes[hash]?[vote]?.count ?? 0 >= Self.quorum }

  // MARK: Blocks

  func observe(_ block: SimulatedBlock, on origin: Site) {
    if origin === anchor {
      findDoubleSigners(in: block)
      findRefusedStakes(in: block)
      if let pin = site.network.interchain.home.pin, !anchor.network.isFollowable(by: pin, on: site.network) {
        halt.noteCutOff(at: anchor.runningTime)
      }
      if record?.isCongested == true { halt.notePause(at: anchor.runningTime) }
      if record?.status == .open { halt.follow(anchorKey: anchor.network.groupKey) }
    }
    for event in block.events {
      switch (event.kind, origin === anchor) {
      case (.price, true): anchorPrices.insert(event.kind)
      case (.expirySettled(let underlying, let expiry, let price, _, _), true):
        settlements[FeedKey(underlying, expiry)] = price
      case (.price, false) where origin === site:
        run.require(anchorPrices.contains(event.kind), "SHARD-2", "a shard has a price that its anchor never had")
      case (.expirySettled(let underlying, let expiry, let price, _, _), false) where origin === site:
        run.require(settlements[FeedKey(underlying, expiry)] == price, "SHARD-2", "a shard settled at its own price")
      case (.trade, false) where origin === site: run.count(.shardTrades)
      default: break
      }
    }
  }

  /// Those whose signature this block has refused only because the anchor holds another one of theirs.
  private func findDoubleSigners(in block: SimulatedBlock) {
    for outcome in block.executed.result.outcomes where outcome.rejection == .alreadyVoted {
      guard let (request, key) = anchor.requests[outcome.hash],
        case .sign(let checkpoint)? = try? request.decode(ShardAction.self), checkpoint.chain == id
      else { continue }
      let recorded: Digest? = registry.checkpoint(id, number: checkpoint.number)?.signatures.choice(of: key)
      if recorded != checkpoint.hash { doubleSigners.append(key) }
    }
  }

  private func findRefusedStakes(in block: SimulatedBlock) {
    for outcome in block.executed.result.outcomes where outcome.rejection != .alreadyExists {
      guard let code = outcome.rejection, let (request, key) = anchor.requests[outcome.hash],
        key == anchor.watcher.publicKey, case .challenge(let checkpoint)? = try? request.decode(ShardAction.self),
        checkpoint.shard == id
      else { continue }
      refusedStakes[checkpoint.number] = refusedStakes[checkpoint.number] ?? code
    }
  }

  // MARK: Events

  func observe(_ event: InterchainEvent, in header: Header, on origin: Site) {
    guard event.subject == id else { return }
    switch event.kind {
    case .shardMessageSent: send(event)
    case .shardMessageExecuted: execute(event)
    case .sentHome:
      sentHome.append((header.height, event.account, event.amount))
      site.books.receive(-event.amount, for: event.account)
    case .shardBondPosted:
      bonds[event.account] = terms.bond
      anchor.books.move(terms.bond, from: event.account, to: .escrow)
    case .shardBondReleased: release(event.account)
    case .shardBondSlashed: slash(event)
    case .checkpointSigned:
      run.require(hasQuorum(.signature, on: event.detail), "SHARD-4", "checkpoint \(event.number) lacks signatures")
    case .checkpointPosted:
      postedAt[event.number] = anchor.runningTime
      let isStored: Bool = hasQuorum(.attestation, on: event.detail) && publications[event.detail]?.segment != nil
      run.require(isStored, "SHARD-6", "checkpoint \(event.number) was posted, but no quorum has its segment")
    case .checkpointChallenged:
      challengers[event.number] = event.account
      if event.account == anchor.watcher.account, anchor.lacksPrices(anchor.watcher) {
        run.count(.challengesWithoutPrices)
      }
      anchor.books.move(terms.stake, from: event.account, to: .escrow)
    case .checkpointAccepted: accept(event)
    case .checkpointReverted: revert(event)
    case .shardClosed: close()
    case .shardValued: value(event)
    case .shardPaid: pay(event)
    default: break
    }
  }

  private func send(_ event: InterchainEvent) {
    var deposit: Amount = 0
    if case .deposit(_, let amount) = registry.message(id, number: event.number)?.body { deposit = amount }
    halt.noteMessage(at: anchor.runningTime)
    messages.append((event.account, deposit))
    anchor.books.move(deposit, from: event.account, to: .escrow)
  }

  private func execute(_ event: InterchainEvent) {
    guard Int(event.number) == executed, executed < messages.count, messages[executed].account == event.account,
      messages[executed].deposit == 0 || messages[executed].deposit == event.amount
    else { return run.violate("SHARD-3", "the shard executed a message \(event.number) that the anchor had not sent") }
    site.books.receive(messages[executed].deposit, for: event.account)
    if event.account != .zero { run.count(messages[executed].deposit > 0 ? .shardDeposits : .forcedActions) }
    executed += 1
  }

  private func release(_ account: AccountID) {
    let isServing: Bool = closingPrices == nil && accepted.committee.contains { AccountID($0) == account }
    run.require(!isServing, "SHARD-1", "a serving validator took its bond back")
    anchor.books.move(bonds.removeValue(forKey: account) ?? 0, from: .escrow, to: account)
  }

  private func slash(_ event: InterchainEvent) {
    let isOffender: Bool = offenders.contains { AccountID($0) == event.account }
    run.require(isOffender || hasTurned || wasCutOff, Promise.honestParty.rawValue, "an honest validator was slashed")
    let most = isOffender ? terms.bond : penalty(of: event.account, for: event.number)
    let lost = terms.bond - bonds[event.account, default: 0] + event.amount
    run.require(lost <= most, "SHARD-10", "a validator lost \(lost) of its bond, but owes at most \(most)")
    bonds[event.account, default: 0] -= event.amount
    slashed += event.amount
    if isOffender, bonds[event.account] == 0 { run.count(.doubleSignersSlashed) }
  }

  /// SHARD-9, SHARD-10: the whole bond for signing a checkpoint that a quorum found invalid, and otherwise at most a tenth.
  private func penalty(of account: AccountID, for number: UInt64) -> Amount {
    for (hash, publication) in publications
    where publication.checkpoint.number == number && hasQuorum(.invalid, on: hash) {
      if votes[hash]?[.signature]?.contains(where: { AccountID($0) == account }) == true { return terms.bond }
    }
    return record?.closure != .halted || halt.owesPenalty(after: accepted.messagesExecuted) ? terms.bond / 10 : 0
  }

  // MARK: Decisions

  private func accept(_ event: InterchainEvent) {
    if challengers[event.number] == nil {
      let waited: Timestamp = anchor.runningTime - (postedAt[event.number] ?? anchor.runningTime)
      run.require(waited >= terms.periods.challenge, "SHARD-7", "checkpoint \(event.number) was accepted too early")
    } else {
      run.require(hasQuorum(.valid, on: event.detail), "SHARD-8", "checkpoint \(event.number) was accepted in dispute")
      anchor.books.move(terms.stake, from: .escrow, to: Books.insurance)
      run.count(.falseChallenges)
    }
    guard let publication = publications[event.detail], publication.isValid, event.number == accepted.number + 1 else {
      if let code = refusedStakes[event.number] {
        run.require(
          false, .honestParty, on: anchor, "the watcher's stake was refused as \(code), and it lost the dispute")
      }
      return run.violate("SHARD-8", "the invalid checkpoint \(event.number) was accepted")
    }
    if publication.checkpoint.committee != accepted.committee { run.count(.shardCommitteeChanges) }
    accepted = publication.checkpoint
    run.count(.checkpointsAccepted)
  }

  private func revert(_ event: InterchainEvent) {
    let isValid: Bool = publications[event.detail]?.isValid ?? false
    run.require(!isValid, "SHARD-8", "the valid checkpoint \(event.number) was reverted")
    guard let challenger = challengers[event.number] else { return }
    anchor.books.move(terms.stake, from: .escrow, to: challenger)
    guard event.number == accepted.number + 1 else { return }
    guard options.conduct != .crashesReplay else { return run.count(.closedUndecided) }
    run.require(hasQuorum(.invalid, on: event.detail), "SHARD-8", "checkpoint \(event.number) was reverted in dispute")
    let signers: [PublicKey] = registry.checkpoint(id, number: event.number)?.signers ?? []
    let isPunished: Bool = signers.count >= Self.quorum && signers.allSatisfy { bonds[AccountID($0)] == 0 }
    run.require(isPunished, "SHARD-9", "a signer of the invalid checkpoint \(event.number) still has its bond")
    let reward: Amount = terms.bond / 10 * Amount(signers.count)
    slashed -= reward
    anchor.books.move(reward, from: .escrow, to: challenger)
    switch options.conduct {
    case .skipsBestOrder: run.count(.skippedOrdersReverted)
    case .forgesSignatures: run.count(.forgedSignaturesReverted)
    case .forgesPrices: run.count(.forgedPricesReverted)
    case .skipsDeposits: run.count(.skippedDepositsReverted)
    default: run.count(.mintingReverted)
    }
  }

  private func close() {
    guard anchor.network.genesis.resume == nil else { return run.count(.closedByResumption) }
    if let record, record.closure == .halted {
      let wait = halt.wait(after: record.posted.messagesExecuted, at: anchor.runningTime)
      run.require(wait >= terms.periods.halt, "SHARD-10", "a shard was closed for a halt of only \(wait) ns")
    }
    let isExcused = [.halted, .congested].contains(record?.closure) && halt.excusesClosure(at: anchor.runningTime)
    if isExcused { run.count(Excuse.shardCutOff) }
    // Congestion has no penalty.
    wasCutOff = isExcused && record?.closure == .halted
    run.require(
      hasTurned || isExcused, Promise.honestParty.rawValue,
      "an honest shard was closed" + (halt.cutOffAt.map { " \(anchor.runningTime - $0) ns after it was cut off" } ?? "")
    )
    switch options.conduct {
    case .withholdsData: run.count(.closedWithholding)
    case .censors: run.count(.closedCensoring)
    case .halts: run.count(.closedHalted)
    default: break
    }
  }

  // MARK: Money

  private func sentHome(upTo height: Height) -> [AccountID: Amount] {
    Dictionary(sentHome.filter { $0.height <= height }.map { ($0.owner, $0.amount) }, uniquingKeysWith: +)
  }

  private var deposited: Amount { messages.reduce(0) { $0 + $1.deposit } }

  /// After every step: the vault backs all cash on the shard and in transit either way.
  func reconcile() {
    guard let record else { return }
    let paidOut: Amount = paid.values.reduce(0, +)
    if entitlements == nil {
      let down: Amount = messages[executed...].reduce(0) { $0 + $1.deposit }
      let up: Amount = sentHome.reduce(0) { $0 + $1.amount } - paidOut
      let backed: Amount = record.vault.balance - slashed
      run.require(backed == down + site.books.funds + up, "conservation", "the vault does not match the shard's cash")
    }
    if record.status == .valuing, closingPrices == nil { closingPrices = prices(at: registry.closingMarks(id)) }
    for key in doubleSigners where registry.bond(id, key: key) != nil {
      run.violate("SHARD-9", "a validator has signed two checkpoints of one number and still has its bond")
    }
  }

  /// The anchor's own marks and settlement prices, read in the step that stored the closing marks.
  private func prices(at stored: ClosingMarks?) -> [InstrumentID: Price] {
    var prices: [InstrumentID: Price] = [:]
    for instrument in anchor.network.market.instruments {
      if let index = settlements[FeedKey(instrument.underlying, instrument.expiry)] {
        prices[instrument] = max(0, instrument.kind == .put ? instrument.strike - index : index - instrument.strike)
      } else if stored?.time == anchor.network.lastBlock.header.timestamp {
        prices[instrument] = anchor.network.executor.clearing.instrument(instrument)?.markPrice
      } else {
        prices[instrument] = stored?.marks.first { $0.instrument == instrument }?.price
      }
    }
    return prices
  }

  private func value(_ event: InterchainEvent) {
    var fixed: [AccountID: Amount] = sentHome(upTo: accepted.height)
    for (owner, deposit) in messages[Int(accepted.messagesExecuted)...] { fixed[owner, default: 0] += deposit }
    let exit: ExitOracle = ExitOracle(
      records: site.network.records(at: accepted.height), prices: closingPrices ?? [:], owedInFull: fixed,
      vault: deposited + slashed)
    run.require(event.amount == exit.total, "SHARD-11", "the payouts add up to \(event.amount), not \(exit.total)")
    entitlements = exit.entitlements
    anchor.books.move(deposited + slashed - exit.total, from: .escrow, to: Books.insurance)
    if exit.hasPositions { run.count(.exitsWithPositions) }
    if exit.hasShortfall { run.count(.exitsWithShortfall) }
    if exit.hasFundLosses { run.count(.exitsWithFundLosses) }
  }

  private func pay(_ event: InterchainEvent) {
    let total: Amount = paid[event.account, default: 0] + event.amount
    paid[event.account] = total
    anchor.books.move(event.amount, from: .escrow, to: event.account)
    if let entitlements {
      let isExact: Bool = entitlements[event.account]?.contains(total) ?? false
      run.require(isExact, "SHARD-11", "an owner got \(total), which is not its share of the last valid state")
      return run.count(.exitsPaid)
    }
    let due: Amount = sentHome(upTo: accepted.height)[event.account] ?? 0
    run.require(total <= due, "SHARD-7", "an owner got \(total), but sent home \(due) under accepted roots")
    let isAllowed: Bool = allowance.take(event.amount, at: anchor.runningTime)
    run.require(isAllowed, "SHARD-7", "a claim was paid beyond the allowance")
    run.count(.claimsPaid)
  }

  // MARK: The end

  var unsettled: InterchainFault? {
    guard let record else { return ("SHARD-1", "the shard was not admitted") }
    switch record.status {
    case .bonding, .closed, .valuing: return ("SHARD-11", "the shard is still \(record.status)")
    case .finished:
      let isPaid: Bool = entitlements?.allSatisfy { $1.contains(paid[$0] ?? 0) } ?? false
      guard isPaid, record.vault.balance == 0 else { return ("SHARD-11", "an owner has not been paid") }
      return registry.bonds(of: id).isEmpty ? nil : ("SHARD-1", "a bond is still locked")
    case .open:
      // A thief whose victim has nothing to spare has done nothing.
      let lacksVictim = options.conduct == .forgesSignatures && !isCorrupt && !isRetired
      guard !hasTurned || lacksVictim else { return ("SHARD-10", "a shard that \(options.conduct) is still open") }
      guard messages[Int(accepted.messagesExecuted)...].allSatisfy({ $0.account == .zero }) else {
        return ("SHARD-3", "a user's message is in no accepted checkpoint")
      }
      let left = allowance.available(at: anchor.runningTime)
      guard left >= dollars(100), paid != sentHome(upTo: .max) else { return nil }
      return ("SHARD-7", "cash that was sent home has not arrived, although \(left) of the allowance is left")
    }
  }
}
