// The answer to GET /v1/keys: the group key, every replacement of it, and the committee keys.

public import CommitteeKey
import Primitives
public import Threshold

public struct KeysDocument: Codable, Sendable {
  public struct Succession: Codable, Sendable {
    public struct Endorsement: Codable, Sendable {
      /// Index into `committee`.
      public var validator: UInt16
      public var signature: String
    }

    public var generation: UInt32
    public var oldKey: String
    public var newKey: String
    /// The block in which the generation of `newKey` completed.
    public var height: UInt64
    /// The block in which `newKey` took over. It is not signed.
    public var activatedAt: UInt64
    public var committee: [String]
    public var signatures: [Endorsement]
    /// LINK-12: a `CommitteeProof` of the last block that `oldKey` certified, in hex. Absent if the node has none.
    public var committeeProof: String?
  }

  /// A key that any f + 1 members of the present committee can use (ASYNC-9).
  public struct Key: Codable, Sendable {
    public var key: String
    /// Rises with every renewal.
    public var generation: UInt64
    public var threshold: Int
    /// Validators that were dealt a share and have not reported its loss.
    public var holders: Int
  }

  public var chainId: String
  /// Null until the first key exists.
  @Nullable public var groupKey: String?
  public var generation: UInt32
  /// none | active | failing | generating | endorsing
  public var state: String
  /// Identity keys of the present validators, in their order.
  public var committee: [String]
  /// Oldest first.
  public var successions: [Succession]
  /// Each is absent while there is no such key.
  public var coinKey: Key?
  public var sealingKey: Key?
  public var height: UInt64
  public var stateRoot: String
  public var consistency: String
}

extension KeysDocument {
  public init(_ schedule: KeySchedule, coinKey: ThresholdKey?, sealingKey: ThresholdKey?, at point: ReadPoint) {
    self.init(
      chainId: schedule.chain.hex, groupKey: schedule.active?.groupKey.hex, generation: schedule.generation,
      state: Self.state(of: schedule), committee: schedule.holders.keys.map(\.hex),
      successions: schedule.successions.map { Succession($0) }, coinKey: coinKey.map { Key($0) },
      sealingKey: sealingKey.map { Key($0) }, height: point.height, stateRoot: point.stateRoot,
      consistency: point.consistency)
  }

  private static func state(of schedule: KeySchedule) -> String {
    guard schedule.active != nil else { return "none" }
    return switch schedule.replacement.stage {
    case .watching: schedule.replacement.strikes == 0 ? "active" : "failing"
    case .generating: "generating"
    case .endorsing: "endorsing"
    }
  }
}

extension KeysDocument.Key {
  public init(_ key: ThresholdKey) {
    let holders: Int = key.members.indices.map { Participant(truncatingIfNeeded: $0 + 1) }.count {
      key.keys.publicShare(of: $0) != nil && !key.lostShares.contains($0)
    }
    self.init(key: key.publicKey.hex, generation: key.generation, threshold: key.threshold, holders: holders)
  }
}

extension KeysDocument.Succession {
  init(_ activated: ActivatedSuccession) {
    let succession: KeySuccession = activated.succession
    self.init(
      generation: succession.generation, oldKey: succession.oldKey.hex, newKey: succession.newKey.hex,
      height: succession.height, activatedAt: activated.activatedAt, committee: succession.committee.map(\.hex),
      signatures: succession.endorsements.map { Endorsement(validator: $0.validator, signature: $0.signature.hex) })
  }
}
