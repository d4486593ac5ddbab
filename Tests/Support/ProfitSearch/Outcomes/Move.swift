// How an episode reads a gene. The moves are general building blocks, and none of them knows a particular fault.

import Clearing
import Primitives

/// A place at the table. Each has one account, except `fresh`, which gets a new one whenever the episode asks for it.
enum Seat: Int, CaseIterable {
  case trader, maker, holder
  /// The owner has the capital from which all fresh accounts are funded.
  case owner, fresh
  case partner
}

struct Move {
  enum Kind: Int, CaseIterable {
    /// The actor trades with the other seat.
    case trade
    /// The actor pays in or out, until its equity is a multiple of its margin.
    case fund
    case prices
    /// The seat `fresh` gets a new account, and its former account keeps what it has.
    case nextAccount
    /// The last few moves are played many times over, each time with a new account in the seat `fresh`.
    case again
    /// The maker starts or stops following the prices with its quotes.
    case liquidity
    /// The actor rests an order that would close a position, far from the mark.
    case rest
    /// The actor protects a position with a stop, and gives no limit for it.
    case stop
    /// The risk manager restricts an underlying, or puts its price under review.
    case measure
  }

  /// What a trade is about.
  enum Aim: Int, CaseIterable {
    case contract, shape, hedgedBook, dust
    case takeAll, takeLeg, closeAll, closeLeg, buyHedge, roll
  }

  static let passCounts: [Int] = [3, 11, 99]
  static let repeatedMovesMax: Int = 6

  var gene: Gene

  init(_ gene: Gene) { self.gene = gene }

  /// The move that plays the last `moves` again, `passes` times.
  init(repeating moves: Int, passes: Int) {
    gene = Gene()
    gene[.kind] = Kind.again.rawValue
    gene[.contract] = moves - 1
    gene[.size] = Self.passCounts.firstIndex(of: passes) ?? 0
  }

  var kind: Kind { gene.pick(.kind, Kind.allCases) }
  var aim: Aim { gene.pick(.aim, Aim.allCases) }
  var actor: Seat { gene.pick(.actor, Seat.allCases) }
  var other: Seat {
    let other = gene.pick(.other, Seat.allCases)
    if other != actor { return other }
    return actor == .maker ? .holder : .maker
  }

  var repeatedMoves: Int { 1 + gene[.contract] % Self.repeatedMovesMax }
  var passes: Int { gene.pick(.size, Self.passCounts) }
}

/// An account, and the key that signs for it.
struct Trader: Equatable {
  let id: AccountID
  let key: PublicKey
  let name: String

  /// It has more money than anybody needs, and no positions. So it can take the other side of any probe.
  static let bank: Trader = Trader(id: AccountID(Role.authority), key: Role.authority, name: "bank")

  init(id: AccountID, key: PublicKey, name: String) {
    self.id = id
    self.key = key
    self.name = name
  }

  init(_ party: Party) { self.init(id: party.id, key: party.key, name: "\(party)") }

  /// The owner's sub-accounts come first, because they move positions for free. The rest have keys of their own.
  init(fresh number: Int) {
    let owner = Trader(.carol)
    if number <= Limits.maxSubAccounts {
      self.init(
        id: AccountID(subAccount: SubAccountNumber(number), of: owner.id), key: owner.key, name: "carol/\(number)")
    } else {
      self.init(id: AccountID(Role.key(1_000 + number)), key: Role.key(1_000 + number), name: "key \(number)")
    }
  }

  func sends(_ actions: Action...) -> Command { sends(actions) }

  func sends(_ actions: [Action]) -> Command {
    var command = Command(role: key, actions)
    command.account = id
    return command
  }
}
