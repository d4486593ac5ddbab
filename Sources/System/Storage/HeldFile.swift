// Whether a file that this process has open is still where a new process would look for it.

public import Ledger

/// An open file outlives its name, so a process goes on reading and writing one that has been deleted or moved.
public enum FilePresence: Sendable {
  case inPlace
  /// No name leads to it, so it ends with this process. Another file may have taken its path.
  case deleted
  /// It exists under another name.
  case moved
  /// Something else has written into it.
  case overwritten
}

/// A descriptor that is kept only to recognise its file later.
public struct HeldFile: Sendable {
  private let file: PosixFile

  public init(path: String) throws(StoreError) {
    guard let file = try PosixFile.open(path, readOnly: true) else {
      throw StoreError(.missing, "There is no file at \(path).")
    }
    self.file = file
  }

  /// Never `overwritten`, since only a file's writer could tell.
  public var presence: FilePresence { file.presence(at: file.path) }
}
