// Reads the text format of a model (docs/spec/protocol/tuning.md). The input may be anything: time, memory and recursion are bounded.

import Primitives

extension TuningModel {
  /// The largest text. It has room for two full trees of the greatest depth.
  public static let textBytesMax: Int = 64 << 10

  /// A value outside its bounds is an error: it is not clamped.
  public init(text: [UInt8]) throws(ModelError) {
    guard text.count <= Self.textBytesMax else { throw ModelError("larger than \(Self.textBytesMax >> 10) KiB") }
    var reader: ModelReader = ModelReader(text)
    self = try reader.readModel()
  }
}

private struct ModelReader {
  /// The lines that have not been read, without comments and blank lines.
  private var lines: ArraySlice<ModelLine>

  init(_ text: [UInt8]) {
    let byteOrderMark: [UInt8] = [0xef, 0xbb, 0xbf]
    let lineEnd: UInt8 = UInt8(ascii: text.contains(UInt8(ascii: "\n")) ? "\n" : "\r")
    lines =
      text.dropFirst(text.starts(with: byteOrderMark) ? byteOrderMark.count : 0)
      .split(separator: lineEnd, omittingEmptySubsequences: false).enumerated()
      .compactMap { ModelLine($0.element, number: $0.offset + 1) }[...]
  }

  mutating func readModel() throws(ModelError) -> TuningModel {
    guard let header = take(TuningModel.formatName) else {
      throw ModelError("not a tuning model: it must begin with '\(TuningModel.formatName)'")
    }
    guard header.arguments == ["\(TuningModel.formatVersion)"] else {
      throw header.error("this program reads only format \(TuningModel.formatVersion)")
    }
    let name: String = try require("name", arguments: 1).arguments[0]
    let guards: ModelLine? = take("guards")
    if let guards, guards.arguments != ["off"] { throw guards.error("expected 'guards off'") }
    var profiles: [Profile] = [.heuristic]
    while let line = take("profile") { profiles.append(try line.profile(number: profiles.count)) }
    var ranges: [FeatureRange] = []
    while let line = take("range") { ranges.append(try line.range()) }
    let tree: DecisionTree = try readTree(depth: 0)
    var second: DecisionTree?
    if lines.first?.keyword == "without-volatility" {
      _ = try require("without-volatility", arguments: 0)
      second = try readTree(depth: 0)
    }
    _ = try require("end", arguments: 0)
    if let extra = lines.first { throw extra.error("text after 'end'") }
    return try TuningModel(
      name: name, profiles: profiles, tree: tree, treeWithoutVolatility: second, ranges: ranges,
      isGuarded: guards == nil)
  }

  private mutating func readTree(depth: Int) throws(ModelError) -> DecisionTree {
    if let leaf = take("learn") { return .learn(try leaf.profileNumbers()) }
    guard let line = take("if") else {
      guard lines.first?.keyword == "use" else { throw unexpected("'if', 'use' or 'learn'") }
      return .leaf(try require("use", arguments: 1).profileNumbers()[0])
    }
    guard depth < TuningModel.depthMax else { throw line.error("the tree is deeper than \(TuningModel.depthMax)") }
    guard line.arguments.count == 3, line.arguments[1] == "<=" else {
      throw line.error("expected 'if FEATURE <= NUMBER'")
    }
    let feature: Feature = try line.feature()
    let threshold: Int64 = try line.integer(line.arguments[2], named: "the threshold")
    let low: DecisionTree = try readTree(depth: depth + 1)
    _ = try require("else", arguments: 0)
    return .split(feature, atMost: threshold, low, try readTree(depth: depth + 1))
  }

  private mutating func take(_ keyword: String) -> ModelLine? {
    lines.first?.keyword == keyword ? lines.popFirst() : nil
  }

  private mutating func require(_ keyword: String, arguments count: Int) throws(ModelError) -> ModelLine {
    guard let line = take(keyword) else { throw unexpected("'\(keyword)'") }
    guard line.arguments.count == count else {
      throw line.error("'\(keyword)' takes \(count == 0 ? "no" : "one") value")
    }
    return line
  }

  private func unexpected(_ expected: String) -> ModelError {
    lines.first?.error("expected \(expected)") ?? ModelError("the text ends early: expected \(expected)")
  }
}

/// One statement: a keyword and its arguments.
private struct ModelLine {
  let keyword: String
  let arguments: [String]
  private let number: Int

  /// Nil for a blank line or a comment.
  init?(_ bytes: ArraySlice<UInt8>, number: Int) {
    let words: [String] = bytes.prefix { $0 != UInt8(ascii: "#") }.split { " \t\r".utf8.contains($0) }
      .map { String(decoding: $0, as: UTF8.self) }
    guard let first = words.first else { return nil }
    (keyword, arguments, self.number) = (first, Array(words.dropFirst()), number)
  }

  func error(_ reason: String) -> ModelError { ModelError(reason, line: number) }

  /// The feature that the first argument names.
  func feature() throws(ModelError) -> Feature {
    guard let feature = arguments.first.flatMap(Feature.init(rawValue:)) else {
      throw error("unknown feature; expected one of \(Feature.allCases.map(\.rawValue).joined(separator: ", "))")
    }
    return feature
  }

  /// One for each argument.
  func profileNumbers() throws(ModelError) -> [Int] {
    var numbers: [Int] = []
    for word in arguments {
      numbers.append(Int(try integer(word, named: "the profile", within: 0...Int64(TuningModel.profilesMax - 1))))
    }
    return numbers
  }

  func range() throws(ModelError) -> FeatureRange {
    guard arguments.count == 3 else { throw error("expected 'range FEATURE LEAST MOST'") }
    let least: Int64 = try integer(arguments[1], named: "the lower end")
    let most: Int64 = try integer(arguments[2], named: "the upper end")
    guard least <= most else { throw error("the range is empty") }
    return FeatureRange(try feature(), least...most)
  }

  /// Knobs that the line leaves out keep the heuristic's values.
  func profile(number expected: Int) throws(ModelError) -> Profile {
    guard arguments.first == "\(expected)" else { throw error("expected profile \(expected)") }
    var knobs: [String: String] = [:]
    for argument in arguments.dropFirst() {
      let parts: [Substring] = argument.split(separator: "=", omittingEmptySubsequences: false)
      guard parts.count == 2, ["timeout", "delay", "hold", "size", "pause", "expedite"].contains(parts[0]) else {
        throw error("expected timeout=, delay=, hold=, size=, pause= or expedite=")
      }
      guard knobs.updateValue(String(parts[1]), forKey: String(parts[0])) == nil else {
        throw error("\(parts[0]) is given twice")
      }
    }
    let delay: String = knobs["delay"] ?? "auto"
    let sizes: ClosedRange<Int64> = Int64(Profile.batchSizes.lowerBound)...Int64(Profile.batchSizes.upperBound)
    return try Profile(
      timeout: timeout(knobs["timeout"] ?? "100%"),
      batchDelay: delay == "auto" ? nil : time(delay, named: "delay", within: Profile.batchDelays),
      holdsBatches: flag(knobs["hold"] ?? "no", named: "hold"),
      batchBytes: Int(integer(knobs["size"] ?? "\(sizes.upperBound)", named: "size", within: sizes)),
      pause: time(knobs["pause"] ?? "0us", named: "pause", within: Profile.pauses),
      expeditesPrices: flag(knobs["expedite"] ?? "no", named: "expedite"))
  }

  func integer(_ word: String, named name: String, within bounds: ClosedRange<Int64>? = nil) throws(ModelError) -> Int64
  {
    guard let value = Int64(word), bounds?.contains(value) ?? true else {
      throw error(
        "\(name) must be a whole number" + (bounds.map { " from \($0.lowerBound) to \($0.upperBound)" } ?? ""))
    }
    return value
  }

  private func timeout(_ word: String) throws(ModelError) -> Profile.Timeout {
    guard word.hasSuffix("%") else { return .fixed(try time(word, named: "timeout", within: Profile.timeouts)) }
    return .scaled(
      percent: try integer(String(word.dropLast()), named: "the timeout's percentage", within: Profile.timeoutPercents))
  }

  private func time(_ word: String, named name: String, within bounds: ClosedRange<Instant>) throws(ModelError)
    -> Instant
  {
    let unit: Instant = word.hasSuffix("ms") ? Duration64.millisecond : Duration64.microsecond
    guard word.hasSuffix("ms") || word.hasSuffix("us"), let time = Int64(word.dropLast(2))?.multiplied(by: unit),
      bounds.contains(time)
    else {
      let (least, most): (Instant, Instant) = (bounds.lowerBound, bounds.upperBound)
      throw error(
        "\(name) must be from \(least / Duration64.millisecond)ms to \(most / Duration64.millisecond)ms, in whole ms or us"
      )
    }
    return time
  }

  private func flag(_ word: String, named name: String) throws(ModelError) -> Bool {
    guard word == "yes" || word == "no" else { throw error("\(name) must be yes or no") }
    return word == "yes"
  }
}
