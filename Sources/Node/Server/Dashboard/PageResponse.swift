// What the dashboard and the account page share as whole pages: their head and their headers.

import HTTPTypes
import Hummingbird
import Platform
import Primitives
import Sodium

extension HTML {
  /// All that comes before a page's content, up to the opening of its body.
  static func head(title: String, style: String, nonce: String) -> String {
    """
    <!doctype html><html lang=en><head><meta charset=utf-8><title>\(escaped(title)) · Novation</title>
    <meta name=viewport content="width=device-width, initial-scale=1"><meta name=color-scheme content="light dark">
    <noscript><meta http-equiv=refresh content=5></noscript>
    <style nonce=\(nonce)>\(style)</style></head><body>
    """
  }

  /// A page that may use nothing but its own style and script, which carry the nonce, and that no other site may frame.
  static func response(_ status: HTTPResponse.Status = .ok, hasForm: Bool = false, page: (_ nonce: String) -> String)
    -> Response
  {
    let nonce = Hex.encode(withUnsafeBytes(of: SecureRandom.uint64()) { Array($0) })
    let policy =
      "default-src 'none'; style-src 'nonce-\(nonce)'; script-src 'nonce-\(nonce)'; connect-src 'self'; "
      + "base-uri 'none'; form-action '\(hasForm ? "self" : "none")'; frame-ancestors 'none'"
    let headers = [
      ("Content-Security-Policy", policy), ("X-Content-Type-Options", "nosniff"), ("Referrer-Policy", "no-referrer"),
      ("Cache-Control", "no-store"),
    ]
    var response = APIResponse.text(page(nonce), status, type: "text/html; charset=utf-8")
    for (name, value) in headers {
      if let name = HTTPField.Name(name) { response.headers[name] = value }
    }
    return response
  }
}
