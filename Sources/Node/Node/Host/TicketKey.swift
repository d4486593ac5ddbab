// Every transaction enters and leaves two dictionaries by its ticket, and SipHash would be most of that work.

import Primitives

/// A ticket as the key of a dictionary.
struct TicketKey: WordHashable {
  let ticket: UInt64

  init(_ ticket: UInt64) { self.ticket = ticket }

  var wordHash: UInt64 { ticket }
}
