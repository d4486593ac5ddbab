// The text format of a model: what is written is read back, and everything else is rejected with its line.

import Primitives
import Testing
import Tuning

@Suite struct ModelTextTests {
  private static let sample = """
    novation-tuning 1
    name sample
    profile 1 timeout=150% delay=2000us hold=no size=16384 pause=0us expedite=yes
    profile 2 timeout=40000us delay=auto hold=yes size=65536 pause=1500us expedite=no
    range roundTrip 0 400000
    if transactions <= 1200
      use 0
    else
      if volatility <= 150
        use 2
      else
        use 1
    without-volatility
    use 2
    end

    """

  private func read(_ text: String) throws -> TuningModel { try TuningModel(text: Array(text.utf8)) }

  private func randomTree(depth: Int, profiles: Int, _ random: inout SeededRandom) -> DecisionTree {
    guard depth > 0, random.below(5) > 0 else { return .leaf(Int(random.below(UInt64(profiles)))) }
    return .split(
      Feature.allCases[Int(random.below(UInt64(Feature.allCases.count)))], atMost: Int64(bitPattern: random.next()),
      randomTree(depth: depth - 1, profiles: profiles, &random),
      randomTree(depth: depth - 1, profiles: profiles, &random))
  }

  @Test func theSampleMeansWhatItSays() throws {
    let model = try read(Self.sample)
    #expect(model.text == Self.sample)
    #expect(
      model.profiles == [
        .heuristic,
        Profile(timeout: .scaled(percent: 150), batchDelay: 2 * ms, batchBytes: 16384, expeditesPrices: true),
        Profile(timeout: .fixed(40 * ms), holdsBatches: true, pause: 1_500_000),
      ])
    #expect(model.tree.choice(for: Features([.transactions: 1200, .volatility: 400])) == 0)
    #expect(model.tree.choice(for: Features([.transactions: 1201, .volatility: 150])) == 2)
    #expect(model.tree.choice(for: Features([.transactions: 1201, .volatility: 151])) == 1)
    #expect(model.treeWithoutVolatility == .leaf(2) && model.isGuarded)
    #expect(model.featureOutOfRange(in: Features([.roundTrip: 400_000])) == nil)
    #expect(model.featureOutOfRange(in: Features([.roundTrip: 400_001])) == .roundTrip)
  }

  @Test(arguments: 0..<100 as Range<UInt64>) func anyModelIsReadBack(seed: UInt64) throws {
    var random = SeededRandom(seed: seed)
    let drawn = (0..<random.below(32)).map { _ in
      Profile(
        timeout: random.below(2) == 0
          ? .scaled(percent: Int64(random.below(400))) : .fixed(Int64(random.below(1_200_000_000))),
        batchDelay: random.below(3) == 0 ? nil : Int64(random.below(25_000_000)), holdsBatches: random.below(2) == 0,
        batchBytes: Int(random.below(80_000)), pause: Int64(random.below(6_000_000)),
        expeditesPrices: random.below(2) == 0)
    }
    let model = try TuningModel(
      name: "seed-\(seed)", profiles: [.heuristic] + drawn,
      tree: randomTree(depth: 8, profiles: drawn.count + 1, &random), ranges: [FeatureRange(.bytes, .min ... .max)])
    #expect(try read(model.text) == model)
    #expect(try read(TuningModel.fixed(drawn.last ?? .heuristic).text) == .fixed(drawn.last ?? .heuristic))
  }

  @Test func theLargestModelFitsTheSizeLimit() throws {
    var tree = DecisionTree.leaf(31)
    for _ in 0..<TuningModel.depthMax { tree = .split(.localTransactions, atMost: .min, tree, tree) }
    let widest = Profile(timeout: .fixed(second), batchDelay: 20 * ms, holdsBatches: true, pause: 100 * ms)
    let model = try TuningModel(
      name: String(repeating: "n", count: 64), profiles: [.heuristic] + Array(repeating: widest, count: 31), tree: tree,
      treeWithoutVolatility: tree, ranges: Feature.allCases.map { FeatureRange($0, .min ... .max) })
    #expect(try read(model.text) == model)
  }

  @Test func editorsMayChangeTheLayout() throws {
    let edited = "\u{feff}# mine\r\n\r\n" + Self.sample.replacing("\n", with: " # note\r\n").replacing(" ", with: "\t ")
    #expect(try read(edited) == read(Self.sample))
    #expect(try read(Self.sample.replacing("\n", with: "\r")) == read(Self.sample))
    #expect(try read(Self.sample.replacing("2000us", with: "2ms")) == read(Self.sample))
    #expect(
      try read("novation-tuning 1\nname fixed\nguards off\nprofile 1 pause=2ms\nuse 1\nend")
        == .fixed(Profile(pause: 2 * ms)))
  }

  @Test func everyTruncationIsRejected() {
    let bytes = Array(Self.sample.utf8)
    for length in 0..<bytes.count - 1 {
      #expect(throws: ModelError.self, "\(length) bytes") { try TuningModel(text: Array(bytes.prefix(length))) }
    }
  }

  @Test(arguments: [
    ("tuning 1", "tuning 2", "line 1: this program reads only format 1"),
    ("sample", "a\u{1b}[2Jb", "the name must be 1 to 64 letters, digits, '.', '_' or '-'"),
    ("150%", "301%", "line 3: the timeout's percentage must be a whole number from 75 to 300"),
    ("40000us", "9999us", "line 4: timeout must be from 10ms to 1000ms, in whole ms or us"),
    ("2000us", "9223372036854775807ms", "line 3: delay must be from 1ms to 20ms, in whole ms or us"),
    ("1500us", "1.5ms", "line 4: pause must be from 0ms to 100ms, in whole ms or us"),
    ("16384", "65537", "line 3: size must be a whole number from 8192 to 65536"),
    ("hold=no", "hold=no hold=yes", "line 3: hold is given twice"),
    ("hold=no", "hold=", "line 3: hold must be yes or no"),
    ("profile 2", "profile 3", "line 4: expected profile 2"),
    ("0 400000", "5 4", "line 5: the range is empty"),
    ("400000", "400000\nrange roundTrip 0 1", "roundTrip has more than one range"),
    ("<= 1200", "< 1200", "line 6: expected 'if FEATURE <= NUMBER'"),
    ("1200", "1,200", "line 6: the threshold must be a whole number"),
    ("use 1", "use 3", "a leaf names profile 3, which is not defined"),
    ("use 1", "use -1", "line 12: the profile must be a whole number from 0 to 31"),
    ("name sample", "name sample\nguards off", "a model without guards must have one leaf and no ranges"),
    ("end", "end\nend", "line 16: text after 'end'"),
  ])
  func aFaultIsNamed(old: String, new: String, message: String) {
    let error = #expect(throws: ModelError.self) { try read(Self.sample.replacing(old, with: new)) }
    #expect(error?.description == message)
  }

  @Test func sizeAndDepthAreLimited() {
    let deep = "novation-tuning 1\nname deep\n" + String(repeating: "if bytes <= 1\n", count: 4_000)
    #expect(#expect(throws: ModelError.self) { try read(deep) }?.description == "line 11: the tree is deeper than 8")
    let large = Self.sample + String(repeating: " ", count: TuningModel.textBytesMax)
    #expect(#expect(throws: ModelError.self) { try read(large) }?.description == "larger than 64 KiB")
  }
}
