import Testing

@testable import NetworkFixtures

/// The quick suites that start processes. They block their threads, so a process runs one at a time; several processes
/// may run different suites at once.
@Suite(.serialized, .enabled(if: Program.exists, "no executable: run `make build` or set NOVATION_EXECUTABLE"))
struct NetworkTests {}
