// Whether a query offers `--proof`.

package import ArgumentParser

package protocol ProofChoice: ParsableArguments {
  var isWanted: Bool { get }
}

package struct ProofFlag: ProofChoice {
  @Flag(name: .customLong("proof"), help: "Include a proof; see `novation verify`.") package var isWanted: Bool = false

  package init() {}
}

package struct NoProof: ProofChoice {
  package var isWanted: Bool { false }

  package init() {}
}
