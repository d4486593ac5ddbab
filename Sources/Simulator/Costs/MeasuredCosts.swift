// The prices of work on the benchmark machine.

extension ProcessorCosts {
  /// Provisional: estimated from docs/benchmarks.md.
  public static let measured: ProcessorCosts = ProcessorCosts([
    .turn: 12_000,
    .socketRead: 5_000,
    .socketWrite: 15_000,
    .messageReceived: 4_000,
    .messageSent: 1_000,
    .byte: 2,
    .signatureMade: 20_000,
    .signatureReceived: 15_000,
    .request: 35_000,
    .check: 12_000,
    .transactionChecked: 9_000,
    .block: 60_000,
    .transactionExecuted: 14_000,
    .action: 3_000,
    .thresholdSigner: 40_000,
    .journalWrite: 50_000,
    .commit: 500_000,
    .blockCommitted: 40_000,
    .transactionCommitted: 8_000,
  ])
}
