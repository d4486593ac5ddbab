import Foundation
import NovationTypes
import Testing

@Suite struct FixedDecimalTests {
  @Test(arguments: ["0", "100", "-0.5", "1250.000001", "9223372036854.775807"])
  func textIsExact(text: String) throws {
    let value = try #require(FixedDecimal(text))
    #expect(value.description == text)
    #expect(try JSONDecoder().decode([FixedDecimal].self, from: JSONEncoder().encode([value])) == [value])
  }

  @Test(arguments: ["", "1,5", "1e3", "0.0000001", "9223372036855", " 1", "nan"])
  func otherTextIsRefused(text: String) { #expect(FixedDecimal(text) == nil) }

  @Test func arithmeticIsExact() {
    let tenth: FixedDecimal = "0.1"
    #expect(tenth + "0.2" == "0.3" && tenth - 1 == "-0.9" && tenth < 1 && FixedDecimal.zero == 0)
    #expect(tenth.multiplied(by: "1250.5") == "125.05")
    #expect(tenth.multiplied(by: "-0.000019") == "-0.000001")
    #expect(FixedDecimal(millionths: .max).multiplied(by: 2) == nil)
  }

  @Test(arguments: [("12.3", "10", "15"), ("-12.3", "-15", "-10"), ("15", "15", "15"), ("0", "0", "0")])
  func roundsToATick(value: String, down: String, up: String) {
    #expect(FixedDecimal(value)?.roundedDown(to: 5)?.description == down)
    #expect(FixedDecimal(value)?.roundedUp(to: 5)?.description == up)
  }

  @Test func roundingNeverTraps() {
    #expect(FixedDecimal(millionths: .max).roundedUp(to: 5) == nil)
    #expect(FixedDecimal(millionths: .min).roundedDown(to: 5) == nil)
    #expect(FixedDecimal.zero.roundedDown(to: 0) == nil && FixedDecimal.zero.roundedUp(to: -1) == nil)
  }
}
