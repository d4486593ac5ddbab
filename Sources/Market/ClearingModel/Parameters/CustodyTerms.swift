// Where the money is kept, and how much of it may leave in a day.

public import Primitives
public import Wire

/// Place of a source in the list of the genesis.
public typealias SourceID = UInt8

/// CUSTODY-1: with sources, validators attest what came in and what was paid. Without any the custodian says it alone, under the
/// same limits (CUSTODY-10).
public struct CustodyTerms: Hashable, Sendable {
  /// Up to 16 places where money is kept, named in lower-case letters, digits and hyphens. Without any, the custodian
  /// alone books funds (CUSTODY-1).
  public var sources: [String]
  /// Minimum withdrawal, so that filling the slots for withdrawals costs something (CUSTODY-5).
  public var least: Amount = 10_000_000
  /// Daily withdrawal limit per owner (CUSTODY-5).
  public var accountDaily: Amount = 1_000_000_000_000
  /// Daily withdrawal limit of the network (CUSTODY-5).
  public var networkDaily: Amount = 10_000_000_000_000
  /// An owner's daily total from which withdrawals are delayed (CUSTODY-6).
  public var largeFrom: Amount = 100_000_000_000
  /// Length of that delay (CUSTODY-6).
  public var delay: Timestamp = 24 * Duration64.hour
  /// Period in which a withdrawal may be paid (CUSTODY-7).
  public var lifetime: Timestamp = 7 * Duration64.day

  public static let maxSources = 16
  public static let nameBytesMax = 16
  /// Of delay and lifetime.
  public static let maxSpan: Timestamp = 90 * Duration64.day

  public init(sources: [String]) { self.sources = sources }

  /// CUSTODY-10: what a quorum starts from on a network without custody terms, so that a proposal restricts only what it names.
  static var unrestricted: CustodyTerms {
    var terms = CustodyTerms(sources: [])
    (terms.least, terms.accountDaily, terms.networkDaily) = (0, Limits.maxTransfer, Limits.maxTransfer)
    (terms.delay, terms.lifetime) = (0, maxSpan)
    return terms
  }

  /// What is wrong with them, as a sentence; nil if nothing is.
  package func fault() -> String? {
    if sources.count > Self.maxSources {
      return "there can be at most \(Self.maxSources) funding sources, not \(sources.count)"
    }
    for (place, name) in sources.enumerated() {
      if !Self.isName(name) {
        return "source \"\(name)\" is not 1 to \(Self.nameBytesMax) lower-case letters, digits and hyphens"
      }
      if sources[..<place].contains(name) { return "source \(name) appears twice" }
    }
    if ![least, accountDaily, networkDaily, largeFrom].allSatisfy({ (0...Limits.maxTransfer).contains($0) }) {
      return "withdrawal limits must be 0 to \(Limits.maxTransfer / 1_000_000) USD"
    }
    if !(0...Self.maxSpan).contains(delay) || !(Duration64.minute...Self.maxSpan).contains(lifetime) {
      return "the withdrawal delay must be 0 to 90 days, and the payout window 1 minute to 90 days"
    }
    return nil
  }

  private static func isName(_ text: String) -> Bool {
    (1...nameBytesMax).contains(text.utf8.count)
      && text.utf8.allSatisfy { (0x61...0x7a).contains($0) || (0x30...0x39).contains($0) || $0 == 0x2d }
  }
}

extension CustodyTerms: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(UInt32(truncatingIfNeeded: sources.count))
    for name in sources { writer.write(name) }
    for value in [least, accountDaily, networkDaily, largeFrom, delay, lifetime] { writer.write(value) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    sources = []
    for _ in 0..<(try reader.readCount(limit: Self.maxSources)) {
      sources.append(try reader.readString(limit: Self.nameBytesMax))
    }
    least = try reader.read()
    accountDaily = try reader.read()
    networkDaily = try reader.read()
    largeFrom = try reader.read()
    delay = try reader.read()
    lifetime = try reader.read()
  }
}
