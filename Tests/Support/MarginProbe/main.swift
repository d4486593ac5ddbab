// The engine's side of `make search-margin`. The solver runs in Python, and asks this program for everything that it
// needs to know of the rules. Each line of input is a `Request` in JSON, and gets one line of JSON as its answer.
//
// Usage: MarginProbe [MUTANT]. It exits with 2 after a request that fails.

import Glibc
import Platform
import Primitives

var house: ProbedHouse?

@MainActor func foundedHouse() throws -> ProbedHouse {
  guard let house else { throw ProbeFailure("no house has been founded") }
  return house
}

@MainActor func answer(_ request: Request) throws -> any Encodable {
  switch request {
  case .read(let folder): return try RecordedSurfaces.read(folder)
  case .found(let surface, let contracts):
    house = try ProbedHouse(surface: surface, contracts: contracts)
    return try foundedHouse().risks()
  case .gains(let surface): return try foundedHouse().gains(on: surface)
  case .trial(let portfolio, let surface): return try foundedHouse().trial(of: portfolio, on: surface)
  }
}

@MainActor func activateMutant(named name: String) throws {
  #if MUTANTS
    Mutant.active = Mutant.allCases.first { "\($0)" == name }
  #endif
  guard Mutant.allCases.contains(where: Mutant.has) else { throw ProbeFailure("this build has no mutant \(name)") }
}

do {
  if let name = CommandLine.arguments.dropFirst().first { try activateMutant(named: name) }
  while let line = readLine() {
    print(JSONText.render(try answer(JSONText.read(Request.self, Array(line.utf8))), pretty: false))
    fflush(nil)
  }
} catch {
  let text = "\(error)\n"
  write(STDERR_FILENO, text, text.utf8.count)
  exit(2)
}
