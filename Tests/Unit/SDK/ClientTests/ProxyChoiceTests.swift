import Client
import Testing

@Suite struct ProxyChoiceTests {
  private func choice(_ url: String, _ environment: [String: String]) throws -> String? {
    try Proxy.choose(for: try Endpoint(url: url)) { environment[$0] }?.description
  }

  @Test func theVariablesRankAsInCurl() throws {
    var environment = ["https_proxy": "a", "HTTPS_PROXY": "b:3128", "HTTP_PROXY": "c", "ALL_PROXY": "socks5h://d/"]
    #expect(try choice("https://node.test", environment) == "http://a:1080")
    #expect(try choice("http://node.test", environment) == "socks5h://d:1080")
    environment["https_proxy"] = ""
    #expect(try choice("https://node.test", environment) == "http://b:3128")
  }

  @Test(arguments: [
    ("*", "a.node.test", true), ("node.test", "a.node.test", true), ("x, .NODE.test.", "node.test", true),
    ("de.test", "node.test", false), (",.", "node.test", false), ("192.0.2.0/24", "192.0.2.7", true),
    ("2.7", "192.0.2.7", false), ("[2001:db8::1]", "[2001:db8::1]", true),
  ]) func exemptHostsAreReachedDirectly(list: String, host: String, isExempt: Bool) throws {
    #expect((try choice("https://\(host)", ["HTTPS_PROXY": "proxy.test", "NO_PROXY": list]) == nil) == isExempt)
  }

  @Test func loopbackGoesOnlyThroughALocalProxy() throws {
    #expect(try choice("http://127.0.0.1:7490", ["http_proxy": "proxy.test"]) == nil)
    #expect(try choice("http://127.0.0.1:7490", ["http_proxy": "localhost:8080"]) == "http://localhost:8080")
  }

  @Test(arguments: ["ftp://u:hunter2@proxy", "http://u:hunter2@", "u:hunter2@proxy:0", "http://"])
  func anInvalidVariableIsNamedButNotQuoted(value: String) {
    let error = #expect(throws: Proxy.InvalidVariable.self) { try choice("https://node.test", ["HTTPS_PROXY": value]) }
    #expect(
      error?.description.hasPrefix("HTTPS_PROXY must be") == true && error?.description.contains("hunter2") == false)
  }
}
