// What two nodes say to each other inside their encrypted session: the messages of the cores, and those of reads and
// catch-up that only a whole node can answer.

import Clearing
public import Consensus
public import Execution
public import Gossip
public import Primitives
public import StateSync
public import Threshold
public import Wire

/// One message between nodes. Decoding is bounded; the channel bounds the bytes.
public enum PeerMessage: Sendable {
  case consensus(ConsensusMessage)
  case lane(LaneMessage)
  /// Asks in which view the receiver last voted (linearizable reads). The nonce ties the answer to this question.
  case readProbe(nonce: UInt64)
  /// The highest view in which the sender voted, from durable state, with a certificate that proves the view was
  /// entered when the asker could not know it.
  indirect case readAnswer(nonce: UInt64, view: View, entry: Certificate?)
  /// The sender has executed and stored every block up to this height.
  case tip(Height)
  /// Asks for final blocks from a height on.
  case getBlocks(from: Height)
  /// Consecutive final blocks, oldest first; the certificate of the last one proves them all.
  case blocks([FinalBlock])
  /// The sender's commitments for the signatures of views to come (TSS-2).
  indirect case nonces(NonceBatch)
  /// The newest certificate that the sender holds.
  indirect case certificate(GroupCertificate)
  /// The sender's share for a block whose state Q others had settled before it could vote.
  indirect case share(LateShare)
  /// A client's transaction, from an observer, for the receiver's lane (OBS-5); or a message of a key generation, from
  /// somebody who is to become a validator.
  case transaction([UInt8])
  /// Who is in the overlay of observers, and where.
  indirect case overlay(OverlayMessage)
  /// Asks for the newest checkpoint or for a chunk of one.
  indirect case getState(StateQuery)
  /// What was asked for; nil where the sender does not have it (yet).
  indirect case state(StateQuery, [UInt8]?)
  /// BOUND-3: as `blocks`, where none of them has a certificate of its own.
  indirect case ancestorBlocks([FinalBlock], DescendantProof)
  /// BOUND-2: as `state` for the newest checkpoint, where some of its chunks are split.
  case splitCheckpoint([UInt8])
  /// RECONF-3: what only the committee of this number may take for its own; committee 0 says it without a number.
  indirect case bound(Epoch, PeerMessage)
  /// H4: asks for the same number back, and gives it back when everything that the sender promised before is durable.
  indirect case echo(Echo)
  case echoed(Instant)
  /// RTT-2: follows each echo, for peers that run version 2.
  case links(LinkReport)
  /// TUNE-10: the leaders that the sender wants to pass over. An empty list withdraws its former one.
  case slowLeaders([ValidatorIndex])
  /// REKEY-3: the latest replacements of the group key, oldest first, sent before a checkpoint.
  case successions([KeySuccession])
  /// Which shares of the group key the sender holds, and the repair of a lost one.
  indirect case repair(RepairMessage)
  /// OBS-11: what a validator grants a gateway.
  case allowance(GatewayAllowance)
  /// TSS-13: somebody waits for a proof, so the next few blocks should be signed.
  case wantCertificates
  /// SHARE-9: as `repair`, between two members of the set that is about to take over.
  indirect case successorRepair(RepairMessage)
}

/// A share that no vote carries.
public struct LateShare: Sendable, WireCodable {
  public var view: View
  public var block: Digest
  public var stateRoot: Digest
  public var share: [UInt8]

  public init(view: View, block: Digest, stateRoot: Digest, share: [UInt8]) {
    self.view = view
    self.block = block
    self.stateRoot = stateRoot
    self.share = share
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(view)
    writer.write(block)
    writer.write(stateRoot)
    writer.write(bytes: share)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    view = try reader.readOrdinal()
    block = try reader.readBytes32()
    stateRoot = try reader.readBytes32()
    share = try reader.readBytes(limit: ConsensusLimits.frostShareBytes)
  }
}

extension PeerMessage {
  /// What a message promises in the sender's name, and so what must be durable before it leaves.
  public enum Promise: Sendable {
    /// Nothing that the sender could contradict after a crash: what others signed, questions, answers from the ledger.
    case none
    /// The sender must not forget it, and others wait for it.
    case binding
    /// The sender must not forget it, but the two-delay path does not wait for it: it may share the next sync.
    case unhurried
    /// It shows votes of many, which the sender's own may be among: those must not be forgotten once others count on them.
    case votes
  }

  public var promise: Promise {
    switch self {
    case .consensus(.vote(let vote)):
      switch vote.kind {
      case .first, .fallback: .binding
      case .finalize: .unhurried
      // CONS-17: it shows that a block is final, which may rest on the sender's first vote.
      case .attest: Mutant.has(.attestBeforeSync) ? .none : .votes
      }
    case .consensus(.certificate), .blocks, .certificate: .votes
    case .consensus(.evidence), .consensus(.getProposal), .consensus(.getCertificates): .none
    // ASYNC-8: of an election, only the candidate and the votes are journaled.
    case .consensus(.election): .none
    // They promise nothing, but wait so as to leave in one write with the vote that they follow.
    case .nonces: .votes
    case .lane(.getBatches), .lane(.getTip), .lane(.tip), .readProbe, .tip, .getBlocks,
      .share, .transaction, .overlay, .echo, .getState, .state:
      .none
    case .repair, .successorRepair, .links, .slowLeaders: .none
    case .ancestorBlocks: .votes
    case .splitCheckpoint, .allowance, .wantCertificates: .none
    case .echoed: .unhurried
    case .successions: .none
    case .bound(_, let message): message.promise
    case .consensus, .lane, .readAnswer: .binding
    }
  }
}

extension PeerMessage {
  /// VER-9: the protocol version that introduced this kind. Hosts send it only to peers that run that version, whichever one the
  /// chain is at.
  public var minimumVersion: ProtocolVersion {
    switch self {
    case .consensus(.candidate), .consensus(.election): 2
    case .consensus, .lane, .readProbe, .readAnswer, .tip, .getBlocks, .blocks, .nonces, .certificate, .share,
      .transaction, .overlay, .getState, .state, .echo, .echoed:
      1
    case .repair: RepairMessage.minimumVersion
    case .successions, .links: 2
    case .ancestorBlocks, .splitCheckpoint: 2
    case .allowance: 3
    case .wantCertificates: 5
    case .slowLeaders: 7
    case .successorRepair: RepairMessage.minimumVersionOfSuccessors
    case .bound(_, let message): message.minimumVersion
    }
  }

  /// Decodes as a node does that runs `newestVersion` at most.
  init(_ bytes: [UInt8], newestVersion: ProtocolVersion) throws(WireError) {
    self = try WireReader.decode(PeerMessage.self, from: bytes, rules: ProtocolRules(version: newestVersion))
    guard minimumVersion <= newestVersion else { throw WireError(.needsVersion(minimumVersion), at: 0) }
  }
}

extension PeerMessage: WireCodable {
  public static let blocksMax = 64
  static let successionsMax: Int = 16
  /// Of a chunk or a checkpoint; below what every channel takes.
  static let stateBytesMax = Checkpoint.chunkBytesMax

  public var expectedBytes: Int {
    switch self {
    case .consensus(let message): 2 + message.expectedBytes
    case .lane(let message): 2 + message.expectedBytes
    case .bound(_, let message): 9 + message.expectedBytes
    case .tip, .readProbe, .getBlocks, .echoed: 9
    default: 512
    }
  }

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .consensus(let message):
      writer.write(UInt8(1))
      writer.write(message)
    case .lane(let message):
      writer.write(UInt8(2))
      writer.write(message)
    case .readProbe(let nonce):
      writer.write(UInt8(3))
      writer.write(nonce)
    case .readAnswer(let nonce, let view, let entry):
      writer.write(UInt8(4))
      writer.write(nonce)
      writer.write(view)
      writer.write(entry)
    case .tip(let height):
      writer.write(UInt8(5))
      writer.write(height)
    case .getBlocks(let height):
      writer.write(UInt8(6))
      writer.write(height)
    case .blocks(let blocks):
      writer.write(UInt8(7))
      writer.write(blocks)
    case .nonces(let batch):
      writer.write(UInt8(8))
      writer.write(batch)
    case .certificate(let certificate):
      writer.write(UInt8(9))
      writer.write(certificate)
    case .share(let share):
      writer.write(UInt8(10))
      writer.write(share)
    case .transaction(let bytes):
      writer.write(UInt8(11))
      writer.write(bytes: bytes)
    case .bound(let epoch, let message):
      writer.write(UInt8(12))
      writer.write(epoch)
      message.encode(to: &writer)
    case .echo(let echo):
      writer.write(UInt8(13))
      writer.write(echo)
    case .overlay(let message):
      writer.write(UInt8(16))
      writer.write(message)
    case .echoed(let sent):
      writer.write(UInt8(17))
      writer.write(sent)
    case .links(let report):
      writer.write(UInt8(28))
      writer.write(report)
    case .slowLeaders(let leaders):
      writer.write(UInt8(32))
      writer.write(UInt32(truncatingIfNeeded: leaders.count))
      for leader in leaders { writer.write(leader) }
    case .repair(let message):
      writer.write(UInt8(20))
      writer.write(message)
    case .successions(let successions):
      writer.write(UInt8(24))
      writer.write(successions)
    case .ancestorBlocks(let blocks, let proof):
      writer.write(UInt8(26))
      writer.write(blocks)
      writer.write(proof)
    case .splitCheckpoint(let bytes):
      writer.write(UInt8(27))
      writer.write(bytes: bytes)
    case .allowance(let grant):
      writer.write(UInt8(29))
      writer.write(grant.transactionsPerSecond)
    case .wantCertificates: writer.write(UInt8(30))
    case .successorRepair(let message):
      writer.write(UInt8(31))
      writer.write(message)
    case .getState(let query):
      writer.write(UInt8(18))
      writer.write(query)
    case .state(let query, let bytes):
      writer.write(UInt8(19))
      writer.write(query)
      writer.write(bytes != nil)
      writer.write(bytes: bytes ?? [])
    }
  }

  /// Whether it means something only to the committee that it was said in: it counts members by their places.
  var isOfCommittee: Bool {
    switch self {
    case .consensus, .lane, .nonces, .share, .repair, .echo, .links, .slowLeaders: true
    case .successions: false
    case .ancestorBlocks, .splitCheckpoint, .allowance, .wantCertificates, .successorRepair: false
    case .readProbe, .readAnswer, .tip, .getBlocks, .blocks, .certificate, .transaction, .overlay, .bound, .echoed,
      .getState, .state:
      false
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    let kind: UInt8 = try reader.read()
    if let message = try Self.bindable(kind, &reader) {
      self = message
      return
    }
    switch kind {
    case 3: self = .readProbe(nonce: try reader.read())
    case 4:
      self = .readAnswer(nonce: try reader.read(), view: try reader.readOrdinal(), entry: try reader.readOptional())
    case 5: self = .tip(try reader.readOrdinal())
    case 6: self = .getBlocks(from: try reader.readOrdinal())
    case 7: self = .blocks(try reader.readArray(limit: Self.blocksMax))
    case 9: self = .certificate(try GroupCertificate(from: &reader))
    case 11: self = .transaction(try reader.readBytes(limit: TransactionCheck.bytesMax))
    case 12:
      let epoch: Epoch = try reader.readOrdinal()
      // What is bound is bound once.
      let kind: UInt8 = try reader.read()
      guard epoch > 0, let message = try Self.bindable(kind, &reader) else { throw reader.invalid("bound message") }
      self = .bound(epoch, message)
    // 14 and 15 are those of `LifeMessage`.
    case 16: self = .overlay(try OverlayMessage(from: &reader))
    case 17: self = .echoed(try reader.read())
    case 18: self = .getState(try StateQuery(from: &reader))
    case 19:
      let (query, isThere) = (try StateQuery(from: &reader), try reader.readBool())
      let bytes = try reader.readBytes(limit: Self.stateBytesMax)
      guard isThere || bytes.isEmpty else { throw reader.invalid("part of a state") }
      self = .state(query, isThere ? bytes : nil)
    case 24:
      try reader.require(version: 2)
      self = .successions(try reader.readArray(limit: Self.successionsMax))
    case 26:
      try reader.require(version: 2)
      self = .ancestorBlocks(try reader.readArray(limit: Self.blocksMax), try DescendantProof(from: &reader))
    case 27:
      try reader.require(version: 2)
      self = .splitCheckpoint(try reader.readBytes(limit: Self.stateBytesMax))
    case 29:
      try reader.require(version: 3)
      let rate: Int64 = try reader.read()
      guard GatewayAllowance.rates.contains(rate) else { throw reader.invalid("allowance") }
      self = .allowance(GatewayAllowance(transactionsPerSecond: rate))
    case 30:
      try reader.require(version: 5)
      self = .wantCertificates
    case 31:
      try reader.require(version: RepairMessage.minimumVersionOfSuccessors)
      self = .successorRepair(try RepairMessage(from: &reader))
    default: throw reader.invalid("peer message kind")
    }
  }

  /// A message of `isOfCommittee`; nil for another kind.
  private static func bindable(_ kind: UInt8, _ reader: inout WireReader) throws(WireError) -> PeerMessage? {
    switch kind {
    case 1: return .consensus(try ConsensusMessage(from: &reader))
    case 2: return .lane(try LaneMessage(from: &reader))
    case 8: return .nonces(try NonceBatch(from: &reader))
    case 10: return .share(try LateShare(from: &reader))
    case 13: return .echo(try Echo(from: &reader))
    case 20:
      try reader.require(version: RepairMessage.minimumVersion)
      return .repair(try RepairMessage(from: &reader))
    case 28:
      try reader.require(version: 2)
      return .links(try LinkReport(from: &reader))
    case 32:
      try reader.require(version: 7)
      var leaders: [ValidatorIndex] = []
      for _ in 0..<(try reader.readCount(limit: Limits.maxValidators)) { leaders.append(try reader.read()) }
      return .slowLeaders(leaders)
    default: return nil
    }
  }
}

/// What a replica writes to its journal.
public enum JournalRecord: Sendable, WireCodable {
  case consensus(JournalEntry)
  case lane(LaneJournalEntry)
  /// What follows is of this committee; what comes before the first one is of committee 0.
  case epoch(Epoch)
  /// STORE-5: it may not be in the ledger yet.
  indirect case groupCertificate(GroupCertificate)

  /// A vote of any kind.
  public var isVote: Bool { if case .consensus(.vote) = self { true } else { false } }

  /// A first or fallback vote: what fast finality is counted from.
  public var isBallot: Bool {
    if case .consensus(.vote(let vote)) = self { vote.kind == .first || vote.kind == .fallback } else { false }
  }

  public var expectedBytes: Int {
    switch self {
    case .consensus(let entry): 2 + entry.expectedBytes
    case .lane(let entry): 2 + entry.expectedBytes
    case .epoch: 9
    case .groupCertificate(let certificate): 1 + certificate.expectedBytes
    }
  }

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .consensus(let entry):
      writer.write(UInt8(1))
      writer.write(entry)
    case .lane(let entry):
      writer.write(UInt8(2))
      writer.write(entry)
    case .epoch(let epoch):
      writer.write(UInt8(3))
      writer.write(epoch)
    case .groupCertificate(let certificate):
      writer.write(UInt8(4))
      writer.write(certificate)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    switch try reader.read(UInt8.self) {
    case 1: self = .consensus(try JournalEntry(from: &reader))
    case 2: self = .lane(try LaneJournalEntry(from: &reader))
    case 3: self = .epoch(try reader.readOrdinal())
    case 4: self = .groupCertificate(try GroupCertificate(from: &reader))
    default: throw reader.invalid("journal record kind")
    }
  }
}
