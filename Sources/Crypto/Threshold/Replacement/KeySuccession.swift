// The signed statement by which one group key replaces another (REKEY-2 of docs/spec/cryptography/threshold.md).

public import Primitives
public import Sodium
public import Wire

/// A replacement of the group key, with the signatures of the committee that made the new key.
public struct KeySuccession: Hashable, Sendable, WireCodable {
  /// One validator's signature on `signingBytes`, made with its identity key.
  public struct Endorsement: Hashable, Sendable, WireCodable {
    /// Index into `committee`.
    public var validator: UInt16
    public var signature: Signature

    public init(validator: UInt16, signature: Signature) {
      self.validator = validator
      self.signature = signature
    }

    public func encode(to writer: inout WireWriter) {
      writer.write(validator)
      writer.write(signature)
    }

    public init(from reader: inout WireReader) throws(WireError) {
      validator = try reader.read()
      signature = try reader.readSignature()
    }
  }

  /// The generation of `newKey`. A chain's first key is generation 0.
  public var generation: UInt32
  public var oldKey: PublicKey
  public var newKey: PublicKey
  /// The block in which the generation of `newKey` completed.
  public var height: Height
  /// The identity keys of the committee, in its order.
  public var committee: [PublicKey]
  /// In ascending order of validator.
  public var endorsements: [Endorsement]

  public init(
    generation: UInt32, oldKey: PublicKey, newKey: PublicKey, height: Height, committee: [PublicKey],
    endorsements: [Endorsement] = []
  ) {
    self.generation = generation
    self.oldKey = oldKey
    self.newKey = newKey
    self.height = height
    self.committee = committee
    self.endorsements = endorsements
  }

  /// The 32 bytes that each validator signs.
  public func signingBytes(chain: Digest) -> [UInt8] {
    var writer: WireWriter = WireWriter()
    writer.write(chain)
    writer.write(Blake2b.hash(domain: "novation/succession-committee/v1", committee.flatMap(\.bytes)))
    writer.write(generation)
    writer.write(oldKey)
    writer.write(newKey)
    writer.write(height)
    return Blake2b.hash(domain: "novation/succession/v1", writer.bytes).bytes
  }

  public func isEndorsed(by validator: UInt16) -> Bool { endorsements.contains { $0.validator == validator } }

  /// Whether at least `quorum` distinct members of `committee` have signed it, and every signature is valid.
  public func isSigned(chain: Digest, quorum: Int, scheme: SignatureScheme) -> Bool {
    guard endorsements.count >= max(1, quorum),
      zip(endorsements, endorsements.dropFirst()).allSatisfy({ $0.validator < $1.validator })
    else { return false }
    let message: [UInt8] = signingBytes(chain: chain)
    return endorsements.allSatisfy { isValid($0, message: message, scheme: scheme) }
  }

  /// Adds an endorsement if it is new and valid.
  mutating func add(_ endorsement: Endorsement, chain: Digest, scheme: SignatureScheme) {
    guard !isEndorsed(by: endorsement.validator),
      isValid(endorsement, message: signingBytes(chain: chain), scheme: scheme)
    else { return }
    endorsements.append(endorsement)
    endorsements.sort { $0.validator < $1.validator }
  }

  private func isValid(_ endorsement: Endorsement, message: [UInt8], scheme: SignatureScheme) -> Bool {
    committee.indices.contains(Int(endorsement.validator))
      && scheme.verify(endorsement.signature, message, by: committee[Int(endorsement.validator)])
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(generation)
    writer.write(oldKey)
    writer.write(newKey)
    writer.write(height)
    writer.write(committee)
    writer.write(endorsements)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    generation = try reader.read()
    oldKey = try reader.readBytes32()
    newKey = try reader.readBytes32()
    height = try reader.readOrdinal()
    committee = try reader.readArray(limit: Frost.participantsMax)
    endorsements = try reader.readArray(limit: Frost.participantsMax)
  }
}

/// A succession in force, as the state keeps it.
public struct ActivatedSuccession: Hashable, Sendable, WireCodable {
  public var succession: KeySuccession
  /// The block that completed the quorum. The old key certifies lower heights only, the new key higher ones only.
  public var activatedAt: Height

  public init(_ succession: KeySuccession, activatedAt: Height) {
    self.succession = succession
    self.activatedAt = activatedAt
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(succession)
    writer.write(activatedAt)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    succession = try KeySuccession(from: &reader)
    activatedAt = try reader.readOrdinal()
  }
}

extension [ActivatedSuccession] {
  /// The key that certifies `height` according to these successions, oldest first; nil if there are none.
  public func groupKey(at height: Height) -> PublicKey? {
    first { height < $0.activatedAt }?.succession.oldKey ?? last?.succession.newKey
  }
}
