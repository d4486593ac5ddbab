// A protected devnet of one validator, whose prices the test sets. Its funds are 105,000 USD, and volatility is 40 %.
// Its backstop provider has ended its offer, so what the book does not take is torn up.
//
// It starts two hours before the expiry of 26 March 2026. A trader is a key's name, or one with a sub-account such as `alice/1`.

import Foundation
import Testing

struct FedDevnet {
  let devnet: Devnet

  /// `body` begins with BTC at 100,000 and ETH at 4,000.
  static func run(_ options: [String] = [], listing names: [String], _ body: (FedDevnet) throws -> Void) throws {
    let common = ["--protected", "--validators", "1", "--no-instruments", "--clock-start", "2026-03-26T06:00:00Z"]
    let network = FedDevnet(devnet: try Devnet(common + options, nodes: 1))
    defer { network.devnet.tearDown() }
    try network.must("liquidation backstop --limit 0", by: "backstop")
    // Before the listing, so that no synthetic surface comes first.
    try network.publish(btc: 100_000, eth: 4_000)
    let listings = names.map { #"{"instrument": "\#($0)", "tick": "5", "lot": "0.01"}"# }
    try network.submit([#"{"type": "list", "instruments": [\#(listings.joined(separator: ","))]}"#], by: "authority")
    try network.move()
    // A future has a mark before its expiry has a surface.
    try network.wait {
      network.devnet.api(0).get("/v1/instruments").json["instruments"].list.allSatisfy { !$0["markPrice"].text.isEmpty }
    }
    try body(network)
  }

  /// Makes the gap allowances equal to the funds, as on a real network. These are the network's changes 1 and 2.
  func limitGapsToFunds() throws {
    for (change, symbol) in [(1, "BTC"), (2, "ETH")] {
      try devnet.decide(["parameter", "risk.gapAllowance." + symbol, "funds"], change: change, quorum: 1)
    }
    try wait { gaps.map { $0["allowance"].amount } == [105_000, 105_000] }
  }

  // MARK: Prices

  /// The expiries are 26 March, 27 March, 22 April and 25 December.
  ///
  /// - Parameters:
  ///   - aprilBasis: By how much April's forward of BTC lies above its index.
  ///   - decemberSmile: December's nine volatilities, if they are not all `volatility`.
  func publish(
    btc: Int = 100_000, eth: Int = 4_000, volatility: String = "0.4", aprilBasis: Int = 0,
    decemberSmile: [String]? = nil
  ) throws {
    let flat = Array(repeating: volatility, count: 9)
    var (prices, surfaces) = ([String](), [String]())
    for (symbol, price) in [("BTC", btc), ("ETH", eth)] {
      prices.append(#"{"underlying": "\#(symbol)", "price": "\#(price)"}"#)
      surfaces += ["03-26", "03-27", "04-22", "12-25"].map {
        let forward = price + (symbol == "BTC" && $0 == "04-22" ? aprilBasis : 0)
        let smile = $0 == "12-25" ? decemberSmile ?? flat : flat
        return #"{"underlying": "\#(symbol)", "expiry": "2026-\#($0)T08:00:00Z", "forward": "\#(forward)", "#
          + #""volatilities": \#(smile)}"#
      }
    }
    try publish(prices: prices, surfaces: surfaces)
  }

  /// The validator reports these JSON objects in every round from the next one on.
  func publish(prices: [String], surfaces: [String]) throws {
    let body = #"{"prices": [\#(prices.joined(separator: ","))], "surfaces": [\#(surfaces.joined(separator: ","))]}"#
    let answer = devnet.api(0).post("/v1/test/observations", Array(body.utf8))
    try #require(answer.status == 200, answer.summary)
  }

  /// Returns once every future is marked there.
  func move(btc: Int = 100_000, eth: Int = 4_000) throws {
    try publish(btc: btc, eth: eth)
    try wait {
      let futures = devnet.api(0).get("/v1/instruments?kind=future").json["instruments"].list
      return !futures.isEmpty
        && futures.allSatisfy { $0["markPrice"].amount == Double($0["underlying"].text == "BTC" ? btc : eth) }
    }
  }

  /// Returns once BTC's index has had this many more rounds.
  func wait(rounds: Int) throws {
    let last = oracle["round"].integer + rounds
    try wait { oracle["round"].integer >= last }
  }

  func wait(sourceLocation: SourceLocation = #_sourceLocation, until condition: () -> Bool) throws {
    let isMet = Moment.wait(until: condition)
    try #require(isMet, "\(liquidations.rendered)\n\(devnet.logs())", sourceLocation: sourceLocation)
  }

  // MARK: Commands

  func ask(_ line: String, by trader: String, input: String? = nil) -> Program.Result {
    let parts = trader.components(separatedBy: "/")
    let signer = ["--key", devnet.keyPath(parts[0])] + parts.dropFirst().flatMap { ["--subaccount", $0] }
    // The scenarios test the network's own rules, often at prices that a client would refuse.
    let hasPrices = ["order place", "combo place", "rfq ", "submit "].contains(where: line.hasPrefix)
    let override = hasPrices ? ["--allow-far-price"] : []
    return devnet.ask(line.components(separatedBy: " ") + signer + override, input: input)
  }

  @discardableResult func must(_ line: String, by trader: String, input: String? = nil) throws -> String {
    let result = ask(line, by: trader, input: input)
    try #require(result.code == 0, "\(line): \(result.summary)")
    return result.output
  }

  func transaction(_ actions: [String], mode: String) -> String {
    #"{"mode": "\#(mode)", "actions": [\#(actions.joined(separator: ","))]}"#
  }

  func submit(_ actions: [String], by trader: String) throws {
    try must("submit -", by: trader, input: transaction(actions, mode: "allOrNothing"))
  }

  /// The action for an order of signed contracts.
  func order(_ size: Double, _ name: String, at price: Int) -> String {
    let side = size > 0 ? "buy" : "sell"
    return
      #"{"type": "place", "instrument": "\#(name)", "side": "\#(side)", "quantity": "\#(abs(size))", "price": "\#(price)"}"#
  }

  func open(_ trader: String, with dollars: Int) throws {
    let parts = trader.components(separatedBy: "/")
    try must("account sub open \(parts[1])", by: parts[0])
    try must("transfer --to \(trader) --amount \(dollars)", by: parts[0])
  }

  /// Moves a sub-account's cash to its owner, until it has about 10 USD more than its initial margin.
  func takeExcess(of trader: String) throws {
    let owner = trader.components(separatedBy: "/")[0]
    let excess = account(trader)["margin"]["excess"].amount
    try #require(excess >= 11, "\(trader) has an excess of \(excess)")
    try must("transfer --to \(owner) --amount \(Int(excess) - 10)", by: trader)
  }

  func trade(_ trader: String, _ size: Double, _ name: String, at price: Int, with other: String = "maker1") throws {
    try submit([order(-size, name, at: price)], by: other)
    try submit([order(size, name, at: price)], by: trader)
  }

  /// Buys all legs at once from maker1, so that none needs margin alone.
  func buy(_ trader: String, _ size: Int, legs: KeyValuePairs<String, Int>, at price: Int) throws {
    let terms =
      legs.map { "--leg \($0):\($1)" }.joined(separator: " ") + " --side sell --quantity \(size) --price \(price)"
    devnet.folder.write("quote", try must("rfq quote --taker \(trader) \(terms) --valid 3m", by: "maker1"))
    try must("rfq take \(devnet.folder.path("quote"))", by: trader)
  }

  // MARK: Reading

  func account(_ trader: String) -> JSON { devnet.ask(["query", "account", trader]).json }
  func equity(_ trader: String) -> Double { account(trader)["margin"]["equity"].amount }

  func positions(_ trader: String) -> [String: Double] {
    account(trader)["positions"].list.reduce(into: [:]) { $0[$1["instrument"].text] = $1["quantity"].amount }
  }

  /// An instrument's mark, rounded to its tick.
  func mark(_ name: String) throws -> Int {
    let mark = devnet.api(0).get("/v1/instruments/" + name).json["instrument"]["markPrice"].amount
    try #require(!mark.isNaN, "\(name) has no mark")
    return 5 * Int((mark / 5).rounded())
  }

  /// BTC's latest round, with those of its expiries.
  var oracle: JSON { devnet.api(0).get("/v1/oracle").json["underlyings"][0] }
  /// The exposures and allowances of BTC and ETH.
  var gaps: [JSON] { devnet.ask(["risk", "stress"]).json["gaps"].list }
  var liquidations: JSON { devnet.api(0).get("/v1/liquidations").json }

  /// What the house's capital and the insurance fund have lost.
  var cost: Double {
    let funds = liquidations["funds"]
    return 105_000 - funds["insurance"].amount - funds["houseCapital"].amount
  }
}

extension JSON {
  /// A decimal string as a number.
  var amount: Double { Double(text) ?? .nan }
}
