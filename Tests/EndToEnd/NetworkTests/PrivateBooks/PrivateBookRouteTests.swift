// The routes of private books, on a real node. They share the network of `OpenAPITests`.

import Testing

@testable import NetworkFixtures

extension NetworkTests.OpenAPITests {
  @Test func privateBookRoutesAnswerAsDescribed() throws {
    let devnet = try Devnet.current()
    let (api, description) = (devnet.api(0), try OpenAPI())
    func send(_ words: [String], by name: String, input: String? = nil) throws {
      let result = Program.atFreshPrices { devnet.ask(words + ["--key", devnet.keyPath(name)], input: input) }
      try #require(result.code == 0, result.summary)
    }
    @discardableResult func read(_ path: String, _ target: String, is status: Int = 200) -> JSON {
      let answer = api.get(target)
      #expect(answer.status == status && description.problems("get", path, answer) == [], answer.summary)
      return answer.json
    }
    let list = "/v1/private-books"
    let (book, seat, sheet) = (list + "/{book}", list + "/{book}/seats/{seat}", list + "/{book}/sheet")
    try send(["private", "create", "9", "--member", "maker2", "--series", try devnet.future().name], by: "authority")
    try send(["private", "admit", "9", "--client", "maker1"], by: "maker2")
    try send(["private", "deposit", "9", "--amount", "250"], by: "maker1")
    read(sheet, list + "/9/sheet", is: 404)
    // The action `sheet` of book 9, without series.
    try send(["submit", "-"], by: "maker2", input: #"{"actions": [{"type": "privateBook", "body": "050900000000"}]}"#)

    #expect(read(list, list)["books"][0]["netDeposits"].text == "250.000000")
    #expect(read(book, list + "/9?proof=true")["seats"][0]["client"].text == devnet.account("maker1"))
    #expect(read(book, list + "/9")["deadline"]["reason"].text == "silence")
    #expect(devnet.run(["private", "status", "9", "--socket", devnet.socket(0)]).output.contains("unless a batch"))
    #expect(read(seat, list + "/9/seats/0?proof=true")["commitments"]["long"].list.count == 1)
    #expect(read(sheet, list + "/9/sheet?proof=true")["sheet"]["series"][0]["values"].list.count == 40)
    for (path, target, status) in [
      (list, "?proof=true", 400), (book, "/8", 404), (book, "/192", 400), (book, "/%3Cb%3E", 400),
      (seat, "/9/seats/1", 404), (seat, "/9/seats/-1", 400), (seat, "/8/seats/0", 404), (sheet, "/8/sheet", 404),
    ] {
      read(path, list + target, is: status)
    }
    for (words, kind, shown) in [
      ([], "privateBook", "250 USD"), (["--seat", "0"], "seat", "long 0"), (["--sheet"], "sheet", "price range"),
    ] {
      let query = ["query", "private-book", "9"] + words
      let verified = devnet.run(
        ["verify", "-", "--chain", devnet.chain, "--group-key", api.status["groupKey"].text, "--json"],
        input: devnet.ask(query + ["--proof"]).output)
      #expect(verified.json["kind"].text == kind, verified.summary)
      #expect(devnet.run(query + ["--socket", devnet.socket(0)]).output.contains(shown))
    }
    let events = read("/v1/events", "/v1/events?types=privateBook,transfer&account=\(devnet.account("maker1"))")[
      "events"]
    #expect(events.list.map { $0["detail"].text }.suffix(3) == ["admitted", "pool", "deposited"])
    read("/v1/stream", "/v1/stream?topics=private&account=alice", is: 400)
  }
}
