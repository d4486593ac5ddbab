// The commands' use of `DepositGuard`.

package import Client

extension StrictFlag {
  /// Nil under --no-strict.
  package func depositGuard(at api: NodeAPI, timeout: Duration) -> DepositGuard? {
    isStrict ? DepositGuard(api: api, timeout: timeout, override: "add --no-strict") : nil
  }
}

extension SubmitArguments {
  package var depositGuard: DepositGuard? { strictness.depositGuard(at: socket.api, timeout: timeout.timeout.duration) }
}
