// `query account --watch` on terminals of several sizes, against prepared answers and against a real node.

import Foundation
import Glibc
import Synchronization
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct AccountScreenTests {
    private let watch = ["query", "account", String(repeating: "a", count: 64), "--watch"]

    @Test func aSmallAccountShowsEveryPartOnASmallTerminal() throws {
      let screen = try draw(SampleRisk(positions: 2, orders: 1).text).joined(separator: "\n")
      for part in [
        "equity 100,000.00", "unrealised 1,234.50", "net 1,132.00", "INITIAL +MAINTENANCE +STOP",
        "if BTC falls +not reached", #"if BTC rises +\+31\.2% to 131,290"#, "margin set by: BTC rises by 18%",
        #"BTC +100,000 +-0\.9279 "#, "today .* at expiry 22APR26", "▲ 100,000 now", "[\u{2801}-\u{28ff}]{20}",
        #"WHOLE POSITION.*\nBTC-22APR26-110001-C +-2 .*1,234\.50 +-0\.9279"#,
        "stop +BTC-22APR26 +buy +1 +market +if mark >= 115,000",
        "order +BTC-22APR26-100000-C +sell",
      ] {
        #expect(screen.contains(try Regex(part)), "\(part) is missing from\n\(screen)")
      }
      #expect(!screen.contains("not shown"), "\(screen)")
    }

    @Test(arguments: [(80, 24, 1), (80, 24, 2), (80, 24, 8), (160, 50, 2), (60, 20, 1)])
    func rowsThatDoNotFitAreCounted(columns: Int, rows: Int, underlyings: Int) throws {
      let symbols = Array(["BTC", "ETH", "SOL", "XRP", "ADA", "DOT", "LTC", "BNB"].prefix(underlyings))
      let sample = SampleRisk(symbols: symbols, positions: 500, orders: 3_000, stops: 40)
      let lines = try draw(sample.text, columns: columns, rows: rows)
      let screen = lines.joined(separator: "\n")
      #expect(lines.count <= rows && lines.allSatisfy { $0.count <= columns }, "\(screen)")
      let positions = lines.filter { $0.contains(/^[A-Z]{3}-22APR26-11/) }
      let stops = lines.count { $0.hasPrefix("stop ") }
      #expect(positions.first?.contains(" -500 ") == true && stops > 0, "\(screen)")
      #expect(
        screen.contains("not shown: \(500 - positions.count) positions, \(40 - stops) stops, 3,000 orders"), "\(screen)"
      )
      if rows >= 24 { #expect(screen.contains("VALUE BY BTC PRICE"), "\(screen)") }
    }

    @Test(arguments: [
      (SampleRisk(symbols: [], positions: 0, orders: 0, stops: 0), "no positions or open orders"),
      (SampleRisk(hasHistory: false), "history index"), (SampleRisk(hasPrices: false), "no price for BTC"),
      (SampleRisk(isStale: true), "stale or doubtful prices for BTC"),
      (SampleRisk(buffer: "-1.000000"), "below the stop level"),
      (SampleRisk(expiry: .computing), "after 22APR26 (in 1 h 15 min):  computing"),
      (SampleRisk(hasPrices: false, expiry: .computing), "after 22APR26 (in 1 h 15 min):  no price"),
      (SampleRisk(expiry: .harmful(secondsToFade: 0)), "expiring hedges fade now"),
    ]) func whatIsMissingOrWrongIsSaid(sample: SampleRisk, words: String) throws {
      let screen = try draw(sample.text).joined(separator: "\n")
      #expect(screen.contains(words), "\(screen)")
    }

    @Test(arguments: [(80, 24), (60, 20), (40, 40)])
    func aHarmfulExpiryIsShownWithAWarning(columns: Int, rows: Int) throws {
      let lines = try draw(SampleRisk(expiry: .harmful(secondsToFade: 2_700)).text, columns: columns, rows: rows)
      let screen = lines.joined(separator: "\n")
      #expect(lines.count <= rows && lines.allSatisfy { $0.count <= columns }, "\(screen)")
      let words = screen.split(whereSeparator: \.isWhitespace).joined(separator: " ")
      for part in [
        "by expiry 22APR26, at unchanged prices, equity is 23,125 below the maintenance margin",
        "expiring hedges fade from 2026-04-22T07:30:00Z, in 45 min", "after 22APR26 96,250.00 75,125.00",
        columns < 60 ? "after 22APR26 25,042.00" : "75,125.00 25,042.00",
        "after 22APR26 (in 1 h 15 min): equity 52,000.00 BTC delta -5 ",
      ] {
        #expect(words.contains(part), "\(part) is missing from\n\(screen)")
      }
    }

    @Test func aHarmlessExpiryBringsNoWarningAndLeavesRoomForTheDrawing() throws {
      let screen = try draw(SampleRisk(positions: 500, expiry: .harmless).text).joined(separator: "\n")
      #expect(screen.contains("75,125.00") && screen.contains("VALUE BY BTC PRICE"), "\(screen)")
      #expect(!screen.contains("by expiry"), "\(screen)")
    }

    @Test func theNodesTextCannotDriveTheTerminal() throws {
      let text = SampleRisk(isStale: true, expiry: .harmful(secondsToFade: 60)).text
        .replacing(/BTC|22APR26|local|gtc|mark"|buy/) { #"\u001b[2J\u202e\n"# + $0.output }
      let screen = try draw(text, columns: 160, rows: 50).joined(separator: "\n")
      #expect(screen.contains("\u{fffd}[2J\u{fffd}\u{fffd}BTC"), "\(screen)")
      #expect(!screen.unicodeScalars.contains { $0 == "\u{1b}" || $0 == "\u{202e}" }, "\(screen)")
    }

    /// Every other figure is replaced, so that ranges and differences become extreme too.
    @Test(arguments: ["1e308", "-1e308", "nan", "inf", "", "0", "1e-320", "-9223372036854.775808"])
    func extremeFiguresDoNotCrash(figure: String) throws {
      var isReplaced = false
      let text = SampleRisk(symbols: ["BTC", "ETH"], expiry: .harmful(secondsToFade: 60)).text.replacing(/"-?\d+\.\d+"/)
      { match in
        isReplaced.toggle()
        return isReplaced ? "\"\(figure)\"" : String(match.output)
      }
      let counts = text.replacing(#""orderCount":2"#, with: #""orderCount":\#(Int.min)"#)
        .replacing(#""triggerCount":1"#, with: #""triggerCount":\#(Int.max)"#)
      #expect(try draw(counts, columns: 160, rows: 50).count <= 50)
    }

    @Test(arguments: [40, 160]) func fewerLevelsAfterAnExpiryDoNotCrash(columns: Int) throws {
      let text = SampleRisk(expiry: .harmless).text.replacing(/,\{"level":"stop","amount":"25042[^}]*\}/, with: "")
      let screen = try draw(text, columns: columns, rows: 50).joined(separator: "\n")
      #expect(screen.contains("75,125.00") && !screen.contains("25,042.00"), "\(screen)")
    }

    @Test func aTinyTerminalDoesNotCrash() throws {
      #expect(try draw(SampleRisk().text, columns: 1, rows: 1).count == 1)
    }

    @Test func aFailureIsShownAboveTheLastScreen() throws {
      let sample = SampleRisk(positions: 500).text
      let frames = try frames(count: 3, columns: 80, rows: 24) { $0 == 1 ? nil : sample }
      #expect(frames.map { $0.first?.hasPrefix("no response:") } == [false, true, false], "\(frames)")
      #expect(frames.allSatisfy { $0.last?.hasPrefix("not shown:") == true }, "\(frames)")
    }

    @Test func aNodeThatStopsAdvancingIsReported() throws {
      let frames = try frames(count: 11, columns: 80, rows: 24) { _ in SampleRisk().text }
      let isReported = frames.map { $0.contains { $0.hasPrefix("no new block for") } }
      #expect(isReported.first == false && isReported.last == true, "\(frames)")
    }

    @Test func watchNeedsOneAccountAndHasNoProof() {
      for words in [["query", "account", "--watch"], watch + ["--proof"]] {
        #expect(Program.run(words + ["--socket", "/nonexistent"]).code == 2)
      }
      #expect(Program.run(watch + ["--socket", "/nonexistent"]).code == 3)
    }

    @Test func aRemoteTraderWatchesThroughARestart() throws {
      let devnet = try Devnet(["--trading", "--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      let future = try devnet.future()
      #expect(devnet.place("buy", future.name, "3", at: String(future.mark), by: "bob").code == 0)
      #expect(devnet.place("sell", future.name, "3", at: String(future.mark)).code == 0)
      let remote = ["query", "account", devnet.account("alice"), "--watch", "--node", devnet.url(0)]
      var screen = ""
      let isComplete = Moment.wait {
        screen = devnet.run(remote + ["--count", "1"], columns: 80).output
        return screen.contains("margin set by: BTC rises")
      }
      let position = try Regex("\(future.name) +-3 .* -3 ")
      #expect(isComplete && screen.contains(position), "\(screen)")

      let process = try Program.process(remote + ["--json"])
      for name in ["out", "err"] { devnet.folder.write(name, "") }
      process.standardOutput = FileHandle(forWritingAtPath: devnet.folder.path("out"))
      process.standardError = FileHandle(forWritingAtPath: devnet.folder.path("err"))
      try process.run()
      defer { kill(process.processIdentifier, SIGKILL) }
      func documents() -> [JSON] {
        devnet.folder.read("out").split(separator: "\n").compactMap { JSON.parse(String($0)) }
      }
      try #require(Moment.wait { !documents().isEmpty })
      try #require(devnet.signal(SIGTERM, 0))
      try #require(Moment.wait { devnet.folder.read("err").contains("retrying:") })
      let before = documents().count
      try #require(devnet.restart(0).code == 0)
      #expect(Moment.wait { documents().count > before })
      #expect(documents().last?["positions"][0]["quantity"].text == "-3.000")
    }

    private func draw(_ document: String, columns: Int = 80, rows: Int = 24) throws -> [String] {
      try #require(try frames(count: 1, columns: columns, rows: rows) { _ in document }.first)
    }

    /// The lines of each screen on a terminal. `answer` gets the number of the request, and gives nil for a failure.
    private func frames(count: Int, columns: Int, rows: Int, _ answer: @escaping @Sendable (Int) -> String?) throws
      -> [[String]]
    {
      let requests = Atomic(0)
      let server = try RecordingProxy(to: API(socket: "/nonexistent")) { request, _ in
        // The command's question about the node's release is no frame.
        let body = request.path == "/v1/status" ? nil : answer(requests.add(1, ordering: .relaxed).oldValue)
        var reply = Answer()
        reply.status = body == nil ? 502 : 200
        reply.body = body ?? ""
        return reply
      }
      defer { server.stop() }
      let words = [try #require(Program.path)] + watch + ["--count", String(count), "--socket", server.socket]
      let line = "stty rows \(rows) cols \(columns); NO_COLOR=1 " + words.joined(separator: " ")
      let result = Program.runTool(["script", "-qec", line, "/dev/null"])
      try #require(result.code == 0, result.summary)
      return result.output.components(separatedBy: "\u{1b}[H").dropFirst().map { frame in
        let text = frame.replacing(/\e\[(?:K|J|\?\d+[hl])/, with: "").replacingOccurrences(of: "\r", with: "")
        return text.components(separatedBy: "\n").reversed().drop(while: \.isEmpty).reversed()
      }
    }
  }
}
