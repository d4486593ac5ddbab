// A private book's client is killed while it signs. It shares the network of `OpenAPITests`.

import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests.OpenAPITests {
  @Test func `ZK-3 A client killed at any moment has the openings of every state that it signed`() throws {
    let devnet = try Devnet.current()
    let folder = try #require(TemporaryFolder())
    defer { folder.remove() }
    func key(_ name: String) -> [String] { ["--key", devnet.keyPath(name)] }
    @discardableResult func must(_ words: [String]) throws -> JSON {
      let result = devnet.ask(["private"] + words)
      try #require(result.code == 0, result.summary)
      return result.json
    }
    let future = try devnet.future()
    let (member, client) = (["--wallet", folder.path("member")], key("bob") + ["--wallet", folder.path("client")])
    try must(["create", "10", "--member", "maker2", "--series", future.name] + key("authority"))
    try must(["admit", "10", "--client", "bob"] + key("maker2"))
    try must(["deposit", "10", "--amount", "5000"] + key("bob"))

    // Each kill comes a little earlier than the one before, from the end of an undisturbed run to its start.
    var length = 0.0
    let kills = TestVolume.choose(quick: 4, full: 12)
    for step in 0...kills {
      let (offer, signed) = (folder.path("offer\(step)"), folder.path("signed\(step)"))
      let leg = ["--leg", "\(future.name):0.001", "--price", "\(future.mark)"]
      try must(["offer", "10", "--client", "bob", "--out", offer] + leg + key("maker2") + member)
      let sign = ["sign", offer, "--yes", "--out", signed] + client
      let began = Moment.now
      Program.run(
        ["private"] + sign + ["--socket", devnet.socket(0)],
        seconds: step == 0 ? Timeout.hang : length * Double(kills - step) / Double(kills - 1))
      if step == 0 { length = Moment.now - began }

      let stored = try must(["check", "10"] + client)["uncommitted"].list.count
      if TemporaryFolder.contents(of: signed).isEmpty {
        #expect(stored == step || stored == step + 1)
        try must(sign)
      } else {
        #expect(stored == step + 1)
      }
      try must(["record", signed] + member)
    }
    #expect(try must(["check", "10"] + client)["uncommitted"].list.count == kills + 1)
  }
}
