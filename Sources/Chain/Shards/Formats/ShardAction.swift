// The body of a `.shard` request. All but `sendHome` are for the anchor.

public import Clearing
public import Interchain
public import Ledger
public import Primitives
public import Wire

/// A shard is named by its chain id.
public enum ShardAction: Hashable, Sendable {
  /// An anchor validator proposes a shard and approves it.
  /// - Fields: terms
  /// - Sender: Anchor validator
  case register(ShardTerms)
  /// An anchor validator approves the registered terms that have this hash.
  /// - Fields: hash of the terms (`novation/shard-terms/v1`)
  /// - Sender: Anchor validator
  case approve(terms: Digest)
  /// The signing key locks the shard's bond, from the transaction's account.
  /// - Fields: shard
  /// - Sender: The bonded key
  case bond(shard: Digest)
  /// - Fields: shard
  /// - Sender: The bonded key
  case unbond(shard: Digest)

  /// Moves cash into the vault, for the signing key's main account on the shard.
  /// - Fields: shard, amount i64
  /// - Sender: Owner
  case deposit(shard: Digest, amount: Amount)
  /// Acts on an account of the signing key on the shard: a sub-account, or the main account for 0.
  /// - Fields: shard, sub-account u8, forced action
  /// - Sender: Owner
  case force(shard: Digest, subAccount: SubAccountNumber, ForcedAction)
  /// On a shard: gives up free cash, which its owner can then claim on the anchor.
  /// - Fields: amount i64
  /// - Sender: Owner, on the shard
  case sendHome(Amount)
  /// The owner is paid.
  /// - Fields: shard, checkpoint u64, owner, total i64, state proof
  /// - Sender: Anybody
  case claim(HomeClaim)

  /// A bonded shard validator's signature.
  /// - Fields: checkpoint
  /// - Sender: Shard validator
  case sign(ShardCheckpoint)
  /// An anchor validator has stored the segment and found its changes to give the root.
  /// - Fields: shard, number u64, hash of the checkpoint (`novation/shard-checkpoint/v1`)
  /// - Sender: Anchor validator
  case attest(CheckpointID)
  /// - Fields: as `attest`
  /// - Sender: Anybody
  case challenge(CheckpointID)
  /// An anchor validator's result of replaying a challenged segment.
  /// - Fields: as `attest`, then 1 for valid or 0
  /// - Sender: Anchor validator
  case verdict(CheckpointID, isValid: Bool)
  /// Starts the halt clock for message `number` and all before it. The anchor's own certificate proves that message.
  /// - Fields: shard, message u64, certified records
  /// - Sender: Anybody
  case notice(shard: Digest, number: UInt64, CertifiedRecords)

  /// An anchor validator's root of a closed shard's `PayoutTree`.
  /// - Fields: shard, root hash, sum i64
  /// - Sender: Anchor validator
  case payouts(shard: Digest, root: SumTree.Node)
  /// The owner is paid.
  /// - Fields: shard, owner, entitlement i64, sum path
  /// - Sender: Anybody
  case exit(ExitClaim)

  public var request: PortRequest { PortRequest(.shard, body: wireBytes) }

  /// The admitted shard that the action is about, if it names one.
  public var shard: Digest? {
    switch self {
    case .register, .approve, .sendHome: nil
    case .bond(let shard), .unbond(let shard), .deposit(let shard, _), .force(let shard, _, _): shard
    case .notice(let shard, _, _), .payouts(let shard, _): shard
    case .attest(let id), .challenge(let id), .verdict(let id, _): id.shard
    case .sign(let checkpoint): checkpoint.chain
    case .claim(let claim): claim.shard
    case .exit(let claim): claim.shard
    }
  }
}

extension ShardAction: WireCodable {
  private enum Tag: UInt8, WireByte {
    case register, approve, bond, unbond, deposit, force, sendHome, claim
    case sign, attest, challenge, verdict, notice, payouts, exit
  }

  public func encode(to writer: inout WireWriter) {
    func write(_ tag: Tag, _ first: some WireEncodable) {
      writer.write(tag)
      writer.write(first)
    }
    switch self {
    case .register(let terms): write(.register, terms)
    case .approve(let terms): write(.approve, terms)
    case .bond(let shard): write(.bond, shard)
    case .unbond(let shard): write(.unbond, shard)
    case .deposit(let shard, let amount):
      write(.deposit, shard)
      writer.write(amount)
    case .force(let shard, let subAccount, let action):
      write(.force, shard)
      writer.write(subAccount)
      writer.write(action)
    case .sendHome(let amount):
      writer.write(Tag.sendHome)
      writer.write(amount)
    case .claim(let claim): write(.claim, claim)
    case .sign(let checkpoint): write(.sign, checkpoint)
    case .attest(let id): write(.attest, id)
    case .challenge(let id): write(.challenge, id)
    case .verdict(let id, let isValid):
      write(.verdict, id)
      writer.write(isValid)
    case .notice(let shard, let number, let proof):
      write(.notice, shard)
      writer.write(number)
      writer.write(proof)
    case .payouts(let shard, let root):
      write(.payouts, shard)
      writer.write(root)
    case .exit(let claim): write(.exit, claim)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    switch try Tag(from: &reader) {
    case .register: self = .register(try ShardTerms(from: &reader))
    case .approve: self = .approve(terms: try reader.readBytes32())
    case .bond: self = .bond(shard: try reader.readBytes32())
    case .unbond: self = .unbond(shard: try reader.readBytes32())
    case .deposit: self = .deposit(shard: try reader.readBytes32(), amount: try reader.read())
    case .force:
      self = .force(shard: try reader.readBytes32(), subAccount: try reader.read(), try ForcedAction(from: &reader))
    case .sendHome: self = .sendHome(try reader.read())
    case .claim: self = .claim(try HomeClaim(from: &reader))
    case .sign: self = .sign(try ShardCheckpoint(from: &reader))
    case .attest: self = .attest(try CheckpointID(from: &reader))
    case .challenge: self = .challenge(try CheckpointID(from: &reader))
    case .verdict: self = .verdict(try CheckpointID(from: &reader), isValid: try reader.readBool())
    case .notice:
      self = .notice(
        shard: try reader.readBytes32(), number: try reader.readOrdinal(), try CertifiedRecords(from: &reader))
    case .payouts: self = .payouts(shard: try reader.readBytes32(), root: try SumTree.Node(from: &reader))
    case .exit: self = .exit(try ExitClaim(from: &reader))
    }
  }
}
