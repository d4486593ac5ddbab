// The texts that `Node` reads from files, options and servers: reading never traps, what can be written again reads as the
// same, and what is done first with a value does not trap either.

import ProofFixtures
import APIModel
import Clearing
import Client
import Consensus
import DevTools
import Execution
public import FuzzTargets
import Ledger
import Maintenance
import Node
import NovationVerifier
import Platform
import Primitives
import ServiceKit
import Simulator
import Sodium
import Topologies
import Verifier
import Wire

/// For what the targets start from.
func sure<Value>(_ make: () throws -> Value) -> Value {
  do { return try make() } catch { fatalError("a sample is not valid: \(error)") }
}

extension FuzzTarget {
  public static let readers: [FuzzTarget] =
    words + tables + csv + documents + recordMessages + venues + ethereum + serviceSettings + [agentReplies]

  /// `read` throws where it refuses. It must take every seed, or a change of a format would leave its target blind.
  static func reader(
    _ name: String, _ seeds: @autoclosure @escaping @Sendable () throws -> [String],
    _ read: @escaping @Sendable ([UInt8]) throws -> Void
  ) -> FuzzTarget {
    FuzzTarget(
      name,
      seeds: {
        let seeds = sure(seeds).map { Array($0.utf8) }
        sure { try seeds.forEach(read) }
        return seeds
      }, run: { try? read($0) })
  }

  private static func roundTrip<Value: Equatable & Sendable>(
    _ name: String, _ seeds: [String], read: @escaping @Sendable (String) throws -> Value?,
    write: @escaping @Sendable (Value) -> String
  ) -> FuzzTarget {
    reader(name, seeds) { bytes in
      let value = try present(read(String(decoding: bytes, as: UTF8.self)))
      precondition((try? read(write(value))) == value, "\(name) changed")
    }
  }

  private static let words: [FuzzTarget] = [
    roundTrip(
      "account-text", [AccountID(words: (1, 2, 3, 4)).address, AccountID.zero.hex], read: { try AccountID(text: $0) },
      write: { $0.address }),
    roundTrip("byte-size", ["64GiB", "1000B"], read: ByteSize.parse, write: ByteSize.format),
    FuzzTarget(
      "growth-meter", seeds: { [GrowthMeter(time: 1).wireBytes] },
      run: { bytes in
        guard var meter = try? WireReader.decode(GrowthMeter.self, from: bytes) else { return }
        precondition(meter.wireBytes == bytes, "a meter changes when it is written again")
        meter.add(bytes: 4096, blocks: 1, through: Duration64.day)
        precondition(meter.bytesPerDay?.isFinite != false && meter.bytesPerBlock.isFinite, "a rate is no number")
      }),
    roundTrip(
      "typed-amount", ["-$1,234.50", ".5e3 USD", "2.500,5k"], read: { try TypedDecimal.money($0) },
      write: { Decimal.format($0, scale: Decimal.moneyScale) }),
    roundTrip(
      "typed-time", ["Fri, 27 Mar 2026 8:00:00.5 PM +0100", "27/03/2026 08:00", "1774598400000"],
      read: { try TypedTime($0).time }, write: ISO8601.format),
    roundTrip(
      "typed-instrument", ["btc-01apr26t14-1.25-call", "BTC 2026-04-01", "btc-combo-07"],
      read: { try TypedName.instrument($0) }, write: { $0 }),
    roundTrip("time-span", ["250us", "1.5s", "7d"], read: TimeSpan.parse, write: TimeSpan.format),
    roundTrip(
      "peer-address", ["2@10.0.0.3:7470", "1@[fd00::1]:1", "\(Sample.account)@validator.example:7470"],
      read: { Peer($0) }, write: { $0.description }),
    roundTrip(
      "url", ["https://Node.example:8443/a/b/", "http://[fd00::1]"], read: { try Endpoint(url: $0) },
      write: { $0.description }),
    roundTrip("key-file", sure(Sample.keyFiles), read: { try KeyFile.parse($0, path: "a.key").text() }, write: { $0 }),
    reader("header-list", [#"Text/Event-Stream;q=0.9, a/b; x="1,\"2""#]) { bytes in
      let names: [String] = HeaderList.names(in: String(decoding: bytes, as: UTF8.self))
      precondition(HeaderList.names(in: names.joined(separator: ", ")) == names, "a list changes when it is read again")
    },
    reader("saved-key-file", try Sample.keyFiles().map { "\u{feff}" + $0.replacing("\n", with: "\r\n") }) { bytes in
      _ = try? KeyFile.read([0xff, 0xfe] + bytes, path: "a.key")
      _ = try KeyFile.read(bytes, path: "a.key")
    },
    reader("event-stream", ["id: 7.1\r\nevent: block\r\ndata: {}\r\n\r\n: alive\n\ndata: a\ndata\n\n"]) { bytes in
      var (whole, single) = (ServerSentEventParser(limit: 256), ServerSentEventParser(limit: 256))
      var (events, others): ([ServerSentEvent], [ServerSentEvent]) = ([], [])
      let fits = (whole.read(bytes, into: &events), bytes.allSatisfy { single.read([$0], into: &others) })
      precondition(fits.0 == fits.1 && events == others, "events depend on the pieces in which they come")
    },
  ]

  private static let tables: [FuzzTarget] = [
    reader("configuration", Sample.configurations) { bytes in
      _ = try NodeConfiguration.parse(String(decoding: bytes, as: UTF8.self), file: "/etc/n.toml")
    },
    reader("topology", [Sample.topology]) { bytes in
      let topology = try TopologyFile.parse(String(decoding: bytes, as: UTF8.self), file: "t.toml")
      precondition(!topology.validators.isEmpty && topology.unknownDistances.isEmpty, "a topology with gaps")
    },
    reader("option-chain", [Sample.optionChain], readOptionChain),
    FuzzTarget("gzip", seeds: { [Sample.compressed, Sample.compressed + Sample.compressed] }) {
      try? readOptionChain($0)
    },
  ]

  private static func readOptionChain(_ bytes: [UInt8]) throws {
    let recording = try withFile(bytes) { try OptionChainReader.read([$0]) }
    let pillars = recording.snapshots.flatMap(\.expiries).flatMap(\.pillars)
    precondition(pillars.allSatisfy { (0.01...20).contains($0) }, "a volatility that nobody can publish")
  }

  private static let unsigned = Transaction(
    chain: .zero, signer: .zero, nonce: 1, expiry: 1, mode: .bestEffort, actions: [.cancel(.all)])

  private static let documents: [FuzzTarget] = [
    reader("json", [#"{"a":[1,-2.5e3,18446744073709551615,null,true],"\u00e9\n":{"b":"\ud83d\ude00"}}"#]) { bytes in
      let value = try JSONText.read(JSONValue.self, strictly: bytes)
      // Rendering rounds fractions to `Double` once. From then on, text and value must agree.
      let rounded = sure { try JSONText.read(JSONValue.self, Array(JSONText.render(value).utf8)) }
      let again = sure { try JSONText.read(JSONValue.self, Array(JSONText.render(rounded, pretty: false).utf8)) }
      precondition(again == rounded, "a JSON document changed")
    },
    reader("json-number", ["-12.50e-3", "9223372036854.775807", "1E+18"]) { bytes in
      let number = try present(JSONNumber(String(decoding: bytes, as: UTF8.self)))
      precondition(JSONNumber(number.plain).map { $0 == number } ?? (number.plain.count > 400), "a number changed")
      guard let exact = Decimal.parse(number.plain, scale: 6) else { return }
      precondition(number.rounded(scale: 6) == exact, "rounding changed an exact number")
    },
    reader("submit-file", [#"{"actions":[{"type":"place",\#(Sample.order)}]}"#, Hex.encode(unsigned.wireBytes)]) {
      bytes in
      guard case .actions(let document) = try SubmitFile(bytes, name: "file") else { return }
      _ = try ActionDocument(document, terms: Sample.terms)
    },
    reader("trust-file", [TrustFile(chain: .zero, groupKey: Sample.key.publicKey).text]) { bytes in
      let text = try TrustFile(bytes).text
      precondition((try? TrustFile(Array(text.utf8)).text) == text, "a trust file changed")
    },
    reader("successions", [Sample.successions]) { bytes in
      var trust = TrustFile(chain: .zero, groupKey: Sample.key.publicKey)
      try trust.follow(bytes, now: 0)
      precondition(trust.groupKey == Sample.key.publicKey, "a pin without validators followed a succession")
    },
    reader("genesis-file", Sample.geneses) { bytes in
      let file = try withFile(bytes) { try GenesisFile.load($0) }
      _ = file.render(style: Style(isOn: false))
      let genesis = try file.genesis()
      _ = ClearingHouse(genesis: genesis.market, chain: genesis.chain)
    },
    reader("actions", Sample.actions.map { #"{"clientId":7,"mode":"bestEffort","actions":[\#($0)]}"# }) { bytes in
      let document = try ActionDocument(JSONText.read(strictly: bytes), terms: Sample.terms)
      for action in document.actions { _ = action.wireBytes }
    },
    reader("firm-quote", [JSONText.render(FirmQuoteDocument(Sample.quote, underlyings: Sample.terms.underlyings))]) {
      let quote = try FirmQuoteDocument.quote(in: $0, from: "quote.json", terms: Sample.terms)
      precondition(quote == Sample.quote, "a forged quote")
    },
    // A maker can sign anything, and the taker prints it.
    FuzzTarget("firm-quote-bytes", seeds: { [Sample.quote.wireBytes] }) { bytes in
      guard let quote = try? WireReader.decode(FirmQuote.self, from: bytes) else { return }
      _ = FirmQuoteDocument(quote, underlyings: Sample.terms.underlyings)
    },
    reader("observation-line", Sample.observations) { bytes in
      let quote = try ObservationLine.parse(bytes, underlyings: Sample.terms.underlyings)
      var judge = FeedJudge()
      try judge.take(quote, reference: nil, isListed: true, now: 1_767_600_000 * Duration64.second)
    },
    reader("backup-manifest", [Sample.backup]) { _ = try present(JSONText.parse(BackupManifest.self, $0)) },
    reader("sealing-key", [JSONText.render(Sample.fixture.sealingDocument(), pretty: false)]) { bytes in
      let terms = try Sample.fixture.verifier.sealingTerms(in: bytes, now: Sample.fixture.header.timestamp)
      precondition(terms.key == ProofFixture.sealingKey && terms.fee == 250_000, "terms that no state had")
    },
    reader("proof", try Sample.proofs()) { bytes in
      let (genesis, group) = (Sample.fixture.genesis, Sample.fixture.group.publicKey)
      let report = try ProofVerifier(chain: genesis.chain, groupKey: group, genesis: genesis).verify(bytes)
      precondition(Sample.fixture.headers.contains { $0.height == report.height }, "a block that never was")
      _ = report.render(style: Style(isOn: false))
    },
    // The first byte chooses what the document should prove.
    reader("library-proof", try zip("crhoi", Sample.libraryProofs()).map { "\($0)\($1)" }) { bytes in
      let (fixture, document) = (Sample.fixture, bytes.dropFirst())
      let verifier = try OfflineVerifier(chainID: fixture.genesis.chain.hex, groupKey: fixture.group.publicKey.hex)
      let block: CertifiedBlock =
        switch bytes.first.map({ Unicode.Scalar($0) }) {
        case "r": try verifier.receipt(of: Digest(words: (2, 0, 0, 9)).hex, in: document).block
        case "h": try verifier.holdings(of: fixture.account.hex, in: document).block
        case "o": try verifier.order(of: fixture.account.hex, in: document).block
        case "i": try verifier.contract(named: ProofFixture.settled, in: document).block
        default: try verifier.certificate(in: document)
        }
      precondition(block.stateRoot == fixture.tree.root.hex, "a state that never was")
    },
  ]
}
