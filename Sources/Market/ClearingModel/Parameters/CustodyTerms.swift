// Where the money is kept, and how much of it may leave in a day.

public import Primitives
public import Wire

/// Place of a source in the list of the genesis.
public typealias SourceID = UInt8

/// CUSTODY-1: with sources, validators attest what came in and what was paid. Without any the custodian says it alone, under the
/// same limits (CUSTODY-10).
public struct CustodyTerms: Hashable, Sendable {
  /// Where money is kept: an account at a bank, a contract on another chain. Lower-case letters, digits and hyphens.
  public var sources: [String]
  /// CUSTODY-5: least that one withdrawal takes, so that the places for them cost something.
  public var least: Amount = 10_000_000
  /// CUSTODY-5: most that one owner, and all together, may withdraw in a day (UTC).
  public var accountDaily: Amount = 1_000_000_000_000
  public var networkDaily: Amount = 10_000_000_000_000
  /// CUSTODY-6: from this sum of an owner in a day on, a withdrawal waits so long before it is authorised.
  public var largeFrom: Amount = 100_000_000_000
  public var delay: Timestamp = 24 * Duration64.hour
  /// CUSTODY-7: how long an authorised withdrawal may be paid.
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
