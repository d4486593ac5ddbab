// Why a segment is refused, and what a replay concludes.

public import Primitives

public enum SegmentFault: Error, Hashable, Sendable {
  /// The bytes do not have the hash that the checkpoint names.
  case wrongBytes
  /// The genesis or the records are not those that the previous checkpoint names.
  case wrongState
  case segmentTooLarge
  case stateTooLarge
  /// The bytes are not the canonical encoding of a segment or a snapshot.
  case malformed
  /// The engine cannot load the previous checkpoint's records, so that checkpoint was invalid itself.
  case unusableState
  /// The parent block is not the one that the previous checkpoint names.
  case wrongParent
  case badHeader(Height)
  case badTimestamp(Height)
  /// The header names another committee or protocol version than the state before it.
  case wrongCommittee(Height)
  /// The cut is not the header's, or the batches do not lead to it.
  case badCut(Height)
  case blockTooLarge(Height)
  /// The segment does not end at the first block that reaches a bound.
  case wrongBoundary(Height)
  case wrongRoot
  /// A field of the checkpoint, other than the root, differs from the replay's.
  case wrongField(CheckpointField)
  /// The changed records are not those that the blocks change.
  case wrongChanges
  /// The block runs a protocol version that this program does not have. This is no fault of the shard.
  case needsVersion(ProtocolVersion)

  public enum CheckpointField: String, Hashable, Sendable, CaseIterable {
    case chain, number, header, height, time, messages, committee, load
  }

  /// A stable name for logs and JSON.
  public var name: String {
    switch self {
    case .wrongBytes: "wrongBytes"
    case .wrongState: "wrongState"
    case .segmentTooLarge: "segmentTooLarge"
    case .stateTooLarge: "stateTooLarge"
    case .malformed: "malformed"
    case .unusableState: "unusableState"
    case .wrongParent: "wrongParent"
    case .badHeader: "badHeader"
    case .badTimestamp: "badTimestamp"
    case .wrongCommittee: "wrongCommittee"
    case .badCut: "badCut"
    case .blockTooLarge: "blockTooLarge"
    case .wrongBoundary: "wrongBoundary"
    case .wrongRoot: "wrongRoot"
    case .wrongField: "wrongField"
    case .wrongChanges: "wrongChanges"
    case .needsVersion: "needsVersion"
    }
  }
}

extension SegmentFault: CustomStringConvertible {
  public var description: String {
    switch self {
    case .wrongBytes: "the segment is not the one that the checkpoint names"
    case .wrongState: "the genesis or the records are not those of the previous checkpoint"
    case .segmentTooLarge: "the segment is too large"
    case .stateTooLarge: "the shard's state is too large"
    case .malformed: "the data is malformed"
    case .unusableState: "the previous checkpoint's records are not a state of the engine"
    case .wrongParent: "the segment does not start at the previous checkpoint"
    case .badHeader(let height): "the header of block \(height) does not follow its parent"
    case .badTimestamp(let height): "block \(height) is not later than its parent"
    case .wrongCommittee(let height): "block \(height) names the wrong committee or protocol version"
    case .badCut(let height): "the batches of block \(height) do not match its header"
    case .blockTooLarge(let height): "block \(height) is too large"
    case .wrongBoundary(let height): "the segment's boundary at block \(height) is wrong"
    case .wrongRoot: "the checkpoint's state root is wrong"
    case .wrongField(let field): "the checkpoint's \(field.rawValue) field is wrong"
    case .wrongChanges: "the changed records are not those that the blocks change"
    case .needsVersion(let version): "the shard runs protocol version \(version), which this program does not have"
    }
  }
}

public enum SegmentVerdict: Hashable, Sendable {
  case valid
  case invalid(SegmentFault)
  /// The fault lies with the caller's program or files, so no verdict may be sent.
  case undecided(SegmentFault)

  init(_ fault: SegmentFault) {
    switch fault {
    case .wrongBytes, .wrongState, .needsVersion: self = .undecided(fault)
    default: self = .invalid(fault)
    }
  }
}
