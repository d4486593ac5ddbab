// FROST(Ed25519, SHA-512) of RFC 9591: the hash functions of its ciphersuite and the interpolation that all of it rests
// on. Rules TSS-1 to TSS-10 stand at their code, mostly in this folder.

import Primitives
public import Sodium

/// A participant: its place in the committee plus one, never zero (RFC 9591, section 4).
public typealias Participant = UInt16

public enum FrostError: Error, Hashable, Sendable {
  /// Not the encoding of an element of the prime-order group.
  case invalidPoint
  /// Participants that are not in strictly ascending order, contain zero, or are more than `Frost.participantsMax`.
  case invalidParticipants
  /// Neither a signer of this session nor somebody known.
  case unknownParticipant
  /// The shares do not sum to a valid signature.
  case invalidSignature
}

public enum Frost {
  public static let participantsMax = 256
  static let context = Array("FROST-ED25519-SHA512-v1".utf8)
  /// What stands before nonce_generate's input: contextString and "nonce" (H3).
  static let noncePrefix = context + Array("nonce".utf8)

  private static let bindingFactorPrefix: [UInt8] = context + Array("rho".utf8)
  private static let messagePrefix: [UInt8] = context + Array("msg".utf8)
  private static let commitmentsPrefix: [UInt8] = context + Array("com".utf8)

  /// H1, section 6.1, for each participant.
  static func bindingFactors(_ prefix: [UInt8], _ participants: [Participant]) -> [Scalar25519] {
    // The input ends with the identifier as a little-endian scalar, of which only the first two bytes vary.
    var input: [UInt8] = bindingFactorPrefix + prefix + repeatElement(0, count: 32)
    let identifier: Int = input.count - 32
    return participants.map { participant in
      input[identifier] = UInt8(truncatingIfNeeded: participant)
      input[identifier + 1] = UInt8(truncatingIfNeeded: participant >> 8)
      return Scalar25519(reducing: SHA512.hash(input))
    }
  }

  /// H2: the challenge of RFC 8032.
  static func challenge(_ r: PointEncoding, _ key: PublicKey, _ message: [UInt8]) -> Scalar25519 {
    Scalar25519(hashing: r.bytes, key.bytes, message)
  }

  /// H4.
  static func messageHash(_ message: [UInt8]) -> [UInt8] { SHA512.hash(messagePrefix + message) }

  /// H5.
  static func commitmentsHash(_ list: [UInt8]) -> [UInt8] { SHA512.hash(commitmentsPrefix + list) }

  static func scalar(_ participant: Participant) -> Scalar25519 { Scalar25519(UInt64(participant)) }

  /// Strictly ascending, above zero, and not too many.
  static func areOrdered(_ participants: [Participant]) -> Bool {
    guard participants.count <= participantsMax, (participants.first ?? 0) > 0 else { return false }
    return zip(participants, participants.dropFirst()).allSatisfy { $0 < $1 }
  }
}

/// The Lagrange coefficients of a set of participants at zero (RFC 9591, section 4.2). They depend on the set alone, so
/// they can be kept.
public struct LagrangeCoefficients: Sendable {
  public let participants: [Participant]
  public let values: [Scalar25519]

  /// Throws unless the participants ascend strictly from above zero. `index`: where to interpolate, if not at zero.
  public init(_ participants: [Participant], at index: Participant = 0) throws(FrostError) {
    guard Frost.areOrdered(participants) else { throw .invalidParticipants }
    self.participants = participants
    var numerators: [Scalar25519] = []
    var denominators: [Scalar25519] = []
    for own in participants {
      var (numerator, denominator) = (SmallProduct(), SmallProduct())
      for other in participants where other != own {
        numerator.multiply(by: Int32(other) - Int32(index))
        denominator.multiply(by: Int32(other) - Int32(own))
      }
      numerators.append(numerator.value)
      denominators.append(denominator.value)
    }
    values = zip(numerators, Self.inverses(of: denominators)).map { $0 * $1 }
  }

  /// The coefficient at zero of `own` alone, which is one of the distinct `participants`. A signer needs no other, and with a table
  /// of small inverses it takes one multiplication per participant.
  static func value(of own: Participant, among participants: [Participant]) -> Scalar25519 {
    var numerator: SmallProduct = SmallProduct()
    var reciprocal: Scalar25519 = .one
    for other in participants where other != own {
      numerator.multiply(by: other < own ? -Int32(other) : Int32(other))
      reciprocal = reciprocal * inverse(of: abs(Int(other) - Int(own)))
    }
    return numerator.value * reciprocal
  }

  /// 1/1, 1/2 and so on, for every distance between two members of a committee.
  private static let smallInverses: [Scalar25519] = inverses(
    of: (1...Frost.participantsMax).map { Scalar25519(UInt64($0)) })

  private static func inverse(of distance: Int) -> Scalar25519 {
    distance <= smallInverses.count ? smallInverses[distance - 1] : inverses(of: [Scalar25519(UInt64(distance))])[0]
  }

  /// All for one inversion (Montgomery's trick). None of the denominators is zero: the participants differ, and they
  /// are far smaller than L.
  private static func inverses(of values: [Scalar25519]) -> [Scalar25519] {
    var products: [Scalar25519] = []
    var product = Scalar25519.one
    for value in values {
      products.append(product)
      product = product * value
    }
    guard var inverse = product.inverted() else { preconditionFailure("distinct participants have an inverse") }
    var result = values
    for place in values.indices.reversed() {
      result[place] = inverse * products[place]
      inverse = inverse * values[place]
    }
    return result
  }

  /// A product of numbers below 2^16 with a sign, gathered in a machine word as long as they fit.
  private struct SmallProduct {
    private var word: UInt64 = 1
    private var product: Scalar25519?
    private var isNegative = false

    mutating func multiply(by factor: Int32) {
      if factor < 0 { isNegative.toggle() }
      if word >= 1 << 47 { flush() }
      word &*= UInt64(factor.magnitude)
    }

    private mutating func flush() {
      product = product.map { $0 * Scalar25519(word) } ?? Scalar25519(word)
      word = 1
    }

    var value: Scalar25519 {
      let magnitude = product.map { $0 * Scalar25519(word) } ?? Scalar25519(word)
      return isNegative ? -magnitude : magnitude
    }
  }
}
