// The local venue servers of Tests/EndToEnd/Venues, and feeders that use them.

import Foundation
import Glibc
import Testing

/// The servers stop when the last reference goes.
final class Venues {
  static let all: [String] = ["coinbase", "kraken", "bitstamp", "gemini", "deribit", "okx", "bybit"]
  /// Those that a configuration need not name.
  static let three: [String] = ["coinbase", "kraken", "deribit"]

  /// The venues that feeders are configured with.
  let names: [String]
  let folder: TemporaryFolder
  private let process = Process()
  private var places: JSON = .null

  /// - Parameter certificate: "good", "other-host", "expired", "other-ca", or "none" for plain HTTP.
  init(_ names: [String] = Venues.all, certificate: String = "good") throws {
    self.names = names
    folder = try #require(TemporaryFolder())
    process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
    process.arguments = [
      "python3", "-B", Package.path("Tests/EndToEnd/Venues/venues.py"), "--dir", folder.directory, "--certificate",
      certificate,
    ]
    try process.run()
    _ = Moment.wait { !folder.read("venues.json").isEmpty || !process.isRunning }
    places = try #require(JSON.parse(folder.read("venues.json")), "the venue servers did not start")
  }

  deinit {
    if process.isRunning { kill(process.processIdentifier, SIGKILL) }
    folder.remove()
  }

  /// Prices, the market, and each venue's mode and request counts.
  var state: JSON { control.get("/").json }

  /// Changes the market or a venue, as in `{"prices": {"BTC": 90000}, "kraken": {"mode": "down"}}`.
  func set(_ changes: String, sourceLocation: SourceLocation = #_sourceLocation) {
    let answer = control.post("/", Array(changes.utf8))
    #expect(answer.status == 200, answer.summary, sourceLocation: sourceLocation)
  }

  /// Writes a feeder's configuration in which every venue is one of these servers, and returns its path.
  func configuration(socket: String, metricsPort: Int? = nil, trustsCA: Bool = true, more: String = "") -> String {
    let name = "oracle-\(UUID().uuidString).toml"
    folder.write(
      name,
      """
      [node]
      socket = "\(socket)"
      \(section(trustsCA: trustsCA))
      [metrics]
      listen = "\(metricsPort.map { "127.0.0.1:\($0)" } ?? "")"
      \(more)

      """)
    return folder.path(name)
  }

  /// The part of a configuration that names these servers.
  func section(trustsCA: Bool = true) -> String {
    let urls = names.map { "\($0) = \"\(places[$0].text)\"\n" }
    return "[venues]\n" + urls.joined() + "ca_file = \"\(trustsCA ? places["ca"].text : "")\""
  }

  /// A configuration that `novation init` wrote, with each venue's URL replaced by that of its server.
  func redirecting(_ configuration: String) -> String {
    configuration.replacing(#/(?m)^(\w+) = "https://[^"]*"/#) { "\($0.1) = \"\(places[String($0.1)].text)\"" }
  }

  var controlPort: Int { Int(places["control"].text.split(separator: ":").last ?? "") ?? 0 }
  private var control: API { API(socket: String(controlPort)) }
}

/// `novation oracle feed` for one validator. The process is killed when the last reference goes.
final class RunningFeeder {
  let process: Process
  /// Keeps the servers running.
  private let venues: Venues
  private let listener: API
  private let logPath: String

  /// - Parameter more: further sections of the configuration.
  init(_ venues: Venues, socket: String, more: String = "", environment: [String] = []) throws {
    self.venues = venues
    let port = Socket.freePort()
    let configuration = venues.configuration(socket: socket, metricsPort: port, more: more)
    listener = API(socket: String(port))
    logPath = configuration + ".log"
    _ = FileManager.default.createFile(atPath: logPath, contents: nil)
    process = try Program.process(["oracle", "feed", "--config", configuration], environment: environment)
    process.standardError = FileHandle(forWritingAtPath: logPath)
    try process.run()
  }

  deinit { if process.isRunning { kill(process.processIdentifier, SIGKILL) } }

  var log: String { TemporaryFolder.contents(of: logPath) }
  var summary: Comment { Comment(rawValue: String(log.suffix(4000))) }
  var metrics: String { listener.get("/metrics").body }

  /// A series as the metrics page writes it, labels included. Nil if the page does not have it.
  func value(_ series: String) -> Double? {
    metrics.split(separator: "\n").first { $0.hasPrefix(series + " ") }.flatMap {
      Double($0.dropFirst(series.count + 1))
    }
  }

  /// Whether a source such as "kraken" or "okx-chain" is in use; nil while the feeder starts.
  func isUp(_ source: String, _ underlying: String = "BTC") -> Bool? {
    value(#"novation_feeder_source_up{source="\#(source)",underlying="\#(underlying)"}"#).map { $0 == 1 }
  }

  func dropped(_ source: String, _ reason: String, _ underlying: String = "BTC") -> Int {
    let labels = #"source="\#(source)",underlying="\#(underlying)",reason="\#(reason)""#
    return Int(value("novation_feeder_source_dropped_total{\(labels)}") ?? 0)
  }
}
