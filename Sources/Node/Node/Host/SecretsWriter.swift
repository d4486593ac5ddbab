// Makes the replica's secrets durable before anything that follows from them leaves the node or is stored.

import Dispatch
import NIOCore
import NIOPosix
import Replica
import Sodium

/// The loop waits for the write, which comes a few times an epoch and takes milliseconds. But the loop also answers `status`,
/// so it waits only briefly. After that the host goes on with a replica that stands still: until the write ends, the host
/// takes no turn, writes no journal, and leaves its effects here. Confined to its loop.
final class SecretsWriter: @unchecked Sendable {
  private static let loopWaitMilliseconds: Int = 500
  /// About what the sockets of a few peers would hold for a loop that was blocked.
  private static let backlogBytesMax: Int = 8 << 20
  /// What an input costs besides its bytes.
  private static let inputBytesMin: Int = 256

  private let file: SecretsFile
  let copy: SecretsCopy
  private let thread: NIOThreadPool
  private let loop: any EventLoop
  private var postponed: [Effect] = []
  private var backlogBytes: Int = 0
  /// A write has outlasted the loop's wait, and has not ended.
  private(set) var isOverdue: Bool = false
  /// Called when an overdue write is durable, with the effects that waited for it, in order.
  var onDurable: ([Effect]) -> Void = { _ in }
  var onFailure: (any Error) -> Void = { _ in }

  init(_ file: SecretsFile, thread: NIOThreadPool, loop: any EventLoop) {
    self.file = file
    copy = SecretsCopy(of: file)
    self.thread = thread
    self.loop = loop
  }

  /// When this returns, the secrets are durable or `isOverdue` is set. A write that fails stays overdue for good.
  func save(_ contents: SecretBytes) {
    precondition(!isOverdue, "a second write of the secrets is postponed like any other effect")
    let sealed: [UInt8] = file.seal(contents)
    let durable: DispatchSemaphore = DispatchSemaphore(value: 0)
    let write: EventLoopFuture<Void> = thread.runIfActive(eventLoop: loop) { [copy] in
      try copy.write(sealed)
      durable.signal()
    }
    guard durable.wait(timeout: .now() + .milliseconds(Self.loopWaitMilliseconds)) == .timedOut else { return }
    isOverdue = true
    // Never at once: the caller is in the middle of a list of effects.
    loop.execute { [self] in write.whenComplete { [self] in finish($0) } }
  }

  /// Keeps the effect and returns true if it has to wait. What is final already rests on no new secret, and readers must
  /// find the streams at the replica's height.
  func postpones(_ effect: Effect) -> Bool {
    guard isOverdue else { return false }
    switch effect {
    case .finalized, .receipt, .refused, .undecided, .readReady, .halt: return false
    default:
      postponed.append(effect)
      return true
    }
  }

  /// Whether the host may queue the input. While no turn takes any, their memory is bounded by dropping what a network could
  /// lose too: the replica asks again for what it lacks, and a client's wait times out.
  func admits(_ input: Input) -> Bool {
    guard isOverdue else { return true }
    switch input {
    case .message(_, let bytes), .submit(let bytes, _, _, _): backlogBytes += Self.inputBytesMin + bytes.count
    case .read, .tick: backlogBytes += Self.inputBytesMin
    default: return true
    }
    return backlogBytes <= Self.backlogBytesMax
  }

  private func finish(_ result: Result<Void, any Error>) {
    if case .failure(let error) = result { return onFailure(error) }
    let released: [Effect] = postponed
    postponed = []
    backlogBytes = 0
    isOverdue = false
    onDurable(released)
  }
}
