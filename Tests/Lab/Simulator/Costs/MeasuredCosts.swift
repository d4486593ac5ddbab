// The prices of work on the benchmark machine.

extension ProcessorCosts {
  /// Printed by `deploy/dev/bench/costs.py`. docs/spec/development/simulation.md gives the method and the residuals.
  public static let measured: ProcessorCosts = ProcessorCosts([
    .check: 31_000,
    .transactionChecked: 12_000,
    .action: 6_400,
    .thresholdSigner: 32_000,
    .signatureReceived: 11_000,
    .signatureMade: 38_000,
    .block: 380_000,
    .transactionExecuted: 14_000,
    .commit: 510_000,
    .blockCommitted: 0,
    .transactionCommitted: 2_900,
    .journalWrite: 120_000,
    .byte: 15,
    .response: 16_000,
    .request: 12_000,
    .socketWrite: 22_000,
    .socketRead: 14_000,
    .messageReceived: 7_500,
    .messageSent: 4_800,
    .turn: 33_000,
  ])
}
