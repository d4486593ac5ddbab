// The routes that relayers and shard services read, on a real node. They share the network of `OpenAPITests`.

import APIModel
import Clearing
import Client
import Consensus
import Interchain
import Ledger
import Platform
import Primitives
import Testing
import Threshold
import Wire

@testable import NetworkFixtures

extension NetworkTests.OpenAPITests {
  private var timeout: Duration { .seconds(30) }

  @Test func recordsAndTheirAbsenceAreProvenAtOneHeight() async throws {
    let devnet = try Devnet.current()
    let node = NodeAPI(socket: devnet.socket(0))
    let chain = try #require(Digest(hex: devnet.chain))
    let alice = RecordName(TableID(2), AccountKey(try #require(AccountID(hex: devnet.account("alice")))))
    let names =
      [.totals, alice] + (2..<RecordsRequest.namesMax).map { RecordName(table: TableID(UInt8($0 % 256)), key: [1]) }
    let records = try await node.certifiedRecords(names, timeout: timeout)
    let key = try #require(PublicKey(hex: devnet.api(0).status["groupKey"].text))
    #expect(records.certificate.verify(chain: chain, groupKey: key))
    #expect(records.entries.prefix(300).allSatisfy { $0.isProven(under: records.stateRoot) })
    #expect(records[alice]?.decode(AccountRecord.self) != nil && records.entries.last?.value == nil)

    let later = try await node.records([.totals], atLeast: records.height, after: records.height, timeout: timeout)
    #expect(try WireReader.decode(TotalsRecord.self, from: #require(later.values[0])).height == later.height)
    #expect(later.height >= records.height && later.time >= records.time ?? .max)
  }

  @Test func rawBlocksFormAChain() async throws {
    let devnet = try Devnet.current()
    let node = NodeAPI(socket: devnet.socket(0))
    let chain = try #require(Digest(hex: devnet.chain))
    try #require(Moment.wait { devnet.api(0).status["storedHeight"].integer >= 3 })
    let answer = try await node.rawBlocks(from: 1, limit: 3, timeout: timeout)
    let headers = answer.blocks.map(\.proposal.header)
    #expect(headers.map(\.parentHash) == [chain] + headers.prefix(2).map { $0.hash(chain: chain) })
    #expect(answer.blocks.last?.stateRoot.hex == devnet.api(0).get("/v1/blocks/3").json["stateRoot"].text)
    #expect(try await node.rawBlocks(from: 1 << 61, timeout: timeout).blocks.isEmpty)
  }

  @Test func interchainRoutesAnswerAsDescribed() throws {
    let devnet = try Devnet.current()
    let (api, description) = (devnet.api(0), try OpenAPI())
    let zero = String(repeating: "0", count: 64)
    for (path, target, status) in [
      ("/v1/links", "/v1/links", 200), ("/v1/links/{id}", "/v1/links/\(zero)", 404),
      ("/v1/links/{id}", "/v1/links/east", 400), ("/v1/shards", "/v1/shards?owner=\(zero)", 200),
      ("/v1/shards", "/v1/shards?owner=alice", 400), ("/v1/shards/{id}", "/v1/shards/%3Cb%3E", 404),
      ("/v1/blocks", "/v1/blocks", 400), ("/v1/blocks", "/v1/blocks?from=0", 400),
      ("/v1/blocks", "/v1/blocks?from=1&limit=1025", 400), ("/v1/events", "/v1/events?types=packetSent", 200),
      ("/v1/stream", "/v1/stream?topics=interchain&account=alice", 400),
    ] {
      let answer = api.get(target)
      #expect(answer.status == status && description.problems("get", path, answer) == [], answer.summary)
    }
    let tooMany = RecordsRequest(Array(repeating: .totals, count: RecordsRequest.namesMax + 1)).wireBytes
    for body in [[], [1, 0, 0, 0, 1], tooMany] {
      let answer = api.post("/v1/records", type: MediaType.bytes, body)
      #expect(answer.status == 400 && description.problems("post", "/v1/records", answer) == [], answer.summary)
    }
    #expect(api.status["interchain"] == .null)
  }
}
