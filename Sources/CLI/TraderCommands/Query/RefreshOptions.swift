// The options and the loops of --watch.

import ArgumentParser
import CommandKit
import Platform

struct RefreshOptions: ParsableArguments {
  @Flag(help: "Keep refreshing; press q to quit.") var watch: Bool = false
  @Option(help: "Refresh interval, from 1s to 5m.") var interval: Seconds = Seconds(value: 1)
  @Option(help: "With --watch: exit after this many updates. (default: no limit)") var count: UInt64?

  func validate() {
    if !watch, count != nil || interval.duration != .seconds(1) {
      Terminal.warn("--count and --interval have no effect without --watch")
    }
  }

  /// Whether the updates replace each other on a terminal.
  func isLive(json: Bool) -> Bool { watch && !json && Terminal.output.isInteractive }

  /// Prints one update after another, until the count is reached or nobody reads them.
  ///
  /// - Parameter isPatient: Whether a failure after the first update is only reported, and the update is tried again.
  func printRepeatedly(isPatient: Bool, _ update: () async throws -> Void) async throws {
    var shown: UInt64 = 0
    var reported: String?
    while shown < count ?? .max, !Terminal.isOutputOver {
      if shown > 0 { try await Task.sleep(for: interval.duration) }
      do {
        try await update()
        shown += 1
        reported = nil
      } catch let failure as CommandFailure where isPatient && shown > 0 {
        if failure.message != reported { Terminal.error.line("retrying: " + printable(failure.message)) }
        reported = failure.message
      }
    }
  }

  /// Draws what `look` finds, until the count is reached or a key ends it. If a later look fails, the last one stays below a
  /// warning.
  ///
  /// - Parameter render: Also gets the number of rows that it may fill.
  func drawRepeatedly<Look>(_ look: () async throws -> Look, _ render: (Look, Style, Int) -> String) async throws {
    var last = try await look()
    var trouble: String?
    let screen = LiveScreen()
    defer { screen.close() }
    var shown: UInt64 = 0
    while shown < count ?? .max {
      let style = Terminal.output.style
      // The warning comes first, because the end of a long screen is cut off.
      let warning =
        trouble.map { TextLayout.wrap(style(.red, "no response:") + " " + $0, width: style.width, indent: 2) } ?? []
      screen.draw(warning.map { $0 + "\n" }.joined() + render(last, style, LiveScreen.size().rows - warning.count))
      shown += 1
      if await screen.isEnded(within: interval.duration) { return }
      do {
        last = try await look()
        trouble = nil
      } catch let failure as CommandFailure {
        trouble = printable(failure.message)
      }
    }
  }
}
