// The accounts of a run: the coalition, then the bystanders.

import Clearing
import Primitives

enum Party: Int, CaseIterable {
  case alice, bob, carol, aliceSub
  /// A private book's pool, for which Alice acts as the member.
  case pool
  case maker, holder, collateralised, btcOnly

  static let all: [Party] = allCases
  private static let ids: [AccountID] = all.map {
    $0 == .pool ? .pool(0) : $0 == .aliceSub ? AccountID(subAccount: 1, of: AccountID($0.key)) : AccountID($0.key)
  }

  init?(_ id: AccountID) {
    guard let index = Self.ids.firstIndex(of: id) else { return nil }
    self = Self.all[index]
  }

  var id: AccountID { Self.ids[rawValue] }
  var key: PublicKey { Role.key(self == .aliceSub || self == .pool ? 0 : rawValue) }
  var isInCoalition: Bool { rawValue < Party.maker.rawValue }
  var capital: Amount { usd(self == .maker ? 200_000_000 : self == .carol ? 30_000_000 : 2_000_000) }
}

/// The keys of the environment.
enum Role {
  /// The custodian and listing authority. It has money, and no positions.
  static let authority: PublicKey = key(100)
  static let validators: [PublicKey] = [key(101), key(102)]

  static func key(_ number: Int) -> PublicKey { PublicKey(words: (0xabcd, 0, 1, UInt64(number))) }
}

extension Array {
  init(forEachParty value: Element) { self.init(repeating: value, count: Party.all.count) }

  subscript(party: Party) -> Element {
    _read { yield self[party.rawValue] }
    _modify { yield &self[party.rawValue] }
  }
}

func usd(_ dollars: Int64) -> Amount { dollars * 1_000_000 }
func scaled(_ value: Int64, by numerator: Int64, over denominator: Int64 = 1_000_000) -> Int64 {
  Int64(clamping: Int128(value) * Int128(numerator) / Int128(max(1, denominator)))
}
