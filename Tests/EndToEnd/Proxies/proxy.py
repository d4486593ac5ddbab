"""A proxy on 127.0.0.1:PORT that speaks HTTP and SOCKS 5, and with CERTIFICATE and KEY does so inside TLS.

It wants the user "trader" with the password "p@ss", sends every host name to 127.0.0.1, and prints each target.
"""

import base64
import ipaddress
import select
import socket
import socketserver
import ssl
import sys
from urllib.parse import urlsplit


class Handler(socketserver.BaseRequestHandler):
    def take(self, count: int) -> bytes:
        data = b""
        while len(data) < count:
            if not (part := self.request.recv(count - len(data))):
                raise ConnectionError
            data += part
        return data

    def socks(self) -> tuple[str, int, bytes] | None:
        self.take(self.take(1)[0])
        self.request.sendall(b"\5\2")
        login = (self.take(self.take(2)[1]), self.take(self.take(1)[0]))
        self.request.sendall(b"\1\0" if login == (b"trader", b"p@ss") else b"\1\1")
        kind = self.take(4)[3]
        if kind == 3:
            host = self.take(self.take(1)[0]).decode()
        else:
            host = str(ipaddress.ip_address(self.take(4 if kind == 1 else 16)))
        port = int.from_bytes(self.take(2))
        self.request.sendall(b"\5\0\0\1" + bytes(6))
        return host, port, b""

    def http(self, head: bytes) -> tuple[str, int, bytes] | None:
        while not head.endswith(b"\r\n\r\n"):
            head += self.take(1)
        if b"Proxy-Authorization: Basic " + base64.b64encode(b"trader:p@ss") not in head:
            self.request.sendall(b"HTTP/1.1 407 Log in\r\nContent-Length: 0\r\n\r\n")
            return None
        method, target, rest = head.decode().split(" ", 2)
        url = urlsplit("//" + target if method == "CONNECT" else target)
        if method == "CONNECT":
            self.request.sendall(b"HTTP/1.1 200 Connected\r\n\r\n")
            return url.hostname or "", url.port or 0, b""
        rest = rest.replace("\r\n\r\n", "\r\nConnection: close\r\n\r\n")
        return url.hostname or "", url.port or 0, f"{method} {url.path}?{url.query} {rest}".encode()

    def handle(self) -> None:
        try:
            if len(sys.argv) > 2:
                context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
                context.load_cert_chain(sys.argv[2], sys.argv[3])
                self.request = context.wrap_socket(self.request, server_side=True)
            first = self.take(1)
            if target := self.socks() if first == b"\5" else self.http(first):
                print(target[0], flush=True)
                with socket.create_connection(("127.0.0.1", target[1])) as server:
                    server.sendall(target[2])
                    self.relay(server)
        except OSError:
            pass

    def relay(self, server: socket.socket) -> None:
        while readable := select.select([self.request, server], [], [], 60)[0]:
            for source in readable:
                if not (data := source.recv(1 << 16)):
                    return
                (server if source is self.request else self.request).sendall(data)


if __name__ == "__main__":
    socketserver.ThreadingTCPServer.allow_reuse_address = True
    socketserver.ThreadingTCPServer(("127.0.0.1", int(sys.argv[1])), Handler).serve_forever()
