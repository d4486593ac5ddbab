// A proposal that is made in an election (ASYNC-4 of docs/spec/protocol/asynchrony.md).

public import Primitives
public import Wire

/// The Calls are not under the header's hash: any f + 1 that are no later than its timestamp serve.
public struct Candidate: WireCodable, Hashable, Sendable {
  public var proposal: Proposal
  /// By ascending caller.
  public var calls: [Call]

  public init(proposal: Proposal, calls: [Call]) {
    self.proposal = proposal
    self.calls = calls
  }

  public var expectedBytes: Int { proposal.expectedBytes + 4 + 74 * calls.count }

  /// Everything but the signatures and the cut.
  func isWellFormed(in committee: Committee) -> Bool {
    let header: Header = proposal.header
    return header.isCandidate(under: committee.protocolRules) && committee.mayPropose(header)
      && calls.count == committee.f + 1 && zip(calls, calls.dropFirst()).allSatisfy { $0.caller < $1.caller }
      && (calls.allSatisfy { $0.clock <= header.timestamp } || Mutant.has(.backdatedCandidateAccepted))
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(proposal)
    writer.write(calls)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    proposal = try Proposal(from: &reader)
    calls = try reader.readArray(limit: ConsensusLimits.validators)
  }
}

extension Header {
  /// Whether the header is marked as a candidate, for display. Rules must ask `isCandidate(under:)`, because a faulty leader of
  /// version 1 may put anything in the extension slot.
  public var isCandidate: Bool { isCandidate(under: .newest) }

  /// ASYNC-4: whether it was proposed in an election. `rules` are those of the header's committee.
  public func isCandidate(under rules: ProtocolRules) -> Bool {
    rules.electsLeaders && extensionSlot == Self.extensionSlot(under: rules, isCandidate: true)
  }

  /// What the proposer of a candidate signs. No such signature can pass for one on an ordinary header in evidence.
  public static func candidateSigningBytes(of hash: Digest) -> [UInt8] {
    Array("novation/candidate/v2".utf8) + hash.bytes
  }
}

extension Committee {
  /// An ordinary header is the scheduled leader's, and a candidate may be any member's.
  func mayPropose(_ header: Header) -> Bool {
    header.isCandidate(under: protocolRules) ? Int(header.leader) < n : header.leader == leader(of: header.view)
  }
}
