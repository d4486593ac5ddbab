// Votes that are kept in a record until enough of them agree.

import ClearingModel
public import Primitives
public import Wire

/// At most one vote for each key, in order of arrival. A vote is the hash of what was voted for.
public struct Ballot: Hashable, Sendable, WireCodable {
  public struct Vote: Hashable, Sendable, WireCodable {
    public let voter: PublicKey
    public let choice: Digest

    init(voter: PublicKey, choice: Digest) {
      self.voter = voter
      self.choice = choice
    }

    public func encode(to writer: inout WireWriter) {
      writer.write(voter)
      writer.write(choice)
    }

    public init(from reader: inout WireReader) throws(WireError) {
      voter = try reader.readBytes32()
      choice = try reader.readBytes32()
    }
  }

  /// The choice of an approval, an attestation or the verdict that a checkpoint is valid.
  public static let yes: Digest = Digest(words: (0, 0, 0, 1))
  public static let no: Digest = .zero

  public private(set) var votes: [Vote] = []

  package init() {}

  public var voters: [PublicKey] { votes.map(\.voter) }

  public func choice(of voter: PublicKey) -> Digest? { votes.first { $0.voter == voter }?.choice }

  public func voters(for choice: Digest) -> [PublicKey] { votes.filter { $0.choice == choice }.map(\.voter) }

  /// Replaces the voter's earlier vote, and drops those of keys that have left `electorate`.
  package mutating func cast(_ choice: Digest, by voter: PublicKey, electorate: Set<PublicKey>) {
    votes.removeAll { $0.voter == voter || !electorate.contains($0.voter) }
    votes.append(Vote(voter: voter, choice: choice))
  }

  package func count(for choice: Digest, electorate: Set<PublicKey>) -> Int {
    votes.count { $0.choice == choice && electorate.contains($0.voter) }
  }

  public func encode(to writer: inout WireWriter) { writer.write(votes) }

  public init(from reader: inout WireReader) throws(WireError) {
    votes = try reader.readArray(limit: Limits.maxValidators)
  }
}
