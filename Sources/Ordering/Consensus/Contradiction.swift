// Which two votes of one validator prove that it is not honest.
//
// - Two first votes of different choices: one first vote a view (CONS-10).
// - Two Finalize of different blocks or roots: a Finalize is sent once, byte for byte, root included.
// - A Finalize and a first vote for something else, and a Finalize and any fallback: CONS-5 asks for a first vote for
//   the block and nothing else before, CONS-10 forbids everything after. From version 2, the one vote for the block may
//   be a fallback (ASYNC-6).
//
// An honest validator has made each vote durable before it is sent, re-sends the stored bytes after a restart, and casts
// nothing at or below its floor after amnesia, so it signs none of these pairs. Nothing else is one: fallbacks for
// different choices are allowed (CONS-9), a fallback that repeats the first vote changes nothing, and an Attest may
// leave before it is durable, so that it says nothing about its sender's memory.

public import Primitives

extension Vote {
  /// Order does not matter. Signatures are not looked at.
  public func contradicts(_ other: Vote, under rules: ProtocolRules) -> Bool {
    guard voter == other.voter, view == other.view, epoch == other.epoch else { return false }
    switch (kind, other.kind) {
    case (.first, .first), (.finalize, .first), (.first, .finalize): return block != other.block
    case (.finalize, .finalize): return block != other.block || stateRoot != other.stateRoot
    case (.finalize, .fallback), (.fallback, .finalize): return block != other.block || !rules.electsLeaders
    default: return false
    }
  }
}
