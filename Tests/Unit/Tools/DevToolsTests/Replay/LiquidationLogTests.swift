import APIModel
import DevTools
import Platform
import Primitives
import Testing

@Suite struct LiquidationLogTests {
  private var log = LiquidationLog(names: ["aa": "alice"])

  @discardableResult private mutating func turn(_ account: String, _ stage: String, equity: Int) -> String? {
    let data = #"{"account":"\#(account)","stage":"\#(stage)","equity":"\#(equity).000000","maintenance":"900.000000"}"#
    return log.add(event: "liquidation", Array(data.utf8), at: Duration64.hour)
  }

  private mutating func pay(_ amount: Int, layer: Int, height: Int) {
    let data = #"{"debtor":"aa","layer":\#(layer),"payer":"ff","amount":"\#(amount).000000","height":\#(height)}"#
    _ = log.add(event: "waterfall", Array(data.utf8), at: 0)
  }

  @Test mutating func turnsFormOneLiquidationUntilItEnds() {
    let lines = [
      turn("aa", "book", equity: 800), turn("aa", "book", equity: 700), turn("aa", "insolvent", equity: -2_000),
      turn("aa", "auction", equity: 100),
    ]
    #expect(lines.map { $0 != nil } == [true, false, true, false])
    #expect(lines[2] == "alice: liquidation at stage insolvent, equity -2,000 USD")
    _ = log.add(event: "liquidationEnded", Array(#"{"account":"aa"}"#.utf8), at: 0)
    turn("aa", "book", equity: 850)
    #expect(
      log.liquidations.map { "\($0.equity) \($0.lowestEquity) \($0.stage) \($0.ended)" }
        == ["800.000000 -2000.000000 insolvent true", "850.000000 850.000000 book false"])
  }

  @Test mutating func badDebtIsWhatOthersPaidPlusNegativeEquityAtOneHeight() throws {
    pay(5_000, layer: 3, height: 8)
    pay(300, layer: 7, height: 8)
    pay(200, layer: 7, height: 9)
    // Still part of the negative equity at height 9.
    pay(70, layer: 4, height: 10)
    let accounts = ["-70", "40"].map {
      #"{"account":"bb","stage":"insolvent","equity":"\#($0)","maintenance":"90","reward":"0","found":1}"#
    }
    let state = """
      {"liquidations":[\(accounts.joined(separator: ","))],"height":9,"stateRoot":"","consistency":"local",
       "funds":{"insurance":"0","houseCapital":"0","defaultFund":"0","claims":"0","required":"0","houseRequired":"0",
       "earnedFees":"0","coverage":null,"members":[],"backstops":[]}}
      """
    let debt = log.badDebt(try JSONText.read(LiquidationsDocument.self, Array(state.utf8)))
    #expect(debt.total == "5570.000000" && debt.outstanding == "70.000000")
    #expect(debt.paid.map { "\($0.name) \($0.amount)" } == ["house capital 5000.000000", "winning traders 500.000000"])
  }
}
