// One network, simulated block by block: the real executor under signed proposals and a seeded group key.
//
// Consensus is not simulated here; `Simulator` does that. Every block is final unless `rollBack` takes it back.

import Audits
public import Books
public import Clearing
import CommitteeKey
import Consensus
public import Execution
import Gossip
public import Governance
public import Ledger
public import Primitives
public import Sodium
public import Threshold
import Wire

/// Sees a block of a simulated network, and the engine after it.
package typealias BlockObserver = (SimulatedBlock, ClearingHouse) -> Void

public final class SimulatedNetwork {
  /// What each block adds to the shared clock.
  public static let blockTime: Timestamp = Duration64.millisecond
  private static let undoableBlocksMax: Int = 4

  public let name: String
  public let clock: VirtualClock
  public let scheme: SignatureScheme
  public let judge: BatchJudge
  public let market: SimulatedMarket
  /// The same keys on every network.
  public let traders: [Signer]

  public private(set) var genesis: Genesis
  public private(set) var chain: Digest
  public private(set) var genesisRecords: [RecordChange]
  public private(set) var genesisRoot: Digest
  public private(set) var executor: BlockExecutor
  /// Since the present genesis.
  public private(set) var blocks: [SimulatedBlock] = []
  /// Every group key so far, oldest first. A shard's is in no record, because no rule reads a shard's certificates.
  public private(set) var groupSigners: [SigningKey]
  /// What the validators observe in the next round, by underlying.
  public var indexPrices: [Price]
  public var publishesPrices: Bool

  var feeders: SimulatedFeeders
  var sealers: SealingHolders = SealingHolders()
  /// Sees each block as soon as it is made, with the state before it.
  var witness: ((SimulatedBlock, _ before: BlockExecutor) -> Void)?
  private(set) var history: RecordHistory
  private(set) var committee: Committee
  /// One for the genesis and one for each block.
  private var tips: [ChainTip]
  private var signers: [PublicKey: Signer]
  private var queue: [[UInt8]] = []
  /// Queued transactions whose signatures a corrupt committee takes as valid.
  private var unchecked: Set<Digest> = []
  private var nonces: UInt64 = 0
  private var auditFailures: [String] = []
  private let ceremonies: KeyCeremonies = KeyCeremonies()

  // MARK: Founding

  /// A network with four validators whose traders have 1,000,000 USD each. Its first block, with prices, is made.
  public convenience init(
    _ name: String, clock: VirtualClock, traders: Int = 6, scheme: SignatureScheme = .standIn,
    symbols: [String] = ["BTC", "ETH"], judge: BatchJudge = .immediate, adjust: (inout Genesis) -> Void = { _ in }
  ) {
    let traders: [Signer] = (0..<traders).map { Self.signer("trader \($0)", scheme: scheme) }
    var genesis: Genesis = Self.genesis(name, time: clock.now, symbols: symbols, scheme: scheme)
    genesis.market.listings = Self.market(of: genesis).listings
    genesis.market.accounts = traders.map { FundedAccount(account: $0.account, amount: dollars(1_000_000)) }
    // No epoch ends, so the seeded key is never reshared.
    genesis.keys = KeyScheduleSettings(epochBlocks: 10_000_000)
    adjust(&genesis)
    self.init(name, genesis: genesis, clock: clock, traders: traders, scheme: scheme, judge: judge)
    installGroupKey(validators: validators.map(\.publicKey))
    makeBlock()
  }

  /// A shard at its genesis, which the anchor has yet to admit. It generates keys, and so can change its validators, only if
  /// `adjust` gives it epochs, as `shortEpochs` does.
  public convenience init(_ name: String, shardOf anchor: SimulatedNetwork, adjust: (inout Genesis) -> Void = { _ in })
  {
    let terms: MarketGenesis = anchor.genesis.market
    var genesis: Genesis = Self.genesis(
      name, time: terms.time, symbols: terms.underlyings.map(\.symbol), scheme: anchor.scheme)
    genesis.version = anchor.house.protocolVersion
    genesis.market.clockStart = terms.clockStart
    genesis.market.clockRate = terms.clockRate
    genesis.market.anchor = AnchorTerms(chain: anchor.chain, groupKey: anchor.groupKey)
    adjust(&genesis)
    self.init(
      name, genesis: genesis, clock: anchor.clock, traders: anchor.traders, scheme: anchor.scheme, judge: anchor.judge)
  }

  private init(
    _ name: String, genesis: Genesis, clock: VirtualClock, traders: [Signer], scheme: SignatureScheme, judge: BatchJudge
  ) {
    self.name = name
    self.genesis = genesis
    self.clock = clock
    self.traders = traders
    self.scheme = scheme
    self.judge = judge
    chain = genesis.chain
    market = Self.market(of: genesis)
    signers = Dictionary(uniqueKeysWithValues: Self.founders(of: name, scheme: scheme).map { ($0.publicKey, $0) })
    groupSigners = [Self.key("\(name) group 0")]
    indexPrices = genesis.market.underlyings.map { SimulatedMarket.firstPrice(of: $0.symbol) }
    publishesPrices = genesis.market.anchor == nil
    feeders = SimulatedFeeders(underlyings: genesis.market.underlyings.count)
    (executor, genesisRecords) = Self.open(InMemoryStore(), genesis: genesis, scheme: scheme, judge: judge)
    genesisRoot = executor.tree.root
    history = RecordHistory(genesisRecords)
    committee = Committee(of: executor.clearing)
    tips = [ChainTip(genesis: genesis, chain: chain)]
  }

  /// Epochs of 16 blocks, the fewest in which a resharing can complete.
  public static func shortEpochs(_ genesis: inout Genesis) {
    genesis.keys = KeyScheduleSettings(
      epochBlocks: 16, windows: CeremonyWindows(keys: 2, dealing: 2, complaints: 2, life: 2))
  }

  /// The same name always gives the same key.
  public static func signer(_ name: String, scheme: SignatureScheme = .standIn) -> Signer {
    let (a, b, c, d): (UInt64, UInt64, UInt64, UInt64) = Blake2b.hash(Array(name.utf8)).words
    return scheme == .ed25519 ? .ed25519(key(name)) : .standIn(PublicKey(words: (a, b, c, d)))
  }

  public static func key(_ name: String) -> SigningKey {
    guard let key = SigningKey(seed: Blake2b.hash(Array(name.utf8)).bytes) else { preconditionFailure("a short seed") }
    return key
  }

  /// Even under stand-in signatures these are points of the curve, as `Genesis.fault` requires.
  private static func validator(_ name: String, scheme: SignatureScheme) -> Signer {
    scheme == .ed25519 ? .ed25519(key(name)) : .standIn(key(name).publicKey)
  }

  private static func founders(of name: String, scheme: SignatureScheme) -> [Signer] {
    (0..<4).map { validator("\(name) validator \($0)", scheme: scheme) }
  }

  private static func genesis(_ name: String, time: Timestamp, symbols: [String], scheme: SignatureScheme) -> Genesis {
    let keys: [PublicKey] = founders(of: name, scheme: scheme).map(\.publicKey)
    return Genesis(
      name: name,
      validators: keys.enumerated().map { GenesisValidator(name: "v\($0)", key: $1, host: "v\($0)", port: 1) },
      market: MarketGenesis(
        network: "test", time: time, underlyings: symbols.map(UnderlyingTerms.init(symbol:)),
        custodian: signer("custodian", scheme: scheme).publicKey,
        listingAuthority: signer("authority", scheme: scheme).publicKey, validators: keys),
      keys: KeyScheduleSettings(epochBlocks: 0), parameters: [ParameterValue(.fallback, 0)])
  }

  static func market(of genesis: Genesis) -> SimulatedMarket {
    let bitcoin: Int = genesis.market.underlyings.firstIndex { $0.symbol == "BTC" } ?? 0
    return SimulatedMarket(start: genesis.market.clockStart, underlying: UnderlyingID(bitcoin))
  }

  private static func open(
    _ store: InMemoryStore, genesis: Genesis, scheme: SignatureScheme, judge: BatchJudge
  ) -> (BlockExecutor, [RecordChange]) {
    do {
      let state: LedgerState = try LedgerState(of: store, genesis: genesis, scheme: scheme)
      var system: SystemState = state.system
      system.judge = judge
      return (BlockExecutor(clearing: state.clearing, system: system, tree: state.tree), store.allRecords())
    } catch { preconditionFailure("the genesis does not open: \(error)") }
  }

  // MARK: Reading

  public var validators: [Signer] { committee.keys.compactMap { signers[$0] } }
  public var custodian: Signer { holder(of: .custodian) }
  public var authority: Signer { holder(of: .listingAuthority) }
  public var groupKey: PublicKey { groupSigners[groupSigners.count - 1].publicKey }
  public var height: Height { tip.header.height }
  public var root: Digest { executor.tree.root }
  public var lastBlock: SimulatedBlock { blocks[blocks.count - 1] }
  private var tip: ChainTip { tips[tips.count - 1] }

  public func account(_ id: AccountID) -> AccountView? { executor.account(id) }

  /// The key that the genesis names, and the one that can replace it.
  func signers(of role: MarketRole) -> [Signer] {
    ["", "second "].map { Self.signer($0 + (role == .custodian ? "custodian" : "authority"), scheme: scheme) }
  }

  private func holder(of role: MarketRole) -> Signer {
    let both = signers(of: role)
    return both.first { $0.publicKey == executor.clearing.terms[role] } ?? both[0]
  }

  /// The signer of any past, present or proposed validator.
  public func signer(of key: PublicKey) -> Signer? { signers[key] }

  // MARK: Blocks

  /// Shows `observer` every block from now on, beside those who watch already.
  package func show(to observer: BlockObserver?) {
    guard let observer else { return }
    let earlier = witness
    witness = { [unowned self] block, before in
      earlier?(block, before)
      observer(block, executor.clearing)
    }
  }

  /// Signs a transaction and queues it for the next block.
  @discardableResult public func submit(_ actions: [Action], by signer: Signer, account: AccountID? = nil) -> Digest {
    submit(bytes: transaction(actions, by: signer, account: account).wireBytes)
  }

  /// `asValid` makes the network execute it whatever its signature is, as a corrupt committee could.
  @discardableResult public func submit(bytes: [UInt8], asValid: Bool = false) -> Digest {
    let hash: Digest = TransactionCheck.hash(of: bytes)
    queue.append(bytes)
    if asValid { unchecked.insert(hash) }
    return hash
  }

  public func transaction(_ actions: [Action], by signer: Signer, account: AccountID? = nil) -> Transaction {
    nonces += 1
    var transaction: Transaction = Transaction(
      chain: chain, signer: signer.publicKey, account: account, nonce: Nonce.make(time: clock.now, random: nonces),
      expiry: clock.now + Duration64.minute, mode: .allOrNothing, actions: actions)
    transaction.signature = signer.sign(transaction.signingBytes)
    return transaction
  }

  /// Orders and executes what is queued. The first block of each round also has the validators' prices. On a locked state,
  /// at most `bundles` validators release their shares, so fewer than two make it a waiting block (SEAL-8).
  @discardableResult public func makeBlock(bundles: Int = .max) -> SimulatedBlock {
    clock.now += Self.blockTime
    observe()
    let entries: [[UInt8]] = ceremonies.entries(for: executor.system.keys, signers: signers) + queue
    var own = sealers.entries(
      for: executor.system.sealingKeys, batch: executor.sealing?.batch, bundles: bundles, members: validators,
      at: ChainMoment(height: height, time: clock.now))
    let retirement = ceremonies.retirementEntries(
      for: executor.system.keys, members: validators, prove: certifiedSuccession(from:))
    if !retirement.isEmpty { own = own.isEmpty ? retirement : zip(own, retirement).map { $0 + $1 } }
    let before = witness == nil ? nil : executor
    var next: ChainTip = tip
    var (proposal, ordered, batches): (Proposal, OrderedBlock, [HeldBatch]) = next.propose(
      entries, own: own, at: clock.now, root: blocks.last?.executed.stateRoot ?? genesisRoot, committee: committee,
      signers: validators)
    for held in batches { ordered.append(held, checked: check(held.batch), validators: committee.n) }
    if executor.undoableBlocks == Self.undoableBlocksMax { executor.release() }
    let step = runningStep(to: proposal.header.timestamp)
    let executed: ExecutedBlock = executor.apply(ordered, orderedBy: committee)
    history.append(block: executed.result.changes)
    tips.append(next)
    blocks.append(
      SimulatedBlock(
        proposal: proposal, hash: next.hash, batches: batches.map(\.batch), inputs: ordered.transactions,
        executed: executed, step: step))
    (queue, unchecked) = ([], [])
    if executed.endsCommittee { committee = Committee(of: executor.clearing) }
    audit(executed.result.events)
    if let before { witness?(lastBlock, before) }
    return lastBlock
  }

  private func runningStep(to time: Timestamp) -> Timestamp {
    let last = executor.clearing.timestamp
    guard time - last > VirtualClock.stride else { return max(0, time - last) }
    var isIdle = executor.clearing.rules.pausesPeriods && time - last <= 70 * Duration64.second
    executor.clearing.market.oracle.tables.feeds.forEach { key, _, feed in
      if key.expiry == 0, last - feed.time <= 10 * Duration64.second { isIdle = false }
    }
    return isIdle ? time - last : VirtualClock.stride
  }

  private func check(_ batch: LaneBatch) -> [TransactionInput] {
    var inputs: [TransactionInput] = TransactionCheck.run(
      all: batch.transactions, chain: chain, scheme: scheme, rules: committee.protocolRules)
    for place in inputs.indices where unchecked.contains(inputs[place].hash) { inputs[place].signatureValid = true }
    return inputs
  }

  private func observe() {
    guard publishesPrices else { return }
    // A rollback can take back the addition of an underlying.
    let count = executor.clearing.terms.underlyings.count
    indexPrices = Array((indexPrices + Array(repeating: dollars(200), count: count)).prefix(count))
    feeders.conditions = Array((feeders.conditions + Array(repeating: .live, count: count)).prefix(count))
    let observations = feeders.observations(
      of: indexPrices, round: executor.clearing.round(at: clock.now),
      expiries: executor.clearing.openExpiries(at: executor.clearing.marketTime(at: clock.now)), seats: committee.n,
      quorum: committee.quorum)
    for (observation, validator) in zip(observations, validators) { submit([.observe(observation)], by: validator) }
  }

  /// The audit needs a copy of the house, so blocks that only bring prices skip it.
  private func audit(_ events: [Event]) {
    guard events.contains(where: { if case .price = $0.kind { false } else { true } }) else { return }
    if let flaw = interchain.inconsistency ?? books.closureInconsistency {
      auditFailures.append("at height \(height), \(flaw)")
    }
    var house: ClearingHouse = executor.clearing
    auditFailures += house.checkEvents(events).map { "INV-\($0.invariant) at height \(height): \($0.detail)" }
  }

  /// Failed event audits of all blocks, and whatever is wrong with the present state.
  public func violations() -> [String] {
    var house: ClearingHouse = executor.clearing
    var found: [String] = auditFailures + house.checkInvariants().map { "INV-\($0.invariant): \($0.detail)" }
    if let fault = executor.fault(at: height, sumsEvery: 1) { found.append(fault) }
    var tree: StateTree = StateTree()
    tree.update(history.all)
    if tree.root != root { found.append("the records have another root than the executor at height \(height)") }
    return found
  }

  // MARK: Faults

  /// Takes back the newest block. Up to four blocks since the last restart can be taken back.
  public func rollBack() {
    precondition(executor.undoableBlocks > 0, "the newest block is final")
    executor.rollBack()
    blocks.removeLast()
    tips.removeLast()
    feeders.repeatRound()
    history.removeLastBlock()
    committee = Committee(of: executor.clearing)
  }

  /// Rebuilds the executor from the records alone.
  public func restart() {
    var clearing: ClearingHouse = ClearingHouse(
      restoring: genesis.market, chain: chain, parameters: genesis.initialParameters)
    var system: SystemState = SystemState(genesis: genesis, chain: chain, scheme: scheme)
    let records: [RecordChange] = history.all
    for record in records {
      var loader: LoadRecord = LoadRecord(table: record.table, key: record.key, value: record.value ?? [])
      clearing.visitTables(&loader)
      if !loader.isTaken { system.visitTables(&loader) }
      precondition(loader.isTaken && loader.error == nil, "a record of table \(record.table.rawValue) does not load")
    }
    clearing.rebuildIndices()
    system.rebuild()
    system.judge = judge
    var tree: StateTree = StateTree()
    tree.update(records)
    executor = BlockExecutor(clearing: clearing, system: system, tree: tree)
    committee = Committee(of: executor.clearing)
  }

  /// Changes records outside any rule. They first appear under the next block's root.
  public func overwrite(_ changes: [RecordChange]) {
    history.overwrite(changes)
    restart()
  }

  /// REKEY-2: a new key with its signed succession. Makes the block that activates it and the first one that it certifies.
  @discardableResult public func replaceGroupKey() -> KeySuccession {
    let succession = recordSuccession(activatedAt: height + 1)
    installGroupKey(validators: committee.keys)
    makeBlock()
    makeBlock()
    return succession
  }

  /// REKEY-5, on a network that is no shard: a seat changes hands, and the old key certifies a fresh one. Makes the block that
  /// names the new key, the old committee's last block and the new one's first.
  @discardableResult public func handOver(seat: Int = 0) -> CertifiedSuccession {
    drainEnvelopes()
    let oldKey = groupKey
    let next = NextKeyRecord(newKey: nextGroupSigner.publicKey, generation: executor.system.keys.generation + 1)
    overwrite([RecordChange(table: NextKeyRecord.table, key: oldKey.bytes, value: next.wireBytes)])
    makeBlock()
    let certified = certifiedSuccession(from: oldKey)
    makeBlock()
    let name = RecordName.certifiedSuccession(next.generation)
    history.overwrite([RecordChange(table: name.table, key: name.key, value: certified.wireBytes)])
    recordSuccession(activatedAt: height)
    reseat(seat)
    return certified
  }

  private var nextGroupSigner: SigningKey { Self.key("\(name) group \(groupSigners.count)") }

  /// Begins the next seeded key, for which a quorum of the committee signs. The caller installs it.
  @discardableResult private func recordSuccession(activatedAt: Height) -> KeySuccession {
    let (oldKey, generation): (PublicKey, UInt32) = (groupKey, executor.system.keys.generation + 1)
    groupSigners.append(nextGroupSigner)
    var succession: KeySuccession = KeySuccession(
      generation: generation, oldKey: oldKey, newKey: groupKey, height: height, committee: committee.keys)
    let message: [UInt8] = succession.signingBytes(chain: chain)
    succession.endorsements = validators.prefix(committee.quorum).enumerated().map {
      KeySuccession.Endorsement(validator: UInt16($0), signature: $1.sign(message))
    }
    history.overwrite([
      RecordChange(
        table: executor.system.tables.successions.id, key: GenerationKey(generation).wireBytes,
        value: ActivatedSuccession(succession, activatedAt: activatedAt).wireBytes)
    ])
    return succession
  }

  /// Gives a seat to a new identity key and makes a block. On a shard the validators only approve the change here, and it takes
  /// effect once its key generation has completed. From version 7 on, the group key changes too (REKEY-4).
  @discardableResult public func replaceValidator(at seat: Int) -> Signer {
    guard genesis.market.anchor == nil, house.rules.retiresGroupKeys else { return reseat(seat) }
    handOver(seat: seat)
    return validators[seat]
  }

  @discardableResult private func reseat(_ seat: Int) -> Signer {
    drainEnvelopes()
    let newcomer: Signer = Self.validator("\(name) validator \(signers.count)", scheme: scheme)
    signers[newcomer.publicKey] = newcomer
    if genesis.market.anchor != nil {
      approve(.replaceKey(committee.keys[seat], by: newcomer.publicKey))
    } else {
      var house: ClearingHouse = executor.clearing
      var members: [Validator] = house.validators
      members[seat].key = newcomer.publicKey
      for _ in 0..<executor.undoableBlocks { house.releaseBlock() }
      var changes: [RecordChange] = []
      house.resume(with: members, at: height, into: &changes)
      history.overwrite(changes)
      installGroupKey(validators: members.map(\.key))
    }
    makeBlock()
    return newcomer
  }

  /// Makes a block that approves the next protocol version, and its activation block, which may be a waiting block. Returns
  /// whether it is active.
  public func upgrade(bundles: Int = .max) -> Bool {
    let next = house.protocolVersion + 1
    // REKEY-4 would otherwise generate a real key after the activation, and only a seeded one can certify records here.
    let keySince = executor.system.keys.successions.last?.activatedAt ?? genesis.base
    if genesis.market.anchor == nil, ProtocolRules(version: next).retiresGroupKeys,
      house.hasValidatorLeft(after: keySince)
    {
      replaceGroupKey()
    }
    approve(.upgrade(Upgrade(version: next, from: height + 2)))
    makeBlock()
    makeBlock(bundles: bundles)
    return house.protocolVersion == next
  }

  /// Queues a proposal and a quorum's approvals. No other proposal may be queued or held.
  public func approve(_ proposal: ValidatorChange) {
    let change = house.statistics.nextChange
    submit([.proposeChange(proposal)], by: validators[0])
    for validator in validators[1..<committee.quorum] { submit([.approveChange(change)], by: validator) }
  }

  /// RESUME-3: goes on under a new genesis, chain id and group key, and makes the first block. With `height`, the blocks after it are
  /// dropped.
  public func resume(after height: Height? = nil, adjust: (inout Genesis) -> Void = { _ in }) {
    let exported: ExportedState = ExportedState(
      chain: chain, proposal: (height.map(block(at:)) ?? lastBlock).proposal, votes: Self.noVotes, group: nil,
      records: records(at: height))
    genesis.resume = exported.resumePoint
    (genesis.version, genesis.parameters, genesis.market.accounts, genesis.market.listings) = (1, [], [], [])
    for (seat, key) in committee.keys.enumerated() { genesis.validators[seat].key = key }
    genesis.market.validators = committee.keys
    adjust(&genesis)
    chain = genesis.chain
    let store: InMemoryStore = InMemoryStore()
    do { try LedgerState.resume(exported, into: store, genesis: genesis, scheme: scheme) } catch {
      preconditionFailure("the exported state does not resume: \(error)")
    }
    (executor, genesisRecords) = Self.open(store, genesis: genesis, scheme: scheme, judge: judge)
    genesisRoot = root
    history = RecordHistory(genesisRecords)
    (blocks, tips, queue) = ([], [ChainTip(genesis: genesis, chain: chain)], [])
    feeders.repeatRound()
    sealers.forgetShares()
    groupSigners.append(Self.key("\(name) group \(groupSigners.count)"))
    installGroupKey(validators: genesis.market.validators)
    makeBlock()
  }

  /// Nothing here checks the votes on an exported state. The encoding is of a state certificate without any.
  private static var noVotes: Certificate {
    let bytes: [UInt8] =
      [CertificateKind.state.rawValue] + [UInt8](repeating: 0, count: 16) + [1] + [UInt8](repeating: 0, count: 68)
    do { return try WireReader.decode(Certificate.self, from: bytes) } catch { preconditionFailure("\(error)") }
  }

  /// Writes the newest seeded key where a completed key generation would have put it.
  private func installGroupKey(validators keys: [PublicKey]) {
    var record: KeySchedule.Record = executor.system.keys.record
    record.holders = KeyCommittee(keys)
    record.running = nil
    record.active = GroupKeys(
      epoch: 0, groupKey: groupKey, threshold: record.holders.threshold, publicShares: keys.map { _ in nil })
    overwrite([
      RecordChange(
        table: executor.system.tables.keys.id, key: SystemKey().wireBytes,
        value: KeyScheduleRecord(schedule: record, messages: 0).wireBytes)
    ])
  }
}

extension Signer {
  /// The main account of this key.
  public var account: AccountID { AccountID(publicKey) }
}
