// The bonds of the shards' validators (SHARD-1), and how they are lost (SHARD-9, SHARD-10).
//
// Bonds deter and pay for disputes, but need not cover the vault, because safety rests on replay. Only one challenger
// is rewarded, since a shared reward would go to whoever has most accounts. A dispute without a verdict has a cost too,
// because the anchor cannot tell a slow replay from one that fraud has crashed.

import Clearing
import Ledger
import Primitives

struct ShardBonds: StateTables {
  enum Penalty {
    case tenth
    case everything
  }

  private var bonds: Table<ShardAccountKey, ShardBond> = Table(id: ShardTable.bonds, since: 2)

  mutating func list(_ visitor: inout some TableVisitor) {
    let listed = visitor.list(&bonds)
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  func bond(_ shard: Digest, key: PublicKey) -> ShardBond? { bonds[ShardAccountKey(shard, AccountID(key))] }

  /// Scans the table. Ascending by key.
  func all(of shard: Digest) -> [(key: PublicKey, bond: ShardBond)] {
    var found: [(key: PublicKey, bond: ShardBond)] = []
    bonds.forEach { key, _, bond in
      if key.shard == shard { found.append((PublicKey(words: key.account.words), bond)) }
    }
    return found.sorted { $0.key < $1.key }
  }

  var total: Int128 {
    var sum: Int128 = 0
    bonds.forEach { _, _, bond in sum += Int128(bond.amount) }
    return sum
  }

  func countBonded(_ keys: [PublicKey], of shard: Digest) -> Int { keys.count { bond(shard, key: $0) != nil } }

  /// Whether enough of the committee that `checkpoint` names can sign its successor.
  func hasBondedQuorum(_ checkpoint: ShardCheckpoint) -> Bool {
    countBonded(checkpoint.committee, of: checkpoint.chain) >= checkpoint.quorum
  }

  mutating func post(for shard: ShardRecord, by sender: PortSender, in block: inout AnchorBlock) throws(Rejection) {
    guard shard.status == .bonding || shard.status == .open else { throw Rejection(.shardClosed) }
    guard bond(shard.id, key: sender.key) == nil else { throw Rejection(.alreadyExists) }
    try block.house.pay(shard.terms.bond, from: sender.account, for: .bond)
    let bond: ShardBond = ShardBond(account: sender.account, amount: shard.terms.bond)
    bonds.put(bond, for: ShardAccountKey(shard.id, AccountID(sender.key)))
    block.emit(.shardBondPosted, shard, account: AccountID(sender.key), amount: bond.amount)
  }

  mutating func release(_ key: PublicKey, from shard: ShardRecord, in block: inout AnchorBlock) {
    guard let bond = bonds.remove(ShardAccountKey(shard.id, AccountID(key))) else { return }
    block.house.release(bond.amount, to: bond.account)
    block.emit(.shardBondReleased, shard, account: AccountID(key), amount: bond.amount)
  }

  /// Moves the penalty into the vault. `number` is the checkpoint that it is for.
  mutating func slash(
    _ keys: [PublicKey], _ penalty: Penalty, number: UInt64, of shard: inout ShardRecord, in block: inout AnchorBlock
  ) {
    for key in keys {
      let name: ShardAccountKey = ShardAccountKey(shard.id, AccountID(key))
      guard var bond = bonds[name] else { continue }
      let lost: Amount = penalty == .everything ? bond.amount : bond.amount / 10
      bond.amount -= lost
      if bond.amount == 0 { bonds.remove(name) } else { bonds.put(bond, for: name) }
      // The vault's balance is part of the escrow, and nothing but claims against deposits has left it.
      shard.vault.slashed += lost
      block.emit(.shardBondSlashed, shard, number: number, account: AccountID(key), amount: lost)
    }
  }
}
