// What the search breeds: a choice of market and a sequence of genes. Any bytes are a valid plan.

import Clearing
import Primitives

/// One step of a plan. Its fields choose from what exists when it is played, so it stays meaningful after earlier genes change.
struct Gene: Equatable, Sendable {
  enum Kind: Equatable {
    case action(ActionTag)
    /// The other party rests an order, and the actor takes it.
    case deal
    case round
    /// The maker starts or stops following the prices with its quotes.
    case liquidity

    static let older: [Kind] = [.deal, .round, .liquidity] + ActionTag.allCases.filter { $0.since <= 3 }.map(action)
    /// Numbered apart from those, so that recorded plans and seeds keep their meaning.
    static let newer: [Kind] =
      [.action(.measure)] + ActionTag.allCases.filter { $0.since == 4 && $0 != .measure }.map(action)
  }

  /// Which contract and side.
  enum Aim: UInt8, CaseIterable {
    case any, closeOwn, hedgeOwn, relieveOther, takeOrder
  }

  enum Field: Int, CaseIterable {
    case kind, actor, other, aim, contract, side, size, price, variant
    /// Odd: the action joins the transaction, or the price round's block, before it.
    case joins
    /// Not zero: `kind` chooses from the newer kinds.
    case isNewer
    /// Not zero: what else a price round does to forwards and smiles, and how prices slide after it.
    case twist, slide
    /// Not zero: the option venues stop or return with a price round, and what volatilities and bases do unseen.
    case surfaces

    static let drawn: [Field] = allCases.filter { $0.rawValue < isNewer.rawValue }
  }

  var bytes: SIMD16<UInt8> = .zero

  subscript(field: Field) -> Int {
    get { Int(bytes[field.rawValue]) }
    set { bytes[field.rawValue] = UInt8(truncatingIfNeeded: newValue) }
  }

  /// The first value should be the plainest, because shrinking tries zero.
  func pick<Value>(_ field: Field, _ values: [Value]) -> Value { values[self[field] % values.count] }
  func find<Value>(_ field: Field, _ values: [Value]) -> Value? { values.isEmpty ? nil : pick(field, values) }

  var kind: Kind { pick(.kind, self[.isNewer] == 0 ? Kind.older : Kind.newer) }
  var actor: Party { pick(.actor, Party.all) }
  var other: Party { pick(.other, Party.all) }
  var joins: Bool { self[.joins] % 2 == 1 }
}

public struct Plan: Equatable, Sendable, LosslessStringConvertible {
  enum Trait: UInt32, CaseIterable {
    case mainNetwork, protected, expiryInSeconds, expiryNearWindow, farExpiryInAMonth, defaultTimers, smallFunds
    case largeLots, attestedCustody, highVolatility, checkedSurfaces
    /// The near expiry is a week away, and forwards are above the index.
    case distantExpiries
    case skewedSmiles, coinsMoveTogether, delayedWithdrawals, pairedStrikes
    /// A block reviews only one account by its cover, so that margin calls wait as they do in a large house (WATCH-3).
    case smallWorkLimits
    /// The risk terms that a new network gets, whose margin for calendar spreads is lower than that of an upgraded one.
    case newTerms

    /// Those that a breeder draws in every search.
    static let ofMarkets: [Trait] = allCases.filter { $0 != smallWorkLimits && $0 != newTerms }
  }

  var traits: UInt32 = 0
  var genes: [Gene] = []

  init(traits: UInt32, genes: [Gene] = []) { (self.traits, self.genes) = (traits, genes) }

  func prefix(_ count: Int) -> Plan { Plan(traits: traits, genes: Array(genes.prefix(count))) }

  func has(_ trait: Trait) -> Bool { traits >> trait.rawValue & 1 == 1 }

  /// Numbers in base 36: the traits, then each gene.
  public var description: String {
    let numbers = genes.map { gene in Gene.Field.allCases.reversed().reduce(UInt128(0)) { $0 << 8 | UInt128(gene[$1]) }
    }
    return ([UInt128(traits)] + numbers).map { String($0, radix: 36) }.joined(separator: ".")
  }

  public init?(_ text: String) {
    let words = text.split(separator: ".")
    guard let first = words.first, let traits = UInt32(first, radix: 36), traits >> Trait.allCases.count == 0
    else { return nil }
    self.traits = traits
    for word in words.dropFirst() {
      guard let number = UInt128(word, radix: 36) else { return nil }
      var gene = Gene()
      for field in Gene.Field.allCases { gene[field] = Int(number >> (8 * field.rawValue) & 0xff) }
      genes.append(gene)
    }
  }
}
