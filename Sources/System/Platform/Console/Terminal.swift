// What the command line writes to, and whether it may use colour there.

import Glibc
import Synchronization

/// Standard output or standard error. Each `write` is one system call where it fits, so that lines of several threads
/// do not mix.
public struct Terminal: Sendable {
  public let descriptor: Int32
  /// Somebody is looking at it.
  public let isInteractive: Bool
  private let hasColour: Bool

  public init(descriptor: Int32) {
    self.descriptor = descriptor
    isInteractive = isatty(descriptor) == 1
    hasColour = isInteractive && Self.environmentAllowsColour
  }

  /// For the size that the terminal has now.
  public var style: Style { Style(isOn: hasColour, width: width, isTerminal: isInteractive) }

  /// The terminal's own width. Without one, `COLUMNS` or no limit.
  private var width: Int {
    var size: winsize = winsize()
    if isInteractive, ioctl(descriptor, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 0 { return Int(size.ws_col) }
    let named: Int? = getenv("COLUMNS").flatMap { Int(String(cString: $0)) }
    return named.flatMap { (1...10_000).contains($0) ? $0 : nil } ?? TextLayout.unlimitedWidth
  }

  public static let output = Terminal(descriptor: STDOUT_FILENO)
  public static let error = Terminal(descriptor: STDERR_FILENO)

  /// Error number of the first write to standard output that failed.
  private static let failure = Atomic<Int32>(0)

  /// Nobody takes standard output any more: what goes on for ever ends then.
  public static var isOutputOver: Bool { failure.load(ordering: .relaxed) != 0 }

  /// Why standard output is not whole; nil if it is, or if its reader hung up and so has had enough.
  public static var outputFailure: String? {
    let code = failure.load(ordering: .relaxed)
    return code == 0 || code == EPIPE ? nil : String(cString: strerror(code))
  }

  /// NO_COLOR (no-color.org) set to anything but the empty string turns colour off, as does TERM=dumb.
  private static var environmentAllowsColour: Bool {
    if let value = getenv("NO_COLOR"), value.pointee != 0 { return false }
    return getenv("TERM").map { String(cString: $0) } != "dumb"
  }

  public func write(_ text: String) {
    if descriptor == STDERR_FILENO, ProcessLog.append(text) { return }
    var text = text
    text.withUTF8 { bytes in
      var start = 0
      while start < bytes.count {
        let count = Glibc.write(descriptor, bytes.baseAddress.map { $0 + start }, bytes.count - start)
        if count >= 0 {
          start += count
          continue
        }
        let code = errno
        switch code {
        case EINTR: continue
        case EAGAIN:
          // Whoever shares the pipe or terminal has made it non-blocking.
          var poller = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
          poll(&poller, 1, -1)
        default:
          if descriptor == STDOUT_FILENO { Self.failure.store(code, ordering: .relaxed) }
          return
        }
      }
    }
  }

  public func line(_ text: String = "") { write(text + "\n") }

  /// Writes text for people, wrapping the lines that are wider than the terminal.
  public func show(_ screen: String) { write(TextLayout.fit(screen, width: width)) }
}

/// How a screen is drawn: its width, and colours or none.
public struct Style: Sendable {
  public enum Colour: String, Sendable {
    case red = "31", green = "32", yellow = "33", cyan = "36", bold = "1", dim = "2"
  }

  public let isOn: Bool
  /// In terminal columns.
  public let width: Int
  /// A person reads it, so amounts are grouped and rounded. Any other output keeps the text that scripts parse.
  public let isTerminal: Bool

  public init(isOn: Bool, width: Int = TextLayout.standardWidth, isTerminal: Bool = false) {
    self.isOn = isOn
    self.width = width
    self.isTerminal = isTerminal
  }

  /// Whether the output goes to a program or a file, where every row is one line.
  public var isPiped: Bool { width == TextLayout.unlimitedWidth }

  public func callAsFunction(_ colour: Colour, _ text: String) -> String {
    isOn ? "\u{1b}[\(colour.rawValue)m\(text)\u{1b}[0m" : text
  }
}

/// Text from a node or a file, made safe to print: control characters could drive the terminal.
public func printable(_ text: String) -> String {
  String(String.UnicodeScalarView(text.unicodeScalars.map { isControl($0) ? "\u{fffd}" : $0 }))
}

/// C0, DEL and C1, the line and paragraph separators, and the characters that change the direction of text.
func isControl(_ scalar: Unicode.Scalar) -> Bool {
  switch scalar.value {
  case 0..<0x20, 0x7f...0x9f, 0x061c, 0x200e, 0x200f, 0x2028...0x202e, 0x2066...0x2069: true
  default: false
  }
}

/// As in JSON. Every control character has at most four hex digits.
func unicodeEscape(_ scalar: Unicode.Scalar) -> String {
  "\\u" + ("000" + String(scalar.value, radix: 16)).suffix(4)
}
