// What a relayer brings to a shard next, as a pure function of the two networks' records.

public import Clearing
public import Interchain
public import Primitives
import Threshold

/// One delivery. Begin with the shard's records, and answer with the anchor's until there is an outcome:
///
///     var round = DeliveryRound(shard: id, home: home, pin: pin)
///     while let names = round.wanted { round.receive(anchor.certified(names)) }
///     if let generation = round.wantedProof, let proof = anchor.committeeProof(generation) { round.receive(proof) }
///
/// It asks for records once if there are only prices, and at most twice unless the anchor has a new key. Nothing carries over to the next round.
public struct DeliveryRound: Sendable {
  public enum Outcome: Hashable, Sendable {
    /// Send it to the shard.
    case submit(ShardDelivery)
    /// The shard has everything.
    case idle
    /// `unknownShard`, `notBonded` or `shardClosed`: the anchor sends nothing. `stalePin` or `badSuccession`: the shard
    /// cannot follow the anchor's key. `malformed`: the answer was not to the question.
    case blocked(RejectionCode)
  }

  private enum Step {
    case survey
    case messages
  }

  /// The anchor's records to read next, under one certificate; nil once there is an outcome.
  public private(set) var wanted: [RecordName]?
  /// Meaningful once `wanted` is nil.
  public private(set) var outcome: Outcome = .idle

  private let shard: Digest
  private let home: HomeRecord
  private let pin: PeerPin?
  private var step: Step = .survey
  /// Takes over once the anchor shows a certificate of another key than the pinned one.
  private var replacement: SuccessionPlan?
  private let rules: ProtocolRules

  /// `home` and `pin` are the shard's `RecordName.home` and `RecordName.anchorPin`, nil where absent. `rules` are the shard's.
  /// They decide only which proof of a succession it gets.
  public init(shard: Digest, home: HomeRecord?, pin: PeerPin?, under rules: ProtocolRules = .newest) {
    self.rules = rules
    self.shard = shard
    self.home = home ?? HomeRecord()
    self.pin = pin
    wanted = [.totals, .priceBulletin, .priceHistory, .shard(shard)]
  }

  public mutating func receive(_ records: CertifiedRecords) {
    guard let names = wanted else { return }
    wanted = nil
    guard records.entries.map(\.name) == names else { return outcome = .blocked(.malformed) }
    guard needsProofs else { return receive(values: records.entries.map(\.value)) }
    switch step {
    case .survey: survey(records)
    case .messages:
      // The key can also change between the two reads.
      guard !beginsReplacement(after: records) else { return }
      // Another relayer's delivery may have been accepted, and its messages deleted, since the survey.
      let present: [CertifiedRecords.Entry] = records.entries.filter { $0.value != nil || $0.name == .priceHistory }
      outcome = .submit(.records(CertifiedRecords(certificate: records.certificate, entries: present).requestPrefix))
    }
  }

  /// False while `wanted` names successions. Those prove themselves, and a node would compute hundreds of paths for nothing.
  public var needsProofs: Bool { replacement == nil }

  /// Takes the answer for `wanted`, unless it `needsProofs`.
  public mutating func receive(values: [[UInt8]?]) { advanceReplacement { $0.receive(values) } }

  /// LINK-12: the generation of the anchor's key whose `CommitteeProof` could change a `blocked` outcome.
  public var wantedProof: UInt32? { replacement?.wantedProof }

  /// Takes the anchor's answer for `wantedProof`. It need not be trustworthy.
  public mutating func receive(_ proof: CommitteeProof) { advanceReplacement { $0.receive(proof) } }

  /// Returns whether the shard would refuse the certificate of `records`.
  private mutating func beginsReplacement(after records: CertifiedRecords) -> Bool {
    guard let pin, !pin.certifies(records.certificate) else { return false }
    replacement = SuccessionPlan(for: pin, after: records.certificate, under: rules, at: records.time ?? 0)
    wanted = replacement?.wanted
    return true
  }

  private mutating func advanceReplacement(_ step: (inout SuccessionPlan) -> Void) {
    guard var plan = replacement else { return }
    step(&plan)
    replacement = plan
    wanted = plan.wanted
    switch plan.outcome {
    case .certified(let succession): outcome = .submit(.follow(succession))
    case .endorsed(let succession, nil): outcome = .submit(.succession(succession))
    case .endorsed(let succession, let proof?): outcome = .submit(.catchUp(succession, proof))
    case .refused(let code): outcome = .blocked(code)
    case .unrelated: outcome = .blocked(.badSuccession)
    }
  }

  private mutating func survey(_ records: CertifiedRecords) {
    guard let record = records[.shard(shard)]?.decode(ShardRecord.self) else {
      return outcome = .blocked(.unknownShard)
    }
    // A shard that waits for its bonds follows too, so that the anchor's retired key does not stay in force there until it opens.
    if record.status == .bonding || record.status == .open, beginsReplacement(after: records) { return }
    do { try record.requireOpen() } catch { return outcome = .blocked(error.code) }
    guard let time = records.time, let bulletin = records[.priceBulletin]?.decode(PriceBulletin.self) else {
      return outcome = .blocked(.malformed)
    }
    let numbers: Range<UInt64> = (min(home.messagesExecuted, record.messagesSent)..<record.messagesSent)
      .prefix(ShardLimits.messagesPerBlockMax)
    let needsRefresh: Bool = pin?.needsRefresh(for: records.certificate, time: time) ?? true
    if needsRefresh || !numbers.isEmpty {
      step = .messages
      let context: [RecordName] = needsRefresh ? PeerPin.refreshNames(epoch: records.certificate.epoch) : [.totals]
      wanted = context + [.priceBulletin, .priceHistory] + numbers.map { .homeMessage(shard, number: $0) }
    } else if bulletin.height > home.bulletinHeight {
      outcome = .submit(
        .records(CertifiedRecords(certificate: records.certificate, entries: records.entries.dropLast())))
    }
  }
}
