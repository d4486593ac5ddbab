// OBS-5: an observer does not verify again what it verified on the way in.

import Clearing
import Execution
import NIOCore
import NIOPosix
import Node
import Primitives
import Replica
import Sodium
import Testing
import Wire

struct BatchCheckerTests {
  private let loop = MultiThreadedEventLoopGroup.singleton.next()

  private func transactions(_ count: Int) throws -> [[UInt8]] {
    let key = try #require(SigningKey(seed: [UInt8](repeating: 1, count: 32)))
    let time = 1_767_600_000 * Duration64.second
    return (1...count).map {
      var transaction = Transaction(
        chain: .zero, signer: key.publicKey, nonce: Nonce.make(time: time, random: 1), expiry: time,
        actions: [.transfer(to: AccountID(key.publicKey), amount: Amount($0))])
      transaction.signature = key.sign(transaction.signingBytes)
      return transaction.wireBytes
    }
  }

  /// How many transactions of the batch are verified after `known` came in. The verdicts must be those without a cache.
  private func verifications(
    of batch: [[UInt8]], known: [[UInt8]], checkedUnder rules: ProtocolRules = .newest, bytesEach: Int = 200
  ) async throws -> Int {
    let finished = loop.makePromise(of: (Int, [TransactionInput]).self)
    loop.execute {
      let checker = BatchChecker(chain: .zero, layout: .compact, workers: .singleton, loop: loop)
      checker.onVerified = { [unowned checker] in
        if case .verified(_, let inputs) = $0 { finished.succeed((checker.verifications, inputs)) }
      }
      for input in TransactionCheck.run(all: known, chain: .zero, scheme: .ed25519, rules: rules) {
        checker.remember(input, bytes: bytesEach)
      }
      checker.add(.zero, batch, rules: .newest)
      for result in checker.checkQueued() { checker.onVerified(result) }
    }
    let (count, inputs) = try await finished.futureResult.get()
    let expected = TransactionCheck.run(all: batch, chain: .zero, scheme: .ed25519)
    #expect(inputs.map(\.hash) == expected.map(\.hash))
    #expect(inputs.map(\.signatureValid) == expected.map(\.signatureValid))
    return count
  }

  /// The larger batch goes to a worker.
  @Test(arguments: [6, 300]) func obs5_onlyUnknownTransactionsAreVerified(count: Int) async throws {
    let batch = try transactions(count)
    #expect(try await verifications(of: batch, known: []) == count)
    #expect(try await verifications(of: batch, known: [batch[4], batch[1]]) == count - 2)
    #expect(try await verifications(of: batch, known: batch) == 0)
  }

  @Test func inTheSpreadLayoutAWorkerChecksTheBatchesOfATurnTogether() async throws {
    var all = try transactions(5)
    all[3][all[3].count - 1] ^= 1
    let batches = [Array(all[..<2]), Array(all[2...])]
    let finished = loop.makePromise(of: (checks: [Int], verdicts: [[Bool]]).self)
    let onTheLoop = try await loop.submit {
      let checker = BatchChecker(chain: .zero, layout: .spread, workers: .singleton, loop: loop)
      var seen: (checks: [Int], verdicts: [[Bool]]) = ([], [])
      checker.onVerified = { [unowned checker] in
        if seen.verdicts.isEmpty { seen.checks.append(checker.verifications) }
        if case .verified(_, let inputs) = $0 { seen.verdicts.append(inputs.map(\.signatureValid)) }
        if seen.verdicts.count == batches.count { finished.succeed(seen) }
      }
      for batch in batches { checker.add(.zero, batch, rules: .newest) }
      return checker.checkQueued().count
    }.get()
    try #require(onTheLoop == 0)
    let seen = try await finished.futureResult.get()
    #expect(seen.checks == [5])
    #expect(seen.verdicts == [[true, true], [true, false, true]])
  }

  @Test func obs5_aCheckCountsOnlyForTheSameBytesAndRules() async throws {
    let batch = try transactions(1)
    var forged = batch[0]
    forged[forged.count - 1] ^= 1
    #expect(try await verifications(of: [forged, batch[0]], known: batch) == 1)
    #expect(try await verifications(of: batch, known: batch, checkedUnder: ProtocolRules(version: 3)) == 1)
  }

  @Test func obs5_theCacheHoldsTwoGenerations() async throws {
    let batch = try transactions(12)
    #expect(try await verifications(of: batch, known: batch, bytesEach: 1 << 20) == 4)
  }
}
