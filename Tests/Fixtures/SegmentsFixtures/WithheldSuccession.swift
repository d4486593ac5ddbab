// SHARD-13: a shard's committee keeps a succession from its shard, and forges deliveries with the anchor's retired key.

import BlockSimulator
import Clearing
import Execution
import Interchain
import Ledger
import Primitives
import Segments
import Shards
import Sodium
import Testing
import Wire

enum WithheldSuccession: CaseIterable {
  /// Under a certificate of a height that the anchor has not reached, of its newest one, and of one long past.
  case futureDeposit, presentDeposit, pastDeposit
  case prices
  /// The retired key names a key of the thieves, which delivers the deposit and then names the true successor.
  case detour
  /// The same through so many keys that the pin forgets the retired one, and takes it again.
  case loop

  /// The segment with the fraud. Its replay is valid, and at its end the shard trusts the anchor's present key.
  func run() throws -> (shard: TestShard, forged: Case) {
    let shard = try TestShard(period: Duration64.minute)
    try shard.endSegment()
    let (anchor, retired) = (shard.anchor, shard.anchor.groupSigners[0])
    var succession = anchor.handOver()
    func deliver(_ delivery: ShardDelivery) throws {
      try #require(shard.network.send(delivery.request, by: shard.network.validators[0]) == nil)
    }
    switch self {
    case .futureDeposit: try deliver(Self.deposit(on: shard, height: anchor.height + 1_000, signedBy: retired))
    case .presentDeposit: try deliver(Self.deposit(on: shard, height: anchor.height, signedBy: retired))
    case .pastDeposit: try deliver(Self.deposit(on: shard, height: 1, signedBy: retired))
    case .prices: try deliver(try Self.prices(on: shard, signedBy: retired))
    case .detour:
      let own = shard.network.groupSigners[0]
      try deliver(.follow(anchor.forgeSuccession(from: retired.publicKey, to: own.publicKey, signedBy: retired)))
      try deliver(Self.deposit(on: shard, height: anchor.height, signedBy: own))
      succession = anchor.forgeSuccession(from: own.publicKey, to: anchor.groupKey, signedBy: own)
    case .loop:
      let own = try (0...PeerPin.retiredKeysMax).map {
        try #require(SigningKey(seed: Digest(words: (1, 1, 1, UInt64($0))).bytes))
      }
      for (old, new) in zip([retired] + own, own + [retired]) {
        try deliver(.follow(anchor.forgeSuccession(from: old.publicKey, to: new.publicKey, signedBy: old)))
        if old.publicKey == retired.publicKey { try deliver(Self.deposit(on: shard, height: 1, signedBy: new)) }
      }
    }
    try deliver(.follow(succession))
    return (shard, try shard.endSegment())
  }

  /// What went wrong, if the anchor's validators would attest the fraud.
  func violation() throws -> String? {
    let (shard, forged) = try run()
    return try shard.isAttested(forged) ? "SHARD-13: a forged delivery was attested (\(self))" : nil
  }

  static func deposit(on shard: TestShard, height: Height, signedBy key: SigningKey) -> ShardDelivery {
    let name = RecordName.homeMessage(
      shard.network.chain, number: shard.network.interchain.home.record.messagesExecuted)
    let theft = HomeMessage(
      sentAt: shard.clock.now, body: .deposit(owner: shard.traders[0].account, amount: 3 * TestShard.funds))
    return .records(
      shard.anchor.forge(
        [.totals, .priceBulletin, .priceHistory, name],
        changing: [RecordChange(table: name.table, key: name.key, value: theft.wireBytes)], height: height,
        signedBy: key))
  }

  private static func prices(on shard: TestShard, signedBy key: SigningKey) throws -> ShardDelivery {
    let name = RecordName.priceBulletin
    var bulletin = try WireReader.decode(PriceBulletin.self, from: try #require(shard.anchor.value(name)))
    bulletin.height += 1
    bulletin.feeds[0].record.price /= 2
    return .records(
      shard.anchor.forge(
        [.totals, name, .priceHistory],
        changing: [RecordChange(table: name.table, key: name.key, value: bulletin.wireBytes)], height: 1, signedBy: key)
    )
  }
}

extension TestShard {
  /// What an attester must confirm: nothing, unless the segment is in doubt.
  func doubtedClaims(of known: Case) throws -> [AnchorClaim] {
    var replay = known.coldReplay
    try #require(replay.judge(known.sealed.bytes, against: known.sealed.checkpoint) == .valid)
    let terms = try #require(known.genesis.market.anchor)
    let reliance = AnchorReliance(on: terms, from: known.before, to: replay.records)
    return reliance.isInDoubt(presentKey: anchor.groupKey) ? replay.claims : []
  }

  func isAttested(_ known: Case) throws -> Bool { try doubtedClaims(of: known).allSatisfy(anchor.confirms) }
}
