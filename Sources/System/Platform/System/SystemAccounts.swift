// Users and groups of this machine, from the files that list them. The C library's own functions load modules for that, which
// a static executable cannot have: they end the process.

public import Glibc

public enum SystemAccounts {
  /// Number of a group of `/etc/group`. A group that exists only in LDAP or systemd's user database is given by its number.
  public static func group(_ name: String) -> gid_t? {
    if let fields = fields(of: name, in: "/etc/group") { return number(2, of: fields) }
    // To chown(2) the highest number means "no change".
    return gid_t(name).flatMap { $0 == gid_t.max ? nil : $0 }
  }

  /// What to tell the operator if `group` finds nothing.
  public static func missingGroup(_ name: String) -> String {
    "/etc/group has no group \"\(name)\"; for a group from LDAP, SSSD or systemd, give the number that `getent group \(name)` shows"
  }

  /// Numbers of a user of `/etc/passwd` and its group.
  public static func user(_ name: String) -> (user: uid_t, group: gid_t)? {
    guard let fields = fields(of: name, in: "/etc/passwd"), let user = number(2, of: fields),
      let group = number(3, of: fields)
    else { return nil }
    return (user, group)
  }

  /// Numbers of the groups of `/etc/group` that list this user as a member.
  static func groups(of user: String) -> [gid_t] {
    lines(of: "/etc/group").filter { $0.count > 3 && $0[3].split(separator: ",").contains(user[...]) }
      .compactMap { number(2, of: $0) }
  }

  private static func number(_ place: Int, of fields: [Substring]) -> UInt32? {
    fields.indices.contains(place) ? UInt32(fields[place]) : nil
  }

  private static func fields(of name: String, in path: String) -> [Substring]? {
    lines(of: path).first { $0[0] == name }
  }

  /// Each with at least one field.
  private static func lines(of path: String) -> [[Substring]] {
    guard let bytes = try? FileAccess.read(path, limit: 16 << 20) else { return [] }
    return String(decoding: bytes, as: UTF8.self).split(separator: "\n")
      .map { $0.split(separator: ":", omittingEmptySubsequences: false) }
  }
}
