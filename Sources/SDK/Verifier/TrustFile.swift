// A light client's pin as a JSON file, and how one run of `novation verify --trust` moves it (REKEY-3 and REKEY-6 of docs/spec/cryptography/threshold.md).

import APIModel
import ChainModel
import Consensus
import Platform
public import Primitives
import Sodium
import Threshold
import Wire

/// What a light client trusts between runs. The type does no input or output: `text` is what the caller stores.
public struct TrustFile: Sendable {
  private struct Stored: Codable {
    var chainId: String
    var groupKey: String
    var retiredKeys: [String]
    var committee: [String]
    var height: UInt64
    var timestamp: String
  }

  /// The largest trust file, and the largest document of successions. Both grow with every succession.
  public static let bytesMax: Int = ProofVerifier.bytesMax

  private var pin: KeyPin
  /// Lists of identity keys that may be the present committee. Untrusted until a certified header names one.
  private var candidates: [[PublicKey]] = []
  /// `confirm` has changed the key, and no proof has shown yet that it is the later one.
  private var isKeyUnproven: Bool = false

  public var chain: Digest { pin.chain }
  public var groupKey: PublicKey { pin.groupKey }
  /// False until a proof has shown who the validators are. Such a pin cannot follow the replacement of a lost key.
  public var hasCommittee: Bool { !pin.committee.keys.isEmpty }
  /// Whether another key came before the pinned one. The file does not record if a succession or the operator replaced that.
  public var hasRetiredKeys: Bool { !pin.retiredKeys.isEmpty }

  public func hasRetired(_ key: PublicKey) -> Bool { pin.retiredKeys.contains(key) }

  /// The pinned key, as the start for following certified successions. `adopt` brings the result back.
  public func key(memory: KeyMemory?) -> TrustedKey {
    TrustedKey(pin.groupKey, retired: pin.retiredKeys, memory: memory)
  }

  /// Moves the pin along the steps that `key` has taken from it. The pinned committee goes with the first of them.
  public mutating func adopt(_ key: TrustedKey) throws(ProofFault) {
    guard key.start == pin.groupKey, try key.current() != key.start else { return }
    candidates.append(pin.committee.keys)
    for next in key.followed { _ = pin.confirm(next) }
  }

  /// A new pin, from values obtained out of band.
  public init(chain: Digest, groupKey: PublicKey) {
    pin = KeyPin(chain: chain, groupKey: groupKey, committee: KeyCommittee(keys: [], threshold: 0), height: 0, time: 0)
  }

  public init(_ bytes: [UInt8]) throws(ProofFault) {
    let stored: Stored
    do throws(JSONFault) {
      stored = try JSONText.read(Stored.self, strictly: bytes)
    } catch {
      throw ProofFault("the trust file is damaged: \(error)")
    }
    guard let chain = Digest(hex: stored.chainId) else {
      throw ProofFault("the trust file's chainId is not 64 hex digits")
    }
    guard let time = ISO8601.parse(stored.timestamp) else {
      throw ProofFault("the trust file's timestamp is not a time such as 2026-03-02T08:00:00Z")
    }
    var retired: [PublicKey] = []
    for text in stored.retiredKeys { retired.append(try Self.key(text, "a retired key of the trust file")) }
    let keys: [PublicKey] = try Self.committee(stored.committee, of: "the trust file")
    pin = KeyPin(
      chain: chain, groupKey: try Self.key(stored.groupKey, "the trust file's groupKey"), retiredKeys: retired,
      committee: keys.isEmpty ? KeyCommittee(keys: [], threshold: 0) : KeyCommittee(keys), height: stored.height,
      time: time)
  }

  public var text: String {
    JSONText.render(
      Stored(
        chainId: pin.chain.hex, groupKey: pin.groupKey.hex, retiredKeys: pin.retiredKeys.map(\.hex),
        committee: pin.committee.keys.map(\.hex), height: pin.height, timestamp: ISO8601.format(pin.time))) + "\n"
  }

  /// Takes a group key that was confirmed out of band, and returns whether the pin has moved. A retired key changes nothing.
  public mutating func confirm(_ key: PublicKey) -> Bool {
    candidates.append(pin.committee.keys)
    guard key != pin.groupKey, pin.confirm(key) else { return false }
    isKeyUnproven = true
    return true
  }

  /// Follows the successions in what `novation query keys --json` printed. Those accepted before a fault stay accepted.
  public mutating func follow(_ bytes: [UInt8], now: Timestamp, memory: KeyMemory? = nil) throws(ProofFault) {
    let document: KeysDocument
    do throws(JSONFault) {
      document = try JSONText.read(KeysDocument.self, bytes)
    } catch {
      throw ProofFault("the --successions file is not the output of `novation query keys --json`: \(error)")
    }
    guard Digest(hex: document.chainId) == pin.chain else {
      throw ProofFault("the --successions file is not for the trusted chain \(pin.chain.hex)")
    }
    candidates.append(try Self.committee(document.committee, of: "the successions"))
    var successions: [KeySuccession] = []
    for printed in document.successions { successions.append(try Self.succession(printed)) }
    let certified: [String] = document.successions.compactMap(\.certified)
    try follow(certified: certified, memory: memory)
    for (succession, printed) in zip(successions, document.successions) where succession.oldKey == pin.groupKey {
      try follow(lost: succession, committeeProof: printed.committeeProof, now: now)
      try follow(certified: certified, memory: memory)
    }
    do throws(SuccessionRefusal) {
      try pin.follow(successions, now: now, scheme: .ed25519)
    } catch {
      throw ProofFault(explanation(of: error))
    }
  }

  /// Verifies a proof under the pinned key, then moves the pin to the proof's block if that is higher and its committee is known.
  public mutating func verify(_ proof: [UInt8], with verifier: ProofVerifier, now: Timestamp) throws(ProofFault)
    -> ProofReport
  {
    guard let key = verifier.key, verifier.chain == pin.chain, key.start == pin.groupKey else {
      preconditionFailure("the verifier must be this pin's")
    }
    let verdict = Result { () throws(ProofFault) in try verifier.verify(proof) }
    try adopt(key)
    let report: ProofReport = try verdict.get()
    guard let header = report.certifiedHeader else { return report }
    guard !isKeyUnproven || header.height > pin.height else {
      throw ProofFault(
        """
        a new --group-key needs a proof above the pinned height \(pin.height), but this one is for \
        \(header.height): verify an old proof without --trust, or start a new trust file
        """)
    }
    isKeyUnproven = false
    retirePredecessors(in: report.successions)
    let named: [PublicKey]? = ([pin.committee.keys] + candidates).first { keys in
      !keys.isEmpty && Committee(chain: pin.chain, epoch: header.epoch, keys: keys).setHash == header.validatorSetHash
    }
    // A header from the future must not keep the pin fresh. A pin without a committee still records the height.
    if named != nil || !hasCommittee {
      let committee: KeyCommittee = named.map { KeyCommittee($0) } ?? pin.committee
      pin.refresh(committee: committee, height: header.height, time: min(header.timestamp, now))
    }
    return report
  }

  private mutating func follow(certified: [String], memory: KeyMemory?) throws(ProofFault) {
    let key = key(memory: memory)
    let outcome = Result { () throws(ProofFault) in try key.follow(printed: certified, chain: pin.chain) }
    try adopt(key)
    try outcome.get()
  }

  /// REKEY-3: a lost key can certify nothing, so the identity keys of the pinned committee sign for it.
  private mutating func follow(lost succession: KeySuccession, committeeProof: String?, now: Timestamp)
    throws(ProofFault)
  {
    var next: KeyPin = pin
    // LINK-12: the pinned key may vouch for a committee that this file has missed.
    if let bytes = committeeProof.flatMap({ Hex.decode($0) }),
      let proof = try? WireReader.decode(CommitteeProof.self, from: bytes)
    {
      next.catchUp(with: succession, by: proof, now: now)
    }
    do throws(SuccessionRefusal) {
      try next.follow([succession], now: now, scheme: .ed25519)
    } catch {
      throw ProofFault(explanation(of: error))
    }
    // The signers may have left with this very succession, so they stay pinned only if the new key names them too.
    candidates.append(next.committee.keys)
    pin = next.forgettingCommittee
  }

  /// Notes the keys from before the file's first, so that one of them cannot be given later and taken for a confirmed new key.
  /// Each has signed its own retirement, so whoever adds to the list can retire only keys that he holds.
  private mutating func retirePredecessors(in printed: [String]) {
    var known = Set(pin.retiredKeys + [pin.groupKey])
    var earlier: [PublicKey] = []
    for text in printed.reversed() {
      guard let succession = CertifiedSuccession(printed: text), !known.contains(succession.oldKey),
        known.contains(succession.next.newKey), succession.isSigned(chain: pin.chain)
      else { continue }
      known.insert(succession.oldKey)
      earlier.append(succession.oldKey)
    }
    pin = KeyPin(
      chain: pin.chain, groupKey: pin.groupKey, retiredKeys: earlier.reversed() + pin.retiredKeys,
      committee: pin.committee, height: pin.height, time: pin.time)
  }

  private func explanation(of refusal: SuccessionRefusal) -> String {
    let confirm: String = "confirm the new key out of band and pass it as --group-key"
    return switch refusal {
    case .notNext:
      """
      the next key replacement does not start from the trusted group key \(pin.groupKey.hex): get the complete \
      list, or \(confirm)
      """
    case .stalePin:
      "the group key was replaced, but the pin is from \(ISO8601.format(pin.time)), more than a day ago: \(confirm)"
    case .otherCommittee: "a key replacement is signed by validators other than the pinned ones: \(confirm)"
    case .unsigned:
      """
      a key replacement lacks valid signatures from \(pin.committee.threshold) pinned validators: get the list \
      from another node
      """
    }
  }

  private static func succession(_ printed: KeysDocument.Succession) throws(ProofFault) -> KeySuccession {
    let name: String = "succession \(printed.generation)"
    var endorsements: [KeySuccession.Endorsement] = []
    for entry in printed.signatures {
      guard let bytes = Hex.decode(entry.signature), let signature = Signature(bytes) else {
        throw ProofFault("a signature of \(name) is not 128 hex digits")
      }
      endorsements.append(KeySuccession.Endorsement(validator: entry.validator, signature: signature))
    }
    return KeySuccession(
      generation: printed.generation, oldKey: try key(printed.oldKey, "oldKey of \(name)"),
      newKey: try key(printed.newKey, "newKey of \(name)"), height: printed.height,
      committee: try committee(printed.committee, of: name), endorsements: endorsements)
  }

  private static func committee(_ texts: [String], of owner: String) throws(ProofFault) -> [PublicKey] {
    guard texts.count <= ConsensusLimits.validators else {
      throw ProofFault("the committee of \(owner) has \(texts.count) keys; the limit is \(ConsensusLimits.validators)")
    }
    var keys: [PublicKey] = []
    for text in texts { keys.append(try key(text, "a key in the committee of \(owner)")) }
    return keys
  }

  private static func key(_ text: String, _ name: String) throws(ProofFault) -> PublicKey {
    guard let key = PublicKey(hex: text) else { throw ProofFault("\(name) is not 64 hex digits") }
    return key
  }
}

extension KeyPin {
  fileprivate var forgettingCommittee: KeyPin {
    KeyPin(
      chain: chain, groupKey: groupKey, retiredKeys: retiredKeys, committee: KeyCommittee(keys: [], threshold: 0),
      height: height, time: time)
  }
}
