// The configuration file of `novation oracle feed`.

import Clearing
import Client
import NIOCore
import Platform
package import Primitives
public import ServiceKit

public struct FeederConfiguration: Equatable, Sendable {
  /// The venues that a file need not name. Any other is contacted only if the file gives its URL, so that installing a
  /// release never makes a host contact somebody new.
  private static let defaultVenues: [Venue] = [.coinbase, .kraken, .deribit]
  /// The playbooks of releases 0.5.0 and 0.6.0 wrote this line alone for an inventory without feeder settings.
  private static let playbookHeader: String = "# Ansible writes this file from its inventory"
  /// A ticker that is asked for less often would be stale before the next reply.
  private static let tickerIntervalMax: Instant = Limits.freshFor - 500 * Duration64.millisecond
  /// A venue's mere preference slows a ticker down to this at most, which leaves a second for the reply.
  private static let preferredIntervalMax: Instant = Limits.freshFor - Duration64.second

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
  private var urls: [Venue: String] = Dictionary(uniqueKeysWithValues: defaultVenues.map { ($0, $0.api.url) })

  /// A URL as the file writes it, where "" leaves the venue out.
  private subscript(url venue: Venue) -> String {
    get { urls[venue] ?? "" }
    set { urls[venue] = newValue.isEmpty ? nil : newValue }
  }

  /// The largest relative difference at which two prices agree.
  package var tolerance: Double { Self.fraction(toleranceText) ?? 0 }

  /// How long a chain counts as live: a request may fail, and the next may be slow.
  var chainLiveFor: Instant { 2 * chainInterval + VenuePoller.chainTimeout }

  /// How long a chain's volatilities are sent as current ones: two polls of the venue that is asked least often. A poll
  /// lasts until its reply has come, so a venue that answers slowly but in time never causes a gap.
  var surfaceFreshFor: Instant {
    2 * Venue.optionVenues.map(chainInterval(at:)).reduce(VenuePoller.chainTimeout, max)
  }

  /// The venues that are enabled.
  var endpoints: [Venue: Endpoint] { urls.compactMapValues { try? Endpoint(url: $0) } }

  /// The names of those venues.
  public var venues: [String] { endpoints.keys.sorted().map(\.rawValue) }

  func symbols(of underlying: String) -> VenueSymbols {
    symbols.first { $0.underlying == underlying } ?? VenueSymbols(underlying: underlying)
  }

  /// The enabled venues that quote an underlying.
  package func indexVenues(of underlying: String) -> [Venue] {
    Venue.indexVenues.filter { urls[$0] != nil && symbols(of: underlying).tickers[$0] != nil }
  }

  /// The enabled venues that list options on an underlying, in their order of precedence.
  package func optionVenues(of underlying: String) -> [Venue] {
    Venue.optionVenues.filter { urls[$0] != nil && symbols(of: underlying).options[$0] != nil }
  }

  /// How often each of a venue's tickers is asked for: every second, unless the venue allows or prefers fewer requests.
  package func tickerInterval(at venue: Venue) -> Instant {
    let requests = tickerRequests(at: venue)
    let preferred = min(requests * venue.api.preferredSpacing, Self.preferredIntervalMax)
    return max(Duration64.second, preferred, requests * venue.api.requestSpacing)
  }

  /// The least time between any two requests for a venue's tickers. All of them fit into one interval.
  package func tickerSpacing(at venue: Venue) -> Instant {
    min(venue.api.preferredSpacing, tickerInterval(at: venue) / max(1, tickerRequests(at: venue)))
  }

  private func tickerRequests(at venue: Venue) -> Int64 {
    venue.tickerAPI?.joinsTickers == true ? 1 : Int64(underlyings.count { indexVenues(of: $0).contains(venue) })
  }

  /// How often each of a venue's option chains is asked for.
  func chainInterval(at venue: Venue) -> Instant {
    let requests = underlyings.count { optionVenues(of: $0).contains(venue) }
    return max(chainInterval, Instant(requests) * venue.api.requestSpacing)
  }

  /// What `novation init` writes for the validator at `socket`. It names every venue.
  public static func text(socket: String) -> String {
    """
    # Configuration of `novation oracle feed`. /usr/share/doc/novation/oracle.toml explains every setting.

    [node]
    socket = \(JSONText.render(JSONValue.string(socket)))

    [venues]
    # Check that each venue's terms allow your use of its data. "" leaves a venue out.
    \(Venue.allCases.map { "\($0.rawValue) = \"\($0.api.url)\"" }.joined(separator: "\n"))

    """
  }

  /// Relative paths in the file start at its directory. All problems are reported at once.
  /// An empty file is refused, because it would silently take every volatility from one venue.
  public static func load(from path: String) throws(ConfigurationError) -> FeederConfiguration {
    let text = try TOMLSource.read(path)
    let isEmpty = text.split(whereSeparator: \.isNewline).allSatisfy { $0.first { !$0.isWhitespace } ?? "#" == "#" }
    if isEmpty, !text.hasPrefix(playbookHeader) {
      let message = "the file has no settings; begin with a copy of /usr/share/doc/novation/oracle.toml"
      throw ConfigurationError(problems: [.init(file: path, line: nil, key: nil, message: message)])
    }
    return try parse(text, file: path)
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
    let node: [Setting<Self>] = [
      .setting("node", "socket", .path(\.socket)),
      .setting(
        "node", "fallback_sockets",
        .list(\.fallbackSockets, accepted: "a list of absolute paths of sockets") {
          $0.hasPrefix("/") && $0.utf8.count <= UnixSocketPath.bytesMax && !$0.utf8.contains(0)
        }),
    ]
    let venues: [Setting<Self>] = Venue.allCases.map { .setting("venues", $0.rawValue, url(\.[url: $0])) }
    return node + venues + [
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
      var places: [(name: String, place: Setting<Self>.Place<String>)] = []
      for venue in Venue.indexVenues { places.append((VenueSymbols.tickerKey(venue), \.symbols[index][ticker: venue])) }
      for venue in Venue.optionVenues {
        places.append((VenueSymbols.optionsKey(venue), \.symbols[index][options: venue]))
      }
      return places.map {
        .setting(
          symbols[index].underlying, $0.name,
          .text($0.place, accepted: "up to 32 letters, digits, '-' or '_'", isAccepted: VenueSymbols.isSymbol))
      }
    }
  }

  /// Anyone on the path could forge prices that arrive over plain HTTP.
  private static func url(_ place: Setting<Self>.Place<String>) -> Setting<Self>.Kind {
    let accepted = "an https:// URL without a query (http:// only on loopback), or \"\" to leave the venue out"
    return .text(place, accepted: accepted) { text in
      guard let endpoint = try? Endpoint(url: text) else { return text.isEmpty }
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
    if let conflict = venueConflict { found.append(conflict) }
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

  /// The first reason why the venues cannot price the underlyings.
  private var venueConflict: (key: [String], message: String)? {
    if Venue.indexVenues.count(where: { urls[$0] != nil }) < 2 {
      return (["venues"], "an index needs two of \(Self.list(Venue.indexVenues.map(\.rawValue)))")
    }
    if Venue.optionVenues.allSatisfy({ urls[$0] == nil }) {
      return (["venues"], "forwards and volatilities need one of \(Self.list(Venue.optionVenues.map(\.rawValue)))")
    }
    if let fault = underlyingsFault { return (["index", "underlyings"], fault) }
    return Venue.indexVenues.first { tickerInterval(at: $0) > Self.tickerIntervalMax }.map { venue in
      let count = Self.tickerIntervalMax / venue.api.requestSpacing
      return (
        ["venues", venue.rawValue], "its rate limit allows \(count) underlyings; leave it out of the others' sections"
      )
    }
  }

  private var underlyingsFault: String? {
    guard (1...Limits.maxUnderlyings).contains(underlyings.count), Set(underlyings).count == underlyings.count else {
      return "expected 1 to \(Limits.maxUnderlyings) underlyings, each at most once"
    }
    let tickers = Self.list(Venue.indexVenues.filter { urls[$0] != nil }.map(VenueSymbols.tickerKey))
    let options = Self.list(Venue.optionVenues.filter { urls[$0] != nil }.map(VenueSymbols.optionsKey))
    return underlyings.first { indexVenues(of: $0).count < 2 || optionVenues(of: $0).isEmpty }
      .map { "\($0) needs a section [\($0)] with two of \(tickers) and one of \(options)" }
  }

  private static func list(_ keys: [String]) -> String { "(" + keys.joined(separator: ", ") + ")" }

  func trustRoots() throws -> TrustRoots { caFile.isEmpty ? .system : try TrustRoots(file: caFile) }
}
