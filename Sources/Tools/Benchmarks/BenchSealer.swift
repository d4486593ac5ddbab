// `bench --sealed`: puts the benchmark's transactions into envelopes. Like signing, this happens before a load's clock starts.

import Clearing
import Client
import Execution
import Platform
import Primitives
import Sodium

struct BenchSealer: Sendable {
  private let key: PublicKey
  private let seed: SecretBytes = .random(32)

  /// Waits while the validators are generating the key. It takes the node's word for the group key: a benchmark has no secrets.
  init(socket: String, chain: Digest) async throws(CommandFailure) {
    let source: SealingKeySource = SealingKeySource(api: NodeAPI(socket: socket), chain: chain, groupKey: nil)
    key = try await source.current(timeout: .seconds(60))
  }

  /// The unsigned envelope for an unsigned transaction.
  func seal(_ plain: Transaction) throws(CommandFailure) -> Transaction {
    do throws(SealingFault) {
      return try plain.sealed(to: key, seed: seed)
    } catch {
      throw CommandFailure(.failed, "a transaction of \(plain.actions.count) actions cannot be sealed: \(error)")
    }
  }
}
