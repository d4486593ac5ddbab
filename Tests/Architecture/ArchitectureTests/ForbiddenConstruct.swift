import Glibc

/// What the rules of the cores forbid, as it looks in code.
struct ForbiddenConstruct {
  let name: String
  let pattern: Regex<Substring>

  /// A line that has none of these matches no pattern. Searching for them is a hundred times faster than matching.
  private static let hints = [
    "try!", "as!", "fatalError", "Double", "Float", "async", "await", "Date", "Clock", "andom", "shuffled",
  ]

  static func found(in line: String) -> [ForbiddenConstruct] {
    hints.contains { strstr(line, $0) != nil } ? all.filter { line.contains($0.pattern) } : []
  }

  nonisolated(unsafe) private static let all: [ForbiddenConstruct] = [
    ForbiddenConstruct(name: "try!", pattern: /\btry!/),
    ForbiddenConstruct(name: "as!", pattern: /\bas!/),
    ForbiddenConstruct(name: "fatalError", pattern: /\bfatalError\s*\(/),
    ForbiddenConstruct(
      name: "binary floating point", pattern: /\b(?:Double|Float|Float16|Float32|Float64|Float80|CGFloat)\b/),
    ForbiddenConstruct(name: "async", pattern: /\b(?:async|await)\b/),
    ForbiddenConstruct(name: "a clock", pattern: /\bDate\s*\(\s*\)|\b(?:ContinuousClock|SuspendingClock)\b/),
    ForbiddenConstruct(
      name: "chance",
      pattern:
        /\bSystemRandomNumberGenerator\b|\.random\s*\(\s*in:\s*[^,()]*\)|\.randomElement\s*\(\s*\)|\.shuffled\s*\(\s*\)/
    ),
  ]
}
