// What validators say to each other about agreement, and what each writes into its journal. Decoding is bounded.

public import Primitives
public import Sodium
public import Wire

/// Proof that a validator broke a rule that no honest one can break.
public enum Evidence: WireCodable, Hashable, Sendable {
  /// Two headers of one view, signed by its leader (CONS-4).
  case headers(SignedHeader, SignedHeader)
  /// Two votes of one view that no honest validator casts both (CONS-10).
  case votes(Vote, Vote)

  public var view: View {
    switch self {
    case .headers(let a, _): a.header.view
    case .votes(let a, _): a.view
    }
  }

  /// Who broke the rule.
  public var culprit: ValidatorIndex {
    switch self {
    case .headers(let a, _): a.header.leader
    case .votes(let a, _): a.voter
    }
  }

  /// Two first votes: the pair that CONS-4 and CONS-9 know of.
  var isOfFirstVotes: Bool {
    if case .votes(let a, let b) = self { a.kind == .first && b.kind == .first } else { false }
  }

  public func verify(committee: Committee, scheme: SignatureScheme) -> Bool {
    switch self {
    case .headers(let a, let b):
      a.header != b.header && a.header.view == b.header.view && a.header.epoch == committee.epoch
        && b.header.epoch == committee.epoch && !a.header.isCandidate(under: committee.protocolRules)
        && !b.header.isCandidate(under: committee.protocolRules) && a.verify(committee: committee, scheme: scheme)
        && b.verify(committee: committee, scheme: scheme)
    case .votes(let a, let b):
      a.contradicts(b, under: committee.protocolRules) && a.verify(committee: committee, scheme: scheme)
        && b.verify(committee: committee, scheme: scheme)
    }
  }

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .headers(let a, let b):
      writer.write(UInt8(1))
      writer.write(a)
      writer.write(b)
    case .votes(let a, let b):
      writer.write(UInt8(2))
      writer.write(a)
      writer.write(b)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    switch try reader.read(UInt8.self) {
    case 1: self = .headers(try SignedHeader(from: &reader), try SignedHeader(from: &reader))
    case 2: self = .votes(try Vote(from: &reader), try Vote(from: &reader))
    default: throw reader.invalid("evidence")
    }
  }
}

/// Where a validator stands: sent every second, on connect and on standstill.
public struct Status: WireCodable, Hashable, Sendable {
  public var view: View
  /// No vote was or will be cast at or below this view but those already sent.
  public var floor: View
  /// View of the last final block known, and of the last one whose state is.
  public var finalView: View
  public var stateFinalView: View
  /// Highest certificate held: the proof of `view`.
  public var entry: Certificate?
  /// The proof that its last final block is final; nil if that is `entry`. Without such a block, the highest proof held.
  public var highestFinal: Certificate?
  public var bootId: UInt64
  /// The receiver's latest vote held: it reminds a restarted node of what it signed.
  public var latestVote: Vote?
  public var amnesiac: Bool

  public func encode(to writer: inout WireWriter) {
    writer.write(atMost: 32) { fields in
      fields.write(view)
      fields.write(floor)
      fields.write(finalView)
      fields.write(stateFinalView)
    }
    writer.write(entry)
    writer.write(highestFinal)
    writer.write(bootId)
    writer.write(latestVote)
    writer.write(amnesiac)
  }

  public init(
    view: View, floor: View, finalView: View, stateFinalView: View, entry: Certificate?, highestFinal: Certificate?,
    bootId: UInt64, latestVote: Vote?, amnesiac: Bool
  ) {
    self.view = view
    self.floor = floor
    self.finalView = finalView
    self.stateFinalView = stateFinalView
    self.entry = entry
    self.highestFinal = highestFinal
    self.bootId = bootId
    self.latestVote = latestVote
    self.amnesiac = amnesiac
  }

  public init(from reader: inout WireReader) throws(WireError) {
    view = try reader.readOrdinal()
    floor = try reader.readOrdinal()
    finalView = try reader.readOrdinal()
    stateFinalView = try reader.readOrdinal()
    entry = try reader.readOptional()
    highestFinal = try reader.readOptional()
    bootId = try reader.read()
    latestVote = try reader.readOptional()
    amnesiac = try reader.readBool()
  }
}

/// Behind one pointer, like all that travels in effects: these are copied at every layer that they pass.
public indirect enum ConsensusMessage: WireCodable, Hashable, Sendable {
  case proposal(Proposal)
  case vote(Vote)
  case certificate(Certificate)
  case evidence(Evidence)
  case status(Status)
  /// Asks for the proposal with this header hash.
  case getProposal(Digest)
  /// Asks for certificates of the views from...through.
  case getCertificates(from: View, through: View)
  /// An amnesiac asks where everybody is. The nonce ties answers to this question.
  case recoveryQuery(nonce: UInt64)
  /// From durable state, by a validator that is not amnesiac: its view and the certificate that proves it.
  case recoveryAnswer(nonce: UInt64, view: View, entry: Certificate?)
  /// From version 2: a proposal in an election, from its proposer or relayed (ASYNC-4, ASYNC-6).
  case candidate(Candidate)
  case election(ElectionMessage)

  public var expectedBytes: Int {
    switch self {
    case .candidate(let candidate): candidate.expectedBytes
    case .proposal(let proposal): proposal.expectedBytes
    case .certificate(let certificate): certificate.expectedBytes
    case .status: 960
    default: 192
    }
  }

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .proposal(let proposal):
      writer.write(UInt8(1))
      writer.write(proposal)
    case .vote(let vote):
      writer.write(UInt8(2))
      writer.write(vote)
    case .certificate(let certificate):
      writer.write(UInt8(3))
      writer.write(certificate)
    case .evidence(let evidence):
      writer.write(UInt8(4))
      writer.write(evidence)
    case .status(let status):
      writer.write(UInt8(5))
      writer.write(status)
    case .getProposal(let hash):
      writer.write(UInt8(6))
      writer.write(hash)
    case .getCertificates(let from, let through):
      writer.write(UInt8(7))
      writer.write(from)
      writer.write(through)
    case .recoveryQuery(let nonce):
      writer.write(UInt8(8))
      writer.write(nonce)
    case .recoveryAnswer(let nonce, let view, let entry):
      writer.write(UInt8(9))
      writer.write(nonce)
      writer.write(view)
      writer.write(entry)
    case .candidate(let candidate):
      writer.write(UInt8(10))
      writer.write(candidate)
    case .election(let message):
      writer.write(UInt8(11))
      writer.write(message)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    switch try reader.read(UInt8.self) {
    case 1: self = .proposal(try Proposal(from: &reader))
    case 2: self = .vote(try Vote(from: &reader))
    case 3: self = .certificate(try Certificate(from: &reader))
    case 4: self = .evidence(try Evidence(from: &reader))
    case 5: self = .status(try Status(from: &reader))
    case 6: self = .getProposal(try reader.readBytes32())
    case 7: self = .getCertificates(from: try reader.readOrdinal(), through: try reader.readOrdinal())
    case 8: self = .recoveryQuery(nonce: try reader.read())
    case 9:
      self = .recoveryAnswer(
        nonce: try reader.read(), view: try reader.readOrdinal(), entry: try reader.readOptional())
    case 10: self = .candidate(try Candidate(from: &reader))
    case 11: self = .election(try ElectionMessage(from: &reader))
    default: throw reader.invalid("consensus message")
    }
  }
}

/// What must survive a crash.
public indirect enum JournalEntry: WireCodable, Hashable, Sendable {
  /// The header this leader proposed in the view (CONS-2): it never proposes another there.
  case proposed(View, Digest)
  case vote(Vote)
  case certificate(Certificate)
  /// Header and cut of a block this node voted for or proposed.
  case proposal(Proposal)
  /// No vote at or below this view (CONS-10).
  case floor(View)
  /// Votes may have been forgotten (true), or it is safe again to vote above the floor (false).
  case amnesiac(Bool)
  /// ASYNC-8: this node's candidate. It never proposes another in that view.
  case candidate(Candidate)

  public var expectedBytes: Int {
    switch self {
    case .candidate(let candidate): candidate.expectedBytes
    case .proposal(let proposal): proposal.expectedBytes
    case .certificate(let certificate): certificate.expectedBytes
    default: 192
    }
  }

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .proposed(let view, let hash):
      writer.write(UInt8(1))
      writer.write(view)
      writer.write(hash)
    case .vote(let vote):
      writer.write(UInt8(2))
      writer.write(vote)
    case .certificate(let certificate):
      writer.write(UInt8(3))
      writer.write(certificate)
    case .proposal(let proposal):
      writer.write(UInt8(4))
      writer.write(proposal)
    case .floor(let view):
      writer.write(UInt8(5))
      writer.write(view)
    case .amnesiac(let amnesiac):
      writer.write(UInt8(6))
      writer.write(amnesiac)
    case .candidate(let candidate):
      writer.write(UInt8(7))
      writer.write(candidate)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    switch try reader.read(UInt8.self) {
    case 1: self = .proposed(try reader.readOrdinal(), try reader.readBytes32())
    case 2: self = .vote(try Vote(from: &reader))
    case 3: self = .certificate(try Certificate(from: &reader))
    case 4: self = .proposal(try Proposal(from: &reader))
    case 5: self = .floor(try reader.readOrdinal())
    case 6: self = .amnesiac(try reader.readBool())
    case 7: self = .candidate(try Candidate(from: &reader))
    default: throw reader.invalid("journal entry")
    }
  }
}
