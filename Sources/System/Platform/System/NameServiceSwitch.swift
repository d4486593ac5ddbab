// Keeps the C library from loading the NSS modules that the host's /etc/nsswitch.conf names. They are shared libraries built
// against the host's C library, and crash a static executable.

import CLinux

enum NameServiceSwitch {
  /// Every database of glibc except `hosts`.
  private static let fileDatabases: [String] = [
    "aliases", "ethers", "group", "gshadow", "initgroups", "netgroup", "networks", "passwd", "protocols", "publickey",
    "rpc", "services", "shadow",
  ]

  /// Restricts all lookups of this process, those of libraries included, to the sources that are built into glibc since
  /// 2.34. It also stops glibc from reloading nsswitch.conf. Call it before any other thread starts.
  static func useBuiltInSources() {
    __nss_configure_lookup("hosts", "files dns")
    for database in fileDatabases { __nss_configure_lookup(database, "files") }
  }
}
