// What became of a change of the validators, and why (CHANGE-6 of docs/spec/protocol/validators.md).

public import Ledger
public import Primitives
public import Wire

/// The latest news of one change. It is both a record of the state and the content of an event.
public struct ChangeOutcome: TableRecord, Hashable {
  public enum State: Hashable, Sendable {
    case inForce
    /// A resharing for it has failed, and it is tried again.
    case retrying(ChangeFailure)
    /// It has ended without effect.
    case dropped(ChangeFailure)
  }

  public let id: ChangeID
  public let change: ValidatorChange
  public let cause: ChangeCause
  /// Whether a quorum or a rule had decided it.
  public let wasApproved: Bool
  public let state: State
  /// The block in which it reached that state.
  public let height: Height

  public init(
    _ id: ChangeID, _ change: ValidatorChange, cause: ChangeCause, wasApproved: Bool, state: State, at height: Height
  ) {
    self.id = id
    self.change = change
    self.cause = cause
    self.wasApproved = wasApproved
    self.state = state
    self.height = height
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(id)
    writer.write(change)
    writer.write(cause)
    writer.write(wasApproved)
    writer.write(height)
    switch state {
    case .inForce: writer.write(UInt8(0))
    case .retrying(let failure):
      writer.write(UInt8(1))
      writer.write(failure)
    case .dropped(let failure):
      writer.write(UInt8(2))
      writer.write(failure)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    id = try reader.read()
    change = try ValidatorChange(from: &reader)
    cause = try ChangeCause(from: &reader)
    wasApproved = try reader.readBool()
    height = try reader.readOrdinal()
    switch try reader.read(UInt8.self) {
    case 0: state = .inForce
    case 1: state = .retrying(try ChangeFailure(from: &reader))
    case 2: state = .dropped(try ChangeFailure(from: &reader))
    default: throw reader.invalid("outcome of a change")
    }
  }
}

/// Why a change has not taken effect.
public enum ChangeFailure: Hashable, Sendable, WireCodable {
  /// The resharing waited in vain for the members of the new set that have these identity keys.
  case absent([PublicKey])
  /// Too few of the present validators dealt valid shares.
  case tooFewDealings
  /// A resharing that began before version 5 has failed. The state does not say why.
  case resharingFailed
  /// Its proposer took it back.
  case withdrawn
  /// A later change takes out the validator that it was about.
  case superseded(by: ChangeID)
  /// It had no quorum yet when its proposer's key lost its vote.
  case proposerLeft
  /// The set has changed, or a change that it needed was dropped, so V3 would now refuse it or healing chooses again.
  case noLongerFits
  /// The key that it would bring in is barred (J5).
  case keyJailed
  /// The new set needed the member with this identity key, which has said that it could not vote (CHANGE-9).
  case cannotVote(PublicKey, VotingObstacle)
  /// It did not find a quorum in time (VOTE-1).
  case lapsed

  /// The members of the new set that it blames.
  public var absentees: [PublicKey] {
    switch self {
    case .absent(let keys): keys
    case .cannotVote(let key, _): [key]
    case .tooFewDealings, .resharingFailed, .withdrawn, .superseded, .proposerLeft, .noLongerFits, .keyJailed, .lapsed:
      []
    }
  }

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .absent(let keys):
      writer.write(UInt8(0))
      writer.write(keys)
    case .tooFewDealings: writer.write(UInt8(1))
    case .resharingFailed: writer.write(UInt8(2))
    case .withdrawn: writer.write(UInt8(3))
    case .superseded(let other):
      writer.write(UInt8(4))
      writer.write(other)
    case .proposerLeft: writer.write(UInt8(5))
    case .noLongerFits: writer.write(UInt8(6))
    case .keyJailed: writer.write(UInt8(7))
    case .cannotVote(let key, let obstacle):
      writer.write(UInt8(8))
      writer.write(key)
      writer.write(obstacle)
    case .lapsed: writer.write(UInt8(9))
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    switch try reader.read(UInt8.self) {
    case 0: self = .absent(try reader.readArray(limit: NetworkLimits.maxValidators))
    case 1: self = .tooFewDealings
    case 2: self = .resharingFailed
    case 3: self = .withdrawn
    case 4: self = .superseded(by: try reader.read())
    case 5: self = .proposerLeft
    case 6: self = .noLongerFits
    case 7: self = .keyJailed
    case 8:
      try reader.require(version: 6)
      self = .cannotVote(try reader.readBytes32(), try VotingObstacle(from: &reader))
    case 9:
      try reader.require(version: 7)
      self = .lapsed
    default: throw reader.invalid("failure of a change")
    }
  }
}
