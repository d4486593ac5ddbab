"""A devnet of one validator whose prices the test sets."""

import httpx
from local_network import PATIENCE, Devnet, until
from novation import Client

FUTURE = "BTC-22APR26"


class FedDevnet(Devnet):
    """It lists `FUTURE` and the given options of the same expiry, and begins with BTC at 100,000."""

    def __init__(self, *options: str) -> None:
        super().__init__("--validators", "1", "--no-instruments")
        self.operator: Client = self.client(self.socket)
        # Before the listing, so that no synthetic surface comes first.
        self._publish(100_000)
        self.ask(
            "instrument", "add", FUTURE, *options, "--tick=5", "--lot=0.01", "--key", str(self.key_file("authority"))
        )
        self.move_to(100_000)
        until(lambda: all(row.mark_price is not None for row in self.operator.instruments()), "marks")

    def ask(self, *arguments: str) -> str:
        return self.command(*arguments, "--socket", self.socket)

    def request(self, method: str, path: str, body: object = None) -> httpx.Response:
        """On the socket."""
        with httpx.Client(transport=httpx.HTTPTransport(uds=self.socket), timeout=PATIENCE) as http:
            return http.request(method, "http://localhost" + path, json=body)

    def move_to(self, price: int) -> None:
        self._publish(price)
        until(lambda: self.operator.instruments(kind="future")[0].mark_price == price, "the new price")

    def _publish(self, price: int) -> None:
        surface = {"expiry": "2026-04-22T08:00:00Z", "forward": str(price), "volatilities": ["0.4"] * 9}
        observation = {
            "prices": [{"underlying": "BTC", "price": str(price)}, {"underlying": "ETH", "price": "4000"}],
            "surfaces": [{"underlying": "BTC", **surface}],
        }
        self.request("POST", "/v1/test/observations", observation).raise_for_status()
