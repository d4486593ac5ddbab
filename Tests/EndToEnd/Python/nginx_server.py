"""nginx with deploy/examples/nginx.conf, and a certificate made for the test."""

import shutil
import socket
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from local_network import ROOT, run, until

NGINX = shutil.which("nginx") or shutil.which("nginx", path="/usr/sbin")


@contextmanager
def serving(upstream: str, folder: Path) -> Iterator[str]:
    """Gives the URL. The certificate is `folder / "fullchain.pem"`."""
    key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout privkey.pem"
    subject = "-subj /CN=localhost -addext subjectAltName=IP:127.0.0.1"
    run(*f"openssl req -x509 {key} {subject} -days 2 -out fullchain.pem".split(), cwd=folder)
    # The port stays bound until nginx has it too, so that no other test can take it.
    with socket.socket() as reserved:
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind(("127.0.0.1", 0))
        port = reserved.getsockname()[1]
        _configure(upstream.removeprefix("http://"), port, folder)
        with subprocess.Popen([str(NGINX), "-p", folder, "-c", "main.conf", "-e", "stderr"]) as process:
            try:
                until(lambda: process.poll() is not None or (folder / "pid").exists(), "nginx")
                yield f"https://127.0.0.1:{port}"
            finally:
                process.kill()


def _configure(upstream: str, port: int, folder: Path) -> None:
    site = (ROOT / "deploy/examples/nginx.conf").read_text()
    for old, new in (
        ("server 127.0.0.1:7490;", f"server {upstream};"),
        ("listen 443 ", f"listen 127.0.0.1:{port} "),
        ("listen [::]:443 ssl;", ""),
        ("/etc/ssl/novation", str(folder)),
    ):
        assert old in site, f"the example has no {old}"
        site = site.replace(old, new)
    temporary = " ".join(f"{name}_temp_path {name};" for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (folder / "main.conf").write_text(
        "daemon off; master_process off; pid pid; error_log stderr; events {}\n"
        f"http {{ access_log off; gzip on; gzip_types application/json; {temporary}\n{site}}}\n"
    )
