// Media types and list-valued fields of HTTP headers. Names are case-insensitive (RFC 9110, sections 5.6.1 and 8.3.1).

public enum MediaType {
  public static let json: String = "application/json"
  public static let bytes: String = "application/octet-stream"
  public static let eventStream: String = "text/event-stream"

  /// The type and subtype of a `Content-Type` value, in lower case and without parameters.
  public static func essence(of field: String?) -> String? { HeaderList.names(in: field).first }
}

public enum HeaderList {
  /// The members of a comma-separated field, in lower case and without their parameters.
  public static func names(in field: String?) -> [String] {
    guard let field else { return [] }
    var names: [String] = []
    var name: [UInt8] = []
    var isParameter: Bool = false
    var isQuoted: Bool = false
    var isEscaped: Bool = false
    func endMember() {
      while name.last == 0x20 || name.last == 0x09 { name.removeLast() }
      if !name.isEmpty { names.append(String(decoding: name, as: UTF8.self)) }
      name.removeAll(keepingCapacity: true)
      isParameter = false
    }
    for byte in field.utf8 {
      switch byte {
      case _ where isEscaped: isEscaped = false
      case UInt8(ascii: "\\") where isQuoted: isEscaped = true
      case UInt8(ascii: "\"") where isParameter: isQuoted.toggle()
      case UInt8(ascii: ",") where !isQuoted: endMember()
      case UInt8(ascii: ";"): isParameter = true
      case _ where isParameter: break
      case 0x20 where name.isEmpty, 0x09 where name.isEmpty: break
      case UInt8(ascii: "A")...UInt8(ascii: "Z"): name.append(byte | 0x20)
      default: name.append(byte)
      }
    }
    endMember()
    return names
  }
}
