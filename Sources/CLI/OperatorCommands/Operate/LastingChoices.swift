// What a new genesis decides for good. A quorum can change all its other terms later.

import APIModel
import Client
import Platform

enum LastingChoices {
  static func show(of file: GenesisFile) {
    var facts = Facts()
    facts.add("name", printable(file.name))
    facts.add(
      "type", file.network == "test" ? "test, with its market clock" : "\(printable(file.network)), in real time")
    facts.add("underlyings", "\(file.underlyings.joined(separator: ", ")); more can be added, but none removed")
    facts.add(
      "custody",
      file.hasVault
        ? "a vault, whose deposits the validators attest; no custodian can ever book alone"
        : "one custodian; this network can never have a vault, which needs --vault")
    Terminal.error.line("these choices can never be changed:")
    Terminal.error.write(facts.render(style: Terminal.error.style))
  }
}

extension GenesisFile {
  var hasVault: Bool { custody?.sources.contains(where: NetworkTerms.isVault(named:)) == true }
}
