// The options that narrow a list of instruments, orders or positions. The node applies them.

import APIModel
import ArgumentParser
import Client

struct InstrumentFilterOptions: ParsableArguments {
  static let title: String = "Filters"

  @Option(help: "Only these underlyings, such as BTC or BTC,ETH.") var underlying: String?
  @Option(help: "Only this expiry, such as 27MAR26 or 2026-03-27.") var expiry: String?
  @Option(help: "Only these kinds: call, put, option, future, perpetual or combo.") var kind: String?
  @Option(help: "Only options with this strike.") var strike: String?
  @Option(help: ArgumentHelp("Only options with this strike or a higher one.", valueName: "strike"))
  var minStrike: String?
  @Option(help: ArgumentHelp("Only options with this strike or a lower one.", valueName: "strike"))
  var maxStrike: String?
  @Option(help: "Only instruments in these states, such as open or halted,settled.") var state: String?

  var isEmpty: Bool { InstrumentFilter.Parameter.allCases.allSatisfy { value(of: $0) == nil } }

  func validate() throws {
    do {
      _ = try InstrumentFilter(underlyings: nil, value(of:))
    } catch {
      let option: String = error.parameter.rawValue.map { $0.isUppercase ? "-" + $0.lowercased() : "\($0)" }.joined()
      throw ValidationError("--\(option) \(error.cause).")
    }
  }

  func narrow(_ path: RequestPath) -> RequestPath {
    InstrumentFilter.Parameter.allCases.reduce(path) { $0.with($1.rawValue, value(of: $1)) }
  }

  private func value(of parameter: InstrumentFilter.Parameter) -> String? {
    switch parameter {
    case .underlying: underlying
    case .expiry: expiry
    case .kind: kind
    case .strike: strike
    case .minStrike: minStrike
    case .maxStrike: maxStrike
    case .state: state
    }
  }
}
