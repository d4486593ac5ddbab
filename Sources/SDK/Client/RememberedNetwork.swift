// Trust on first use: the pin for a remote node whose group key the user has not given.

import APIModel
public import Platform
import Primitives
import Synchronization
import Verifier

/// Asks the node once who it is, and compares that with `KnownNodes`. It cannot expose a node that has lied from the start, so
/// sealing, swaps and private books, which such a node could rob, still need `NodeAPI.pin`.
public final class RememberedNetwork: Sendable {
  private static let keys: RequestPath = RequestPath("keys").with("consistency", "local")

  private let known: KnownNodes
  private let recognised: Mutex<NetworkPin?> = Mutex(nil)

  public init(in known: KnownNodes = .standard) { self.known = known }

  fileprivate func pin(for api: NodeAPI, timeout: Duration) async throws(CommandFailure) -> NetworkPin? {
    if let pin = recognised.withLock({ $0 }) { return pin }
    let node = api.client.endpoint
    // The successions grow without limit, and are needed only if the key is new.
    let keys = try await api.read(
      KeysDocument.self, at: Self.keys.with("after", String(UInt32.max)), timeout: timeout)
    guard let served = Digest(hex: keys.chainId) else {
      throw NodeAPI.failure(.malformed("/v1/keys lacks chainId"))
    }
    if let given = api.pin?.chain {
      try NetworkPin.require(served, toBe: given)
    } else {
      try known.admit(served, at: node)
    }
    let offered = keys.groupKey.flatMap { PublicKey(hex: $0) }
    let key = try known.groupKey(of: served, offered: offered)
    if let key, let offered { try await follow(key, to: offered, chain: served, api: api, timeout: timeout) }
    let pin = NetworkPin(chain: served, key: key)
    // A new network has its key a little later, so the next call asks again.
    if key != nil { recognised.withLock { $0 = pin } }
    return pin
  }

  /// Throws unless the offered key follows from the remembered one. A node that lags may offer a retired key.
  private func follow(_ key: TrustedKey, to offered: PublicKey, chain: Digest, api: NodeAPI, timeout: Duration)
    async throws(CommandFailure)
  {
    guard (try? key.isKnown(offered)) != true else { return }
    let keys = try await api.read(KeysDocument.self, at: Self.keys.with("from", key.newest().hex), timeout: timeout)
    do {
      try key.follow(printed: keys.successions.compactMap(\.certified), chain: chain)
      if try key.isKnown(offered) { return }
    } catch {
      throw CommandFailure(.failed, error.description)
    }
    throw known.refusal(of: offered, by: api.client.endpoint, known: try key.newest(), chain: chain)
  }
}

extension NodeAPI {
  /// The given pin, or else the remembered one. Throws if the node now shows another chain, or a key that does not follow from the remembered one.
  public func trustedPin(timeout: Duration) async throws(CommandFailure) -> NetworkPin? {
    guard pin?.key == nil, client.endpoint.socketPath == nil, let remembered else { return pin }
    return try await remembered.pin(for: self, timeout: timeout)
  }
}
