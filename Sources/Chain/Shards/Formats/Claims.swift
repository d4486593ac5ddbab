// The two ways in which cash leaves a vault. Both prove a cumulative total, of which the anchor pays the unpaid part.

public import Ledger
public import Primitives
public import Wire

/// SHARD-7: what an owner has sent home, under the state root of an accepted checkpoint.
public struct HomeClaim: Hashable, Sendable, WireCodable {
  public var shard: Digest
  public var checkpoint: UInt64
  public var owner: AccountID
  /// The owner's record in `ShardTable.sentHome`.
  public var sentHome: Amount
  public var path: StateProof

  public init(shard: Digest, checkpoint: UInt64, owner: AccountID, sentHome: Amount, path: StateProof) {
    self.shard = shard
    self.checkpoint = checkpoint
    self.owner = owner
    self.sentHome = sentHome
    self.path = path
  }

  public func isProven(under root: Digest) -> Bool {
    path.verify(root: root, table: ShardTable.sentHome, key: owner.wireBytes, value: TotalRecord(sentHome).wireBytes)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(shard)
    writer.write(checkpoint)
    writer.write(owner)
    writer.write(sentHome)
    writer.write(path)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    shard = try reader.readBytes32()
    checkpoint = try reader.readOrdinal()
    owner = try reader.readBytes32()
    sentHome = try reader.read()
    path = try StateProof(from: &reader)
  }
}

/// SHARD-11: all that a closed shard ever owes an owner, including what was paid before.
public struct Payout: Hashable, Sendable, WireCodable {
  public var owner: AccountID
  public var entitlement: Amount

  public init(owner: AccountID, entitlement: Amount) {
    self.owner = owner
    self.entitlement = entitlement
  }

  public var leaf: SumTree.Node { SumTree.Node(name: Digest(words: owner.words), sum: entitlement) }

  public func encode(to writer: inout WireWriter) { writer.write(leaf) }

  public init(from reader: inout WireReader) throws(WireError) {
    owner = try reader.readBytes32()
    entitlement = try reader.read()
  }
}

public struct ExitClaim: Hashable, Sendable, WireCodable {
  public var shard: Digest
  public var payout: Payout
  public var path: SumPath

  public init(shard: Digest, payout: Payout, path: SumPath) {
    self.shard = shard
    self.payout = payout
    self.path = path
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(shard)
    writer.write(payout)
    writer.write(path)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    shard = try reader.readBytes32()
    payout = try Payout(from: &reader)
    path = try SumPath(from: &reader)
  }
}

/// The tree whose root the anchor's validators attest: one leaf for each positive entitlement, ascending by owner.
public struct PayoutTree: Sendable {
  public let shard: Digest
  public let payouts: [Payout]
  private var tree: SumTree = SumTree()

  public init(shard: Digest, entitlements: [AccountID: Amount]) {
    let payouts: [Payout] = entitlements.filter { $0.value > 0 }
      .map { Payout(owner: $0.key, entitlement: $0.value) }.sorted { $0.owner < $1.owner }
    self.shard = shard
    self.payouts = payouts
    tree.update(Array(payouts.indices)) { payouts[$0].leaf }
  }

  public var root: SumTree.Node { tree.root }

  /// Nil if the owner is entitled to nothing.
  public func claim(for owner: AccountID) -> ExitClaim? {
    var range: Range<Int> = payouts.indices
    while !range.isEmpty {
      let middle: Int = range.lowerBound + range.count / 2
      let payout: Payout = payouts[middle]
      if payout.owner == owner { return ExitClaim(shard: shard, payout: payout, path: tree.path(to: middle)) }
      range = payout.owner < owner ? middle + 1..<range.upperBound : range.lowerBound..<middle
    }
    return nil
  }
}
