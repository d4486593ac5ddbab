// Writes the text format of a model (docs/spec/protocol/tuning.md), which `ModelReader` reads.

import Primitives

extension TuningModel {
  static let formatName: String = "novation-tuning"
  static let formatVersion: Int64 = 1

  /// The canonical text: equal models give equal bytes, and reading them gives the model back.
  public var text: String {
    var lines: [String] = ["\(Self.formatName) \(Self.formatVersion)", "name \(name)"]
    if !isGuarded { lines.append("guards off") }
    lines += profiles.indices.dropFirst().map { "profile \($0) \(profiles[$0])" }
    lines += ranges.map { "range \($0.feature.rawValue) \($0.values.lowerBound) \($0.values.upperBound)" }
    Self.write(tree, indent: "", into: &lines)
    if let treeWithoutVolatility {
      lines.append("without-volatility")
      Self.write(treeWithoutVolatility, indent: "", into: &lines)
    }
    return (lines + ["end", ""]).joined(separator: "\n")
  }

  private static func write(_ tree: DecisionTree, indent: String, into lines: inout [String]) {
    switch tree {
    case .leaf(let profile): lines.append("\(indent)use \(profile)")
    case .learn(let profiles): lines.append("\(indent)learn" + profiles.map { " \($0)" }.joined())
    case .split(let feature, let threshold, let low, let high):
      lines.append("\(indent)if \(feature.rawValue) <= \(threshold)")
      write(low, indent: indent + "  ", into: &lines)
      lines.append("\(indent)else")
      write(high, indent: indent + "  ", into: &lines)
    }
  }
}

extension Profile: CustomStringConvertible {
  /// As in a model's text, after the profile's number.
  public var description: String {
    func microseconds(_ time: Instant) -> String { "\(time / Duration64.microsecond)us" }
    let timer: String =
      switch timeout {
      case .scaled(let percent): "\(percent)%"
      case .fixed(let time): microseconds(time)
      }
    return "timeout=\(timer) delay=\(batchDelay.map(microseconds) ?? "auto") hold=\(holdsBatches ? "yes" : "no") "
      + "size=\(batchBytes) pause=\(microseconds(pause)) expedite=\(expeditesPrices ? "yes" : "no")"
  }
}
