// `novation key delegate` and `novation key revoke`: keys that trade for an account, with limits and an end.

import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives

enum ScopeArgument: String, WordArgument {
  case cancel, trade, transfer, withdraw

  var scope: DelegationScope {
    DelegationScope.names.first { $0.name == rawValue }?.scope ?? []
  }
}

struct NotionalArgument: TypedArgument {
  /// 0 for no limit.
  let value: Amount

  init(typed text: String) throws(TypedValueError) { value = try Delegation.orderNotional(typed: text) }
}

extension KeyCommand {
  struct Delegate: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "delegate", abstract: "Authorise another key to sign for your account, with limits and an expiry.",
      discussion: """
        Delegating to the same key again replaces its terms. The holder uses the key with --on-behalf-of \
        YOUR_ACCOUNT. A key that can trade can also lose money, and one with the transfer or withdraw scope can \
        take it.

          novation key delegate bot --scope trade --underlying BTC --order-notional 50000 --for 30d --key alice
        """)
    @Argument(help: "Key name, address or public key.") var delegate: String
    @Option(parsing: .upToNextOption, help: "Permissions: cancel, trade, transfer, withdraw.")
    var scope: [ScopeArgument] = [.trade]
    @Option(parsing: .upToNextOption, help: "Underlyings that the key may trade. (default: all)") var underlying:
      [String] = []
    @Option(help: "Maximum notional of one order at the index price, in USD, or unlimited. The trade scope needs it.")
    var orderNotional: NotionalArgument?
    @Option(
      name: .customLong("for"), help: "Time from now for which the delegation is valid, such as 30d.",
      transform: SpanArgument.read)
    var lifetime: SpanArgument?
    @Option(help: "Number of blocks from now for which the delegation is valid.") var blocks: UInt64?
    @Option(help: "Last block height at which the delegation is valid.") var untilHeight: UInt64?
    @OptionGroup var signing: OwnerSigningOptions

    func validate() throws {
      if [lifetime != nil, blocks != nil, untilHeight != nil].count(where: { $0 }) != 1 {
        throw ValidationError("Give exactly one of --blocks and --until-height, or --for.")
      }
      try lifetime?.require(in: Duration64.second...3_650 * Duration64.day, "--for")
      if let blocks, blocks == 0 { throw ValidationError("--blocks is 0, but must be above zero.") }
      if orderNotional == nil, scope.contains(.trade) {
        throw ValidationError("A key that trades needs a limit: give --order-notional in USD, or as unlimited.")
      }
      if let orderNotional, orderNotional.value > 0, !scope.contains(.trade) {
        throw ValidationError("--order-notional limits only orders, and not payments: omit it for this scope.")
      }
      if !underlying.isEmpty, !scope.contains(.trade), !scope.contains(.cancel) {
        throw ValidationError("--underlying limits only orders, and not payments: omit it for this scope.")
      }
    }

    func run() async throws {
      let key = try KeyCommand.publicKey(delegate, signing)
      let until = try await end()
      try await signing.send { terms in
        let places = try Set(underlying.map { try terms.underlying($0) }).sorted()
        return [
          .delegate(
            Delegation(
              key: key, scope: scope.reduce(into: []) { $0.formUnion($1.scope) }, until: until, underlyings: places,
              orderNotional: orderNotional?.value ?? 0), expiresAt: lifetime.map { Clock.wall + $0.value })
        ]
      }
    }

    private func end() async throws -> Height {
      guard let blocks else { return untilHeight ?? Delegation.anyHeight }
      return try await signing.submit.api().height(timeout: signing.duration).saturatingAdding(blocks)
    }
  }

  struct Revoke: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "revoke", abstract: "Revoke a delegated key.",
      discussion:
        """
        The revocation takes effect before any order or payment that the key sends in the same block. The key's \
        open orders, quotes and stops are cancelled, even if it was revoked before or has expired. They are those \
        that it was the last to place or amend. Each sub-account has its own delegations; name it with --subaccount.

          novation key revoke bot --key alice
        """
    )

    enum Orders: EnumerableFlag {
      case cancelOrders, keepOrders, cancelAll

      static func help(for choice: Orders) -> ArgumentHelp? {
        switch choice {
        case .cancelOrders: "Cancel the key's orders, quotes and stops."
        case .keepOrders: "Leave them open, as when you replace a key that nobody has stolen."
        case .cancelAll: "Cancel all orders and stops of the account. Before protocol version 4, orders name no key."
        }
      }
    }

    @Argument(help: "Key name, address or public key.") var delegate: String
    @Flag(exclusivity: .exclusive) var orders: Orders = .cancelOrders
    @OptionGroup var signing: OwnerSigningOptions

    func run() async throws {
      let key = try KeyCommand.publicKey(delegate, signing)
      if orders == .cancelAll { return try await signing.send { _ in [.revoke(key), .cancel(.all)] } }
      if orders == .cancelOrders { try await requireSigners() }
      try await signing.send { _ in [.revoke(key, cancelsOrders: orders == .cancelOrders)] }
    }

    private func requireSigners() async throws {
      let network = try await signing.submit.socket.api.progress(timeout: signing.duration)
      guard !network.rules.recordsOrderSigners else { return }
      let version = network.protocolVersion
      throw CommandFailure(
        .failed, "the key was not revoked: under protocol version \(version), orders do not name their key",
        hint: "use --cancel-all, which cancels all of the account's orders, or --keep-orders")
    }
  }

  private static func publicKey(_ text: String, _ signing: OwnerSigningOptions) throws -> PublicKey {
    PublicKey(words: try KeyLocator(socket: signing.submit.socket.socket).account(text).words)
  }
}
