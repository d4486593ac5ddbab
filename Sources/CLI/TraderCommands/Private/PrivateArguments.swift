// The arguments that the commands of private books share.

import ArgumentParser
import BookWallet
import Books
import Clearing
import Client
import CommandKit
import Platform
import Primitives
import ZeroKnowledge

struct BookArgument: ParsableArguments {
  @Argument(help: ArgumentHelp("Number of the book.", valueName: "book"), transform: Self.read) var number: BookID

  @Sendable private static func read(_ text: String) throws -> BookID {
    guard let number: BookID = BookID(text), Int(number) < BookLimits.numbers else {
      throw ValidationError(
        "a book has a number from 0 to \(BookLimits.numbers - 1); see `novation query private-book`.")
    }
    return number
  }
}

struct WalletOption: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Directory of your openings; NOVATION_WALLET sets the default. (default: ~/.local/share/novation/books)",
      valueName: "directory"), completion: .directory)
  var wallet: String?

  var directory: String { wallet ?? WalletFolder.standardDirectory }

  func validate() throws {
    if wallet == "" { throw ValidationError("--wallet is empty, but must name a directory.") }
  }
}

/// NAME:QUANTITY, in signed contracts.
struct LegArgument: TypedArgument {
  let name: String
  let lots: Quantity

  init(typed text: String) throws(TypedValueError) {
    let parts: [Substring] = text.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count == 2 else {
      throw TypedValueError(text, "is not NAME:QUANTITY, such as BTC-27MAR26-100000-C:-1.5")
    }
    (name, lots) = (String(parts[0]), try TypedDecimal.quantity(parts[1]))
    guard lots != 0 else { throw TypedValueError(text, "has a quantity of zero") }
  }
}

extension MoneyArgument {
  func requirePositive(_ option: String) throws {
    if value <= 0 { throw ValidationError("\(option) is \(self), but must be above zero.") }
  }
}

/// Positions and cash that go from the member to the pool.
struct PoolTransferOptions: ParsableArguments {
  @Option(
    help: "NAME:QUANTITY that the pool buys from you at the mark, or sells if negative; repeatable.",
    transform: LegArgument.read)
  var leg: [LegArgument] = []
  @Option(help: "USD that you add to the pool.") var cash: MoneyArgument?

  func validate() throws { try cash?.requirePositive("--cash") }

  func transfer(_ terms: NetworkTerms) throws -> PoolTransfer {
    let positions: [MovedPosition] = try leg.map {
      MovedPosition(instrument: try terms.instrument($0.name), quantity: $0.lots)
    }
    guard Set(positions.map(\.instrument)).count == positions.count, positions.count <= BookLimits.series else {
      throw CommandFailure(.usage, "give one --leg for each series, and at most \(BookLimits.series)")
    }
    return PoolTransfer(positions: positions.sorted { $0.instrument < $1.instrument }, cash: cash?.value ?? 0)
  }
}

extension NetworkTerms {
  /// The series of a term, in the book's order.
  func series(_ names: [String]) throws(CommandFailure) -> [InstrumentID] {
    let series: [InstrumentID] = Set(try names.map(instrument)).sorted()
    if series.contains(where: \.isPerpetual) {
      throw CommandFailure(.usage, "a private book does not trade perpetuals", hint: "name a dated future instead")
    }
    guard series.count <= BookLimits.series,
      series.allSatisfy({ !$0.isCombo && $0.underlying == series[0].underlying && $0.expiry == series[0].expiry })
    else {
      throw CommandFailure(
        .usage, "a term has at most \(BookLimits.series) options or futures, all of one underlying and expiry")
    }
    return series
  }

  func name(of instrument: InstrumentID) -> String { InstrumentName.format(instrument, underlyings: underlyings) }
}

extension KeyLocator {
  /// A client is a main account, whose ID is its key.
  func client(_ text: String) throws -> PublicKey { PublicKey(words: try account(text).words) }
}
