// The archive's server and client, over the loopback interface.

import BlockSimulator
import Client
import Execution
import InterchainServices
import Ledger
import Platform
import Primitives
import Segments
import Shards
import Testing
import Wire

@Suite struct TransferTests {
  private let scratch = Scratch()
  private let chain: Chain

  init() throws { chain = try Chain.shared.get() }

  private func honestSource(_ numbers: ClosedRange<UInt64>) async throws -> (archive: ShardArchive, port: UInt16) {
    let archive = try scratch.archive("honest")
    try chain.fill(archive, numbers)
    return (archive, try await scratch.serve(archive))
  }

  @Test func aLateJoinerStartsFromACompactedArchive() async throws {
    let (source, port) = try await honestSource(1...24)
    try chain.history(source).compact(chain.states[18], accepted: 20)
    let late = try chain.history(scratch.archive("late"), from: [port])
    #expect(try await late.genesis() == chain.genesis)
    let state = try await late.state(at: chain.id(24), from: nil, accepted: 20)
    #expect(state.records.snapshot == chain.states[24].records.snapshot)
    #expect(late.archive.items == source.items)
  }

  @Test func aLateJoinerSkipsWhatItsSourceOnlyRetains() async throws {
    let (source, port) = try await honestSource(1...20)
    try chain.history(source).compact(chain.states[18], accepted: 20, keeping: .max)
    let late = try chain.history(scratch.archive("late"), from: [port])
    try await late.complete(to: chain.id(20), accepted: 20)
    #expect(source.segment(chain.id(1)) != nil && late.archive.items == [.snapshot(18), .segment(19), .segment(20)])
  }

  @Test func aSnapshotAheadOfTheAcceptedCheckpointIsNotTaken() async throws {
    let (source, port) = try await honestSource(1...20)
    try chain.history(source).compact(chain.states[18], accepted: 18)
    let late = try chain.history(scratch.archive("late"), from: [port])
    await #expect(throws: CommandFailure.self) { try await late.complete(to: chain.id(20), accepted: 17) }
    #expect(late.archive.snapshots == [])
  }

  @Test func aGapBelowTheSourcesSnapshotIsBridged() async throws {
    let (source, port) = try await honestSource(1...20)
    try chain.history(source).compact(chain.states[18], accepted: 20)
    let own = try chain.history(scratch.archive("own"), from: [port])
    try chain.fill(own.archive, 12...20)
    #expect(try await own.state(at: chain.id(20), from: nil, accepted: 20).checkpoint.number == 20)
  }

  @Test func aDamagedFileIsFetchedAgain() async throws {
    let own = try chain.history(scratch.archive("own"), from: [try await honestSource(1...3).port])
    try chain.fill(own.archive, 1...3)
    try scratch.damage("own/segment-2")
    try scratch.damage("own/genesis")
    #expect(try await own.genesis() == chain.genesis)
    await #expect(throws: ArchiveFault.self) { try await own.state(at: chain.id(3), from: nil, accepted: 0) }
    #expect(try await own.state(at: chain.id(3), from: nil, accepted: 0).checkpoint.number == 3)
  }

  @Test func aDamagedFileIsNotServed() async throws {
    let source = try scratch.archive("own")
    try chain.fill(source, 1...1)
    try source.store(segment: [UInt8](repeating: 7, count: ArchiveServer.partBytes), of: chain.states[2].checkpoint)
    let port = try await scratch.serve(source)
    #expect(try await get("/v1/segments/1", port: port).status == 200)
    for number in 1...2 {
      try scratch.damage("own/segment-\(number)")
      #expect(try await get("/v1/segments/\(number)", port: port).status == 404)
    }
    #expect(source.items == [.genesis])
  }

  /// Each false file has a correct checksum.
  @Test func falseFilesAreRefusedAndTheNextSourceIsAsked() async throws {
    let other = try Chain("beta", checkpoints: 3)
    let (liar, stranger) = (try scratch.archive("liar"), try scratch.archive("stranger"))
    try other.fill(stranger, 1...3)
    try liar.store(ArchiveFile(other.genesis, terms: chain.terms))
    try liar.store(segment: try #require(chain.segments[2]).bytes, of: chain.states[3].checkpoint)
    try liar.store(
      ArchiveFile(.snapshot(3), of: chain.states[3].checkpoint, payload: chain.states[2].records.snapshot))
    let ports = [try await scratch.serve(liar), try await scratch.serve(stranger)]

    let deceived = try chain.history(scratch.archive("deceived"), from: ports)
    await #expect(throws: CommandFailure.self) { try await deceived.genesis() }
    await #expect(throws: CommandFailure.self) { try await deceived.complete(to: chain.id(3), accepted: 3) }
    #expect(deceived.archive.items == [])

    let own = try chain.history(scratch.archive("own"), from: ports + [try await honestSource(1...3).port])
    #expect(try await own.state(at: chain.id(3), from: nil, accepted: 3).checkpoint.number == 3)
  }

  @Test func aSilentSourceTimesOut() async throws {
    let own = try chain.history(scratch.archive("own"), from: [scratch.silentPort()], grace: .milliseconds(200))
    let failure = await #expect(throws: CommandFailure.self) { try await own.genesis() }
    #expect(failure?.message.hasPrefix("no archive has the genesis") == true)
  }

  @Test func aSlowSourceHoldsUpNeitherTheCallerNorTheNextSource() async throws {
    let ports = [try scratch.silentPort(), try await honestSource(1...1).port]
    let own = try chain.history(scratch.archive("own"), from: ports, grace: .seconds(4), patience: 0)
    await #expect(throws: StillDownloading.self) { try await own.genesis() }
    while (try? await own.genesis()) == nil { try await Task.sleep(for: .milliseconds(20)) }
    #expect(try own.archive.genesis() == chain.genesis)
  }

  @Test func moreSilentSourcesThanLanesDoNotHideAnHonestOne() async throws {
    let ports = try (0..<5).map { _ in try scratch.silentPort() } + [try await honestSource(1...1).port]
    let own = try chain.history(scratch.archive("own"), from: ports, grace: .seconds(1))
    // On a busy machine the honest source may time out too.
    while (try? await own.genesis()) == nil { try await Task.sleep(for: .milliseconds(20)) }
    #expect(try own.archive.genesis() == chain.genesis)
  }

  @Test(arguments: [0, 1]) func aLongFileTravelsInParts(_ excess: Int) async throws {
    let (source, port) = try await honestSource(1...1)
    var checkpoint = chain.states[2].checkpoint
    let overhead = try ArchiveFile(.segment(2), of: checkpoint, payload: []).bytes.count
    let payload = [UInt8](repeating: 7, count: 2 * ArchiveServer.partBytes - overhead + excess)
    checkpoint.segment = Segment.hash(of: payload)
    try source.store(segment: payload, of: checkpoint)
    let own = try chain.history(scratch.archive("own"), from: [port])
    #expect(try await own.sources.segment(checkpoint.id).payload == payload)
    #expect(try await get("/v1/segments/2", port: port).body.count == ArchiveServer.partBytes)
  }

  @Test func badRequestsAreRefused() async throws {
    let port = try await honestSource(1...1).port
    let expected = [
      "/v1/segments/1": 200, "/v1/segments/1?offset=4000000000": 200, "/v1/segments/0": 404, "/v1/segments/2": 404,
      "/v1/segments/-1": 400, "/v1/segments/..%2Fgenesis": 400, "/v1/segments/18446744073709551616": 400,
      "/v1/genesis?offset=-1": 400, "/v1/genesis?offset=9223372036854775807": 400, "/v1/snapshot": 404,
      "/v1/claims/alice": 400, "/v1/claims/\(Digest.zero.hex)": 503, "/": 404,
    ]
    for (target, status) in expected { #expect(try await get(target, port: port).status == status, "\(target)") }
  }

  @Test func anAddressInUseIsAnError() async throws {
    let (source, port) = try await honestSource(1...1)
    await #expect(throws: CommandFailure.self) {
      try await ArchiveServer(source).run(at: SocketAddressText(host: "127.0.0.1", port: port))
    }
  }

  @Test func claimsAreProvenUnderTheAcceptedRootOrThePayouts() async throws {
    let (owner, nobody) = (AccountID(words: (9, 9, 9, 9)), AccountID(words: (8, 8, 8, 8)))
    let total = RecordChange(table: ShardTable.sentHome, key: owner.wireBytes, value: TotalRecord(70).wireBytes)
    let sealed = try #require(chain.segments[2]?.altering([total], over: chain.states[1].records))
    let archive = try scratch.archive("a")
    try chain.fill(archive, 1...1)
    try archive.store(segment: sealed.bytes, of: sealed.checkpoint)
    let desk = ClaimDesk(archive)
    let port = try await scratch.serve(archive, claims: desk)
    func claim(_ owner: AccountID) async throws -> ShardAction? {
      let reply = try await get("/v1/claims/\(owner.hex)", port: port)
      return reply.status == 404 ? nil : try WireReader.decode(ShardAction.self, from: reply.body)
    }

    desk.publish(.accepted(chain.id(1)))
    #expect(try await claim(owner) == nil)
    desk.publish(.accepted(sealed.checkpoint.id))
    guard case .claim(let home) = try await claim(owner) else { throw ArchiveFault("no claim") }
    #expect(home.sentHome == 70 && home.checkpoint == 2 && home.isProven(under: sealed.checkpoint.stateRoot))

    let tree = PayoutTree(shard: chain.terms.chain, entitlements: [owner: 100])
    desk.publish(.payouts(tree))
    #expect(try await claim(owner) == .exit(try #require(tree.claim(for: owner))))
    #expect(try await claim(nobody) == nil)
  }
}
