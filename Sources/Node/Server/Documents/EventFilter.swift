// Which events a request to `/v1/events` asks for.

import Clearing
import History
import Hummingbird
package import Primitives

package struct EventFilter: Sendable {
  package static let allTypes: Set<String> = InterchainEventDocument.types.union([
    "deposit", "withdrawal", "withdrawalPaid", "withdrawalRefused", "transfer", "trade", "settlement", "positionMoved",
    "gain", "depositWaiting", "depositStopped",
    "waterfall", "fundShare", "claimPaid", "bond", "offence", "positionsTransferred", "outageAddOn", "marketChange",
    "measure", "validatorChange",
    "sealQueued", "sealResolved", "sealClosed", "sealOpened", "sealAbandoned", PrivateBookEventDocument.type,
  ])
  /// A request that names no types gets those that concern an account.
  private static let defaultTypes: Set<String> = allTypes.subtracting([
    "outageAddOn", "marketChange", "measure", "validatorChange", "sealClosed", "sealOpened", "sealAbandoned",
  ])

  /// Nil for all accounts.
  let account: AccountID?
  let types: Set<String>
  /// Whether a trade is listed once, as its taker's event, whichever side the account is on.
  let joinsTrades: Bool

  package init(account: AccountID?, types: Set<String>) {
    self.account = account
    self.types = types
    joinsTrades = false
  }

  package init(tradesOf account: AccountID?) {
    self.account = account
    types = ["trade"]
    joinsTrades = true
  }

  init(_ request: Request) throws(APIError) {
    let query = request.uri.queryParameters
    let account: AccountID? = try query.account("account")
    let types = Set((query["types"] ?? "").split(separator: ",").map(String.init))
    guard types.isSubset(of: Self.allTypes) else {
      throw APIError.malformed(
        "unknown type in \"\(types.sorted().joined(separator: ",").prefix(80))\"",
        hint: "Choose from \(Self.allTypes.sorted().joined(separator: ", ")).")
    }
    if let party = query["tradesOf"] {
      guard account == nil, types.isSubset(of: ["trade"]) else {
        throw APIError.malformed(
          "tradesOf lists only trades, and names its own account", hint: "Omit account and types.")
      }
      let trader: AccountID? = party == "all" ? nil : try query.account("tradesOf")
      self.init(tradesOf: trader)
    } else {
      self.init(account: account, types: types.isEmpty ? Self.defaultTypes : types)
    }
  }

  func includes(_ candidate: AccountID) -> Bool { account == nil || account == candidate }

  /// False if no side of the event is wanted, which is much cheaper to see than its documents are to make.
  func mayInclude(_ event: EventKind) -> Bool {
    guard let account else { return true }
    var isNamed = false
    event.forEachAccount { isNamed = isNamed || $0 == account }
    return isNamed
  }
}
