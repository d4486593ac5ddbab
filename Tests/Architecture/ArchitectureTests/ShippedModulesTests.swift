import Testing

/// What a release's executable and libraries are linked from. No simulator, adversary or reference model may be among it,
/// and those are all under `Tests`.
@Suite struct ShippedModulesTests {
  private let graph = ManifestGraph(Module.manifest)

  @Test(arguments: ["novation", "NovationClient", "NovationVerifier"])
  func aProductLinksNothingFromTests(name: String) {
    #expect(graph.testModules(linkedInto: name) == [])
    // A misread manifest would link nothing at all.
    let imported = Module.reach(of: name).filter { Module.named($0) != nil }
    #expect(imported.contains("Primitives") && imported.subtracting(graph.reach(of: name)) == [])
  }

  @Test func theLaboratoryLinksTheSimulatorsAndTheModel() {
    let linked = graph.testModules(linkedInto: "novation-lab")
    #expect(linked.isSuperset(of: ["BlockSimulator", "Experiments", "Reference", "Simulator"]))
  }

  @Test(arguments: [#"module("Benchmarks", uses: ["#, "let shared = ["])
  func aSimulatorThatAnyModuleUsesIsFound(after text: String) {
    let planted = ManifestGraph(Module.manifest.replacing(text, with: text + #""Simulator", "#))
    #expect(planted.testModules(linkedInto: "novation") == ["Audits", "Reference", "Simulator"])
  }
}

/// The modules that the text of Package.swift declares, and what each one uses.
private struct ManifestGraph {
  private var uses: [String: [String]] = [:]
  private var declaredInTests: Set<String> = []

  init(_ manifest: String) {
    let lists = manifest.matches(of: /let (\w+) = (\[[^\]]*\])/)
    // Every `area` comes before the first `testFolder`.
    let testsStart = manifest.firstRange(of: "\ntestFolder(")?.lowerBound ?? manifest.endIndex
    for declaration in manifest.matches(of: /\bmodule\(\s*"([\w-]+)"([^)]*)\)/) {
      let name = String(declaration.1)
      let arguments = declaration.2
      let words = arguments.split { !$0.isLetter }
      let texts = [arguments] + lists.filter { words.contains($0.1) }.map(\.2)
      uses[name] = texts.flatMap { $0.matches(of: /"([\w-]+)"/) }.map { String($0.1) }
      if declaration.range.lowerBound > testsStart { declaredInTests.insert(name) }
    }
  }

  /// Everything that a module uses, directly or through others.
  func reach(of name: String) -> Set<String> {
    var found: Set<String> = []
    var pending = [name]
    while let next = pending.popLast() { pending += (uses[next] ?? []).filter { found.insert($0).inserted } }
    return found
  }

  func testModules(linkedInto name: String) -> Set<String> {
    reach(of: name).filter { declaredInTests.contains($0) || $0.hasSuffix("Fixtures") }
  }
}
