// Every kind of listener with curl, Python and Java's default client, and with requests that ask for another protocol.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct OrdinaryClientTests {
    private static let hasTools = ["curl", "javac"].allSatisfy { Program.runTool([$0, "--version"]).code == 0 }
    private static let python = """
      import http.client, sys, urllib.parse
      for url in map(urllib.parse.urlsplit, sys.argv[1:]):
          connection = http.client.HTTPConnection(url.netloc, timeout=300)
          for _ in range(2):
              connection.request("GET", url.path)
              reply = connection.getresponse()
              reply.read()
              print(reply.status)
      """

    private func expectAnswers(_ urls: [String]) {
      let twice = urls.flatMap { ["-o", "/dev/null", $0, "-o", "/dev/null", $0] }
      for command in [
        ["curl", "-s", "-m", "300", "--http2", "-w", "%{http_code}\n"] + twice, ["python3", "-c", Self.python] + urls,
        ["java", Package.path("Tests/EndToEnd/Proxies/Twice.java")] + urls,
      ] {
        let result = Program.runTool(command)
        #expect(result.output == String(repeating: "200\n", count: 2 * urls.count), "\(command[0]): \(result.summary)")
      }
    }

    private func expectLimits(port: UInt16, path: String) throws {
      let upgrade = "Host: node\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n"
      for head in ["GET \(path) HTTP/1.1\r\n" + upgrade, "CONNECT node:1 HTTP/1.1\r\nHost: node\r\n\r\n"] {
        let socket = try #require(Socket(loopbackPort: port))
        socket.send(head + "GET \(path) HTTP/1.1\r\nHost: node\r\n\r\n")
        let received = socket.receive(seconds: Socket.beforeIdleTimeout)
        #expect(received.isClosed && Answer(received.bytes).headers["connection"] == "close", "\(port): \(head)")
        // The kernel's buffers take a few megabytes.
        #expect(
          !socket.send([UInt8](repeating: 65, count: 64 << 20), stopsAtAnswer: false, seconds: 5), "\(port): \(head)")
      }
      for hosts in ["", "Host: a\r\nHost: b\r\n"] {
        #expect(API(socket: String(port)).exchange("GET \(path) HTTP/1.1\r\n\(hosts)\r\n").status == 400)
      }
      #expect(API(socket: String(port)).exchange("GET \(path) HTTP/1.0\r\n\r\n").status == 200)
    }

    /// Placeholders in paths give 400 and 404, which are described too.
    private func expectDescribed(_ api: API, _ devnet: Devnet) throws {
      let openAPI = try OpenAPI()
      let values = [
        ("accounts/{id}", "accounts/" + devnet.account("bob")), ("{name}", try devnet.future().name),
        ("{height}", "latest"), ("{underlying}", "BTC"), ("shards/{id}", "shards/shard0"),
      ]
      let paths = openAPI.document["paths"].members.filter { $0.value["get"] != .null && $0.key != "/v1/stream" }
      for path in paths.keys {
        let target = values.reduce(path) { $0.replacing($1.0, with: $1.1) }.replacing(/\{\w+\}/, with: "0")
        let answer = api.get(target)
        #expect(openAPI.problems("get", path, answer) == [], "\(api.socket)")
      }
    }

    @Test(.enabled(if: hasTools, "needs curl and a JDK")) func everyListenerServesThem() throws {
      let devnet = try Devnet(["--validators", "1", "--trading", "--dashboard", "--shards", "1"], nodes: 1)
      defer { devnet.tearDown() }
      let relayer = try RunningService(
        ["link", "relay", "--from", devnet.socket(0), "--to", devnet.document["shards"][0]["socket"].text],
        in: devnet.folder)
      try #require(Moment.wait { relayer.isReady && devnet.shard["signed"].integer > 0 }, relayer.summary)
      let listeners = [
        (devnet.url(0), "/v1/status"), (devnet.document["nodes"][0]["listener"].text, "/v1/status"),
        (devnet.document["shards"][0]["archive"].text, "/v1/genesis"), (":\(relayer.port)", "/metrics"),
      ].map { (port: UInt16($0.split(separator: ":").last ?? "") ?? 0, path: $1) }

      expectAnswers(listeners.map { "http://127.0.0.1:\($0.port)\($0.path)" })
      for listener in listeners { try expectLimits(port: listener.port, path: listener.path) }
      let socket = ["curl", "-sf", "-m", "300", "--http2", "--unix-socket", devnet.socket(0)]
      let statuses = Program.runTool(socket + ["http://node/v1/status", "http://node/v1/status"])
      #expect(statuses.output.ranges(of: "chainId").count >= 2, statuses.summary)
      #expect(devnet.api(0).exchange("GET /healthz HTTP/1.1\r\nConnection: close\r\n\r\n").status == 200)
      for address in [devnet.socket(0)] + listeners.prefix(2).map({ String($0.port) }) {
        try expectDescribed(API(socket: address), devnet)
      }
    }
  }
}
