/// What the rules of the cores forbid, as it looks in code.
struct ForbiddenConstruct {
  let name: String
  let pattern: Regex<Substring>

  nonisolated(unsafe) static let all: [ForbiddenConstruct] = [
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
