// A shard of any size that makes valid segments under a `ShardLoad`, for benchmarks.
//
// Unlike `SimulatedNetwork` it keeps no history and audits nothing. Its anchor only certifies what the shard is to be told.

import Clearing
public import Consensus
public import Execution
import Gossip
import Interchain
import Ledger
public import Primitives
public import Segments
import Shards
public import Sodium
import Wire

public struct LoadedShard {
  public struct Size: Sendable {
    var underlyings: Int
    var expiries: Int
    var strikes: Int
    /// An even number of accounts that send the load, and the positions of each.
    var traders: Int
    var positions: Int
    /// Further accounts, with one position each.
    var bystanders: Int

    /// A market of ordinary size.
    public static let ordinary: Size = Size(
      underlyings: 2, expiries: 8, strikes: 32, traders: 1_024, positions: 16, bystanders: 0)

    /// At 100 percent: nearly all the instruments, feeds, positions and accounts that the engine lets a shard have.
    public static func largest(percent: Int) -> Size {
      Size(
        underlyings: Limits.maxUnderlyings, expiries: max(1, Limits.maxExpiriesPerUnderlying * percent / 100),
        strikes: 18, traders: 50, positions: 40 * percent, bystanders: 1_400 * percent)
    }
  }

  /// The largest that leaves room for a delivery and for the batches' own fields.
  public static let blockBytesMax: Int = BlockLoad.bytesMax - (512 << 10)

  public let genesis: Genesis
  public let period: Timestamp
  public private(set) var builder: SegmentBuilder
  /// The last block of `builder.checkpoint`.
  public private(set) var parent: Proposal?
  /// Of the next block.
  public var now: Timestamp

  private let anchor: SimulatedNetwork
  private let chain: Digest
  private let committee: Committee
  private let validators: [Signer]
  private let market: LoadedMarket
  private let expiries: [FeedKey]
  private let keys: [SigningKey]
  private var scheme: SignatureScheme = .standIn
  private var tip: ChainTip
  private var newest: Proposal?
  private var round: Round = 0
  private var messages: UInt64 = 0
  private var nonces: UInt64 = 0
  private var turn: Int = 0

  // MARK: Founding

  /// Lists, funds and trades until the state has this size, and ends a segment there. Signatures are stand-ins until `restart`.
  public init(_ size: Size, period: Timestamp, progress: (String) -> Void) throws(SegmentFault) {
    let symbols: [String] = (0..<size.underlyings).map { "U" + String(UnicodeScalar(UInt8(65 + $0))) }
    anchor = SimulatedNetwork("anchor", clock: VirtualClock(), traders: 0, symbols: symbols)
    keys = (0..<size.traders).map { SimulatedNetwork.key("trader \($0)") }
    let traders: [AccountID] = keys.map { AccountID($0.publicKey) }
    let bystanders: [Signer] = (0..<size.bystanders).map { SimulatedNetwork.signer("bystander \($0)") }
    let founded: SimulatedNetwork = SimulatedNetwork("loaded", shardOf: anchor)
    var genesis: Genesis = founded.genesis
    genesis.market.accounts = (traders + bystanders.map(\.account)).map { FundedAccount(account: $0, amount: 0) }
    (self.genesis, self.period, now) = (genesis, period, anchor.clock.now + Duration64.second)
    (chain, committee, validators) = (genesis.chain, genesis.committee, founded.validators)
    tip = ChainTip(genesis: genesis, chain: chain)
    expiries = (0..<size.underlyings * size.expiries).map {
      FeedKey(UnderlyingID($0 / size.expiries), VirtualClock.start + Int64(7 + $0 % size.expiries) * Duration64.day)
    }
    let options: [InstrumentID] = expiries.flatMap { key in
      (0..<Int64(size.strikes)).compactMap {
        InstrumentID(underlying: key.underlying, kind: .call, expiry: key.expiry, strike: dollars(95_000 + 500 * $0))
      }
    }
    market = LoadedMarket(held: Array(options.prefix(max(size.positions, 256))), traders: traders)
    let records: ShardRecords = try ShardRecords(genesis: genesis)
    let terms: ShardTerms = ShardTerms(
      name: "loaded", chain: chain, genesisRoot: records.root, committee: committee.keys)
    builder = try SegmentBuilder(
      genesis: genesis, records: records, after: terms.genesisCheckpoint, parent: nil, period: period, scheme: scheme)
    progress("listing \(options.count) options")
    try list(options)
    try fill(size, bystanders: bystanders, progress: progress)
    try endSegment()
  }

  private mutating func list(_ options: [InstrumentID]) throws(SegmentFault) {
    let listings: [MarketUpdate] = options.map { .listing(Listing(instrument: $0, tick: SimulatedMarket.tick, lot: 1)) }
    let bodies: [HomeMessage.Body] =
      [.deposit(owner: market.traders[0], amount: dollars(100_000_000_000))]
      + listings.chunks(of: ShardLimits.updatesPerMessageMax).map { .market($0) }
    for some in bodies.chunks(of: 24) { try append(block([delivery(some, feeds: [])])) }
  }

  private mutating func fill(_ size: Size, bystanders: [Signer], progress: (String) -> Void) throws(SegmentFault) {
    var entries: [[UInt8]] = []
    func send(_ actions: [Action], by signer: Signer) {
      for some in actions.chunks(of: Limits.maxActions) { entries.append(sign(some, by: signer)) }
    }
    let market: LoadedMarket = market
    send(market.traders.dropFirst().map { .transfer(to: $0, amount: dollars(10_000_000)) }, by: trader(0))
    send(bystanders.map { .transfer(to: $0.account, amount: dollars(1_000)) }, by: trader(0))
    for turn in 0..<size.traders {
      send((0..<size.positions).map { market.trade(turn: turn, place: $0) }, by: trader(turn))
    }
    send(bystanders.isEmpty ? [] : [market.order(0, .sell, lots: Quantity(bystanders.count))], by: trader(0))
    for bystander in bystanders { send([market.order(0, .buy, lots: 1, force: .ioc)], by: bystander) }
    // These blocks stay far below the work that one may do.
    var rest: ArraySlice<[UInt8]> = entries[...]
    try append(block([prices()]))
    while !rest.isEmpty {
      progress("opening positions: \(builder.clearing.market.portfolios.tables.positions.count)")
      var bytes: Int = 0
      let some: ArraySlice<[UInt8]> = rest.prefix { entry in
        bytes += entry.count
        return bytes < 1 << 20
      }
      try append(block(Array(some)))
      rest = rest.dropFirst(some.count)
    }
    precondition(
      builder.clearing.market.portfolios.tables.positions.count == size.traders * size.positions + size.bystanders,
      "the engine refused a part of the benchmark's state")
  }

  /// Goes on from the last checkpoint with this scheme. It first adds inert records until the state has this many records and bytes:
  /// the anchor's validators store more than the engine would ever write.
  public mutating func restart(scheme: SignatureScheme, records: Int = 0, bytes: Int = 0) throws(SegmentFault) {
    let padded: ShardRecords = try builder.records.applying(padding(records: records, bytes: bytes))
    var checkpoint: ShardCheckpoint = builder.checkpoint
    checkpoint.stateRoot = padded.root
    builder = try SegmentBuilder(
      genesis: genesis, records: padded, after: checkpoint, parent: parent, period: period, scheme: scheme)
    self.scheme = scheme
  }

  /// Long lists of nonces of a missing account, which never expire, and then deposit references.
  private func padding(records: Int, bytes: Int) -> [RecordChange] {
    let (deposit, count): ([UInt8], Int) = (Array(repeating: 0, count: 48), max(0, records - builder.records.count))
    var nonces: WireWriter = WireWriter()
    nonces.write(Timestamp(ordinalLimit))
    nonces.write(UInt32(1 << 17))
    nonces.write(raw: [UInt8](repeating: 0, count: (8 << 17) + 8))
    let lists: Int = max(0, bytes - builder.records.snapshot.count - count * (41 + deposit.count)) / nonces.count
    let changes: [RecordChange] =
      (0..<lists).map {
        let key: CommandKey = CommandKey(height: ordinalLimit - 1, account: AccountID(words: (1, 0, 0, UInt64($0))))
        return RecordChange(table: CommandMemory().table.id, key: key.wireBytes, value: nonces.bytes)
      }
      + (0..<count).map {
        RecordChange(
          table: Custody().tables.deposits.id, key: Digest(words: (0, 0, 0, UInt64($0))).wireBytes, value: deposit)
      }
    return changes
  }

  // MARK: Blocks

  /// The next block, with transactions up to either limit and with any new round of prices. It must be appended next.
  public mutating func block(of load: ShardLoad, transactions: Int = .max, bytes: Int = blockBytesMax) -> SegmentBlock {
    if load.reprices { now += Limits.roundLength }
    var entries: [[UInt8]] = builder.clearing.round(at: now) > round ? [prices()] : []
    var (count, size): (Int, Int) = (0, 0)
    while count < transactions, size < bytes {
      let actions: [Action] = load.actions(turn, market)
      if actions.isEmpty { break }
      var entry: [UInt8] = sign(actions, by: trader(turn), mode: load.mode)
      // The lowest bit of S: the signature keeps a valid form, and fails only in the last step.
      if load.isForged { entry[entry.count - 32] ^= 1 }
      entries.append(entry)
      (turn, count, size) = (turn + 1, count + 1, size + 4 + entry.count)
    }
    return block(entries)
  }

  @discardableResult public mutating func append(_ block: SegmentBlock) throws(SegmentFault) -> SealedSegment? {
    let sealed: SealedSegment? = try builder.append(block)
    if sealed != nil { parent = newest }
    return sealed
  }

  /// Lets the period pass.
  public mutating func endSegment() throws(SegmentFault) {
    while try append(block([])) == nil { now += period }
  }

  private mutating func block(_ entries: [[UInt8]]) -> SegmentBlock {
    let (proposal, _, batches): (Proposal, OrderedBlock, [HeldBatch]) = tip.propose(
      entries, at: now, root: builder.root, committee: committee, signers: validators)
    (newest, now) = (proposal, now + SimulatedNetwork.blockTime)
    return SegmentBlock(proposal, batches: batches.map(\.batch))
  }

  // MARK: Transactions

  private func trader(_ turn: Int) -> Signer {
    let key: SigningKey = keys[turn % keys.count]
    return scheme == .ed25519 ? .ed25519(key) : .standIn(key.publicKey)
  }

  private mutating func sign(_ actions: [Action], by signer: Signer, mode: TransactionMode = .bestEffort) -> [UInt8] {
    nonces += 1
    var transaction: Transaction = Transaction(
      chain: chain, signer: signer.publicKey, nonce: Nonce.make(time: now, random: nonces),
      expiry: now + Duration64.minute, mode: mode, actions: actions)
    transaction.signature = signer.sign(transaction.signingBytes)
    return transaction.wireBytes
  }

  /// A delivery in which every feed moves a little.
  private mutating func prices() -> [UInt8] {
    round = builder.clearing.round(at: now)
    let indices: [FeedKey] = genesis.market.underlyings.indices.map { FeedKey(UnderlyingID($0)) }
    // Only the engine makes a `FeedRecord`, so these are decoded.
    let feeds: [FeedPrice] = (indices + expiries).compactMap { key in
      var writer: WireWriter = WireWriter()
      writer.write(key)
      for field in [Int64(round), now, dollars(100_000 + Int64(round % 16))] { writer.write(field) }
      writer.write(UInt32(1_000_000))
      let smile: [Int] =
        key.expiry == 0 ? [] : SurfaceQuote.pillars.indices.map { 500_000 + 1_000 * ($0 - 4) * ($0 - 4) }
      writer.write(UInt8(smile.count))
      for volatility in smile { writer.write(UInt32(volatility + Int(round % 16) * 100)) }
      return try? WireReader.decode(FeedPrice.self, from: writer.finish())
    }
    return delivery([], feeds: feeds)
  }

  private mutating func delivery(_ bodies: [HomeMessage.Body], feeds: [FeedPrice]) -> [UInt8] {
    var records: [(name: RecordName, value: [UInt8])] = [
      (.priceBulletin, PriceBulletin(height: tip.header.height + 1, feeds: feeds).wireBytes)
    ]
    for body in bodies {
      records.append((.homeMessage(chain, number: messages), HomeMessage(sentAt: now, body: body).wireBytes))
      messages += 1
    }
    let certified: CertifiedRecords = anchor.forge(
      [.totals, .priceHistory] + records.map(\.name),
      changing: records.map { RecordChange(table: $0.name.table, key: $0.name.key, value: $0.value) }, time: now)
    return sign([.port(ShardDelivery.records(certified).request)], by: trader(0))
  }
}

extension Array {
  fileprivate func chunks(of size: Int) -> [[Element]] {
    stride(from: 0, to: count, by: size).map { Array(self[$0..<Swift.min($0 + size, count)]) }
  }
}
