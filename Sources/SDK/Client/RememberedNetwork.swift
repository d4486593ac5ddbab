// Trust on first use: the pin for a remote node whose group key the user has not given.

import APIModel
public import Platform
import Primitives
import Synchronization

/// Asks the node once who it is, and compares that with `KnownNodes`. It cannot expose a node that has lied from the start, so
/// sealing, swaps and private books, which such a node could rob, still need `NodeAPI.pin`.
public final class RememberedNetwork: Sendable {
  private let known: KnownNodes
  private let recognised: Mutex<NetworkPin?> = Mutex(nil)

  public init(in known: KnownNodes = .standard) { self.known = known }

  fileprivate func pin(for api: NodeAPI, timeout: Duration) async throws(CommandFailure) -> NetworkPin? {
    if let pin = recognised.withLock({ $0 }) { return pin }
    let node = api.client.endpoint
    let keys = try await api.read(
      KeysDocument.self, at: RequestPath("keys").with("consistency", "local"), timeout: timeout)
    guard let served = Digest(hex: keys.chainId) else {
      throw NodeAPI.failure(.malformed("/v1/keys lacks chainId"))
    }
    if let given = api.pin?.chain {
      try NetworkPin.require(served, toBe: given)
    } else {
      try known.admit(served, at: node)
    }
    let offered = keys.groupKey.flatMap { PublicKey(hex: $0) }
    let key = try known.groupKey(of: served, offered: offered, by: node)
    let pin = NetworkPin(chain: served, groupKey: key)
    // A new network has its key a little later, so the next call asks again.
    if key != nil { recognised.withLock { $0 = pin } }
    return pin
  }
}

extension NodeAPI {
  /// The given pin, or else the remembered one. Throws if the node now shows another chain or key than was remembered.
  public func trustedPin(timeout: Duration) async throws(CommandFailure) -> NetworkPin? {
    guard pin?.groupKey == nil, client.endpoint.socketPath == nil, let remembered else { return pin }
    return try await remembered.pin(for: self, timeout: timeout)
  }
}
