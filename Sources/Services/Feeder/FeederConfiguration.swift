// The configuration file of `novation oracle feed`.

import Clearing
import Client
import NIOCore
import Platform
import Primitives
public import ServiceKit

public struct FeederConfiguration: Sendable {
  public private(set) var socket: String = ServiceLayout(instance: nil).socket
  private(set) var fallbackSockets: [String] = []
  public private(set) var underlyings: [String] = ["BTC", "ETH"]
  /// Of the standard underlyings, and of the others that `underlyings` names.
  private var symbols: [VenueSymbols] = VenueSymbols.standard
  private(set) var staleAfter: Instant = 10 * Duration64.second
  private(set) var chainInterval: Instant = 10 * Duration64.second
  private(set) var chainAgeMax: Instant = 10 * Duration64.minute
  private(set) var caFile: String = ""
  private(set) var metricsListen: String = ""
  private(set) var logLevel: LogLevel = .info
  private(set) var logFormat: LogFormat = .text
  private var toleranceText: String = "0.5%"
  private var coinbase: String = "https://api.exchange.coinbase.com"
  private var kraken: String = "https://api.kraken.com"
  private var deribit: String = "https://www.deribit.com"

  /// The largest relative difference at which two prices agree.
  package var tolerance: Double { Self.fraction(toleranceText) ?? 0 }

  /// The venues that are enabled.
  var endpoints: [Venue: Endpoint] {
    [Venue.coinbase: coinbase, .kraken: kraken, .deribit: deribit].compactMapValues { try? Endpoint(url: $0) }
  }

  /// The names of those venues.
  public var venues: [String] { endpoints.keys.sorted().map(\.rawValue) }

  func symbols(of underlying: String) -> VenueSymbols {
    symbols.first { $0.underlying == underlying } ?? VenueSymbols(underlying: underlying)
  }

  /// The enabled venues that quote an underlying.
  func venues(of underlying: String) -> [Venue] {
    endpoints.keys.sorted().filter { symbols(of: underlying).ticker(at: $0) != nil }
  }

  /// What `novation init` writes for the validator at `socket`.
  public static func text(socket: String) -> String {
    """
    # Configuration of `novation oracle feed`. /usr/share/doc/novation/oracle.toml explains every setting.

    [node]
    socket = \(JSONText.render(JSONValue.string(socket)))

    """
  }

  /// Relative paths in the file start at its directory. All problems are reported at once.
  public static func load(from path: String) throws(ConfigurationError) -> FeederConfiguration {
    try parse(try TOMLSource.read(path), file: path)
  }

  /// Reads `text`; `file` is its path, for messages and relative paths.
  public static func parse(_ text: String, file: String) throws(ConfigurationError) -> FeederConfiguration {
    // The list of underlyings decides which sections there are, so it is read first.
    var defaults = Self()
    let named = try SettingsReader(text, file: file, settings: settings, defaults: defaults).configuration.underlyings
    for name in named.prefix(Limits.maxUnderlyings) where !defaults.symbols.contains(where: { $0.underlying == name }) {
      defaults.symbols.append(VenueSymbols(underlying: name))
    }
    var reader = try SettingsReader(text, file: file, settings: settings + defaults.symbolSettings, defaults: defaults)
    if reader.problems.isEmpty {
      reader.configuration.resolvePaths(in: FilePaths.directory(of: FilePaths.absolute(file)))
      for (key, message) in reader.configuration.conflicts { reader.refuse(key, message) }
    }
    return try reader.result()
  }

  /// deploy/examples/oracle.toml documents each key.
  package static var settings: [Setting<Self>] {
    let second: Instant = Duration64.second
    return [
      .setting("node", "socket", .path(\.socket)),
      .setting(
        "node", "fallback_sockets",
        .list(\.fallbackSockets, accepted: "a list of absolute paths of sockets") {
          $0.hasPrefix("/") && $0.utf8.count <= UnixSocketPath.bytesMax && !$0.utf8.contains(0)
        }),
      .setting("venues", "coinbase", url(\.coinbase, isOptional: true)),
      .setting("venues", "kraken", url(\.kraken, isOptional: true)),
      .setting("venues", "deribit", url(\.deribit, isOptional: false)),
      .setting("venues", "ca_file", .optionalPath(\.caFile)),
      .setting(
        "index", "underlyings",
        .list(\.underlyings, accepted: "a list of symbols such as \"BTC\"", isAccepted: InstrumentName.isSymbol)),
      .setting(
        "index", "tolerance",
        .text(\.toleranceText, accepted: "a percentage from \"0.05%\" to \"5%\"") { fraction($0) != nil }),
      .setting("index", "stale_after", .duration(\.staleAfter, 4 * second...QuoteBoard.unchangedMax)),
      .setting("chain", "interval", .duration(\.chainInterval, 2 * second...Duration64.minute)),
      .setting("chain", "max_age", .duration(\.chainAgeMax, 5 * second...6 * Duration64.hour)),
      .setting(
        "metrics", "listen",
        .text(\.metricsListen, accepted: "an IP address and a port, such as \"127.0.0.1:7481\", or \"\" for none") {
          $0.isEmpty || SocketAddressText($0).flatMap { try? SocketAddress(ipAddress: $0.host, port: 0) } != nil
        }),
      .setting("log", "level", .choice(\.logLevel)),
      .setting("log", "format", .choice(\.logFormat)),
    ]
  }

  private var symbolSettings: [Setting<Self>] {
    symbols.indices.flatMap { (index: Int) -> [Setting<Self>] in
      let places: [(name: String, place: Setting<Self>.Place<String>)] = [
        ("coinbase", \.symbols[index].coinbase), ("kraken", \.symbols[index].kraken),
        ("deribit_index", \.symbols[index].deribitIndex), ("deribit_options", \.symbols[index].deribitOptions),
      ]
      return places.map {
        .setting(
          symbols[index].underlying, $0.name,
          .text($0.place, accepted: "up to 32 letters, digits, '-' or '_'", isAccepted: VenueSymbols.isSymbol))
      }
    }
  }

  /// Anyone on the path could forge prices that arrive over plain HTTP.
  private static func url(_ place: Setting<Self>.Place<String>, isOptional: Bool) -> Setting<Self>.Kind {
    let accepted: String = "an https:// URL without a query (http:// only on loopback)"
    return .text(place, accepted: accepted + (isOptional ? ", or \"\" to leave the venue out" : "")) { text in
      guard let endpoint = try? Endpoint(url: text) else { return isOptional && text.isEmpty }
      return endpoint.usesTLS || endpoint.isLoopback
    }
  }

  /// The percent sign is required: 0.5 could mean 0.5 % or 50 %.
  private static func fraction(_ text: String) -> Double? {
    guard let number = try? TypedNumber(text), number.unit == "%", (0.05...5).contains(number.double) else {
      return nil
    }
    return number.double / 100
  }

  private mutating func resolvePaths(in directory: String) {
    socket = FilePaths.resolve(TypedPath.expandingHome(socket, in: directory), in: directory)
    if !caFile.isEmpty { caFile = FilePaths.resolve(TypedPath.expandingHome(caFile, in: directory), in: directory) }
  }

  /// Values that are in range and still cannot work.
  private var conflicts: [(key: [String], message: String)] {
    var found: [(key: [String], message: String)] = []
    if socket.utf8.count > UnixSocketPath.bytesMax || socket.utf8.contains(0) {
      found.append(
        (["node", "socket"], "expected a path of at most \(UnixSocketPath.bytesMax) bytes, found \"\(socket)\""))
    }
    if endpoints.count < 2 {
      found.append((["venues", "kraken"], "an index needs a second venue beside Deribit: set coinbase or kraken"))
    } else if let fault = underlyingsFault {
      found.append((["index", "underlyings"], fault))
    }
    if chainAgeMax < 2 * chainInterval {
      found.append(
        (
          ["chain", "max_age"],
          "expected at least twice the interval (\"\(TimeSpan.format(chainInterval))\"), "
            + "found \"\(TimeSpan.format(chainAgeMax))\""
        ))
    }
    do {
      _ = try trustRoots()
    } catch {
      found.append((["venues", "ca_file"], "\(error)"))
    }
    return found
  }

  private var underlyingsFault: String? {
    guard (1...Limits.maxUnderlyings).contains(underlyings.count), Set(underlyings).count == underlyings.count else {
      return "expected 1 to \(Limits.maxUnderlyings) underlyings, each at most once"
    }
    return underlyings.first {
      venues(of: $0).count < 2 || symbols(of: $0).deribitIndex.isEmpty || symbols(of: $0).deribitOptions.isEmpty
    }.map { "\($0) needs a section [\($0)] with deribit_index, deribit_options, and coinbase or kraken" }
  }

  func trustRoots() throws -> TrustRoots { caFile.isEmpty ? .system : try TrustRoots(file: caFile) }
}
