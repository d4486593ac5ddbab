// What the probe and `make search-margin` say to each other. Money is in USD, quantities are in contracts, volatilities
// are annual fractions, and times are seconds since 1970. deploy/dev/margin/margin_probe.py has the other side.

import Clearing
import Primitives

enum Request: Decodable {
  /// Reads and fits the option chains in a folder. The answer is a `Surface` for each snapshot and underlying.
  case read(folder: String)
  /// Founds the house that all later requests are about. The answer is a `ContractRisk` for each contract.
  case found(surface: Surface, contracts: [Contract])
  /// The answer is what each contract gains if the next round reports this surface.
  case gains(surface: Surface)
  /// Opens a portfolio, and then reports this surface. The answer is a `Trial`.
  case trial(portfolio: [Leg], surface: Surface)
}

/// The prices of one underlying at one moment.
struct Surface: Codable {
  struct Slice: Codable {
    var expiry: Int64
    var forward: Double
    /// The volatilities at the nine pillars.
    var volatilities: [Double]
    /// The strikes that are listed.
    var strikes: [Double]
  }

  var symbol: String
  var time: Int64
  var index: Double
  var slices: [Slice]
}

struct Contract: Decodable {
  /// "future", "call" or "put".
  var kind: String
  var expiry: Int64
  /// It is 0 for a future.
  var strike: Double
}

struct Leg: Decodable {
  /// The contract's index in the list with which the house was founded.
  var contract: Int
  /// It is negative for a short position.
  var quantity: Double
}

/// The figures from which the engine sums a margin, for one long contract.
struct ContractRisk: Encodable {
  /// The weighted gain in each scenario (rule 21).
  var scenarios: [Double]
  /// The weighted gains when the expiry's forward alone falls and rises (Z1).
  var forward: [Double]
  /// The gain when each knot of the expiry's smile alone rises (MARGIN-8).
  var smile: [Double]
  /// The haircut of a long contract (Z3), and the charge for a short one (rule 22).
  var longCharge: Double
  var shortCharge: Double
  /// The charge on the contract's delta, with the sign of that delta and without the concentration slope (rule 22).
  var deltaCharge: Double
}

/// What became of an account that held a portfolio through a move.
struct Trial: Encodable {
  /// The initial margin before the move.
  var margin: Double
  /// What the positions lost at the marks.
  var loss: Double
  /// What others paid for the account, and what it still owes.
  var debt: Double
}

/// A request that the probe or the engine has refused.
struct ProbeFailure: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
}

extension Int64 {
  /// The nearest number of millionths, which is the engine's unit for money, rates and volatilities.
  init(millionthsOf value: Double) { self.init((value * 1e6).rounded()) }

  /// An amount in USD, or a rate as a fraction.
  var units: Double { Double(self) / 1e6 }

  /// What an amount for one lot comes to for a whole contract, in USD.
  var perContract: Double { units * Double(Limits.lotsPerContract) }
}
