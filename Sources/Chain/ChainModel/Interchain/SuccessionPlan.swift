// How a relayer brings the next succession to a pin: with the old key's certificate (LINK-14), with the signatures of the pinned
// committee (LINK-11), or with those of a committee that the pin has missed (LINK-12).

public import ClearingModel
public import Primitives
public import Threshold
import Wire

/// Finds the succession that replaces a pinned key among the peer's records. It does no input or output.
///
///     var plan = SuccessionPlan(for: pin, under: rules, at: now)
///     while let names = plan.wanted { plan.receive(peer.values(names)) }
///     if let generation = plan.wantedProof, let proof = peer.committeeProof(generation) { plan.receive(proof) }
///
/// No answer need be trustworthy. The signatures are left to the network that holds the pin.
public struct SuccessionPlan: Sendable {
  public enum Outcome: Hashable, Sendable {
    case certified(CertifiedSuccession)
    /// With a proof, if the pin has another committee than the one that signed.
    case endorsed(KeySuccession, CommitteeProof?)
    /// The pin would refuse the succession, as `stalePin` or `badSuccession`.
    case refused(RejectionCode)
    /// None of the peer's successions replaces the pinned key.
    case unrelated

    /// The key to which the pin would move.
    public var newKey: PublicKey? {
      switch self {
      case .certified(let succession): succession.next.newKey
      case .endorsed(let succession, _): succession.newKey
      case .refused, .unrelated: nil
      }
    }
  }

  /// The search begins with the first generation. A new pin does not know that of its key, and an outgoing key may have lied about it.
  private static let generationsPerPage: UInt32 = 256
  /// Ends the search at a node that invents successions.
  private static let pagesMax: UInt32 = 256

  /// The peer's records to read next; nil once there is an outcome.
  public private(set) var wanted: [RecordName]?
  public private(set) var outcome: Outcome = .unrelated
  private var pin: PeerPin
  private var pagesRead: UInt32 = 0
  private var found: KeySuccession?
  private let rules: ProtocolRules
  private let now: Timestamp

  /// `rules` are those of the network that holds the pin.
  public init(for pin: PeerPin, under rules: ProtocolRules, at now: Timestamp) {
    self.pin = pin
    self.rules = rules
    self.now = now
    wanted = nextPage
  }

  /// Nil if a key that the pin has retired signed the peer's newest `certificate`. That node lags, and has nothing for the pin yet.
  public init?(for pin: PeerPin, after certificate: GroupCertificate, under rules: ProtocolRules, at now: Timestamp) {
    guard pin.retiredSigner(of: certificate) == nil else { return nil }
    self.init(for: pin, under: rules, at: now)
  }

  /// Takes the values of `wanted`, nil for an absent record.
  public mutating func receive(_ values: [[UInt8]?]) {
    guard wanted != nil else { return }
    wanted = nil
    guard let found else { return search(values) }
    let certified = values.first?.flatMap { try? WireReader.decode(CertifiedSuccession.self, from: $0) }
    outcome = certified.map(Outcome.certified) ?? endorsed(found, proof: nil)
  }

  /// The generation whose `CommitteeProof` could change a `refused` outcome.
  public var wantedProof: UInt32? { if case .refused = outcome { found?.generation } else { nil } }

  public mutating func receive(_ proof: CommitteeProof) {
    guard wantedProof != nil, let found else { return }
    pin.catchUp(with: found, by: proof, now: now)
    outcome = endorsed(found, proof: proof)
  }

  private var nextPage: [RecordName] {
    let skipped = pagesRead * Self.generationsPerPage
    return (1...Self.generationsPerPage).map { .succession(skipped + $0) }
  }

  private mutating func search(_ values: [[UInt8]?]) {
    let page = values.compactMap { $0.flatMap { try? WireReader.decode(ActivatedSuccession.self, from: $0) } }
    pagesRead += 1
    guard let next = page.first(where: { $0.succession.oldKey == pin.groupKey })?.succession else {
      if page.count == Self.generationsPerPage, pagesRead < Self.pagesMax { wanted = nextPage }
      return
    }
    found = next
    if rules.retiresGroupKeys {
      wanted = [.certifiedSuccession(next.generation)]
    } else {
      outcome = endorsed(next, proof: nil)
    }
  }

  private func endorsed(_ succession: KeySuccession, proof: CommitteeProof?) -> Outcome {
    guard pin.isFresh(at: now) else { return .refused(.stalePin) }
    return pin.committee == succession.committee ? .endorsed(succession, proof) : .refused(.badSuccession)
  }
}
