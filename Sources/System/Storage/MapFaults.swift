// SCRUB-6: what happens when the disk cannot deliver a page of a mapped file, which the kernel reports as SIGBUS.
//
// The handler first tries the page again, and resumes the instruction if it reads. Otherwise a guarded read ends with the
// page's address, which its caller turns into an error. No substitute is ever mapped, so no read gives a wrong answer.
//
// Anything else, such as a change to a tree, cannot be left half done. Then the handler names the file and the byte, and the
// process ends. `PageCheck` reads all that such a change can touch without the map, so the next start finds the page.

import CLMDB
@preconcurrency import Glibc
import Synchronization

enum MapFaults {
  /// Under this key a thread keeps its guarded read: see map_guard.h.
  static let guards: pthread_key_t = {
    var key = pthread_key_t()
    precondition(pthread_key_create(&key, nil) == 0, "no key for thread-local storage is left")
    return key
  }()

  private static let remedy: StaticString =
    "A node checks its files when it starts again, and replaces them if it can. Otherwise run `novation doctor`."
  /// A write to a page can fail although the page reads, so one address is resumed only so often in a row.
  private static let resumptionsMax: Int = 16
  private static let resumedAddress: Atomic<Int> = Atomic(0)
  private static let resumptions: Atomic<Int> = Atomic(0)
  private static let installing: Mutex<Void> = Mutex(())
  /// The handler that was there before, such as the one that flushes the log.
  nonisolated(unsafe) private static let previous: UnsafeMutablePointer<sigaction> = .allocate(capacity: 1)

  private typealias Handler = @convention(c) (Int32, UnsafeMutablePointer<siginfo_t>?, UnsafeMutableRawPointer?) -> Void
  private static let handler: Handler = { _, information, _ in MapFaults.handle(information?.pointee) }

  /// Call it before a file is mapped. It puts the handler in front of any that was installed since the last call.
  static func install() {
    // A handler must not be the first to touch a lazily initialised variable.
    _ = (guards, remedy, isResumable(nil))
    ReadRetry.prepare()
    installing.withLock { _ in
      var present = sigaction()
      sigaction(SIGBUS, nil, &present)
      let presentHandler = unsafeBitCast(present.__sigaction_handler.sa_sigaction, to: Int.self)
      guard presentHandler != unsafeBitCast(handler, to: Int.self) else { return }
      var action = sigaction()
      action.__sigaction_handler.sa_sigaction = handler
      // The signal stays unblocked: the handler touches the page itself, and a jump out of it restores no mask.
      action.sa_flags = SA_SIGINFO | SA_NODEFER
      sigaction(SIGBUS, &action, previous)
    }
  }

  /// The first address in the range whose page cannot be read, or nil if all can.
  static func firstUnreadable(in bytes: UnsafeRawBufferPointer) -> UnsafeRawPointer? {
    var fault: UnsafeRawPointer?
    map_guarded_touch(guards, &fault, bytes.baseAddress, bytes.count, false)
    return fault
  }

  /// Where the page of this address begins in its file. Nil on a system without /proc.
  static func pageOffset(of address: UnsafeRawPointer) -> Int? {
    let offset = map_file_offset(address)
    return offset < 0 ? nil : offset - offset % Int(getpagesize())
  }

  // MARK: The handler

  private static func handle(_ information: siginfo_t?) {
    guard let information, information.si_code == BUS_ADRERR, let address = information._sifields._sigfault.si_addr
    else { return passOn() }
    if map_is_probing(guards) { map_abandon_read(guards, address) }
    let interruptedError = errno
    defer { errno = interruptedError }
    let stake: ReadRetry.Stake = pthread_getspecific(guards) == nil ? .process : .read
    if isResumable(address), ReadRetry.succeeds(for: stake, { probe(address) }) { return }
    map_abandon_read(guards, address)
    map_report_unreadable(address, UnsafeRawPointer(remedy.utf8Start).assumingMemoryBound(to: CChar.self))
    passOn()
  }

  private static func probe(_ address: UnsafeRawPointer) -> Bool {
    var fault: UnsafeRawPointer?
    map_guarded_touch(guards, &fault, address, 1, true)
    return fault == nil
  }

  private static func isResumable(_ address: UnsafeRawPointer?) -> Bool {
    let number = Int(bitPattern: address)
    let isRepeated = resumedAddress.exchange(number, ordering: .relaxed) == number
    if !isRepeated { resumptions.store(0, ordering: .relaxed) }
    return resumptions.add(1, ordering: .relaxed).newValue % resumptionsMax != 0
  }

  /// Ends the process by way of the previous handler.
  private static func passOn() {
    sigaction(SIGBUS, previous, nil)
    // That handler may pass the signal back to this one.
    previous.pointee = sigaction()
    raise(SIGBUS)
  }
}
