// What people and scripts see: tables, numbers, JSON.

import Dispatch
import Glibc
import Platform
import Primitives
import Synchronization
import Testing

@Suite struct ConsoleTests {
  @Test func decimalsAlignAtThePoint() {
    var table = TextTable([.init("NAME"), .init("PRICE", .decimal), .init("N", .right)])
    table.add(["a", "12.5", "7"])
    table.add(["longer", "1200", "123"])
    table.add(["c", "0.125"])
    #expect(
      table.render() == """
        NAME       PRICE    N
        a         12.5      7
        longer  1200      123
        c          0.125

        """)
  }

  @Test func colourDoesNotMoveColumns() {
    var table = TextTable([.init("A"), .init("B")])
    table.add([.init("x", .red), "y"])
    table.add(["xx", "z"])
    let plain = table.render()
    let coloured = table.render(style: Style(isOn: true))
    #expect(coloured.contains("\u{1b}[31mx\u{1b}[0m   y"))
    #expect(coloured != plain && !plain.contains("\u{1b}"))
  }

  /// A pipe that a shell or its other user has made non-blocking takes only what fits.
  @Test func aSlowReaderGetsEverything() throws {
    var ends: [Int32] = [0, 0]
    try #require(pipe(&ends) == 0 && fcntl(ends[1], F_SETFL, O_NONBLOCK) == 0)
    let (source, target) = (ends[0], ends[1])
    let text = String(repeating: "a line of fifteen\n", count: 20_000)
    let received = Mutex(0)
    let reader = DispatchGroup()
    DispatchQueue.global().async(group: reader) {
      var chunk = [UInt8](repeating: 0, count: 4096)
      while case let count = read(source, &chunk, chunk.count), count > 0 { received.withLock { $0 += count } }
      close(source)
    }
    Terminal(descriptor: target).write(text)
    close(target)
    reader.wait()
    #expect(received.withLock { $0 } == text.utf8.count)
  }

  /// A name from a node must not be able to drive the terminal.
  @Test func controlCharactersAreNotPrinted() {
    #expect(printable("a\u{1b}[2Jb\u{202e}c\n") == "a\u{fffd}[2Jb\u{fffd}c\u{fffd}")
    var facts = Facts()
    facts.add("name", "x\u{7}y")
    #expect(facts.render() == "name  x\u{fffd}y\n")
    facts.add("\u{1b}[2J", "z")
    #expect(!facts.render().contains("\u{1b}"))
  }

  @Test(arguments: [
    (0, "0 s"), (999, "999 ns"), (850_000, "850 us"), (12_340_000, "12.3 ms"), (4_200_000_000, "4.2 s"),
    (59_990_000_000, "59.9 s"), (200_000_000_000, "3 min 20 s"), (18_180_000_000_000, "5 h 3 min"),
    (86_400_000_000_000, "1 d"), (187_200_000_000_000, "2 d 4 h"), (3_000_000, "3 ms"), (-5, "0 s"),
  ]) func durations(nanoseconds: Int, text: String) { #expect(HumanText.duration(Int64(nanoseconds)) == text) }

  @Test func countsAreGrouped() {
    #expect(HumanText.count(0) == "0")
    #expect(HumanText.count(999) == "999")
    #expect(HumanText.count(-1_234_567) == "-1,234,567")
    #expect(HumanText.count(.min) == "-9,223,372,036,854,775,808")
  }

  @Test(arguments: [("1.500000", "1.5"), ("2.000", "2"), ("-0.25", "-0.25"), ("100", "100"), ("", "")])
  func decimalsLoseEmptyZeros(text: String, short: String) { #expect(HumanText.decimal(text) == short) }

  @Test func timesEndAtTheMillisecond() {
    #expect(HumanText.time("2026-03-27T08:00:00.123456789Z") == "2026-03-27T08:00:00.123Z")
    #expect(HumanText.time("2026-03-27T08:00:00.5Z") == "2026-03-27T08:00:00.5Z")
    #expect(HumanText.time("2026-03-27T08:00:00Z") == "2026-03-27T08:00:00Z" && HumanText.time("") == "")
  }

  @Test func failureIsOneLineWithWhatToDo() {
    #expect(CommandFailure(.unknown, "no answer", hint: "ask again").description == "no answer; ask again")
    #expect(CommandFailure(.failed, "It is late.", hint: "Wait.").description == "It is late. Wait.")
    #expect(CommandFailure(.failed, "It is late.", hint: "ask again").description == "It is late; ask again")
    #expect(CommandFailure(.failed, "It is late.").description == "It is late.")
    #expect(CommandFailure.Code.unreachable.rawValue == 3 && CommandFailure.Code.unknown.rawValue == 4)
  }
}

@Suite struct JSONValueTests {
  @Test func keysAreSortedAndNumbersExact() {
    let value: JSONValue = ["b": 1, "a": [true, .null, "x/y"], "c": .unsigned(.max), "d": .integer(.min)]
    #expect(
      JSONText.render(value, pretty: false)
        == #"{"a":[true,null,"x/y"],"b":1,"c":18446744073709551615,"d":-9223372036854775808}"#)
  }

  @Test func charactersThatDriveATerminalAreEscaped() {
    let value: JSONValue = ["k\u{202e}": "\u{7f}\u{9b}é\u{2066}東\n"]
    let text = JSONText.render(value)
    #expect(text == "{\n" + #"  "k\u202e" : "\u007f\u009bé\u2066東\n""# + "\n}")
    #expect(JSONText.parse(JSONValue.self, Array(text.utf8)) == value)
  }

  @Test func documentsReadBack() {
    let text = #"{"a":[1,18446744073709551615,-2,0.5,"s",null,true,{}]}"#
    let value = JSONText.parse(JSONValue.self, Array(text.utf8))
    #expect(
      value?["a"]?.array == [1, .unsigned(.max), .integer(-2), .number(0.5), "s", .null, true, .object([:])])
  }

  @Test(arguments: ["", "{", "{\"a\":}", "[1 2]", "nul", "\u{0}"]) func malformedTextIsNoDocument(text: String) {
    #expect(JSONText.parse(JSONValue.self, Array(text.utf8)) == nil)
  }

  @Test func nestedBombEndsInNothing() {
    let bomb = [UInt8](repeating: UInt8(ascii: "["), count: 100_000)
    #expect(JSONText.parse(JSONValue.self, bomb) == nil)
  }
}
