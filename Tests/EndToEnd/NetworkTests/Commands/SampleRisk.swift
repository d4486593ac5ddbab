// Answers of `GET /v1/accounts/{id}/risk` that a test gives in a node's place.

/// An account that is short of calls in each underlying.
struct SampleRisk {
  /// What the next expiry does to the account.
  enum Expiry { case computing, harmless, harmful(secondsToFade: Int) }

  var symbols = ["BTC"]
  var positions = 3
  var orders = 2
  var stops = 1
  var hasPrices = true
  var hasHistory = true
  var isStale = false
  var buffer = "82000.000000"
  var expiry: Expiry?

  var text: String {
    let levels = ["initial", "maintenance", "stop"].map {
      #"{"level":"\#($0)","amount":"18000.000000","buffer":"\#(buffer)"}"#
    }
    let profit =
      #"{"realised":"-12.500000","fees":"90.000000","liquidation":"0.000000","net":"1132.000000","since":null}"#
    return """
      {"account":"a","cash":"109000.000000","value":"100000.000000","unrealised":"1234.500000",
      "margin":{"mode":"portfolio","equity":"100000.000000","initial":"18000.000000","maintenance":"14000.000000",
      "excess":"82000.000000","outageAddOn":"0.000000"},"levels":\(list(levels)),"profit":\(hasHistory ? profit : "null"),
      "underlyings":\(list(symbols.map(underlying))),"positions":\(list((0..<positions).map(position))),
      "orders":\(list((0..<min(orders, 200)).map(order))),"orderCount":\(orders),
      "triggers":\(list((0..<stops).map(stop))),"triggerCount":\(stops),"height":7,"stateRoot":"b",
      \(expiry.map { #""nextExpiry":\#(nextExpiry($0)),"# } ?? "")"consistency":"local"}
      """
  }

  private static let greeks =
    #""delta":"-0.927932245566","gamma":"-0.000066123456789","vegaPerPoint":"-292.123456789","thetaPerDay":"287.123456""#

  private func list(_ items: [String]) -> String { "[" + items.joined(separator: ",") + "]" }

  private func priced(_ json: String) -> String { hasPrices ? json : "null" }

  private func nextExpiry(_ expiry: Expiry) -> String {
    let (after, secondsToFade) =
      switch expiry {
      case .computing: ("null", 2_700)
      case .harmless: (afterExpiry(equity: 100_000), 2_700)
      case .harmful(let secondsToFade): (afterExpiry(equity: 52_000), secondsToFade)
      }
    return """
      {"expiry":"22APR26","expiresAt":"2026-04-22T08:00:00Z","secondsToExpiry":\(secondsToFade + 1_800),
      "fadesAt":"2026-04-22T07:30:00Z","secondsToFade":\(secondsToFade),"after":\(after)}
      """
  }

  private func afterExpiry(equity: Int) -> String {
    let levels = [("initial", 96_250), ("maintenance", 75_125), ("stop", 25_042)].map {
      #"{"level":"\#($0)","amount":"\#($1).000000","buffer":"\#(equity - $1).000000"}"#
    }
    let deltas = symbols.map { #"{"underlying":"\#($0)","delta":"-5.000000000000"}"# }
    return """
      {"equity":"\(equity).000000","levels":\(list(levels)),"deltas":\(list(deltas)),
      "breach":\(levels.last { $0.contains(#""buffer":"-"#) } ?? "null"),"height":7,"isOutdated":false}
      """
  }

  private func underlying(_ symbol: String) -> String {
    let limits = ["initial", "maintenance", "stop"].map {
      #"{"level":"\#($0)","fall":null,"rise":{"price":"131290.000000","change":"0.312900"}}"#
    }
    func curve(_ value: (Int) -> Int) -> String {
      list(
        stride(from: 70, through: 130, by: 2).map { #"{"price":"\#($0)000.000000","value":"\#(value($0)).000000"}"# })
    }
    let outlook = """
      {"scenario":{"kind":"move","description":"\(symbol) rises by 18% and volatility rises","loss":"16500.000000"},
      "limits":\(list(limits)),"today":\(curve { 109_000 - ($0 - 70) * ($0 - 70) * 20 }),"expiry":"22APR26",
      "atExpiry":\(curve { 109_000 - max(0, $0 - 110) * 3_000 }),"height":7,"isOutdated":false}
      """
    let total = #"{"underlying":"\#(symbol)","deltaValue":"-92793.224556",\#(Self.greeks)}"#
    return """
      {"symbol":"\(symbol)","index":\(priced("\"100000.000000\"")),"isPriceStale":\(isStale || !hasPrices),
      "greeks":\(priced(total)),"outlook":\(priced(outlook))}
      """
  }

  /// Each is larger than the one before.
  private func position(_ number: Int) -> String {
    """
    {"instrument":"\(symbols[number % symbols.count])-22APR26-\(110_000 + number)-C","quantity":"-\(number + 1).000",
    "averagePrice":"3411.500000","markPrice":\(priced("\"3000.123456\"")),"unrealised":\(priced("\"1234.500000\"")),
    "greeks":\(priced("{\(Self.greeks)}"))}
    """
  }

  private func order(_ number: Int) -> String {
    """
    {"id":"\(number + 1)","instrument":"BTC-22APR26-100000-C","side":"sell","price":"7000.000000","quantity":"1.000",
    "filled":"0.000","remaining":"1.000","shown":null,"volatility":null,"state":"open","timeInForce":"gtc","goodTill":null,
    "untilHeight":null,"reduceOnly":false,"postOnly":false,"clientId":null,"label":null}
    """
  }

  private func stop(_ number: Int) -> String {
    """
    {"id":"\(number + 9_000)","instrument":"BTC-22APR26","side":"buy","price":"0.000000","quantity":"1.000","market":true,
    "timeInForce":"ioc","reduceOnly":false,"source":"mark","when":"atOrAbove","level":"115000.000000","partner":null,
    "parent":null,"clientId":null,"label":null}
    """
  }
}
