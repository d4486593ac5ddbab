// Why a node declines its seat in a new validator set (CHANGE-8 of docs/spec/protocol/validators.md).

public import Wire

/// What would keep a node from voting if the new set took over. Only the node itself can tell, so nothing verifies it.
public enum VotingObstacle: UInt8, CaseIterable, Sendable, WireCodable {
  /// Its operator has configured it never to vote.
  case observerRole
  /// It has lost its journal, and has not yet proven that the loss came before the new set's time (RECONF-7).
  case lostJournal
  /// Its journal belongs to a later committee than the chain has reached, so it comes from another chain (RECONF-5).
  case foreignJournal
  /// Its clock is so far from the validators' that it would reject their blocks or wait for them (CONS-14).
  case wrongClock
  /// It cannot run an approved upgrade (V14), and the new set has no quorum without it.
  case outdated
  /// It has no sessions with enough members of the new set for a quorum.
  case tooFewLinks

  public func encode(to writer: inout WireWriter) { writer.write(rawValue) }

  public init(from reader: inout WireReader) throws(WireError) {
    guard let obstacle = Self(rawValue: try reader.read()) else { throw reader.invalid("obstacle to voting") }
    self = obstacle
  }
}
