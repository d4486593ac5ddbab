// Attacks on one direction of a link: by an outsider, by validators who have left, and by a source network that certifies what it likes.

import Clearing
import Execution
import Interchain
import Ledger
import Primitives
import Sodium
import Threshold
import Wire

struct LinkAdversary {
  private static let key: SigningKey = SimulatedNetwork.key("adversary")

  let checker: LinkChecker
  /// The opposite direction.
  let reverse: LinkChecker
  /// The same direction of another link between the two networks.
  let sibling: LinkChecker?
  let run: Run

  private var route: Route { checker.route }
  private var source: SimulatedNetwork { route.source.network }

  // MARK: An outsider

  func attack() {
    guard let link = route.atTarget, link.pin.chain == source.chain else { return }
    let next: RecordName = .packet(link.received, of: route.id)
    let theft: RecordChange = RecordChange(
      table: next.table, key: next.key, value: PacketRecord(packet: loot()).wireBytes)
    switch run.dice.number(in: 0...9) {
    case 0:
      let retired: SigningKey? = source.groupSigners.first { link.pin.retiredKeys.contains($0.publicKey) }
      relay(
        source.forge([next], changing: [theft], signedBy: retired ?? Self.key), "LINK-2", "a packet under a wrong key")
    case 1:
      var records: CertifiedRecords = source.certified([next])
      records.entries[0].value = theft.value
      relay(records, "LINK-2", "a packet without a path")
    case 2:
      guard let sibling, let height = height(ofPacket: link.received, in: sibling) else { return }
      relay(
        source.certified([.packet(link.received, of: sibling.route.id)], at: height), "LINK-2", "another link's packet")
    case 3:
      guard link.received > 0, let height = height(ofPacket: link.received - 1, in: checker) else { return }
      relay(source.certified([.packet(link.received - 1, of: route.id)], at: height), "LINK-4", "a packet twice")
    case 4:
      guard link.settled > 0 else { return }
      relay(source.certified([.answer(link.settled - 1, of: route.id)]), "LINK-4", "an answer twice")
    case 5: send(.rekey(route.id, succession(of: link.pin)), "LINK-11", "a succession that one validator signed")
    case 6:
      let own: GroupCertificate = source.forge([], changing: [theft], signedBy: Self.key).certificate
      send(
        .conflict(route.id, source.certified([]).certificate, own), "LINK-10", "a conflict with a forged certificate")
    case 7: send(.concede(route.id, number: link.settled), "LINK-10", "a stranger's concession")
    case 8:
      var records: CertifiedRecords = source.certified([next])
      records.entries = Array(repeating: records.entries[0], count: CertifiedRecords.requestEntriesMax + 1)
      guard records.wireBytes.count <= CertifiedRecords.requestBytesMax else { return }
      relay(records, "LINK-2", "too many records")
    default:
      var request: PortRequest = LinkAction.relay(route.id, source.certified([next])).request
      request.body.removeLast(run.dice.number(in: 1...100))
      route.target.send(request, by: route.target.stranger, as: Site.Attack("LINK-2", "a truncated request"))
    }
  }

  private func height(ofPacket number: UInt64, in checker: LinkChecker) -> Height? {
    number < checker.sent.count ? checker.sent[Int(number)].height : nil
  }

  private func succession(of pin: PeerPin) -> KeySuccession {
    var succession: KeySuccession = KeySuccession(
      generation: pin.generation + 1, oldKey: pin.groupKey, newKey: Self.key.publicKey, height: source.height,
      committee: source.validators.map(\.publicKey))
    let signature: Signature = source.validators[0].sign(succession.signingBytes(chain: pin.chain))
    succession.endorsements = [KeySuccession.Endorsement(validator: 0, signature: signature)]
    return succession
  }

  private func loot() -> LinkPacket {
    let thief: AccountID = route.target.stranger.account
    return LinkPacket(
      sender: thief, recipient: thief, deadline: source.clock.now + Duration64.minute,
      contents: .cash(
        run.dice.chance(10) ? run.dice.pick([.min, -1, 0, .max]) : run.dice.number(in: 1...dollars(90_000))))
  }

  private func relay(_ records: CertifiedRecords, _ rule: String, _ name: String) {
    send(.relay(route.id, records), rule, name)
  }

  private func send(_ action: LinkAction, _ rule: String, _ name: String) {
    route.target.send(action.request, by: route.target.stranger, as: Site.Attack(rule, name))
  }

  // MARK: Validators who have left

  /// LINK-14: they have kept their shares and identity keys, and the link has seen them hand over.
  func attackWithRetiredKeys() {
    guard checker.hasRetiredCommittee, let link = route.atTarget, let retired = source.retiredSigner(behind: link.pin)
    else { return }
    run.count(.attacksWithRetiredKeys)
    let next = RecordName.packet(link.received, of: route.id)
    let theft = RecordChange(table: next.table, key: next.key, value: PacketRecord(packet: loot()).wireBytes)
    let records = source.forge([next], changing: [theft], signedBy: retired)
    relay(records, "LINK-14", "a packet under a retired key")
    let other = source.forge([], signedBy: retired).certificate
    send(.conflict(route.id, records.certificate, other), "LINK-14", "a conflict under a retired key")
    for oldKey in [retired.publicKey, link.pin.groupKey] {
      let succession = source.forgeSuccession(from: oldKey, to: Self.key.publicKey, signedBy: retired)
      send(.follow(route.id, succession), "LINK-14", "a succession that a retired key certified")
    }
    guard let signed = source.forgeSuccession(after: link.pin.generation, to: Self.key.publicKey) else { return }
    send(.rekey(route.id, signed), "LINK-14", "a succession that a retired committee signed")
  }

  // MARK: A corrupt source

  /// A packet that nobody paid for, and the acceptance of one that was never executed.
  func forge() {
    guard let link = route.atTarget else { return }
    let packet: LinkPacket = loot()
    checker.forgedPackets.append(packet)
    var records: [(name: RecordName, value: [UInt8])] = [
      (.packet(link.received, of: route.id), PacketRecord(packet: packet).wireBytes)
    ]
    if reverse.settled < reverse.sent.count, link.state != .conflicted {
      let answer: PacketAnswer = PacketAnswer(
        number: link.settled, packet: reverse.sent[reverse.settled].packet.hash, refusal: nil)
      reverse.forgedAnswers.insert(reverse.settled)
      records.append((.answer(link.settled, of: route.id), answer.wireBytes))
    }
    let forged: CertifiedRecords = source.forge(
      records.map(\.name),
      changing: records.map { RecordChange(table: $0.name.table, key: $0.name.key, value: $0.value) })
    route.target.send(LinkAction.relay(route.id, forged).request, by: route.target.stranger)
  }

  func equivocate() {
    let other: GroupCertificate = source.forge([], time: source.clock.now + 1).certificate
    route.target.send(
      LinkAction.conflict(route.id, source.certified([]).certificate, other).request, by: route.target.watcher)
  }
}
