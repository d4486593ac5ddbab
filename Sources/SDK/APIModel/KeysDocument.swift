// The answer to GET /v1/keys: the group key, every replacement of it, and the committee keys.

public import CommitteeKey
import Primitives
public import Threshold

public struct KeysDocument: Codable, Sendable {
  public struct Succession: Codable, Sendable {
    public struct Endorsement: Codable, Sendable {
      /// Index into `committee`.
      public var validator: UInt16
      public var signature: HexText
    }

    public var generation: UInt32
    public var oldKey: HashText
    public var newKey: HashText
    /// The block in which the generation of `newKey` completed.
    public var height: UInt64
    /// The block in which `newKey` took over. It is not signed.
    public var activatedAt: UInt64
    public var committee: [HashText]
    public var signatures: [Endorsement]
    /// The certificate and header of the last block that `oldKey` certified (LINK-12). Absent if the node never had
    /// that block, and before the latest 16 successions.
    public var committeeProof: HexText?
    /// The certificate and record by which `oldKey` names `newKey` (REKEY-5). Absent if `oldKey` was lost.
    public var certified: HexText?
  }

  /// A threshold key of the current validators (ASYNC-9). The member is absent while there is no such key.
  public struct Key: Codable, Sendable {
    public var key: HashText
    /// Rises with every renewal.
    public var generation: UInt64
    /// Number of validators that together can use the key.
    public var threshold: Int
    /// Validators that were dealt a share and have not reported its loss.
    public var holders: Int
  }

  public var chainId: HashText
  /// Null until the first key exists.
  @Nullable public var groupKey: String?
  /// Number of times the group key has been replaced.
  public var generation: UInt32
  /// failing means that resharings lack shares. generating and endorsing mean that a lost key is being replaced.
  /// - Values: none, active, failing, generating, endorsing
  public var state: String
  /// Identity keys of the current validators, in committee order.
  public var committee: [HashText]
  /// Oldest first. With after or from, only those that were asked for.
  public var successions: [Succession]
  /// Each is absent while there is no such key.
  public var coinKey: Key?
  public var sealingKey: Key?
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
}

extension KeysDocument {
  /// With the successions after the generation `known`.
  public init(
    _ schedule: KeySchedule, after known: Int = 0, coinKey: ThresholdKey?, sealingKey: ThresholdKey?,
    at point: ReadPoint
  ) {
    self.init(
      chainId: schedule.chain.hex, groupKey: schedule.active?.groupKey.hex, generation: schedule.generation,
      state: Self.state(of: schedule), committee: schedule.holders.keys.map(\.hex),
      successions: schedule.successions.dropFirst(known).map { Succession($0) }, coinKey: coinKey.map { Key($0) },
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
