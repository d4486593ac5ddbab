// Keeps the slow parts of replacing the journal away from the thread whose writes the votes wait for.

import Dispatch
import Storage
import Synchronization

/// Zeroes the journal's next file, and frees the previous one, in the background.
final class JournalSpare: Sendable {
  private struct State {
    var isRequested: Bool = false
    var ready: JournalSpace?
    var replaced: [JournalSpace] = []
  }

  private let path: String
  private let bytesMax: Int
  private let queue: DispatchQueue = DispatchQueue(label: "novation.journal-spare")
  private let state: Mutex<State> = Mutex(State())

  /// `bytesMax`: the size from which the journal at `path` is replaced.
  init(path: String, bytesMax: Int) {
    self.path = path
    self.bytesMax = bytesMax
  }

  /// Begins to prepare a file once the journal is half full. After a failure, the journal makes its own when it needs one.
  func noteJournal(bytes: Int) {
    guard bytes > bytesMax / 2 else { return }
    let wasRequested: Bool = state.withLock { state in
      defer { state.isRequested = true }
      return state.isRequested
    }
    guard !wasRequested else { return }
    queue.async { [self] in
      // The journal is replaced at the first commit after it has passed the limit.
      let space: JournalSpace? = try? JournalSpace(besideJournal: path, bytes: bytesMax + bytesMax / 8)
      state.withLock { $0.ready = space }
    }
  }

  /// Gives `rewrite` the prepared file, if there is one, and frees the file that it returns.
  func replace(_ rewrite: (JournalSpace?) throws -> JournalSpace?) rethrows {
    if let replaced = try rewrite(state.withLock { $0.ready.take() }) {
      state.withLock { $0.replaced.append(replaced) }
    }
    queue.async { [self] in
      let replaced: [JournalSpace] = state.withLock { state in
        // A file that was finished too late serves the next replacement.
        state.isRequested = state.ready != nil
        defer { state.replaced = [] }
        return state.replaced
      }
      withExtendedLifetime(replaced) {}
    }
  }

  /// Deletes the prepared file. It has to be gone before the journal is opened again, which uses the same name.
  func stop() async {
    await withCheckedContinuation { (caller: CheckedContinuation<Void, Never>) in
      queue.async { [self] in
        state.withLock { $0.ready = nil }
        caller.resume()
      }
    }
  }
}
