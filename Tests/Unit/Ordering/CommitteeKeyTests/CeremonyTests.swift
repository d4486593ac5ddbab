import CommitteeKey
import Ledger
import Primitives
import Sodium
import Testing
import Threshold
import Wire

@Suite struct CeremonyTests {
  @Test(arguments: [1, 2, 3, 4, 5, 7, 10]) func everybodyGetsAShareInFiveBlocks(n: Int) throws {
    let network = KeyNetwork(members: n)
    let key = try #require(network.nextKey())
    #expect(network.now.height == 5)
    #expect(key.generation == 1 && key.threshold == (n - 1) / 3 + 1)
    #expect((0..<n).allSatisfy { network.holds($0, key) })
    #expect(network.nodes.allSatisfy { $0.stored.map(\.kind) == [.share] })
    #expect(network.tables.published[.sealing] == PublishedKey(key))
  }

  @Test func thresholdSharesInterpolateToTheKeyAndFewerDoNot() throws {
    let network = KeyNetwork(members: 7)
    let key = try #require(network.nextKey())
    func interpolate(_ holders: [Participant]) throws -> [UInt8]? {
      var sum: SecretScalar?
      for (holder, weight) in zip(holders, try LagrangeCoefficients(holders).values) {
        guard let part = network.nodes[Int(holder) - 1].holder.share(of: key)?.times(weight) else { return nil }
        if let earlier = sum.take() { sum = earlier.adding(part) } else { sum = consume part }
      }
      return sum?.timesBase().bytes
    }
    #expect(try interpolate([2, 5, 7]) == key.publicKey.bytes)
    #expect(try interpolate([2, 5]) != key.publicKey.bytes)
  }

  @Test func nothingIsStoredWhileNoKeyIsNeededOrNothingHappens() {
    let network = KeyNetwork(members: 4)
    network.members = nil
    network.run(blocks: 10)
    #expect(network.records.isEmpty && network.nodes.allSatisfy { $0.file == nil })
    #expect(!network.schedule.needsBlocks(isNeeded: false) && network.schedule.needsBlocks(isNeeded: true))
    network.members = [0, 1, 2, 3]
    network.nextKey()
    network.step()
    #expect(network.lastChanges.isEmpty && !network.schedule.needsBlocks(isNeeded: true))
    #expect(network.records.values.map(\.table.rawValue).sorted() == [69, 71])
  }

  @Test func theCeremonyIsNotTheGroupKeys() throws {
    let network = KeyNetwork(members: 4)
    network.step()
    let own = try #require(network.schedule.ceremony?.state.ceremony)
    let group = Ceremony(
      chain: own.chain, epoch: own.epoch, source: .fresh, dealers: own.dealers, recipients: own.recipients,
      threshold: own.threshold)
    #expect(try #require(group).id != own.id)
  }

  @Test func aDeadMemberCostsOneWindow() throws {
    let network = KeyNetwork(members: 4)
    network.nodes[2].isUp = false
    let key = try #require(network.nextKey())
    #expect(network.now.height == 1 + 22 + 3)
    #expect(key.keys.publicShare(of: 3) == nil && [0, 1, 3].allSatisfy { network.holds($0, key) })
  }

  @Test func aSlowMemberIsAwaitedUnderLoad() throws {
    let network = KeyNetwork(members: 4)
    network.blockInterval = 3 * KeyNetwork.millisecond
    network.nodes[1].delay = 500
    let key = try #require(network.nextKey(within: 2100))
    #expect((0..<4).allSatisfy { network.holds($0, key) })
  }

  @Test func aJumpOfTheClockEndsNoPhase() throws {
    let network = KeyNetwork(members: 4)
    network.blockInterval = Duration64.minute
    network.nodes[1].delay = 5
    let key = try #require(network.nextKey())
    #expect(network.holds(1, key))
  }

  @Test func retriesHaveLongerWindows() throws {
    let network = KeyNetwork(members: 4)
    for node in [1, 2] { network.nodes[node].delay = 60 }
    let key = try #require(network.nextKey(within: 600))
    #expect(key.keys.epoch == 3 && (0..<4).allSatisfy { network.holds($0, key) })
    #expect(network.schedule.failuresInARow == 0)
  }

  @Test func aKeyNeedsAQuorumOfProofsOfLife() {
    let network = KeyNetwork(members: 4)
    network.tamper = { node, message in node >= 2 && message.body.phaseNumber == 3 ? [] : [message] }
    #expect(network.nextKey(within: 40) == nil)
    #expect(network.schedule.failuresInARow == 1 && network.tables.published.count == 0)
    #expect(network.nodes[0].stored.allSatisfy { $0.ceremony > 1 })
  }

  @Test func aFailingCeremonyBacksOffAndStopsAskingForBlocks() {
    let network = KeyNetwork(members: 4)
    network.blockInterval = Duration64.second
    for node in [1, 2] { network.nodes[node].isUp = false }
    var hurried: [Height] = []
    var attempts: UInt64 = 0
    for _ in 0..<1200 {
      network.step()
      attempts = network.schedule.ceremony?.number ?? attempts
      if network.schedule.needsBlocks(isNeeded: true) { hurried.append(network.now.height) }
    }
    #expect(hurried.first == 1 && hurried.last ?? .max < 64)
    #expect((8...16).contains(attempts))
    for node in network.nodes { node.isUp = true }
    #expect(network.nextKey(within: 140) != nil)
  }

  @Test func aDealerOfWrongSharesIsDisqualified() throws {
    let network = KeyNetwork(members: 4)
    network.tamper = { [unowned network] node, message in
      guard node == 0, case .dealing = message.body, let state = network.schedule.ceremony?.state else {
        return [message]
      }
      return [Self.garbageDealing(by: network.nodes[0].signer, in: state.ceremony)]
    }
    network.run(blocks: 4)
    #expect(network.schedule.ceremony?.state.disqualified == [1])
    let key = try #require(network.nextKey())
    #expect((0..<4).allSatisfy { network.holds($0, key) })
  }

  /// Its proofs are right, and its masked shares are zero.
  private static func garbageDealing(by signer: Signer, in ceremony: Ceremony) -> KeyGenerationMessage {
    let seed = SecretBytes(copying: [UInt8](repeating: 9, count: 32))
    let polynomial = SecretPolynomial(count: ceremony.threshold, seed: seed, domain: "test", context: [])
    let ephemeral = SecretScalar(seed: seed, domain: "ephemeral", context: [])
    let (eighths, shares) = (polynomial.commitmentEighths(), [Bytes32<MaskedShareTag>](repeating: .zero, count: 4))
    let hash = Dealing.hash(eighths, ephemeral.timesBase(), shares)
    let dealing = Dealing(
      commitmentEighths: eighths, ephemeral: ephemeral.timesBase(), shares: shares,
      ephemeralProof: SchnorrProof(of: ephemeral, context: ceremony.context("ephemeral", 1, hash)),
      constantProof: SchnorrProof(of: polynomial.value(at: .zero), context: ceremony.context("constant", 1, hash)))
    return KeyGenerationMessage(ceremony: ceremony.id, sender: 1, body: .dealing(dealing), signedBy: signer)
  }

  @Test func forgeriesInAnotherLaneSilenceNobody() throws {
    let network = KeyNetwork(members: 4)
    network.tamper = { node, message in
      var forged = message
      forged.sender = 4
      return node == 0 ? Array(repeating: forged, count: 20) + [message] : [message]
    }
    let key = try #require(network.nextKey())
    #expect(network.now.height == 5 && network.holds(3, key))
  }

  @Test(arguments: 1...4) func everybodyRestartsInMidCeremony(after blocks: Int) throws {
    let undisturbed = KeyNetwork(members: 4).nextKey()
    let network = KeyNetwork(members: 4)
    network.run(blocks: blocks)
    network.schedule = network.reloaded()
    for node in network.nodes { node.restart() }
    let key = try #require(network.nextKey())
    #expect(key == undisturbed && (0..<4).allSatisfy { network.holds($0, key) })
  }

  @Test func aMemberThatLosesItsSeedReportsItsShare() throws {
    let network = KeyNetwork(members: 4)
    network.run(blocks: 3)
    network.nodes[3].restart(losingFile: true)
    let key = try #require(network.nextKey())
    #expect(key.keys.publicShare(of: 4) != nil && !network.holds(3, key))
    network.step()
    #expect(network.schedule.active?.lostShares == [4])
  }

  @Test func thePublishedRecordHasTheDocumentedLayout() {
    let key = PublicKey(words: (1, 2, 3, 4))
    let record = PublishedKey(publicKey: key, generation: 0x0102, threshold: 2, members: 4)
    #expect(record.wireBytes == key.bytes + [2, 1, 0, 0, 0, 0, 0, 0, 2, 0, 4, 0])
    #expect(CommitteeKeyTables().published.id.rawValue == 71 && KeyPurpose.sealing.wireBytes == [1])
  }
}
