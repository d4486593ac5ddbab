// The configuration file: what it accepts, and what a refusal says.

import Node
import Platform
import Primitives
import ServiceKit
import TestSupport
import Testing

@Suite struct ConfigurationTests {
  private func parse(_ text: String) throws(ConfigurationError) -> NodeConfiguration {
    try NodeConfiguration.parse(text, file: "/etc/novation/novation.toml")
  }

  private func problems(_ text: String) -> [String] {
    do {
      _ = try parse(text)
      return []
    } catch {
      return error.problems.map(\.description)
    }
  }

  @Test func emptyFileGivesDefaultsWithPathsBesideTheFile() throws {
    var expected = NodeConfiguration()
    expected.node.genesis = "/etc/novation/genesis.json"
    #expect(try parse("") == expected)
    #expect(expected.network.maxPeers == 64)
    #expect(expected.ledger.mapSize == 16 << 40)
  }

  @Test func templateParsesBackToTheDefaults() throws {
    #expect(try parse(NodeConfiguration.template()) == parse(""))
  }

  /// What is commented out in the sample is the default, as it says.
  @Test func theSampleShowsTheDefaults() throws {
    let sample = PackageRoot.path("deploy/examples/novation.toml")
    let text = String(decoding: try FileAccess.read(sample, limit: 1 << 16), as: UTF8.self)
    let shown = text.replacing(/# ([a-z_]+ = |\[)/) { $0.1 }
    #expect(shown.contains("\nidle_timeout = ") && !text.contains("\nidle_timeout = "))
    #expect(try parse(text) == parse("") && parse(shown) == parse(""))
  }

  @Test func everyKeyOfTheTemplateIsDocumented() {
    var previous = ""
    for line in NodeConfiguration.template().split(separator: "\n", omittingEmptySubsequences: false) {
      if line.contains(" = "), !line.hasPrefix("#") { #expect(previous.hasPrefix("# Accepted: "), "\(line)") }
      previous = String(line)
    }
  }

  @Test func writtenConfigurationParsesBack() throws {
    var configuration = NodeConfiguration()
    configuration.node.home = "/srv/a \"quoted\" \\ path\u{1}"
    configuration.node.role = .observer
    configuration.node.genesis = "/g"
    configuration.network.peers = [
      Peer(identity: .index(3), address: .init(host: "fd00::1", port: 7470)),
      Peer(identity: .key(PublicKey(words: (1, 2, 3, 4))), address: .init(host: "a.example", port: 1)),
    ]
    configuration.consensus.minimumDelay = 1_500_000
    configuration.ledger.mapSize = 3 << 29
    configuration.log.format = .json
    configuration.trading.trustedProxies = ["127.0.0.1", "fd00::/8"]
    #expect(try parse(configuration.documentedText()) == configuration)
  }

  @Test func theTradingListenerIsOffAndUnknownToEarlierReleases() throws {
    #expect(try parse("").trading.listen.isEmpty)
    #expect(NodeConfiguration.template().contains("\n# [trading]\n"))
    #expect(problems("[trading]\ntrusted_proxies = [\"::1\", \"nginx\"]").first?.hasSuffix("found \"nginx\"") == true)
  }

  @Test func relativePathsStartAtTheFile() throws {
    let configuration = try parse(
      """
      node.home = "../home/./x"
      [identity]
      key = "keys/a.key"
      [api]
      socket = "/run/s"
      """)
    #expect(configuration.node.home == "/etc/home/x")
    #expect(configuration.identity.key == "/etc/novation/keys/a.key")
    #expect(configuration.api.socket == "/run/s")
  }

  @Test func credentialsAreNoPaths() throws {
    #expect(try parse("[identity]\nkey = \"credential:identity\"").identity.key == "credential:identity")
  }

  static let refusals: [(text: String, expected: String)] = [
    ("[network]\nmax_peers = 0", "network.max_peers: expected an integer from 1 to 1024, found 0"),
    (
      "[network]\n\n# comment\nmax_peers = 1025", "network.max_peers: expected an integer from 1 to 1024, found 1025"
    ),
    ("[network]\nmax_peers = \"9\"", "network.max_peers: expected an integer from 1 to 1024, found \"9\""),
    (
      "[network]\nmax_peers = 1.5",
      "network.max_peers: expected an integer from 1 to 1024, found a floating-point number"
    ),
    ("\n[node]\nrole = \"leader\"", "node.role: expected \"validator\" or \"observer\", found \"leader\""),
    ("node.role = true", "node.role: expected \"validator\" or \"observer\", found true"),
    (
      "[ledger]\nmap_size = \"1MiB\"", "ledger.map_size: expected a size from \"16MiB\" to \"16TiB\", found \"1MiB\""
    ),
    (
      "[ledger]\nmap_size = \"64GB\"", "ledger.map_size: expected a size from \"16MiB\" to \"16TiB\", found \"64GB\""
    ),
    ("[ledger]\nmap_size = 64", "ledger.map_size: expected a size from \"16MiB\" to \"16TiB\", found 64"),
    (
      "[consensus]\nheartbeat = \"1\"",
      "consensus.heartbeat: expected a duration from \"100ms\" to \"1m\", found \"1\""
    ),
    (
      "[limits]\nidle_timeout = \"1s\"",
      "limits.idle_timeout: expected a duration from \"10s\" to \"1d\", found \"1s\""
    ),
    ("[api]\nlisten = \"nowhere\"", "api.listen: expected \"host:port\", or \"\" for none, found \"nowhere\""),
    ("[api]\nsocket = \"\"", "api.socket: expected a path of 1 to 4095 bytes, found \"\""),
    (
      "[api]\nsocket_mode = \"0999\"",
      "api.socket_mode: expected four octal digits from \"0600\" to \"0777\", found \"0999\""
    ),
    (
      "[identity]\nkey = \"credential:../x\"",
      "identity.key: expected a path or \"credential:NAME\", found \"credential:../x\""
    ),
    (
      "[network]\npeers = [\n  \"1@a:1\",\n  \"b:2\",\n]",
      "network.peers: expected a list of at most 1024 \"INDEX@host:port\" or \"PUBLICKEY@host:port\", found \"b:2\""
    ),
    ("node = 3", "node: expected a section [node]"),
    (
      "[log]\nlevel = \"info\"\nlevels = 3", "log.levels: unknown key; [log] accepts level, format"
    ),
    (
      "[node]\nhome = '''\n[network]\nmax_peers = 0\n'''\nrole = 1",
      "node.role: expected \"validator\" or \"observer\", found 1"
    ),
    (
      "log = { level = \"info\", format = 1 }", "log.format: expected \"text\" or \"json\", found 1"
    ),
    (
      "[consensus]\nminimum_block_interval = \"1s\"",
      "consensus.minimum_block_interval: expected a duration from \"1ms\" to \"100ms\", or \"\" for none, found \"1s\""
    ),
    (
      "[consensus]\nminimum_delay = \"2s\"\nmaximum_delay = \"1s\"",
      "consensus.minimum_delay: expected at most maximum_delay (\"1s\"), found \"2s\""
    ),
    (
      "[limits]\npeer_message = \"64MiB\"\npeer_queue = \"1MiB\"",
      "limits.peer_queue: expected at least peer_message (\"64MiB\"), found \"1MiB\""
    ),
  ]

  @Test(arguments: refusals) func refusesWithFileKeyAndRange(text: String, expected: String) {
    #expect(problems(text) == ["/etc/novation/novation.toml: \(expected)"])
  }

  @Test func aShortQueueShortensMessagesThatNobodyNamed() throws {
    let configuration = try NodeConfiguration.parse("[limits]\npeer_queue = \"16MiB\"", file: "/novation.toml")
    #expect(configuration.limits.peerMessage == 16 << 20)
  }

  @Test func unknownSectionNamesTheKnown() {
    #expect(
      problems("[nod]\nhome = \"x\"") == [
        "/etc/novation/novation.toml: nod: unknown section; expected one of "
          + "[node] [identity] [network] [api] [consensus] [ledger] [limits] [log] [trading]"
      ])
  }

  @Test func allProblemsAreReported() {
    let found = problems("[network]\nmax_peers = 0\n[log]\nlevel = \"loud\"\n[api]\nunknown = 1")
    #expect(found.map { $0.split(separator: ": ")[1] } == ["api.unknown", "log.level", "network.max_peers"])
  }

  @Test func syntaxErrorsHaveTheirLine() {
    let found = problems("[node]\nhome = \n")
    #expect(found.count == 1)
    #expect(found.first?.hasPrefix("/etc/novation/novation.toml:2: column") == true)
  }

  @Test(arguments: [
    ("[\n", "name of a section"), ("[[ =]]", "name of a section"), ("[über]", "name of a section"),
    ("a = [1, }", "found '}'"), ("a = [\u{2028}]", "non-ASCII"), ("a = 2026-01-05T:00:00", "date"),
    ("a = ['\\', '''x'''', }", "found '}'"), (String(repeating: "a.", count: 20) + "a = 1", "nested"),
  ])
  func whatWouldEndTheParserIsRefusedBefore(text: String, reason: String) throws {
    let found = try #require(problems("[node] # it's\n" + text).first)
    #expect(found.contains("toml:2: ") && found.contains(reason), "\(found)")
  }

  @Test func stringsAndCommentsMayHoldAnything() throws {
    let text = "\u{feff}[ 'node' ] # [} ü\nhome = \"\"\"/ü\\\"\"\"\n[} = 2026-01-05T\"\"\"\""
    #expect(try parse(text).node.home == "/ü\"\"\"\n[} = 2026-01-05T\"")
    #expect(problems("a = ['''x'''']\nb = 1").last?.contains("toml: b") == true)
  }

  @Test func duplicateKeysAreRefused() {
    #expect(problems("[node]\nrole = \"validator\"\nrole = \"observer\"").first?.contains("toml:3: column") == true)
  }

  @Test func bytesAfterNULAreNotIgnored() {
    #expect(problems("[node]\n\u{0}[bad]") == ["/etc/novation/novation.toml:2: contains a NUL byte; remove it"])
  }

  @Test func socketPathHasTheSystemsLimit() {
    let path = "/" + String(repeating: "s", count: 107)
    #expect(problems("[api]\nsocket = \"\(path)\"").first?.contains("toml: api.socket: expected at most 107") == true)
  }

  @Test func missingFileSaysItsPath() {
    #expect(throws: ConfigurationError.self) { try NodeConfiguration.load(from: "/nonexistent/novation.toml") }
    do {
      _ = try NodeConfiguration.load(from: "/nonexistent/novation.toml")
    } catch {
      #expect(error.description.contains("/nonexistent/novation.toml"))
    }
  }

  /// Whatever the bytes are, reading ends in values or problems.
  @Test func damagedFilesNeverTrap() {
    var random = SeededRandom(seed: 7)
    let template = Array(NodeConfiguration.template().utf8)
    for _ in 0..<300 {
      var bytes = template
      for _ in 0...random.below(4) {
        bytes[Int(random.below(UInt64(bytes.count)))] = UInt8(truncatingIfNeeded: random.next() & 0x7f)
      }
      let text = String(decoding: bytes.prefix(Int(random.below(UInt64(bytes.count)))), as: UTF8.self)
      for problem in problems(text) { #expect(problem.hasPrefix("/etc/novation/novation.toml")) }
    }
  }
}

@Suite struct QuantityTests {
  @Test(arguments: [
    ("64GiB", 64 << 30), ("1B", 1), ("0B", 0), ("512KiB", 512 << 10), ("7TiB", 7 << 40),
  ]) func sizes(text: String, bytes: Int) {
    #expect(ByteSize.parse(text) == Int64(bytes))
    #expect(ByteSize.parse(ByteSize.format(Int64(bytes))) == Int64(bytes))
  }

  @Test(arguments: ["", "GiB", "-1B", "1.5GiB", "64", "64 GiB", "64gib", "99999999999TiB", "+1B"])
  func sizesRefused(text: String) { #expect(ByteSize.parse(text) == nil) }

  @Test(arguments: [
    ("1s", 1_000_000_000), ("250us", 250_000), ("10ms", 10_000_000), ("1.5s", 1_500_000_000), ("0.001ms", 1_000),
    ("2h", 7_200_000_000_000), ("7d", 604_800_000_000_000), ("30m", 1_800_000_000_000), ("5ns", 5),
    ("1 s", 1_000_000_000), (".5s", 500_000_000), ("5 Minutes", 300_000_000_000), ("1h 30m", 5_400_000_000_000),
  ]) func spans(text: String, nanoseconds: Int) {
    #expect(TimeSpan.parse(text) == Int64(nanoseconds))
    #expect(TimeSpan.parse(TimeSpan.format(Int64(nanoseconds))) == Int64(nanoseconds))
  }

  @Test(arguments: ["", "s", "1", "-1s", "1s1h", "1h30", "1,500s", "1.5ns", "1e3s", "999999999999d", "1M", "1mss"])
  func spansRefused(text: String) { #expect(TimeSpan.parse(text) == nil) }

  @Test(arguments: ["1@a:1", "65535@[::1]:0", String(repeating: "0a", count: 32) + "@h-1.example:65535"])
  func peersReadBack(text: String) { #expect(Peer(text)?.description == text) }

  @Test(arguments: [
    "", "@a:1", "1@a", "65536@a:1", "1@a:65536", "1@:1", "x@a:1", "1@a b:1", "1@[]:1", "-1@a:1", "1@::1:5",
  ])
  func peersRefused(text: String) { #expect(Peer(text) == nil) }
}
