// Runs the profit search. Exits with 1 after a finding, and with 2 after a wrong option.

import Glibc
import Primitives
import ProfitSearch

let usage = """
  usage: make search-profit ARGS='[OPTION VALUE]...'
    --promises N   10 for the ten promises, `outcomes` for the outcomes of whole runs, or `funding` for perpetuals (default: all)
    --seed N       (default: 1)
    --seconds N    stop after this long (default: 60, unless --runs is given)
    --runs N       stop after this many runs
    --findings N   stop after this many kinds of finding, or go on with `all` (default: 1)
    --shrink no    print findings and losses as they were found, which is faster
    --mutant NAME  switch on a deliberate bug
    --replay TEXT  play one plan and print what happens
  """

func say(_ text: String) {
  print(text)
  fflush(nil)
}

@MainActor func refuse(_ reason: String) -> Never {
  let text = "\(reason)\n\(usage)\n"
  write(STDERR_FILENO, text, text.utf8.count)
  exit(2)
}

var arguments = Array(CommandLine.arguments.dropFirst())

@MainActor func option<Value>(_ name: String, _ parse: (String) -> Value?) -> Value? {
  guard let index = arguments.firstIndex(of: name) else { return nil }
  guard index + 1 < arguments.count, let value = parse(arguments[index + 1]) else {
    refuse("\(name) needs a valid value")
  }
  arguments.removeSubrange(index...index + 1)
  return value
}

@MainActor func count(_ name: String, in range: ClosedRange<Int> = 1...1 << 40) -> Int? {
  option(name) { Int($0).flatMap { range.contains($0) ? $0 : nil } }
}

if arguments == ["--help"] {
  say(usage)
  exit(0)
}
let promises = option("--promises") { Promises(rawValue: $0) }
let seed = option("--seed") { UInt64($0) } ?? 1
let runs = count("--runs") ?? .max
let seconds = count("--seconds") ?? (runs == .max ? 60 : .max)
let wanted = option("--findings") { $0 == "all" ? .max : Int($0).flatMap { $0 > 0 ? $0 : nil } } ?? 1
let shrinks = option("--shrink") { ["yes": true, "no": false][$0] } ?? true
let replay = option("--replay") { Plan($0) }
#if MUTANTS
  Mutant.active = option("--mutant") { name in Mutant.allCases.first { "\($0)" == name } }
#endif
if let unknown = arguments.first { refuse("unknown option \(unknown)") }

if let replay {
  let run = replay.replay(promises: promises ?? .all)
  say(run.transcript.joined(separator: "\n"))
  exit(run.breaches.isEmpty ? 0 : 1)
}

let start = ContinuousClock.now
// The tests of the mutants search with the standard limits, so a seed that is found here has to do the same.
let hasMutant = Mutant.allCases.contains(where: Mutant.has)
var searches = (promises.map { [$0] } ?? Promises.allCases).map {
  Search(seed: seed, promises: $0, drawsWorkLimits: !hasMutant, hasNewTerms: !hasMutant)
}
var played = 0
var (found, elapsed) = (0, 0)
@MainActor func report() {
  say("\(elapsed) s, \(played) runs, \(searches.map(\.niches).reduce(0, +)) niches, \(found) found")
}

while played < runs, elapsed < seconds, found < wanted {
  // The searches take turns.
  let turn = played % searches.count
  played += 1
  for finding in searches[turn].step() {
    found += 1
    say("\(shrinks ? finding.shrunk() : finding)\nfound by seed \(seed) in run \(played), after \(elapsed) s\n")
  }
  let before = elapsed
  elapsed = Int(start.duration(to: .now).components.seconds)
  if elapsed / 10 > before / 10 { report() }
}
report()
// A search that a finding has cut short says little about the largest losses.
let largestLosses = searches.flatMap(\.largestLosses)
if found < wanted, !largestLosses.isEmpty {
  say("\nThe largest losses where a promise is narrowed:")
  for loss in largestLosses { say("\(shrinks ? loss.shrunk() : loss)") }
}
exit(found == 0 ? 0 : 1)
