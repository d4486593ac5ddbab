// LINK-12 and LINK-14: the proofs that a node serves with its successions, and those that a forger makes.

public import ChainModel
import Clearing
import Consensus
import Execution
import Ledger
public import Primitives
public import Sodium
public import Threshold
import Wire

extension SimulatedNetwork {
  /// Of the last block that was certified before the key of this generation took over.
  public func committeeProof(_ generation: UInt32) -> CommitteeProof? {
    guard let activated = executor.system.keys.successions.first(where: { $0.succession.generation == generation })
    else { return nil }
    let last: Height = activated.activatedAt - 1
    return CommitteeProof(certificate: certified([], at: last).certificate, header: block(at: last).header)
  }

  /// From the newest block, whose state must name the successor of `oldKey`.
  func certifiedSuccession(from oldKey: PublicKey) -> CertifiedSuccession {
    Self.succession(from: oldKey, in: certified([RecordName(table: NextKeyRecord.table, key: oldKey.bytes)]))
  }

  /// A certificate of `signer` for a state in which `newKey` follows `oldKey`.
  public func forgeSuccession(from oldKey: PublicKey, to newKey: PublicKey, signedBy signer: SigningKey)
    -> CertifiedSuccession
  {
    let name = RecordName(table: NextKeyRecord.table, key: oldKey.bytes)
    let next = NextKeyRecord(newKey: newKey, generation: executor.system.keys.generation + 1)
    let change = RecordChange(table: name.table, key: name.key, value: next.wireBytes)
    return Self.succession(from: oldKey, in: forge([name], changing: [change], signedBy: signer))
  }

  /// What the committee that handed over to `generation` could sign afterwards: that `newKey` follows the key of that generation.
  public func forgeSuccession(after generation: UInt32, to newKey: PublicKey) -> KeySuccession? {
    let genuine = executor.system.keys.successions.map(\.succession)
    guard var succession = genuine.first(where: { $0.generation == generation }) else { return nil }
    succession.generation += 1
    succession.oldKey = succession.newKey
    succession.newKey = newKey
    let message = succession.signingBytes(chain: chain)
    succession.endorsements = succession.committee.compactMap(signer(of:)).enumerated().map {
      KeySuccession.Endorsement(validator: UInt16($0), signature: $1.sign(message))
    }
    return succession
  }

  private static func succession(from oldKey: PublicKey, in records: CertifiedRecords) -> CertifiedSuccession {
    guard let next = records.entries[0].decode(NextKeyRecord.self) else { preconditionFailure("no key is named") }
    return CertifiedSuccession(
      oldKey: oldKey, next: next, certificate: records.certificate, path: records.entries[0].proof)
  }

  /// Whether the key before this generation has certified it.
  func isCertified(_ generation: UInt32) -> Bool {
    executor.system.tables.certifiedSuccessions[GenerationKey(generation)] != nil
  }

  /// The key that a pin has just left behind by LINK-14.
  func retiredSigner(behind pin: PeerPin) -> SigningKey? {
    guard pin.chain == chain, isCertified(pin.generation) else { return nil }
    return groupSigners.first { $0.publicKey == pin.retiredKeys.last }
  }

  /// Nil if none is wanted, or the peer's protocol version takes none.
  func committeeProof(_ wanted: UInt32?, for peer: SimulatedNetwork) -> CommitteeProof? {
    peer.house.rules.provesMissedCommittees ? wanted.flatMap(committeeProof) : nil
  }

  /// Whether a peer's pin has this network's key, or can still follow the next succession: within a day of the pin's last
  /// refresh if its committee is the same (LINK-11), within a day of the succession (LINK-12), or by its certificate (LINK-14).
  func isFollowable(by pin: PeerPin, on peer: SimulatedNetwork) -> Bool {
    guard pin.chain == chain else { return false }
    guard let next = executor.system.keys.successions.first(where: { $0.succession.oldKey == pin.groupKey }) else {
      return true
    }
    if peer.house.rules.retiresGroupKeys, isCertified(next.succession.generation) { return true }
    if next.succession.committee == pin.committee, clock.now - pin.time < Duration64.day { return true }
    return peer.house.rules.provesMissedCommittees
      && clock.now - block(at: next.activatedAt - 1).header.timestamp < Duration64.day
  }
}
