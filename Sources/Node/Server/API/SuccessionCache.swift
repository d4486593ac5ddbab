// REKEY-6: adds to a certificate the successions that lead to its key, so that it verifies under any earlier one.

import APIModel
import Execution
import Ledger
import Node
import Primitives
import Replica
import Synchronization
import Threshold
import Wire

/// The chain's certified successions as they are printed. They never change, so each is read from the state only once, and a
/// proof for a client that knows the present key costs two dictionary lookups.
final class SuccessionCache: Sendable {
  private struct Contents {
    var printed: [String] = []
    /// For each group key, how many of `printed` came before it. The replacement of a lost key adds a key, but no succession.
    var places: [String: Int] = [:]
    var generation: UInt32 = 0
  }

  private struct Step: Sendable {
    let succession: KeySuccession
    let certified: CertifiedSuccession?
  }

  /// In one proof. At about 2 kB each, that is half of the largest document that a verifier reads.
  private static let perProofMax: Int = 16_384

  private let contents: Mutex<Contents> = Mutex(Contents())

  /// The successions from the `known` key to `key`. A client that is further behind than one proof can carry gets the oldest,
  /// and asks again. Without a known key of this chain, the list is complete or has the newest.
  func successions(from known: PublicKey?, to key: String, host: ReplicaHost) async throws -> [String] {
    let known: String? = known?.hex
    guard known != key else { return [] }
    if contents.withLock({ $0.places[key] == nil }) { try await refresh(from: host) }
    return contents.withLock { contents in
      let end = contents.places[key] ?? 0
      guard let start = known.flatMap({ contents.places[$0] }) else {
        return Array(contents.printed[..<end].suffix(Self.perProofMax))
      }
      return Array(contents.printed[min(start, end)..<end].prefix(Self.perProofMax))
    }
  }

  private func refresh(from host: ReplicaHost) async throws {
    let generation = contents.withLock { $0.generation }
    // The key schedule is that of the last final block, and the record of a succession in it is final too.
    let (active, steps): (PublicKey?, [Step]) = try await host.readSpeculative { replica in
      let schedule = replica.keySchedule
      let steps = schedule.successions.map(\.succession).filter { $0.generation > generation }.map {
        Step(succession: $0, certified: replica.system.tables.certifiedSuccessions[GenerationKey($0.generation)])
      }
      return (schedule.active?.groupKey, steps)
    }
    contents.withLock { contents in
      if contents.places.isEmpty, let first = steps.first?.succession.oldKey ?? active {
        contents.places[first.hex] = 0
      }
      // Another request may have added some of them meanwhile.
      for step in steps where step.succession.generation > contents.generation {
        if let certified = step.certified { contents.printed.append(Hex.encode(certified.wireBytes)) }
        contents.places[step.succession.newKey.hex] = contents.printed.count
        contents.generation = step.succession.generation
      }
    }
  }
}

extension APIServer {
  /// The certificate as this request's client needs it.
  func withSuccessions(_ certificate: CertificateDocument) async throws -> CertificateDocument {
    let printed = try await successions.successions(from: knownKey, to: certificate.groupKey, host: host)
    var certificate = certificate
    certificate.successions = printed.isEmpty ? nil : printed
    return certificate
  }
}
