// What goes into a block of the clearing engine, and the buffers that it fills.

public import Governance
public import Ledger
public import Primitives
public import SealQueue

/// One transaction as the lanes delivered it.
public struct TransactionInput: Sendable {
  public var hash: Digest
  /// Nil if the bytes are not a transaction.
  public var transaction: Transaction? { didSet { orderClass = Self.orderClass(of: transaction) } }
  /// When it runs inside its block (D6). It is stored, so that a block sorts its inputs without reading their actions.
  private(set) var orderClass: OrderClass
  public var signatureValid: Bool
  /// J2: what a report of misbehaviour proves; nil where it proves nothing, and for everything else.
  public var evidence: EvidenceVerdict?
  /// VER-2: the rules under which it was decoded and verified. Under other rules the verdict may differ.
  public var rules: ProtocolRules
  /// SEAL-5: whether the transaction is an envelope whose payload has a valid size and proof under its label.
  public var isSealValid: Bool

  public init(
    hash: Digest, transaction: Transaction?, signatureValid: Bool, evidence: EvidenceVerdict? = nil,
    rules: ProtocolRules = .newest, isSealValid: Bool = false
  ) {
    self.isSealValid = isSealValid
    self.rules = rules
    self.evidence = evidence
    self.hash = hash
    self.transaction = transaction
    self.signatureValid = signatureValid
    orderClass = Self.orderClass(of: transaction)
  }

  private static func orderClass(of transaction: Transaction?) -> OrderClass { transaction?.orderClass ?? .cancels }
}

/// A block's transactions in lane order.
public struct BlockInput: Sendable {
  public var height: Height
  /// Time that the consensus agreed on; never before that of the parent.
  public var timestamp: Timestamp
  public var transactions: [TransactionInput]
  /// What happens to the committee before the first of them.
  public var membership: [MembershipStep]
  /// What the block shows of the validators that ordered it (H1); nil where nobody measures.
  public var conduct: BlockConduct?
  /// DSR-5: the validator that proposed the block. A block without one is no witness of a long gap.
  public var leader: PublicKey?
  /// SEAL-8: a waiting block may bring only inputs that are malformed or have a bad signature.
  public var sealing: SealingInput
  /// PERIOD-2: true on a network. A backtest leaves out blocks, and its gaps are time in which the market ran.
  public var detectsOutages: Bool
  /// False if the systems behind the port have nothing to do until they get a request. The block then leaves out their steps
  /// `.begin` and `.end`, each of which moves the whole house into the port and back.
  public var isPortInUse: Bool = true

  public init(
    height: Height, timestamp: Timestamp, transactions: [TransactionInput],
    membership: [MembershipStep] = [], conduct: BlockConduct? = nil, leader: PublicKey? = nil,
    sealing: SealingInput = SealingInput(), detectsOutages: Bool = false
  ) {
    self.detectsOutages = detectsOutages
    self.sealing = sealing
    self.leader = leader
    self.conduct = conduct
    self.membership = membership
    self.height = height
    self.timestamp = timestamp
    self.transactions = transactions
  }
}

/// Everything a block did. Reuse one value: `apply` empties it and keeps its memory.
public struct BlockResult: Sendable {
  /// In execution order: an opened or abandoned batch, the inputs by class (D6), then dropped envelopes. An input that joins the
  /// queue of envelopes, or is in it already, has no outcome in this block.
  public var outcomes: [TransactionOutcome] = []
  public var events: [Event] = []
  /// For the state tree and the store.
  public var changes: [RecordChange] = []
  /// SHARD-5: 32 for each event and action, plus what was rolled back and what cancels looked at.
  public var work: Int = 0

  public init() {}

  mutating func removeAll() {
    outcomes.removeAll(keepingCapacity: true)
    events.removeAll(keepingCapacity: true)
    changes.removeAll(keepingCapacity: true)
  }
}
