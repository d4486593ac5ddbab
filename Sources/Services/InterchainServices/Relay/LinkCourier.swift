// One direction of all links between two networks. `RelayRound` decides what to carry.

import APIModel
import Clearing
import Client
import Interchain
import Ledger
import Platform
import Primitives
import Threshold
import Wire

struct LinkCourier: Courier {
  /// Well below a trading listener's limit on one client's pending requests.
  private static let concurrentLinksMax: Int = 8
  /// Anybody can open a link that never works, and it must not slow the others.
  private static let blockedPause: Int64 = 5 * Duration64.second

  private struct Step: Sendable {
    var link: LinkID
    var tally: RelayTally = RelayTally()
    var hasBacklog: Bool = false
    var isOvertaken: Bool = false
    var obstacle: RejectionCode?
  }

  let source: RelayNode
  let target: RelayNode
  private var deadLinks: DeadLinks
  /// The target's links to the source. Links are never deleted, so the directory is read only once.
  private var links: [LinkID] = []
  private var directoryRead: Int = 0
  private var watch: SourceWatch = SourceWatch()
  private var blocked: [LinkID: (reason: RejectionCode, until: Instant)] = [:]

  init(from source: RelayNode, to target: RelayNode) {
    self.source = source
    self.target = target
    deadLinks = DeadLinks(from: source, to: target)
  }

  mutating func pass(waits: Bool) async throws(CommandFailure) -> RelayPass {
    if waits { try await watch.waitForNews(at: source) }
    let (survey, records): (CertifiedRecords, [Link?]) = try await read()
    watch.note(survey)
    let now: Instant = Clock.monotonic
    // A link that only the target has opened waits for the source's sponsor. It follows successions meanwhile, or the holders of
    // a retired key could connect it.
    let due: [(id: LinkID, record: Link)] = links.indices.compactMap { place in
      guard let record = records[place], blocked[links[place]]?.until ?? now <= now else { return nil }
      let isDue = survey.entries[place].value != nil || !record.pin.certifies(survey.certificate)
      return isDue ? (links[place], record) : nil
    }
    var pass: RelayPass = RelayPass()
    for step in try await serve(due, survey: survey) {
      pass.tally.add(step.tally)
      pass.hasBacklog = pass.hasBacklog || step.hasBacklog
      if step.isOvertaken { watch.hasten() }
      blocked[step.link] = step.obstacle.map { ($0, Clock.monotonic + Self.blockedPause) }
    }
    for (link, entry) in zip(links, survey.entries) {
      pass.subjects[Self.name(of: link)] =
        entry.value == nil ? .awaitsPeer : RelayStanding(obstacle: blocked[link]?.reason)
    }
    try await deadLinks.review(stopped: zip(links, records).filter { $1?.state.isStopped == true }.map(\.0))
    for (link, standing) in deadLinks.standings { pass.subjects[Self.name(of: link)] = standing }
    return pass
  }

  private static func name(of link: LinkID) -> String { "link \(link.hex.prefix(16))" }

  /// Every link's record on the source, and then on the target, which must know of all packets that the source has answered.
  private mutating func read() async throws(CommandFailure) -> (CertifiedRecords, [Link?]) {
    while true {
      let names: [RecordName] = links.map(RecordName.link)
      let survey: CertifiedRecords = try await source.api.certifiedRecords(
        names + [.totals], timeout: RelayNode.timeout)
      let values: [[UInt8]?] = try await target.api.records(
        names + [.linkEntry(directoryRead)], timeout: RelayNode.timeout
      ).values
      guard values[names.count] != nil, try await discover() else {
        return (survey, values.dropLast().map { $0.flatMap { try? WireReader.decode(Link.self, from: $0) } })
      }
    }
  }

  /// Reads the rest of the target's directory. Returns whether it has a new link to the source.
  private mutating func discover() async throws(CommandFailure) -> Bool {
    let entries: [LinkEntry] = try await target.api.linkDirectory(from: directoryRead, timeout: RelayNode.timeout)
    let found: [LinkID] = entries.filter { $0.peerChain == source.chain }.map(\.id)
    try await deadLinks.consider(entries.filter { $0.peerChain != source.chain })
    directoryRead += entries.count
    links += found
    return !found.isEmpty
  }

  private func serve(_ due: [(id: LinkID, record: Link)], survey: CertifiedRecords) async throws(CommandFailure)
    -> [Step]
  {
    let results: [Result<Step, CommandFailure>] = await withTaskGroup(of: Result<Step, CommandFailure>.self) { group in
      var results: [Result<Step, CommandFailure>] = []
      for (place, link) in due.enumerated() {
        if place >= Self.concurrentLinksMax, let result: Result<Step, CommandFailure> = await group.next() {
          results.append(result)
          if case .failure = result { break }
        }
        group.addTask {
          do throws(CommandFailure) {
            return .success(try await serve(link.id, record: link.record, survey: survey))
          } catch {
            return .failure(error)
          }
        }
      }
      for await result in group { results.append(result) }
      return results
    }
    return try results.map { (result: Result<Step, CommandFailure>) throws(CommandFailure) in try result.get() }
  }

  private func plan(_ id: LinkID, record: Link, survey: CertifiedRecords, under rules: ProtocolRules)
    async throws(CommandFailure) -> RelayRound.Outcome
  {
    var round: RelayRound = RelayRound(link: id, recordAtTarget: record, under: rules)
    while let names: [RecordName] = round.wanted {
      guard round.needsProofs else {
        round.receive(
          values: try await source.api.records(names, atLeast: survey.height, timeout: RelayNode.timeout).values)
        continue
      }
      // An idle link costs no request of its own.
      let known: [CertifiedRecords.Entry] = names.prefix(2).compactMap { survey[$0] }
      if known.count == names.count {
        round.receive(CertifiedRecords(certificate: survey.certificate, entries: known))
      } else {
        round.receive(try await source.api.certifiedRecords(names, atLeast: survey.height, timeout: RelayNode.timeout))
      }
    }
    if let generation = round.wantedProof,
      let proof = try await source.api.committeeProof(generation, timeout: RelayNode.timeout)
    {
      round.receive(proof)
    }
    return round.outcome
  }

  private func serve(_ id: LinkID, record: Link, survey: CertifiedRecords) async throws(CommandFailure) -> Step {
    var outcome = try await plan(id, record: record, survey: survey, under: .newest)
    if case .submit(.follow) = outcome {
      let rules = try await target.rules()
      if !rules.retiresGroupKeys { outcome = try await plan(id, record: record, survey: survey, under: rules) }
    }
    var step: Step = Step(link: id)
    switch outcome {
    case .idle: break
    case .blocked(let reason): step.obstacle = reason
    case .submit(let action):
      switch try await target.submit(action.request) {
      case .overtaken: step.isOvertaken = true
      // The round has verified the records, so another relayer has moved the pin to a newer key since.
      case .rejected(.badProof): step.isOvertaken = true
      // A target of version 2 does not know LINK-12.
      case .rejected(.malformed) where Self.tally(of: action).successions > 0: step.obstacle = .badSuccession
      case .rejected(let reason): step.obstacle = reason
      case .executed:
        step.tally = Self.tally(of: action)
        guard let peer: Link = survey[.link(id)]?.decode(Link.self) else { break }
        step.hasBacklog =
          step.tally.successions > 0 || record.received + UInt64(step.tally.packets) < peer.sent
          || record.settled + UInt64(step.tally.answers) < min(record.sent, peer.received)
      }
    }
    return step
  }

  private static func tally(of action: LinkAction) -> RelayTally {
    guard case .relay(_, let records) = action else { return RelayTally(transactions: 1, successions: 1) }
    return RelayTally(
      transactions: 1, packets: records.entries.count { $0.name.table == LinkTable.packets },
      answers: records.entries.count { $0.name.table == LinkTable.answers })
  }
}
