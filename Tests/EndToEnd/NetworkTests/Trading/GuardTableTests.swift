// The table of guards, against the command and the Swift library. test_guard_table.py runs it against Python.

import Foundation
import NovationClient
import Synchronization
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct GuardTableTests {
    private typealias Outcome = (name: String, text: String)

    private enum Phase { case beforeJump, failing, working }

    /// Who sends a row's action.
    private enum Sender: CaseIterable {
      case command, strictCommand, commandAtPrompt, library, strictLibrary

      var client: String { self == .library || self == .strictLibrary ? "swift" : "command" }
      var isStrict: Bool { self != .command && self != .library }
    }

    private static let call: String = "ETH-24JUN26-3850-C"
    private let table: JSON

    init() throws {
      table = try #require(JSON.parse(TemporaryFolder.contents(of: PackageRoot.path("Tests/EndToEnd/guards.json"))))
    }

    @Test func theManualListsEveryGuard() throws {
      let page = TemporaryFolder.contents(of: PackageRoot.path("docs/spec/market/order-entry.md"))
      let section = try #require(page.components(separatedBy: "\n## ").first { $0.hasPrefix("Typing errors") })
      let listed = section.matches(of: /\n\| \*\*(.+?)\*\*/).map { String($0.1) }
      #expect(Set(listed) == Set(table["rows"].list.map { $0["guard"].text }))
    }

    @Test func theCommandAndTheLibraryFollowTheTable() async throws {
      let devnet = try Devnet(["--validators", "1", "--clock-start", "2026-03-25T09:00:00Z"], nodes: 1)
      defer { devnet.tearDown() }
      try #require(
        Moment.wait {
          !devnet.api(0).get("/v1/sealing").json["key"].text.isEmpty
            && !devnet.api(0).get("/v1/instruments/\(Self.call)").json["instrument"]["markPrice"].text.isEmpty
        })
      let legs = table["legs"].members.flatMap { ["--leg", "\($0.key):\($0.value.rendered)"] }
      let combo = devnet.ask(["combo", "create", "--key", devnet.keyPath("bob")] + legs).json["combos"][0].text
      var clientID = 0
      for template in table["rows"].list {
        for sender in Sender.allCases where Self.isTried(template, by: sender) {
          clientID += 1
          let text = template.rendered.replacing("$COMBO", with: combo)
          let row = try #require(JSON.parse(text.replacing(#""clientId":"7""#, with: #""clientId":"\#(clientID)""#)))
          try await place(row["book"].list, by: "maker1", on: devnet)
          try await place(row["own"].list, by: "alice", on: devnet)
          let outcome: Outcome
          if sender.client == "command" {
            outcome = try command(row, by: sender, on: devnet)
          } else {
            outcome = try await library(row, isStrict: sender.isStrict, on: devnet)
          }
          #expect(
            Self.isExpected(outcome, of: row, by: sender),
            "\(sender), \(row["guard"].text): \(row["case"].text): \(outcome)")
          for name in ["alice", "maker1"] {
            try await trader(name, at: devnet.socket(0), devnet).submit([.cancelAll()])
          }
        }
      }
      try expectOnlyAPersonIsStopped(on: devnet)
      try await expectNoReadForEachOrder(on: devnet)
      try await expectFirstReceiptForRetry(on: devnet)
      try await expectNoRefusalOnOldMarks(on: devnet)
    }

    /// At a prompt, only the rows are tried in which strictness matters.
    private static func isTried(_ row: JSON, by sender: Sender) -> Bool {
      if sender == .commandAtPrompt, row["strict"] == .null { return false }
      return row["clients"] == .null || row["clients"].list.contains(.string(sender.client))
    }

    private static func isExpected(_ outcome: Outcome, of row: JSON, by sender: Sender) -> Bool {
      let isStrict = sender.isStrict || row["alwaysStrict"].list.contains(.string(sender.client))
      let name: String = isStrict && row["strict"] != .null ? row["strict"].text : row["outcome"].text
      let phrases: [String] = [row["says"].text, name == "refused" ? row["refusalSays"].text : ""]
      return outcome.name == name && phrases.allSatisfy { $0.isEmpty || outcome.text.contains($0) }
    }

    /// A terminal alone makes no person: a script that is started from one must run as it does anywhere else.
    private func expectOnlyAPersonIsStopped(on devnet: Devnet) throws {
      let order = [
        "order", "place", "--side", "buy", "--instrument", Self.call, "--quantity", "0.1", "--price", "2190",
      ]
      let bid = try Prompt.line(order + ["--key", devnet.keyPath("alice"), "--socket", devnet.socket(0)])
      devnet.folder.write("bid.sh", bid + "\nexit $?\n")
      let script = "sh " + devnet.folder.path("bid.sh")
      let cases: [(line: String, code: Int32)] = [
        (bid, 1), ("\(bid) --json --strict", 1), (script, 0), ("\(bid) --json", 0), ("\(bid) </dev/null", 0),
        ("\(bid) >/dev/null", 0), ("receipt=$(\(bid))", 0), ("script -qec \"exec \(bid)\" /dev/null", 0),
      ]
      for (line, code) in cases {
        let result = Program.atFreshPrices { Prompt.enter(line, in: devnet.folder) }
        #expect(result.code == code && result.error.contains("far from the mark"), "\(line): \(result.summary)")
      }
      let cancelled = devnet.ask(["order", "cancel", "--all", "--key", devnet.keyPath("alice")])
      #expect(cancelled.json["orders"].list.count == cases.filter { $0.code == 0 }.count, cancelled.summary)
    }

    private func expectFirstReceiptForRetry(on devnet: Devnet) async throws {
      let seller = try await trader("maker1", at: devnet.socket(0), devnet)
      var buyer = try await trader("maker2", at: devnet.socket(0), devnet)
      buyer.isStrict = true
      buyer.onWarning = { _ in }
      let generous: [TradeAction] = [.place(.buy, 1, of: Self.call, at: 3650)]
      _ = try await Self.atFreshPrices { try await seller.submit([.place(.sell, 1, of: Self.call, at: 400)]) }
      let first = try await Self.atFreshPrices { try await buyer.submit(generous, clientID: 41) }
      let second = try await buyer.submit(generous, clientID: 41)
      #expect(first.fills.count == 1 && second.height == first.height)

      // A restarted program cannot know that it is a retry.
      var restarted = try await trader("maker2", at: devnet.socket(0), devnet)
      restarted.isStrict = true
      let refusal = await #expect(throws: NovationError.self) { try await restarted.submit(generous, clientID: 41) }
      #expect(String(describing: refusal).contains("an earlier attempt with this client ID is not affected"))
    }

    /// The trader remembers a mark of 10 from before a jump. Then the node fails to give the new one, and then gives it.
    private func expectNoRefusalOnOldMarks(on devnet: Devnet) async throws {
      let phase = Mutex<Phase>(.beforeJump)
      let proxy = try RecordingProxy(to: devnet.api(0)) { request, forward in
        guard request.path.hasPrefix("/v1/instruments") || request.path.hasPrefix("/v1/accounts") else {
          return forward()
        }
        var answer = Answer()
        switch phase.withLock({ $0 }) {
        case .beforeJump:
          answer.status = 200
          answer.body = #"{"instruments": [{"name": "\#(Self.call)", "markPrice": "10"}]}"#
        case .failing: answer.status = 404
        case .working: answer = forward()
        }
        return answer
      }
      defer { proxy.stop() }
      let warnings = Mutex<[String]>([])
      let node = try await NodeClient(.socket(proxy.socket), groupKey: devnet.groupKey, timeout: .seconds(120))
      var sender = try Trader(node, key: TradingKey(file: devnet.keyPath("maker2")))
      sender.isStrict = true
      sender.onWarning = { text in warnings.withLock { $0.append(text) } }
      let bid: TradeAction = .place(.buy, 1, of: Self.call, at: 300)
      // Two contracts make it read the list of all.
      try await sender.check([.place(.buy, 1, of: Self.call, at: 5), .place(.buy, 1, of: "ETH-24JUN26-2100-C", at: 5)])
      // A mark is fresh for a second.
      try await Task.sleep(for: .milliseconds(1100))

      phase.withLock { $0 = .failing }
      _ = proxy.takeRequests()
      for _ in 0..<2 { try await sender.check([bid, .amend(order: 999_999, price: 300)]) }
      #expect(warnings.withLock { $0.count == 2 && $0.allSatisfy { $0.contains("mark of 10") } })
      #expect(proxy.takeRequests().map(\.path) == ["/v1/accounts/\(sender.account)", "/v1/instruments/\(Self.call)"])

      phase.withLock { $0 = .working }
      _ = try await Self.atFreshPrices { try await sender.submitSealed([bid]) }
      #expect(warnings.withLock { $0.count } == 2)
      #expect(!proxy.takeRequests().contains { $0.target.contains(Self.call) })
    }

    private func expectNoReadForEachOrder(on devnet: Devnet) async throws {
      let proxy = try RecordingProxy(to: devnet.api(0))
      defer { proxy.stop() }
      let maker = try await trader("maker2", at: proxy.socket, devnet)
      _ = proxy.takeRequests()
      for price: FixedDecimal in [100, 110, 120] {
        let placed = try await Self.atFreshPrices {
          try await maker.submit([.place(.buy, 1, of: Self.call, at: price)])
        }
        let id = try #require(placed.orders.first).id
        _ = try await Self.atFreshPrices { try await maker.submit([.amend(order: id, price: price + 1)]) }
      }
      let reads = proxy.takeRequests().filter { $0.method == "GET" }.map(\.path)
      #expect(reads == ["/v1/instruments/\(Self.call)"])
      await #expect(throws: NovationError.self) { try await maker.check([.place(.buy, 1, of: Self.call, at: 3650)]) }
    }

    // MARK: The command

    private func command(_ row: JSON, by sender: Sender, on devnet: Devnet) throws -> Outcome {
      let action = row["action"]
      var options = ["--key", devnet.keyPath("alice")]
      if row["sealed"].flag { options += ["--sealed", "--seal-expiry", "2m"] }
      if row["override"].flag { options.append("--allow-far-price") }
      if sender == .strictCommand { options.append("--strict") }
      devnet.folder.write("actions.json", #"{"actions": [\#(action.rendered)]}"#)
      let words =
        Self.words(for: action, taker: devnet.account("bob")) ?? ["submit", devnet.folder.path("actions.json")]
      if sender == .commandAtPrompt {
        let line = try Prompt.line(words + options + ["--socket", devnet.socket(0)])
        let typed = Program.atFreshPrices { Prompt.enter(line, in: devnet.folder) }
        return (typed.code == 1 && typed.error.contains("nothing was signed") ? "refused" : "not refused", typed.error)
      }
      let result = devnet.ask(words + options)
      // A devnet's key files draw a warning of their own.
      let isWarned = result.error.split(separator: "\n").contains {
        $0.contains("warning:") && !$0.contains("unencrypted")
      }
      if result.code == 0 { return (isWarned ? "warned" : "sent", result.error) }
      let code = result.json["error"]["code"].text
      return result.json["height"] == .null ? ("refused", result.error + result.output) : ("rejected", code)
    }

    /// Nil for an action that is tried as a file of `novation submit`.
    private static func words(for action: JSON, taker: String) -> [String]? {
      func options(_ names: [String: String]) -> [String] {
        names.compactMap { action[$0.key] == .null ? nil : "--\($0.value)=\(action[$0.key].text)" }
      }
      let terms = options(["side": "side", "quantity": "quantity", "price": "price", "clientId": "client-id"])
      var order = options(["instrument": "instrument", "volatility": "volatility", "timeInForce": "time-in-force"])
      if action["reduceOnly"].flag { order.append("--reduce-only") }
      return switch action["type"].text {
      case "place": ["order", "place"] + terms + order
      case "market": ["order", "place", "--market"] + terms + order
      case "amend": ["order", "amend"] + terms
      case "firmQuote": ["rfq", "quote", "--taker", taker, "--leg", action["instrument"].text] + terms
      case "withdraw": ["withdraw"] + options(["amount": "amount", "destination": "destination"])
      default: nil
      }
    }

    // MARK: The library

    private func library(_ row: JSON, isStrict: Bool, on devnet: Devnet) async throws -> Outcome {
      let warnings = Mutex<[String]>([])
      var sender = try await trader("alice", at: devnet.socket(0), devnet)
      sender.isStrict = isStrict
      sender.allowsFarPrices = row["override"].flag
      sender.onWarning = { text in warnings.withLock { $0.append(text) } }
      let actions = [try TradeAction(json: row["action"].rendered)]
      do {
        _ = try await Self.atFreshPrices {
          try await row["sealed"].flag ? sender.submitSealed(actions) : sender.submit(actions)
        }
      } catch NovationError.invalid(let message) {
        return ("refused", message)
      } catch NovationError.rejected(let receipt) {
        return ("rejected", receipt.rejection ?? "")
      }
      return warnings.withLock { ($0.isEmpty ? "sent" : "warned", $0.joined()) }
    }

    private func place(_ orders: [JSON], by name: String, on devnet: Devnet) async throws {
      guard !orders.isEmpty else { return }
      var owner = try await trader(name, at: devnet.socket(0), devnet)
      owner.onWarning = { _ in }
      _ = try await Self.atFreshPrices { try await owner.submit(orders.map { try TradeAction(json: $0.rendered) }) }
    }

    /// Each has a new connection, which remembers no marks.
    private func trader(_ name: String, at socket: String, _ devnet: Devnet) async throws -> Trader {
      try await Trader(NodeClient(.socket(socket), timeout: .seconds(120)), key: TradingKey(file: devnet.keyPath(name)))
    }

    /// A busy machine can leave the node without prices for a moment.
    private static func atFreshPrices(_ submit: () async throws -> Receipt) async throws -> Receipt {
      for _ in 0..<120 {
        do {
          return try await submit()
        } catch NovationError.rejected(let receipt) where ["stalePrice", "noMark"].contains(receipt.rejection) {
          try await Task.sleep(for: .milliseconds(500))
        }
      }
      return try await submit()
    }
  }
}
