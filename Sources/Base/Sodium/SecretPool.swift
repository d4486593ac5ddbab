// Protected memory for short-lived secret scalars, without system calls for each one (TSS-4).

import CSodium
import Synchronization

/// Hands out 32-byte slots of pages from `sodium_malloc`, which are locked, left out of core dumps and surrounded by guard
/// pages. A slot is zero while it is free. Pages are kept for reuse, so the pool is as large as the most slots ever in use.
enum SecretPool {
  static let slotBytes: Int = 32
  /// With libsodium's canary, these fill one page of 4 KiB.
  private static let slotsPerPage: Int = 127

  /// Addresses of the free slots.
  private static let free: Mutex<[UInt]> = Mutex([])

  /// A slot of zeros that the caller owns until it calls `release`.
  static func acquire() -> UnsafeMutableRawPointer {
    let address: UInt = free.withLock { free in
      if free.isEmpty { free = allocatePage() }
      return free.removeLast()
    }
    guard let slot = UnsafeMutableRawPointer(bitPattern: address) else {
      preconditionFailure("no slot is at address 0")
    }
    return slot
  }

  /// Wipes a slot and takes it back.
  static func release(_ slot: UnsafeMutableRawPointer) {
    sodium_memzero(slot, slotBytes)
    let address: UInt = UInt(bitPattern: slot)
    free.withLock { $0.append(address) }
  }

  private static func allocatePage() -> [UInt] {
    Sodium.start()
    guard let page = sodium_malloc(slotsPerPage * slotBytes) else {
      preconditionFailure("out of protected memory for secrets")
    }
    sodium_memzero(page, slotsPerPage * slotBytes)
    return (0..<slotsPerPage).map { UInt(bitPattern: page + $0 * slotBytes) }
  }
}
