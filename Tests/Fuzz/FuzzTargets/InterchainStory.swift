// One history of an anchor, a linked peer and a shard in which every swap, link and shard action occurs. It provides the seeds
// of the interchain fuzz targets, and real states for tests of documents and account histories.

public import BlockSimulator
public import Clearing
public import Execution
import Interchain
public import Ledger
public import Primitives
public import Segments
import Shards
import Sodium
import Threshold
import Wire

public struct InterchainStory: Sendable {
  /// A request, and the state that it was sent to.
  public struct Step: Sendable {
    public let name: String
    public let house: ClearingHouse
    public let system: InterchainSystem
    let groupKey: PublicKey
    /// The network whose records the request may carry.
    let source: (chain: Digest, key: SigningKey)
    let signer: PublicKey
    let request: PortRequest
    let time: Timestamp
  }

  public struct Network: Sendable {
    public let genesis: Genesis
    public let blocks: [SimulatedBlock]
    public let house: ClearingHouse
    public let system: InterchainSystem
    public let stateTree: StateTree
  }

  public let steps: [Step]
  public let anchor: Network
  public let peer: Network
  public let shard: Network
  /// The first is valid and follows the genesis. The second mints money.
  public let segments: [SealedSegment]
  public let alice: AccountID
  public let bob: AccountID

  public static let told: InterchainStory = Teller().tell()

  /// The first step of that name.
  public subscript(name: String) -> Step { sure(steps.first { $0.name == name }) }
}

private func sure<Value>(_ value: Value?, line: UInt = #line) -> Value {
  guard let value else { preconditionFailure("the interchain story went wrong", line: line) }
  return value
}

private final class Teller {
  private static let periods: ShardPeriods = ShardPeriods(
    segment: Duration64.second, challenge: 4 * Duration64.second, tick: 2 * Duration64.second,
    halt: 20 * Duration64.second, verdict: Duration64.minute)

  private let clock: VirtualClock = VirtualClock()
  private let anchor: SimulatedNetwork
  private let peer: SimulatedNetwork
  private let shard: SimulatedNetwork
  private var steps: [InterchainStory.Step] = []
  private var segments: [SealedSegment] = []

  private var sponsor: Signer { anchor.traders[0] }
  private var alice: Signer { anchor.traders[1] }
  private var bob: Signer { anchor.traders[2] }

  init() {
    anchor = SimulatedNetwork("anchor", clock: clock)
    peer = SimulatedNetwork("peer", clock: clock)
    shard = SimulatedNetwork("shard", shardOf: anchor)
  }

  func tell() -> InterchainStory {
    swap()
    link()
    openShard()
    tradeOnShard()
    disputeShard()
    let networks: [InterchainStory.Network] = [anchor, peer, shard].map {
      .init(genesis: $0.genesis, blocks: $0.blocks, house: $0.house, system: $0.interchain, stateTree: $0.executor.tree)
    }
    return InterchainStory(
      steps: steps, anchor: networks[0], peer: networks[1], shard: networks[2], segments: segments,
      alice: alice.account, bob: bob.account)
  }

  private func send(
    _ name: String, _ request: PortRequest, to network: SimulatedNetwork, by signer: Signer,
    expecting expected: RejectionCode? = nil
  ) {
    let source: SimulatedNetwork = network === anchor && request.system == .link ? peer : anchor
    steps.append(
      .init(
        name: name, house: network.house, system: network.interchain, groupKey: network.groupKey,
        source: (source.chain, sure(source.groupSigners.last)), signer: signer.publicKey, request: request,
        time: clock.now + SimulatedNetwork.blockTime))
    let refusal: RejectionCode? = network.send(request, by: signer)
    precondition(refusal == expected, "\(name): \(refusal?.name ?? "executed")")
  }

  private func vote(_ name: String, _ action: ShardAction, by voters: some Sequence<Signer>) {
    for voter in voters { send(name, action.request, to: anchor, by: voter) }
  }

  private func swap() {
    let secret: Digest = Digest(words: (1, 2, 3, 4))
    let (hash, owner): (Digest, AccountID) = (SHA256.hash(secret.bytes), alice.account)
    let lock: SwapAction = .lock(recipient: bob.account, hash: hash, amount: dollars(50), duration: Duration64.second)
    send("lock", lock.request, to: anchor, by: alice)
    send("swap claim", SwapAction.claim(owner: owner, hash: hash, preimage: secret).request, to: anchor, by: bob)
    send("lock", lock.request, to: anchor, by: alice)
    clock.advance(by: 2 * Duration64.second, [anchor, peer])
    send("refund", SwapAction.refund(owner: owner, hash: hash).request, to: anchor, by: alice)
  }

  private func link() {
    let desk: AccountID = AccountID(subAccount: 1, of: sponsor.account)
    let ends: [LinkEnd] = [anchor, peer].map { LinkEnd(chain: $0.chain, groupKey: $0.groupKey, account: desk) }
    let id: LinkID = ends[0].linkID(to: ends[1])
    let terms: LinkTerms = LinkTerms(outbound: dollars(200_000), inbound: dollars(200_000), feeRate: 1_000)
    for (network, other) in [(anchor, ends[1]), (peer, ends[0])] {
      network.send(.openSubAccount(1), by: sponsor)
      network.send(.transfer(to: desk, amount: dollars(500_000)), by: sponsor)
      send("open", LinkAction.open(account: desk, peer: other, terms: terms).request, to: network, by: sponsor)
    }
    relay(id)
    let raised: LinkTerms = LinkTerms(outbound: dollars(300_000), inbound: dollars(100_000), feeRate: 1_000)
    send("limit", LinkAction.limit(id, terms: raised, peerKey: peer.groupKey).request, to: anchor, by: sponsor)

    let positions: [MovedPosition] = [MovedPosition(instrument: anchor.market.call, quantity: 100)]
    precondition(anchor.trade(anchor.market.call, lots: 200, buyer: alice, seller: sponsor) == nil)
    let acceptance: LinkAcceptance = LinkAcceptance(
      link: id, sender: alice.account, positions: positions, netCashMin: 0, until: clock.now + Duration64.hour)
    send("accept", LinkAction.accept(acceptance).request, to: peer, by: bob)
    // The second parcel has no acceptance left, and comes back.
    for moved in [[], positions, positions, []] {
      let transfer: LinkTransfer = LinkTransfer(
        link: id, peerChain: peer.chain, peerKey: peer.groupKey, recipient: bob.account, amount: dollars(1_000),
        positions: moved, feeMax: dollars(100))
      send("send", LinkAction.send(transfer).request, to: anchor, by: alice)
    }
    send("concede", LinkAction.concede(id, number: 3).request, to: anchor, by: alice)
    let parcel: AccountID = sure(anchor.interchain.links.packet(1, of: id)?.parcel)
    send("collect", LinkAction.collect(parcel: parcel).request, to: anchor, by: sponsor, expecting: .tooEarly)
    relay(id)
    send("rekey", LinkAction.rekey(id, peer.replaceGroupKey()).request, to: anchor, by: bob)
    let (first, second): (CertifiedRecords, CertifiedRecords) = (peer.certified([]), peer.forge([], time: 1))
    send("conflict", LinkAction.conflict(id, first.certificate, second.certificate).request, to: anchor, by: bob)
  }

  private func relay(_ id: LinkID) {
    for (source, target) in [(anchor, peer), (peer, anchor)] {
      while true {
        var round: RelayRound = RelayRound(link: id, recordAtTarget: sure(target.interchain.links.link(id)))
        while let names = round.wanted { round.receive(source.certified(names)) }
        guard case .submit(let action) = round.outcome else { break }
        send("relay", action.request, to: target, by: bob)
      }
    }
  }

  private func openShard() {
    let terms: ShardTerms = ShardTerms(
      name: "east", chain: shard.chain, genesisRoot: shard.genesisRoot, committee: shard.validators.map(\.publicKey),
      periods: Self.periods)
    vote("register", .register(terms), by: anchor.validators.prefix(1))
    vote("approve", .approve(terms: terms.hash), by: anchor.validators[1...2])
    for validator in shard.validators { anchor.fund(validator.account, terms.bond) }
    vote("bond", .bond(shard: shard.chain), by: shard.validators)
    vote("deposit", .deposit(shard: shard.chain, amount: dollars(50_000)), by: [alice, bob])
    deliver()
  }

  private func deliver() {
    let home: HomeLink = shard.interchain.home
    var round: DeliveryRound = DeliveryRound(shard: shard.chain, home: home.record, pin: home.pin)
    while let names = round.wanted { round.receive(anchor.certified(names)) }
    guard case .submit(let delivery) = round.outcome else { preconditionFailure("nothing to deliver") }
    send("deliver", delivery.request, to: shard, by: shard.validators[0])
  }

  private func tradeOnShard() {
    let call: InstrumentID = anchor.market.call
    precondition(shard.trade(call, lots: 200, buyer: alice, seller: bob) == nil)
    let price: Price = sure(shard.mark(call))
    shard.send(.place(PlaceOrder(instrument: call, side: .buy, quantity: 100, price: price)), by: bob)
    for forced in [ForcedAction.reduce(call, quantity: -100, price: price), .cancelOrders, .sendHome(dollars(10))] {
      vote("force", .force(shard: shard.chain, subAccount: 0, forced), by: [alice])
    }
    deliver()
    send("send home", ShardAction.sendHome(dollars(90)).request, to: shard, by: alice)
  }

  private func disputeShard() {
    let start: ShardRecords = sure(try? ShardRecords(genesis: shard.genesis))
    let terms: ShardTerms = sure(anchor.interchain.shards.shard(shard.chain)).terms
    var builder: SegmentBuilder = sure(
      try? SegmentBuilder(
        genesis: shard.genesis, records: start, after: terms.genesisCheckpoint, parent: nil,
        period: terms.periods.segment,
        scheme: .standIn))
    let valid: SealedSegment = seal(&builder)
    let accepted: ShardRecords = builder.records
    post(valid)
    anchor.advance(by: Self.periods.challenge + Duration64.second)
    vote("claim", .claim(sure(accepted.claim(for: alice.account, under: valid.checkpoint))), by: [bob])
    let plan: NoticePlan = sure(NoticePlan(sure(anchor.interchain.shards.shard(shard.chain))))
    vote("notice", sure(plan.action(from: anchor.certified(plan.wanted))), by: [bob])

    let forged: SealedSegment = sure(seal(&builder).minting(dollars(1_000_000), for: bob.account, over: accepted))
    post(forged)
    vote("challenge", .challenge(forged.checkpoint.id), by: [sponsor])
    vote("verdict", .verdict(forged.checkpoint.id, isValid: false), by: anchor.validators.prefix(3))
    anchor.advance(by: 2 * Duration64.second)
    let registry: ShardRegistry = anchor.interchain.shards
    let record: ShardRecord = sure(registry.shard(shard.chain))
    let payouts: PayoutTree = ExitValuation(
      shard: shard.chain, records: accepted, marks: sure(registry.closingMarks(shard.chain)),
      unexecuted: record.queue.compactMap { registry.message(shard.chain, number: $0) }, entered: record.vault.entered
    ).payouts
    vote("payouts", .payouts(shard: shard.chain, root: payouts.root), by: anchor.validators.prefix(3))
    vote("exit", .exit(sure(payouts.claim(for: alice.account))), by: [alice])
    vote("unbond", .unbond(shard: shard.chain), by: shard.validators.suffix(1))
    let succession: ShardDelivery = .succession(anchor.replaceGroupKey())
    send("succession", succession.request, to: shard, by: shard.validators[0])
  }

  private func seal(_ builder: inout SegmentBuilder) -> SealedSegment {
    while true {
      if builder.height == shard.height { clock.advance(by: Duration64.second, [anchor, shard]) }
      let block: SimulatedBlock = shard.block(at: builder.height + 1)
      do {
        if let sealed = try builder.append(SegmentBlock(block.proposal, batches: block.batches)) { return sealed }
      } catch { preconditionFailure("\(error)") }
    }
  }

  private func post(_ segment: SealedSegment) {
    segments.append(segment)
    vote("sign", .sign(segment.checkpoint), by: shard.validators.prefix(3))
    vote("attest", .attest(segment.checkpoint.id), by: anchor.validators.prefix(3))
  }
}
