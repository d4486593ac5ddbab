// ZK-11: what a wallet accepts from a node as its book. The node is scripted, and its records and proofs are real.

import APIModel
import Books
import Client
import Execution
import Interchain
import Ledger
import Platform
import Primitives
import Testing
import Verifier
import Wire

@Suite struct BookClientTests {
  private let fixture: ProvenBookFixture

  init() throws { fixture = try ProvenBookFixture.shared.get() }

  private func withNode<R>(
    serving records: CertifiedRecords, document: JSONValue = .null, pinning key: PublicKey? = nil,
    _ body: (NodeAPI) async throws -> R
  ) async throws -> R {
    var founding = GenesisDocument(
      genesis: fixture.genesis, at: ReadPoint(height: 0, stateRoot: "", consistency: "local"))
    founding.bytes = Hex.encode(fixture.genesis.wireBytes)
    let genesis = JSONValue.object(JSONValue.members(of: founding))
    let server = try await TestServer { request in
      guard let names = try? WireReader.decode(RecordsRequest.self, from: request.body).names else {
        return .reply(status: 200, body: JSONText.render(request.target.hasPrefix("/v1/genesis") ? genesis : document))
      }
      let entries = names.map { records[$0] ?? .init(name: $0, value: nil, proof: records.entries[0].proof) }
      guard !request.target.contains("proof=true") else {
        return .bytes(CertifiedRecords(certificate: records.certificate, entries: entries).wireBytes)
      }
      return .bytes(
        RecordValues(
          height: records.height, time: records.time ?? 0, stateRoot: records.stateRoot, values: entries.map(\.value)
        ).wireBytes)
    }
    defer { withExtendedLifetime(server) {} }
    let pin = key.flatMap { NetworkPin(chain: fixture.genesis.chain, groupKey: $0) }
    return try await body(NodeAPI(client: HTTPClient(socket: server.socket), pin: pin))
  }

  private func read(
    _ records: CertifiedRecords, book: UInt8 = ProvenBookFixture.book, pinning key: PublicKey? = nil,
    atLeast: Height = 0
  ) async throws -> BookState {
    try await withNode(serving: records, pinning: key) {
      try await $0.privateBook(book, atLeast: atLeast, timeout: .hang)
    }
  }

  private func failure(_ body: () async throws -> some Any) async -> String {
    await #expect(throws: CommandFailure.self) { _ = try await body() }?.message ?? ""
  }

  @Test func aBookIsReadWithAllItsSeats() async throws {
    let state = try await read(fixture.queued.certified)
    let records = PrivateBookRecords(book: state.book, seats: state.seats, sheet: state.sheet, pending: state.pending)
    #expect(records == fixture.queued.records && state.pending != nil && !state.isProven)
    #expect(await failure { try await read(fixture.queued.certified, book: 4) } == "there is no private book 4")
  }

  @Test func `ZK-11: with a pinned key, only recent proven records count`() async throws {
    let (key, recent) = (fixture.groupKey, fixture.certifiedNow())
    let state = try await read(recent, pinning: key)
    #expect(state.isProven && state.seats == fixture.queued.records.seats)
    #expect(await failure { try await read(fixture.queued.certified, pinning: key) }.contains("dates from"))
    #expect(await failure { try await read(recent, pinning: key, atLeast: recent.height + 1) }.contains("dates from"))
    #expect(await failure { try await read(recent, pinning: state.seats[0].client) }.contains("proof is invalid"))
    var forged = recent
    let place = try #require(forged.entries.firstIndex { $0.name == .seat(1, of: ProvenBookFixture.book) })
    forged.entries[place].value = fixture.committed.records.seats[1].wireBytes
    #expect(await failure { try await read(forged, pinning: key) }.contains("proof is invalid"))
  }

  @Test func aBatchFileVerifies() async throws {
    func file(_ state: ProvenBookFixture.Snapshot) async throws -> String {
      try await withNode(serving: state.certified, document: state.bookDocument) {
        try await $0.batchFile(fixture.batch, of: ProvenBookFixture.book, timeout: .hang)
      }
    }
    #expect(try await fixture.verifier.verify(Array(file(fixture.ready).utf8)).kind == .batch)
    #expect(await failure { try await file(fixture.committed) }.contains("no longer has a sheet"))
  }
}
