// docs/openapi.yaml against the routes in the source and against what a node answers.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  /// Real answers, structurally: path and status are described, every key is known and every required one is there.
  @Suite(.serialized, .devnet) struct OpenAPITests: OpenAPIFixture {
    let devnet: Devnet
    let api: OpenAPI

    init() throws {
      devnet = try Devnet.current()
      api = try OpenAPI()
    }

    /// What is told of a block before it is final is what is told of it afterwards, and nobody can take it for that.
    @Test func speculationIsToldApartAndComesTrue() throws {
      // Of four validators the votes that let a block be executed make it final as well.
      let seven = try Devnet(["--validators", "7"], nodes: 7)
      defer { seven.tearDown() }
      let future = try seven.future()
      let socket = try #require(Socket(unix: seven.socket(2)))
      socket.send("GET /v1/stream?topics=blocks,trades&consistency=speculative HTTP/1.1\r\nHost: node\r\n\r\n")
      var bytes: [UInt8] = []
      var early: [String: JSON] = [:]
      var undone: Set<String> = []
      var confirmed = 0
      // A block whose votes come all at once is final as soon as it is executed: not every trade is told early.
      let deadline = Moment.now + Timeout.hang
      while confirmed == 0, Moment.now < deadline {
        for (side, key) in [("sell", "maker1"), ("buy", "maker2")] {
          #expect(seven.place(side, future.name, "0.01", at: String(future.mark), by: key).code == 0)
        }
        bytes += socket.receive(seconds: 0.5).bytes
        (early, undone, confirmed) = ([:], [], 0)
        var final: [JSON] = []
        for event in Answer(bytes).body.components(separatedBy: "\n\n") {
          guard let match = event.firstMatch(of: /event: (\w+)\ndata: (.*)/), let data = JSON.parse(String(match.2))
          else { continue }
          let hash = data["hash"].text
          switch match.1 {
          case "speculative", "undone":
            #expect(!event.contains("id: "), "\(event)")
            let name = match.1 == "undone" ? "UndoneEvent" : "SpeculativeEvent"
            #expect(api.problems(data, .object(["$ref": .string("#/components/schemas/\(name)")]), name) == [])
            if match.1 == "undone" { undone.insert(hash) } else { early[hash] = data["events"] }
          default:
            final.append(.object(["event": .string(String(match.1)), "data": data]))
            guard match.1 == "block" else { continue }
            #expect(!undone.contains(hash) && early[hash].map { $0.list == final } ?? true, "\(event)")
            if early[hash] != nil, final.count > 1 { confirmed += 1 }
            final = []
          }
        }
      }
      #expect(confirmed > 0, "no trade was told before it was final, of \(early.count) blocks that were")
    }
  }
}
