// What a relayer does next for one direction of one link. It does no input or output, and keeps nothing between rounds.

public import Clearing
public import Primitives
import Threshold

/// Plans one action for the *target* network from certified records of the *source*.
///
///     var round = RelayRound(link: id, recordAtTarget: link)
///     while let names = round.wanted { round.receive(source.certifiedRecords(names)) }
///     if let generation = round.wantedProof, let proof = source.committeeProof(generation) { round.receive(proof) }
///     if case .submit(let action) = round.outcome { target.submit(action.request) }
///
/// Unless the source has a new key, a round takes at most two reads of records. Its action carries the source's packets and the source's answers together, so a link
/// needs one sequence of rounds for each direction. A stale `recordAtTarget` does no harm: the target skips what it has.
public struct RelayRound: Sendable {
  public enum Outcome: Hashable, Sendable {
    case submit(LinkAction)
    /// The target is up to date.
    case idle
    /// `unknownLink`: the source has not opened the link. `wrongPeer`: no succession leads from the pinned key to the
    /// source's. `badProof`: the records do not verify. `tooLarge`: the next record fits no request. `badSuccession` or
    /// `stalePin`: the pin cannot follow the next succession.
    case blocked(RejectionCode)
  }

  private enum Stage: Sendable { case link, delivery }

  /// The records to read at the source with a certificate; nil once `outcome` is decided.
  public private(set) var wanted: [RecordName]?
  public private(set) var outcome: Outcome = .idle
  private var stage: Stage = .link
  private var sourceTime: Timestamp = 0
  /// Takes over once the source shows a certificate of another key than the pinned one.
  private var replacement: SuccessionPlan?
  private let rules: ProtocolRules
  private let id: LinkID
  private let target: Link

  /// `rules` are the target's. They decide only which proof of a succession it gets.
  public init(link: LinkID, recordAtTarget: Link, under rules: ProtocolRules = .newest) {
    self.rules = rules
    id = link
    target = recordAtTarget
    wanted = [.link(link), .totals]
  }

  /// Takes the source's answer for `wanted`. It need not be trustworthy.
  public mutating func receive(_ records: CertifiedRecords) {
    guard let names = wanted else { return }
    wanted = nil
    guard records.entries.map(\.name) == names else { return outcome = .blocked(.badProof) }
    guard needsProofs else { return receive(values: records.entries.map(\.value)) }
    sourceTime = records.time ?? sourceTime
    // The key can also change between the two reads.
    guard target.pin.certifies(records.certificate) else {
      replacement = SuccessionPlan(for: target.pin, after: records.certificate, under: rules, at: sourceTime)
      return wanted = replacement?.wanted
    }
    switch stage {
    case .link: plan(from: records)
    case .delivery: outcome = delivery(of: records)
    }
  }

  /// False while `wanted` names successions. Those prove themselves, and a node would compute hundreds of paths for nothing.
  public var needsProofs: Bool { replacement == nil }

  /// Takes the answer for `wanted`, unless it `needsProofs`.
  public mutating func receive(values: [[UInt8]?]) { advanceReplacement { $0.receive(values) } }

  /// LINK-12: the generation of the source's key whose `CommitteeProof` could change a `blocked` outcome.
  public var wantedProof: UInt32? { replacement?.wantedProof }

  /// Takes the source's answer for `wantedProof`. It need not be trustworthy.
  public mutating func receive(_ proof: CommitteeProof) { advanceReplacement { $0.receive(proof) } }

  private mutating func advanceReplacement(_ step: (inout SuccessionPlan) -> Void) {
    guard var plan = replacement else { return }
    step(&plan)
    replacement = plan
    wanted = plan.wanted
    outcome = Outcome(plan.outcome, link: id)
  }

  private mutating func plan(from records: CertifiedRecords) {
    guard let source = records[.link(id)]?.decode(Link.self) else { return outcome = .blocked(.unknownLink) }
    var names: [RecordName] = target.state == .opening || target.pin.awaitsCommittee ? [.link(id)] : []
    if let time = records.time, target.pin.needsRefresh(for: records.certificate, time: time) {
      names += PeerPin.refreshNames(epoch: records.certificate.epoch)
    }
    let answered: UInt64 = target.state == .conflicted ? 0 : min(target.sent, source.received)
    var (answer, packet): (UInt64, UInt64) = (target.settled, target.received)
    // They alternate, so that a full request starves neither.
    while names.count + 2 <= CertifiedRecords.requestEntriesMax, answer < answered || packet < source.sent {
      if answer < answered { names.append(.answer(answer, of: id)) }
      if packet < source.sent { names.append(.packet(packet, of: id)) }
      (answer, packet) = (answer + 1, packet + 1)
    }
    if !names.isEmpty { (stage, wanted) = (.delivery, names) }
  }

  private func delivery(of records: CertifiedRecords) -> Outcome {
    // The source may have moved on since the first read, and a corrupt one may have written anything. Each sequence
    // ends before its first unusable record.
    var (hasPackets, nextAnswer): (Bool, UInt64?) = (true, target.settled)
    let usable: [CertifiedRecords.Entry] = records.entries.filter { entry in
      switch entry.name.table {
      case LinkTable.packets:
        hasPackets = hasPackets && entry.value != nil
        return hasPackets
      case LinkTable.answers:
        nextAnswer = nextAnswer.flatMap { entry.decode(PacketAnswer.self)?.number == $0 ? $0 + 1 : nil }
        return nextAnswer != nil
      default: return entry.value != nil
      }
    }
    guard !usable.isEmpty else { return .idle }
    let request: CertifiedRecords = CertifiedRecords(certificate: records.certificate, entries: usable).requestPrefix
    guard !request.entries.isEmpty else { return .blocked(.tooLarge) }
    do throws(Rejection) {
      try target.pin.verify(request)
    } catch {
      return .blocked(error.code)
    }
    return .submit(.relay(id, request))
  }
}

extension RelayRound.Outcome {
  /// What brings a planned succession to a link.
  public init(_ planned: SuccessionPlan.Outcome, link: LinkID) {
    switch planned {
    case .certified(let succession): self = .submit(.follow(link, succession))
    case .endorsed(let succession, nil): self = .submit(.rekey(link, succession))
    case .endorsed(let succession, let proof?): self = .submit(.catchUp(link, succession, proof))
    case .refused(let code): self = .blocked(code)
    case .unrelated: self = .blocked(.wrongPeer)
    }
  }
}
