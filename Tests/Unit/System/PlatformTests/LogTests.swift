// The log's buffer against real pipes and devices, and the escaping of its lines.

import Glibc
import Platform
import TestSupport
import Testing

private let hangMilliseconds: Int = Int(Timeout.hang * 1_000)

@Suite struct LogBufferTests {
  /// A buffer that writes to a pipe. The write end stays open, because the buffer's thread never ends.
  private struct PipedLog {
    let buffer: LogBuffer
    let writeEnd: Int32
    private(set) var readEnd: Int32 = -1

    init(capacityBytes: Int = 1 << 20) throws {
      writeEnd = open("/dev/full", O_WRONLY | O_CLOEXEC)
      buffer = try #require(LogBuffer(descriptor: writeEnd, capacityBytes: capacityBytes) { "dropped \($0)\n" })
    }

    /// Puts a new pipe in place of what the buffer writes to; at first that is a full device.
    mutating func connect(flags: Int32 = 0) throws {
      var ends: [Int32] = [0, 0]
      try #require(pipe(&ends) == 0 && fcntl(ends[1], F_SETFL, flags) == 0 && dup2(ends[1], writeEnd) >= 0)
      close(ends[1])
      readEnd = ends[0]
    }

    func read(through ending: String) -> String {
      var text: String = ""
      var chunk: [UInt8] = Array(repeating: 0, count: 4096)
      var request: pollfd = pollfd(fd: readEnd, events: Int16(POLLIN), revents: 0)
      while !text.hasSuffix(ending), poll(&request, 1, Int32(hangMilliseconds)) != 0 {
        let count: Int = Glibc.read(readEnd, &chunk, chunk.count)
        text += String(decoding: chunk.prefix(max(0, count)), as: UTF8.self)
      }
      return text
    }
  }

  @Test(arguments: [0, O_NONBLOCK]) func aStalledReaderLosesTheOldestLinesAndIsToldHowMany(flags: Int32) throws {
    var log: PipedLog = try PipedLog(capacityBytes: 200_000)
    try log.connect(flags: flags)
    let padding: String = String(repeating: "x", count: 1000)
    for number in 0..<3000 { log.buffer.append("\(number) \(padding)\n") }
    #expect(!log.buffer.flush(milliseconds: 50))

    var next: Int = 0
    var reported: Int = 0
    for line in log.read(through: "2999 \(padding)\n").split(separator: "\n") {
      let words: [Substring] = line.split(separator: " ")
      if words[0] == "dropped" {
        let count: Int = try #require(Int(words[1]))
        reported += count
        next += count
      } else {
        try #require(line == "\(next) \(padding)")
        next += 1
      }
    }
    #expect(next == 3000 && reported > 0 && reported == log.buffer.droppedLines)
    #expect(log.buffer.flush(milliseconds: hangMilliseconds))
  }

  @Test func partialWritesAreCompleted() throws {
    var log: PipedLog = try PipedLog()
    try log.connect(flags: O_NONBLOCK)
    let line: String = (0..<50_000).map { String($0) }.joined() + "\n"
    log.buffer.append(line)
    #expect(log.read(through: "\n") == line && log.buffer.droppedLines == 0)
  }

  @Test func linesThatAFullDiskRefusedAreReportedOnceThereIsRoom() throws {
    var log: PipedLog = try PipedLog()
    for _ in 0..<3 { log.buffer.append("lost\n") }
    #expect(log.buffer.flush(milliseconds: hangMilliseconds) && log.buffer.droppedLines == 3)
    try log.connect()
    #expect(log.read(through: "\n") == "dropped 3\n")
  }

  @Test func aLineCutByAClosedPipeDoesNotRunIntoTheNext() throws {
    var log: PipedLog = try PipedLog()
    // A socket, because processes that other tests start would inherit a pipe's read end and keep it open.
    var ends: [Int32] = [0, 0]
    try #require(socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0, &ends) == 0 && dup2(ends[1], log.writeEnd) >= 0)
    defer { for end in ends { close(end) } }
    log.buffer.append(String(repeating: "x", count: 16 << 20) + "\n")
    var byte: UInt8 = 0
    try #require(read(ends[0], &byte, 1) == 1 && shutdown(ends[0], Int32(SHUT_RDWR)) == 0)
    #expect(log.buffer.flush(milliseconds: hangMilliseconds) && log.buffer.droppedLines == 1)
    try log.connect()
    log.buffer.append("next\n")
    #expect(log.read(through: "next\n") == "\ndropped 1\nnext\n")
  }
}

@Suite struct LogLineTests {
  private static let controls: [Unicode.Scalar] = [
    0...0x1f, 0x7f...0x9f, 0x061c...0x061c, 0x200e...0x200f, 0x2028...0x202e, 0x2066...0x2069,
  ].flatMap { (range: ClosedRange<UInt32>) in range.compactMap(Unicode.Scalar.init) }

  private func render(_ text: String, _ format: LogFormat) -> String {
    LogLine(time: 1_000_000, level: "info", message: text, fields: ["peer": text]).render(format)
  }

  @Test func textCannotAddALineOrAField() {
    let escaped: String = #"Zürich\r\n<2>a role\=x \\n\u001b\u202e"#
    #expect(
      render("Zürich\r\n<2>a role=x \\n\u{1b}\u{202e}", .text)
        == "1970-01-01T00:00:00.001Z info \(escaped) peer=\(escaped)")
  }

  @Test func noControlCharacterReachesALogOrATerminal() {
    let text: String = String(String.UnicodeScalarView(Self.controls))
    for output in [render(text, .text), render(text, .json), printable(text)] {
      #expect(!output.unicodeScalars.contains(where: Self.controls.contains), "\(output.debugDescription)")
    }
    let parsed: [String: String]? = JSONText.parse([String: String].self, Array(render(text, .json).utf8))
    #expect(parsed?["message"] == text && parsed?["peer"] == text)
  }

  @Test func aFieldCannotReplaceTheLevelOrTheMessage() {
    let line: LogLine = LogLine(time: 0, level: "info", message: "real", fields: ["level": "error", "message": "fake"])
    let parsed: [String: String]? = JSONText.parse([String: String].self, Array(line.render(.json).utf8))
    #expect(parsed?["level"] == "info" && parsed?["message"] == "real")
  }

  @Test func longTextIsCut() {
    let kept: String = String(repeating: "é", count: LogLine.scalarsMax)
    #expect(render(kept, .text).hasSuffix("peer=" + kept))
    #expect(render(kept + "z", .text).hasSuffix("peer=" + kept + "..."))
  }
}
