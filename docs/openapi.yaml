# The HTTP API of a node. OpenAPITests checks a running node against this file.
openapi: "3.1.0"
info:
  title: Novation node
  version: "0.7.0"
  summary: "The read, write and event API of a Novation node."
  description: "HTTP/1.1 with JSON. Each operation's x-listeners names where it is served: socket (the Unix socket), readOnly (api.listen) and trading (trading.listen). Amounts, prices and quantities are decimal strings. Hashes, keys and signatures are lower-case hexadecimal, and times are ISO 8601 in UTC. JSON keys may be added but are never renamed. Query parameters that a route does not take, that are repeated with another value, or that none of a stream's topics uses get 400 (badParameter). In a time, + is a space or the sign of an offset. Every GET route also answers HEAD. A request over TCP needs exactly one Host header. One with an Upgrade header is answered in HTTP/1.1, with Connection: close. HTTP/1.0 and Expect: 100-continue are supported; any other expectation gets 417 (expectationFailed). The request line and each header are limited to 16 KiB, their total to 32 KiB, and the number of headers to 100. A request beyond these limits gets 400, and the connection is closed. The node also closes a connection if the client reads nothing of a response for limits.idle_timeout (1 minute), or sends nothing for that long outside an event stream. The node's configuration limits connections, bodies, requests and streams."
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: "http://localhost"
    description: "The host name is ignored, because clients connect to the Unix socket: /run/novation/novation.sock, unless api.socket is set. If api.listen is set, that address serves the operations marked readOnly."
  - url: "https://node.example.org"
    description: "A trading listener (trading.listen) behind a TLS proxy. It serves the operations marked trading, with limits for each client. Operators' reads and actions get 403 (operatorOnly), and the other routes do not exist. See docs/spec/operations/http.md."
tags:
  - name: reads
    description: "State at the height given in the response."
  - name: history
    description: "Historical data from the ledger on disk."
  - name: writes
    description: Signed transactions.
  - name: operation
    description: "Status and monitoring for operators."
paths:
  /:
    get:
      operationId: getDashboard
      x-listeners: [readOnly, trading]
      tags: [operation]
      summary: "The dashboard"
      description: "At trading.listen there is no dashboard. There this path leads to the account page, and exists only with that page."
      responses:
        "200":
          description: "An HTML page."
          content:
            "text/html; charset=utf-8":
              schema:
                type: string
        "302":
          description: "The Location header names the account page."
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /account:
    get:
      operationId: getAccountPage
      x-listeners: [readOnly, trading]
      tags: [reads]
      summary: "A page with an account's positions, P&L and margin, and an option chain"
      description: "It exists only if api.account_page is on. It shows the node's own final state, and its script fetches it again every one to five seconds."
      parameters:
        - name: address
          in: query
          description: "An account's address or ID. Without it, the page asks for one."
          schema:
            type: string
        - name: chain
          in: query
          description: "The expiry whose chain is shown, such as BTC-27MAR26. The default is the first in which the account has a position."
          schema:
            type: string
      responses:
        "200":
          description: "An HTML page."
          content:
            "text/html; charset=utf-8":
              schema:
                type: string
        "400":
          description: "The page, which says what is wrong with the address."
          content:
            "text/html; charset=utf-8":
              schema:
                type: string
        "404":
          description: "The page, which says that there is no such account. Where the page is not served, the usual error."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
            "text/html; charset=utf-8":
              schema:
                type: string
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/status:
    get:
      operationId: getStatus
      x-listeners: [socket, readOnly, trading]
      tags: [operation]
      summary: "The node's identity and status"
      responses:
        "200":
          description: "The status."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Status"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/genesis:
    get:
      operationId: getGenesis
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "The network's genesis, with the market terms that are in force"
      parameters:
        - name: proof
          in: query
          required: false
          description: "Add the canonical bytes of the genesis, whose hash is the chain ID."
          schema:
            type: string
            enum: ["true", "false", "1", "0"]
            default: "false"
      responses:
        "200":
          description: "The market terms that a trading client needs."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Genesis"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/accounts:
    get:
      operationId: listAccounts
      x-listeners: [socket, readOnly]
      tags: [operation]
      summary: "All accounts with their equity and margin, in pages"
      parameters:
        - name: sort
          in: query
          required: false
          description: "The oldest account first, or the highest margin use."
          schema:
            type: string
            enum: [opened, marginUse]
            default: opened
        - name: limit
          in: query
          required: false
          description: "Accounts in a page."
          schema:
            type: integer
            minimum: 1
            maximum: 1000
            default: 200
        - name: cursor
          in: query
          required: false
          description: "The value of next from the previous page, whose order it keeps. By margin use, it also keeps that page's heights, and can expire."
          schema:
            type: string
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "One page."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AccountList"
        "400":
          $ref: "#/components/responses/Malformed"
        "403":
          $ref: "#/components/responses/OperatorOnly"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/accounts/{id}:
    get:
      operationId: getAccount
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "Balances, positions, open orders and margin of an account"
      parameters:
        - $ref: "#/components/parameters/AccountId"
        - name: instrument
          in: query
          required: false
          description: "Return only the positions, orders and triggers in this instrument. The filters below narrow the same lists."
          schema:
            type: string
        - $ref: "#/components/parameters/FilterUnderlying"
        - $ref: "#/components/parameters/FilterExpiry"
        - $ref: "#/components/parameters/FilterKind"
        - $ref: "#/components/parameters/FilterStrike"
        - $ref: "#/components/parameters/FilterMinStrike"
        - $ref: "#/components/parameters/FilterMaxStrike"
        - $ref: "#/components/parameters/FilterState"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
        - $ref: "#/components/parameters/Proof"
      responses:
        "200":
          description: "The account."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Account"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/accounts/{id}/orders:
    get:
      operationId: getOrderHistory
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "An account's past and present orders"
      description: "From the node's own index of final blocks. It answers 503 indexing while the index catches up, and 404 historyOff if it keeps none."
      parameters:
        - $ref: "#/components/parameters/AccountId"
        - name: id
          in: query
          required: false
          description: "Only the order with this ID."
          schema:
            type: string
        - name: clientId
          in: query
          required: false
          description: "Only orders with this client ID, from 0 to 18446744073709551615. There are several if it was used again."
          schema:
            type: string
        - name: instrument
          in: query
          required: false
          description: "Only this instrument."
          schema:
            type: string
        - $ref: "#/components/parameters/FilterUnderlying"
        - $ref: "#/components/parameters/FilterExpiry"
        - $ref: "#/components/parameters/FilterKind"
        - $ref: "#/components/parameters/FilterStrike"
        - $ref: "#/components/parameters/FilterMinStrike"
        - $ref: "#/components/parameters/FilterMaxStrike"
        - name: state
          in: query
          required: false
          description: "Only orders in these states: a comma-separated list of waiting, open, filled, cancelled, expired and rejected."
          schema:
            type: string
        - name: since
          in: query
          required: false
          description: "Only orders placed on or after this date or time."
          schema:
            type: string
        - name: until
          in: query
          required: false
          description: "Only orders placed up to this time, or through this date."
          schema:
            type: string
        - name: limit
          in: query
          required: false
          description: "From 1 to 1000; 100 by default."
          schema:
            type: integer
        - name: cursor
          in: query
          required: false
          description: "The value of next from the previous page."
          schema:
            type: string
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "One page."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OrderHistory"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/accounts/{id}/pnl:
    get:
      operationId: getProfit
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "An account's realised and unrealised P&L"
      description: "From the node's own index of final blocks. It answers 503 indexing while the index catches up, and 404 historyOff if it keeps none."
      parameters:
        - $ref: "#/components/parameters/AccountId"
        - name: cursor
          in: query
          required: false
          description: "The value of next from the previous page."
          schema:
            type: string
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "P&L by position, with totals."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Profit"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/accounts/{id}/greeks:
    get:
      operationId: getAccountGreeks
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "Greeks of an account's positions, and their sums by underlying"
      parameters:
        - $ref: "#/components/parameters/AccountId"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "Greeks of the positions that have a price."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AccountGreeks"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/accounts/{id}/risk:
    get:
      operationId: getAccountRisk
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "An account's positions, P&L, Greeks, orders and margin levels, and what a move of each price would do"
      description: "It reads only final state. Over TCP it answers 403 unless api.account_page is on. See docs/spec/market/account-risk.md."
      parameters:
        - $ref: "#/components/parameters/AccountId"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "All figures are from one height, except each underlying's outlook."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AccountRisk"
        "400":
          $ref: "#/components/responses/Malformed"
        "403":
          $ref: "#/components/responses/OperatorOnly"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/accounts/{id}/survival:
    get:
      operationId: getAccountSurvival
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "The chance that an account's buffer lasts until a hedge or a liquidation is final"
      description: "Advice from this node's own latencies, which changes no margin. See docs/spec/market/survival.md."
      parameters:
        - $ref: "#/components/parameters/AccountId"
        - name: reaction
          in: query
          description: "Milliseconds from seeing a price to sending a hedge."
          schema:
            type: integer
            minimum: 0
            maximum: 3600000
            default: 1000
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The estimate. With stale prices both figures are null."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Survival"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/instruments:
    get:
      operationId: listInstruments
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "The instruments that pass every filter given"
      parameters:
        - $ref: "#/components/parameters/FilterUnderlying"
        - $ref: "#/components/parameters/FilterExpiry"
        - $ref: "#/components/parameters/FilterKind"
        - $ref: "#/components/parameters/FilterStrike"
        - $ref: "#/components/parameters/FilterMinStrike"
        - $ref: "#/components/parameters/FilterMaxStrike"
        - $ref: "#/components/parameters/FilterState"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The instruments."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Instruments"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/instruments/{name}:
    get:
      operationId: getInstrument
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "One instrument"
      parameters:
        - $ref: "#/components/parameters/InstrumentName"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
        - $ref: "#/components/parameters/Proof"
      responses:
        "200":
          description: "The instrument."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/InstrumentRead"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/instruments/{name}/greeks:
    get:
      operationId: getInstrumentGreeks
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "Greeks of one long contract"
      parameters:
        - $ref: "#/components/parameters/InstrumentName"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "Computed on the volatility surface that margin uses."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/InstrumentGreeks"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/combos:
    get:
      operationId: listCombos
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "All combos with their legs and best prices"
      parameters:
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The combos. A combo's name is accepted wherever orders, books and cancels take an instrument."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Combos"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/books/{name}:
    get:
      operationId: getBook
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "The order book of an instrument, best price first"
      parameters:
        - $ref: "#/components/parameters/InstrumentName"
        - $ref: "#/components/parameters/Depth"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The book."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Book"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/books/{name}/orders:
    get:
      operationId: getBookOrders
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "The order book of an instrument, order by order"
      parameters:
        - $ref: "#/components/parameters/InstrumentName"
        - name: depth
          in: query
          required: false
          description: "Number of price levels per side; all if omitted."
          schema:
            type: integer
            minimum: 1
            maximum: 1000
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "Every resting order, in priority order."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OrderBookRead"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/trades/{name}:
    get:
      operationId: listTrades
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "The trades of an instrument, also after it has expired"
      description: "The latest 200 trades of a listed instrument need no history index. While a node has none, or that is catching up, a first page has only those of them that pass the filters, and its cursor gets 404 historyOff or 503 indexing."
      parameters:
        - $ref: "#/components/parameters/InstrumentName"
        - $ref: "#/components/parameters/Since"
        - $ref: "#/components/parameters/Until"
        - $ref: "#/components/parameters/PageLimit"
        - $ref: "#/components/parameters/PageCursor"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "One page, newest first. Without the index, trades from before the node started are searched for in the newest 64 MiB of events."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Trades"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/candles/{name}:
    get:
      operationId: listCandles
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "Candles of an instrument's trades, or of an underlying's index price"
      description: "From the node's history index: 503 indexing while that catches up, and 404 historyOff without one. Intervals are in block time and aligned to midnight UTC. One without a trade or price has no candle. since and until select whole candles."
      parameters:
        - $ref: "#/components/parameters/MarketName"
        - name: interval
          in: query
          required: false
          description: "1m (default), 5m, 15m, 30m, 1h, 4h or 1d."
          schema:
            type: string
        - $ref: "#/components/parameters/Since"
        - $ref: "#/components/parameters/Until"
        - $ref: "#/components/parameters/PageLimit"
        - $ref: "#/components/parameters/PageCursor"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The newest candles of the range, oldest first."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Candles"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/ticker/{name}:
    get:
      operationId: getTicker
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "The last 24 hours of an instrument's trades, or of an underlying's index price"
      description: "From the node's history index: 503 indexing while that catches up, and 404 historyOff without one."
      parameters:
        - $ref: "#/components/parameters/MarketName"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The ticker."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Ticker"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/settlements/{name}:
    get:
      operationId: listSettlements
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "Past settlement prices of an underlying, or of an instrument's expiry"
      description: "From the node's history index: 503 indexing while that catches up, and 404 historyOff without one. since and until select by expiry."
      parameters:
        - $ref: "#/components/parameters/MarketName"
        - $ref: "#/components/parameters/Since"
        - $ref: "#/components/parameters/Until"
        - $ref: "#/components/parameters/PageLimit"
        - $ref: "#/components/parameters/PageCursor"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "One page, latest expiry first. It is empty for an instrument that has not settled."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Settlements"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/orders/{id}:
    get:
      operationId: getOrder
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "An open order"
      description: "404 once it has left the book. /v1/orders/{id}/history has an order in any state."
      parameters:
        - $ref: "#/components/parameters/OrderId"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
        - $ref: "#/components/parameters/Proof"
      responses:
        "200":
          description: "The order."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OrderRead"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/orders/{id}/history:
    get:
      operationId: getAnyOrder
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "An order in any state"
      description: "From the node's history index: 503 indexing while that catches up, and 404 historyOff without one. For a client ID, use /v1/accounts/{id}/orders."
      parameters:
        - $ref: "#/components/parameters/OrderId"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The order."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OrderLookup"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/withdrawals:
    get:
      operationId: getWithdrawals
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "Open withdrawals, for the custodian that pays them"
      parameters:
        - $ref: "#/components/parameters/FromWithdrawal"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "At most 1,000 withdrawals, in ascending order of number."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Withdrawals"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/withdrawals/{number}:
    get:
      operationId: getWithdrawal
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "An open withdrawal; with proof, the authorisation to pay it"
      parameters:
        - $ref: "#/components/parameters/WithdrawalNumber"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
        - $ref: "#/components/parameters/Proof"
      responses:
        "200":
          description: "The withdrawal."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Withdrawal"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/listing-rules:
    get:
      operationId: getListingRules
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "The rules for listing new expiries and strikes automatically"
      parameters:
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The rules."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ListingRules"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/parameters:
    get:
      operationId: getParameters
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "Network and market parameters, and the protocol versions that the chain has run"
      parameters:
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The parameters."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Parameters"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/oracle:
    get:
      operationId: getOracle
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "Index prices, forwards and volatilities"
      parameters:
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The medians of the last complete rounds."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Oracle"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/liquidations:
    get:
      operationId: listLiquidations
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "Accounts in liquidation, and the funds that back the market"
      parameters:
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "Sorted by account. Margins and rewards use current prices."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Liquidations"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/validators:
    get:
      operationId: listValidators
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "The validators"
      parameters:
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The validators."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Validators"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/keys:
    get:
      operationId: getKeys
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "The group key, the successions by which it replaced earlier keys, and the coin and sealing keys"
      parameters:
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The keys."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GroupKeyHistory"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/validators/refusal:
    get:
      operationId: getRefusal
      x-listeners: [socket, readOnly]
      tags: [operation]
      summary: "Show a change, and check whether proposing, approving or withdrawing it would be rejected now"
      parameters:
        - $ref: "#/components/parameters/Action"
        - $ref: "#/components/parameters/Signer"
        - name: impact
          in: query
          required: false
          description: "Also list the accounts that new market parameters would leave short of margin."
          schema:
            type: string
            enum: ["true", "false", "1", "0"]
            default: "false"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The reason for the rejection, if any."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Refusal"
        "400":
          $ref: "#/components/responses/Malformed"
        "403":
          $ref: "#/components/responses/OperatorOnly"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/reliability:
    get:
      operationId: getReliability
      x-listeners: [socket, readOnly, trading]
      tags: [operation]
      summary: "Distributed System Reliability: the share of orders that are final by a deadline, observed and predicted"
      parameters:
        - $ref: "#/components/parameters/Target"
        - $ref: "#/components/parameters/Window"
      responses:
        "200":
          description: "`probes`, `probeWindow` and `timeline` come from a validator's probes, and are up to a second old. `deadlines`, `final`, `proven` and `window` come from the last 8192 transactions that this node accepted."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Reliability"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/tuning:
    get:
      operationId: getTuning
      x-listeners: [socket, readOnly]
      tags: [operation]
      summary: "This node's timer and batch settings, and the measurements behind them"
      responses:
        "200":
          description: "The state of this node alone; validators choose independently."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Tuning"
        "403":
          $ref: "#/components/responses/OperatorOnly"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/reliability/{underlying}:
    get:
      operationId: getChainReliability
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "An underlying's on-chain reliability record and outage add-on"
      description: "Without a record the answer has no deadlines and an add-on of zero, and status says why. A proof is then refused: with 404 before the first index price, and with 409 under protocol version 1."
      parameters:
        - name: underlying
          in: path
          required: true
          description: "Its symbol, such as BTC, in any case."
          schema:
            type: string
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
        - $ref: "#/components/parameters/Proof"
      responses:
        "200":
          description: "The record of the last 30 days (DSR-5 to DSR-8 in docs/spec/market/clearing/margin.md)."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ChainReliability"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          $ref: "#/components/responses/Conflict"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/sealing:
    get:
      operationId: getSealing
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "The key, terms and queue of sealed orders"
      description: "Check the proof and its age before sealing to the key (spec/cryptography/proofs.md). Without a key, reason says why, and the proof shows that there is none."
      parameters:
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
        - $ref: "#/components/parameters/Proof"
      responses:
        "200":
          description: "The state of sealing."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Sealing"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/links:
    get:
      operationId: listLinks
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "The links to other networks"
      parameters:
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "All links. Anybody can open one, so check its peer before you send."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Links"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/links/{id}:
    get:
      operationId: getLink
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "A link, with its unsettled packets and parcels"
      parameters:
        - name: id
          in: path
          required: true
          description: "The link's ID."
          schema:
            $ref: "#/components/schemas/Hash"
        - name: account
          in: query
          required: false
          description: "Only the packets that this account sent, and the parcels that it owns."
          schema:
            $ref: "#/components/schemas/AccountText"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The link."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Link"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/shards:
    get:
      operationId: listShards
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "An anchor's shards, or a shard's link to its anchor"
      parameters:
        - name: owner
          in: query
          required: false
          description: "On a shard, adds what this main account has sent home."
          schema:
            $ref: "#/components/schemas/AccountText"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The shards and the pending registrations."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Shards"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/shards/{id}:
    get:
      operationId: getShard
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "A shard, with its vault, bonds and checkpoints"
      parameters:
        - name: id
          in: path
          required: true
          description: "The shard's chain ID or name."
          schema:
            type: string
        - name: owner
          in: query
          required: false
          description: "Adds what the vault has paid this main account."
          schema:
            $ref: "#/components/schemas/AccountText"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The shard."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Shard"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/private-books:
    get:
      operationId: listPrivateBooks
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "The private books, and the queue of their batches"
      parameters:
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "All books, open and closed."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PrivateBooks"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/private-books/{book}:
    get:
      operationId: getPrivateBook
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "A private book with its seats"
      parameters:
        - $ref: "#/components/parameters/PrivateBookNumber"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
        - $ref: "#/components/parameters/Proof"
      responses:
        "200":
          description: "The book. Its proof has the records of the book, of every seat and of the sheet."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PrivateBookRead"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/private-books/{book}/seats/{seat}:
    get:
      operationId: getSeat
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "A seat with its commitments"
      parameters:
        - $ref: "#/components/parameters/PrivateBookNumber"
        - name: seat
          in: path
          required: true
          description: "The seat's number."
          schema:
            type: integer
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
        - $ref: "#/components/parameters/Proof"
      responses:
        "200":
          description: "The seat. One that has been paid out is removed."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SeatRead"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/private-books/{book}/sheet:
    get:
      operationId: getSheet
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "The prices and deposits that a book's next batch is proven against"
      parameters:
        - $ref: "#/components/parameters/PrivateBookNumber"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
        - $ref: "#/components/parameters/Proof"
      responses:
        "200":
          description: "The sheet."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SheetRead"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/records:
    post:
      operationId: readRecords
      x-listeners: [socket, trading]
      tags: [reads]
      summary: "Any records of one state, by table and key; changes nothing"
      description: "The bodies are binary (spec/operations/http.md). At most 4096 names, and 8 MiB in the answer."
      parameters:
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
        - $ref: "#/components/parameters/Proof"
        - name: after
          in: query
          required: false
          description: "First wait for a final block above this height, or with proof=true for a certified one, for at most timeout, and then answer in either case."
          schema:
            type: integer
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
      responses:
        "200":
          description: "The values, or with proof=true the certified records."
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        "400":
          $ref: "#/components/responses/Malformed"
        "413":
          $ref: "#/components/responses/TooLarge"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/blocks:
    get:
      operationId: listRawBlocks
      x-listeners: [socket, readOnly, trading]
      tags: [history]
      summary: "The proposals and batches of consecutive final blocks"
      description: "The answer is binary (spec/operations/http.md)."
      parameters:
        - name: from
          in: query
          required: true
          description: "The first height, above that of the genesis."
          schema:
            type: integer
        - name: limit
          in: query
          required: false
          description: "The most blocks in the answer."
          schema:
            type: integer
            minimum: 1
            maximum: 1024
            default: 1024
      responses:
        "200":
          description: "The blocks that the ledger has, ending with the one that passes 2 MiB."
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        "400":
          $ref: "#/components/responses/Malformed"
        "410":
          description: "The height is pruned."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/blocks/{height}:
    get:
      operationId: getBlock
      x-listeners: [socket, readOnly, trading]
      tags: [history]
      summary: "A final block"
      parameters:
        - $ref: "#/components/parameters/Height"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
        - $ref: "#/components/parameters/Proof"
      responses:
        "200":
          description: "The block."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Block"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/transactions/{hash}:
    get:
      operationId: getTransaction
      x-listeners: [socket, readOnly, trading]
      tags: [history]
      summary: "The receipt of a final transaction"
      description: "It is found without a quorum too. With proof=true the answer is 503 notCertified unless a certificate proves its outcome."
      parameters:
        - $ref: "#/components/parameters/TransactionHash"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
        - $ref: "#/components/parameters/Proof"
      responses:
        "200":
          description: "The receipt. Rejected transactions have one too. An envelope that is queued or locked has the status queued."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Receipt"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/certificates/{height}:
    get:
      operationId: getCertificate
      x-listeners: [socket, readOnly, trading]
      tags: [history]
      summary: "The certificate that covers a height"
      parameters:
        - $ref: "#/components/parameters/Height"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
        - $ref: "#/components/parameters/Votes"
      responses:
        "200":
          description: "The certificate for that height, or for the next height that has one."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Certificate"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/events:
    get:
      operationId: listEvents
      x-listeners: [socket, readOnly, trading]
      tags: [history]
      summary: "Events that moved cash or positions, by height and without gaps"
      description: "Events in chain order, read from the ledger on disk. The field next gives the height for the next page. A height that the ledger lacks is an error and is never skipped."
      parameters:
        - $ref: "#/components/parameters/FromHeight"
        - $ref: "#/components/parameters/ToHeight"
        - $ref: "#/components/parameters/EventAccount"
        - $ref: "#/components/parameters/EventTypes"
      responses:
        "200":
          description: "At most 2000 blocks and slightly more than 5000 events; fewer if the blocks contain very many other events."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Events"
        "400":
          $ref: "#/components/responses/Malformed"
        "410":
          description: "The height is pruned, or was stored by a version that did not keep events."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/heights:
    get:
      operationId: findHeight
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "The first block at or after a time"
      description: "A binary search of this node's ledger, by block time."
      parameters:
        - name: time
          in: query
          required: true
          description: "A date or time, such as 2026-03-25T09:00:00Z."
          schema:
            type: string
      responses:
        "200":
          description: "The block, if there is one."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/HeightSearch"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/stream:
    get:
      operationId: stream
      x-listeners: [socket, readOnly, trading]
      tags: [operation]
      summary: "Server-sent events for final blocks"
      description: "Every node sends the same bytes for the same block. A stream starts now, at the height in from, or after the event in Last-Event-ID. It has no gaps, and can start as far back as the node retains blocks. Without from, the books topic starts with a bookSnapshot of each book that has orders, or of those listed in instruments. Each later book event replaces the levels that it lists, and quantity 0 removes a level. The orders topic is the market-by-order equivalent: an orderSnapshot of each book, then one orders event per block, with consecutive heights. Each order in it replaces the one with the same number, and quantity 0 removes it."
      parameters:
        - $ref: "#/components/parameters/Topics"
        - name: account
          in: query
          required: false
          description: "The account of the topic account, which sends its fills and then its changed orders for each final block. It also limits the topics interchain and private."
          schema:
            $ref: "#/components/schemas/AccountText"
        - name: instruments
          in: query
          required: false
          description: "Limit the topics trades, books, orders, instruments, greeks and account to these instruments: a comma-separated list of at most 64. The filters underlying and expiry limit the same topics, to any number of instruments, but not the Greeks of named ones. No other topic is limited."
          schema:
            type: string
        - $ref: "#/components/parameters/FilterUnderlying"
        - $ref: "#/components/parameters/FilterExpiry"
        - name: from
          in: query
          required: false
          description: "Height of the first block."
          schema:
            type: integer
        - name: Last-Event-ID
          in: header
          required: false
          description: "The last id received, from an event or a stream position. Takes precedence over from."
          schema:
            type: string
        - name: consistency
          in: query
          required: false
          description: "With speculative, the stream also reports blocks that this node has executed but that are not yet final. A speculative event lists all of the block's effects. It is followed either by an undone event with the same hash, or by the block's usual events once it is final. A block that is final before it is executed, as most are with four validators, has only its usual events. Observers execute only final blocks, so they send no speculative events."
          schema:
            type: string
            enum: [local, speculative]
            default: local
      responses:
        "200":
          description: "The events and their data schemas are: block (BlockEvent); fill (AccountFill) and order (AccountOrder), in the topic account; trade, also for a leg of a combo trade if instruments names the leg but not the combo (Trade); comboTrade, all legs of a combo trade (ComboTradeEvent); negotiatedTrade, all legs and makers of an RFQ trade (NegotiatedTradeEvent); bookSnapshot and book (BookEvent); orderSnapshot and orders (OrdersEvent); price, an index or an expiry's forward, from which marks follow (PriceEvent); instrumentSnapshot (InstrumentSnapshot), measureSnapshot (MeasureSnapshot) and instrument (InstrumentEvent), in the topic instruments; settlement, in the topics settlements and instruments (SettlementEvent); marginCall (MarginCallEvent); outageAddOn, in the topic margin (OutageAddOnEvent); marketChange, in the topic governance and, for risk and liquidation parameters, in margin (MarketChange); measure, in the topics governance, margin and instruments (Measure); validatorChange, in the topic governance (ChangeOutcome); liquidation (LiquidationEvent); liquidationEnded (LiquidationEndedEvent); positionMoved (PositionMovedEvent); positionsTransferred, which ends a position transfer (PositionsTransferredEvent); waterfall (WaterfallEvent); sealQueued, sealResolved, sealClosed, sealOpened and sealAbandoned, in the topic sealing (SealEvent); the events of swaps, links and shards, in the topic interchain (InterchainEvent); privateBook, in the topic private (PrivateBookEvent); certificate (CertificateEvent); expiryGreeks (ExpiryGreeks) or, for named instruments, greeks (InstrumentGreeks); speculative (SpeculativeEvent); and undone (UndoneEvent). An event's id is its height, or starts with height.sequence within a block. Certificates are sent once, when they are made, and have no id. Snapshots have no id, so a client that missed some starts again. Greeks have no id, describe the newest state, and are sent at the start of every connection. After that, expiryGreeks is sent when an expiry has changed, and greeks after every block with prices. The speculative and undone events have no id either. A client that falls behind is disconnected. An id without data is a stream position and not an event. It is sent first, after any snapshots, and then once a second while blocks have no matching event. An idle stream gets a comment every 15 seconds, or four times per limits.idle_timeout if that is more often. A browser's EventSource gets an empty stream with a retry field in place of 429 or 5xx. If the topic account names an account that does not exist, the header Account-Warning says so, and names the owner of a delegated key."
          content:
            text/event-stream:
              schema:
                type: string
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "410":
          description: "This node no longer has events that old (gone)."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Error"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/transactions:
    post:
      operationId: submitTransaction
      x-listeners: [socket, trading]
      tags: [writes]
      summary: "Submit a signed transaction"
      description: "Submission is idempotent: the same bytes execute at most once, and a retry returns the original receipt."
      parameters:
        - $ref: "#/components/parameters/Wait"
        - $ref: "#/components/parameters/Timeout"
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
              description: "Canonical bytes of the signed transaction, at most 128 KiB."
          application/json:
            schema:
              $ref: "#/components/schemas/TransactionBody"
      responses:
        "200":
          description: "The receipt of the final or proven transaction."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Receipt"
        "202":
          description: "With wait=accepted: the transaction was forwarded and is not yet final. With wait=queued: the envelope has joined the queue."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Receipt"
        "400":
          $ref: "#/components/responses/Malformed"
        "403":
          $ref: "#/components/responses/OperatorOnly"
        "409":
          $ref: "#/components/responses/Conflict"
        "413":
          $ref: "#/components/responses/TooLarge"
        "422":
          description: "The transaction is final but the engine rejected it, and error gives the reason. Nothing was executed."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Receipt"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/margin/what-if:
    post:
      operationId: askMargin
      x-listeners: [socket, trading]
      tags: [reads]
      summary: "What-if margin of an account; changes nothing"
      description: "Applies hypothetical trades and resting orders, and then a market move. The engine computes the result on the state that a read would see."
      parameters:
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/WhatIf"
      responses:
        "200":
          description: "The margin before and after."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MarginAnswer"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "413":
          $ref: "#/components/responses/TooLarge"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/risk/stress:
    post:
      operationId: runStressTest
      x-listeners: [socket]
      tags: [reads]
      summary: "Stress test of all accounts; changes nothing"
      description: "See docs/stress-tests.md. One test runs at a time and one may wait; further requests get 429."
      parameters:
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/StressRequest"
      responses:
        "200":
          description: "One outcome for each move, in order."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/StressReport"
        "400":
          $ref: "#/components/responses/Malformed"
        "413":
          $ref: "#/components/responses/TooLarge"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/oracle/feeds:
    get:
      operationId: listFeeds
      x-listeners: [socket]
      tags: [reads]
      summary: "The underlyings and expiries that a feeder should price"
      responses:
        "200":
          description: "From this node's newest state, which may not be final."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FeedList"
        "404":
          $ref: "#/components/responses/NotFound"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/oracle/lines:
    post:
      operationId: publishLines
      x-listeners: [socket]
      tags: [writes]
      summary: "Submit feeder prices for this validator to sign, as JSON lines"
      description: "A line is {underlying, price, time} for an index, or {underlying, expiry, forward, volatilities, time} for a surface of nine volatilities. It may add sources, and a surface surfaceTime, for the status and the metrics. Each line is validated separately. Lines that are malformed, unlisted, stale, early or wild (outliers) are rejected and counted. At most 1024 lines. A node in the validator role takes them before it has a seat too, and publishes none until then."
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema:
              type: string
      responses:
        "200":
          description: "The result for the submitted lines."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FeedAnswer"
        "409":
          $ref: "#/components/responses/Conflict"
        "413":
          $ref: "#/components/responses/TooLarge"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/duties:
    post:
      operationId: reportDuty
      x-listeners: [socket]
      tags: [operation]
      summary: "Tell the node what a service on its machine needs of it"
      description: "Shard signers and attesters send this several times a second. See SERVICE-1 to SERVICE-3 in docs/spec/networks/shards.md."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name:
                  type: string
                  description: "A report replaces the last one of its name."
                keepFrom:
                  type: integer
                  description: "The oldest block that the node must keep."
                signedHeight:
                  type: integer
                  description: "The height of the shard's last signed checkpoint."
                obstacle:
                  type: string
                  description: "Why the node should not stop now."
                anchor:
                  type: object
                  required: [protocolVersion, bonded]
                  properties:
                    protocolVersion:
                      type: integer
                      description: "The newest version that is active on the anchor and known to the signer."
                    bonded:
                      type: array
                      description: "The keys with a bond for this shard."
                      items:
                        type: string
      responses:
        "200":
          description: "Accepted."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Accepted"
        "400":
          $ref: "#/components/responses/Malformed"
        "409":
          $ref: "#/components/responses/Conflict"
        "413":
          $ref: "#/components/responses/TooLarge"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/test/observations:
    post:
      operationId: publishObservations
      x-listeners: [socket]
      tags: [writes]
      summary: "Set the prices that this validator publishes (test networks only)"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Observations"
      responses:
        "200":
          description: "Accepted."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Accepted"
        "400":
          $ref: "#/components/responses/Malformed"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          $ref: "#/components/responses/Conflict"
        "413":
          $ref: "#/components/responses/TooLarge"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /metrics:
    get:
      operationId: getMetrics
      x-listeners: [socket, readOnly]
      tags: [operation]
      summary: "Metrics in the Prometheus text format"
      responses:
        "200":
          description: "The metrics."
          content:
            "text/plain; version=0.0.4; charset=utf-8":
              schema:
                type: string
        "403":
          $ref: "#/components/responses/OperatorOnly"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /healthz:
    get:
      operationId: getHealth
      x-listeners: [socket, readOnly, trading]
      tags: [operation]
      summary: "Liveness check"
      responses:
        "200":
          description: "The process is responding."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Healthy"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /readyz:
    get:
      operationId: getReadiness
      x-listeners: [socket, readOnly, trading]
      tags: [operation]
      summary: "Readiness check: the node's disk answers, and it can reach a quorum, is in sync and, if it is a validator, holds its share of the group key"
      responses:
        "200":
          description: "The node is ready."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Ready"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
components:
  parameters:
    PrivateBookNumber:
      name: book
      in: path
      required: true
      description: "The book's number, from 0 to 191."
      schema:
        type: integer
    AccountId:
      name: id
      in: path
      required: true
      description: "The account's ID or address."
      schema:
        $ref: "#/components/schemas/AccountText"
    InstrumentName:
      name: name
      in: path
      required: true
      description: "Such as BTC-27MAR26-100000-C, or BTC-27MAR26 for a future."
      schema:
        type: string
    MarketName:
      name: name
      in: path
      required: true
      description: "An instrument such as BTC-27MAR26-100000-C, or an underlying such as BTC."
      schema:
        type: string
    Since:
      name: since
      in: query
      required: false
      description: "From this date or time on."
      schema:
        type: string
    Until:
      name: until
      in: query
      required: false
      description: "Up to this time, or through this date."
      schema:
        type: string
    PageLimit:
      name: limit
      in: query
      required: false
      description: "The size of the page: 200 by default. More than 1000 counts as 1000."
      schema:
        type: integer
    PageCursor:
      name: cursor
      in: query
      required: false
      description: "The value of next from the previous page, whose other parameters must be repeated."
      schema:
        type: string
    FilterUnderlying:
      name: underlying
      in: query
      required: false
      description: "Only these underlyings, separated by commas, such as BTC."
      schema:
        type: string
    FilterExpiry:
      name: expiry
      in: query
      required: false
      description: "Only instruments that expire on this UTC day or at this time, such as 27MAR26 or 2026-03-27."
      schema:
        type: string
    FilterKind:
      name: kind
      in: query
      required: false
      description: "Only these kinds, separated by commas: call, put, option, future or combo."
      schema:
        type: string
    FilterStrike:
      name: strike
      in: query
      required: false
      description: "Only options with this strike, in USD."
      schema:
        type: string
    FilterMinStrike:
      name: minStrike
      in: query
      required: false
      description: "Only options with at least this strike, in USD."
      schema:
        type: string
    FilterMaxStrike:
      name: maxStrike
      in: query
      required: false
      description: "Only options with at most this strike, in USD."
      schema:
        type: string
    FilterState:
      name: state
      in: query
      required: false
      description: "Only instruments in these states, separated by commas, such as open."
      schema:
        type: string
    OrderId:
      name: id
      in: path
      required: true
      description: "The order id from a receipt."
      schema:
        type: string
        pattern: "^[0-9]+$"
    WithdrawalNumber:
      name: number
      in: path
      required: true
      description: "The number of an open withdrawal."
      schema:
        type: string
        pattern: "^[0-9]+$"
    FromWithdrawal:
      name: from
      in: query
      required: false
      description: "The lowest withdrawal number to return."
      schema:
        type: integer
        minimum: 0
    Height:
      name: height
      in: path
      required: true
      description: "A height, or latest."
      schema:
        type: string
        pattern: "^([0-9]+|latest)$"
    TransactionHash:
      name: hash
      in: path
      required: true
      description: "The transaction hash, computed over its canonical bytes."
      schema:
        type: string
        pattern: "^[0-9a-f]{64}$"
    Consistency:
      name: consistency
      in: query
      required: false
      description: "linearizable sees every write that any node acknowledged before the read, and needs a quorum. causal waits until this node reaches the height in atLeast. local reads this node's final state. speculative reads what it has executed and may still roll back."
      schema:
        type: string
        enum: [linearizable, causal, local, speculative]
        default: linearizable
    AtLeast:
      name: atLeast
      in: query
      required: false
      description: "Answer 503 if the node is below this height."
      schema:
        type: integer
        minimum: 0
    ReadTimeout:
      name: timeout
      in: query
      required: false
      description: "Seconds to wait for a quorum, or for the height in atLeast, before answering 503. Capped at 5."
      schema:
        type: integer
        minimum: 1
        maximum: 300
        default: 5
    FromHeight:
      name: from
      in: query
      required: false
      description: "First height; the oldest in this ledger if omitted."
      schema:
        type: integer
    ToHeight:
      name: to
      in: query
      required: false
      description: "Last height; the newest stored if omitted."
      schema:
        type: integer
    EventAccount:
      name: account
      in: query
      required: false
      description: "Only this account's side of each event."
      schema:
        $ref: "#/components/schemas/AccountText"
    EventTypes:
      name: types
      in: query
      required: false
      description: "Comma-separated event types; all but outageAddOn, marketChange, measure, validatorChange, sealClosed, sealOpened and sealAbandoned if omitted."
      schema:
        type: string
    Window:
      name: window
      in: query
      required: false
      description: "The period of probes to report."
      schema:
        type: string
        enum: ["1h", "24h"]
        default: "1h"
    Target:
      name: target
      in: query
      required: false
      description: "An additional deadline, in milliseconds. The summary refers to it."
      schema:
        type: integer
        minimum: 1
        maximum: 60000
    Proof:
      name: proof
      in: query
      required: false
      description: "Add a proof for every record in the response, or the certificate for a block or transaction. The request waits until it is available. After a halt, a local or causal read proves records in the last certified state, whose height the answer gives."
      schema:
        type: string
        enum: ["true", "false", "1", "0"]
        default: "false"
    Votes:
      name: votes
      in: query
      required: false
      description: "Add the validators' individual votes, which can be verified with only the genesis."
      schema:
        type: string
        enum: ["true", "false", "1", "0"]
        default: "false"
    Action:
      name: action
      in: query
      required: true
      description: "The action as encoded in a transaction, in hexadecimal."
      schema:
        type: string
    Signer:
      name: signer
      in: query
      required: true
      description: "Identity key of the validator that would sign it."
      schema:
        $ref: "#/components/schemas/Hash"
    Depth:
      name: depth
      in: query
      required: false
      description: "Number of price levels per side."
      schema:
        type: integer
        minimum: 1
        maximum: 1000
        default: 20
    Topics:
      name: topics
      in: query
      required: false
      description: "A comma-separated list of blocks, trades, books, orders, marks, settlements, margin, liquidations, account, sealing, interchain, private, governance, certificates, instruments and greeks. greeks covers whole expiries, or only the instruments listed in instruments."
      schema:
        type: string
        default: "blocks,trades"
    Wait:
      name: wait
      in: query
      required: false
      description: "final waits for finality and execution. proven also waits for the certificate and includes it in the receipt. accepted does not wait. For an envelope, final waits for its opening and queued only for its admission; for other transactions they are the same."
      schema:
        type: string
        enum: [final, proven, accepted, queued]
        default: final
    Timeout:
      name: timeout
      in: query
      required: false
      description: "Seconds to wait before answering 503 with the code unknown."
      schema:
        type: integer
        minimum: 1
        maximum: 300
        default: 30
  responses:
    Malformed:
      description: "The request is malformed."
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    NotFound:
      description: "The item does not exist at the requested consistency level, or this node no longer retains it."
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Conflict:
      description: "The nonce is outside the accepted window, the transaction has expired, it needs a protocol version that is not active (notActive), it could close a shard (aheadOfAnchor, notInstalled, notBonded, anchorUnknown), the node is not a validator, or it belongs to a shard and takes no prices (notOnShard). The trading listener also refuses a missing account (unknownAccount) and a signer without rights to the account (notAuthorized)."
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    TooLarge:
      description: "The body is larger than the limit."
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    OperatorOnly:
      description: "The trading listener does not accept prices or operators' actions (operatorOnly)."
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    SlowDown:
      description: "The node has reached its limit of pending work, or the client one of its limits on the trading listener. Retry later."
      headers:
        Retry-After:
          description: "Seconds to wait. Sent by the trading listener."
          schema:
            type: integer
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Internal:
      description: "An internal error. The node's log has the cause."
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Unavailable:
      description: "The node cannot reach a quorum (noQuorum), is below atLeast or is still recovering the blocks in its journal after a restart (tooOld), has no certificate yet (notCertified), did not learn the outcome in time (unknown), is not a validator (noLane), is not ready (notReady), or is stopping."
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
  schemas:
    Decimal:
      type: string
      description: "A decimal number, never in scientific notation."
      pattern: "^-?[0-9]+([.][0-9]+)?$"
    Hash:
      type: string
      description: "32 bytes in lower-case hexadecimal."
      pattern: "^[0-9a-f]{64}$"
    Hex:
      type: string
      description: "Bytes in lower-case hexadecimal."
      pattern: "^([0-9a-f]{2})*$"
    Time:
      type: string
      format: date-time
    BindingRule:
      type: string
      description: "The rule that refuses: cash, initialMargin, outageAddOn, reserve, openGain, stalePrice, debt or gapAllowance. Others may be added. In a receipt it stands beside a code that several rules have; it is not proven, and only the answer to the submission has it."
    GapDeposit:
      type: string
      description: "Only beside the rule gapAllowance, from protocol version 6: a deposit in USD with which the same request, or the rest of the order, has room. Absent if it is a counterparty that lacks room."
    ErrorDetail:
      type: object
      required: [code, message, hint]
      properties:
        neverExecutes:
          type: string
          description: "Only in the reply to a submission: the transaction's hash, if no attempt has executed it and none will. Without it, a refusal says nothing about earlier attempts."
        code:
          type: string
          description: "A stable identifier for the error."
        rule:
          $ref: "#/components/schemas/BindingRule"
        deposit:
          $ref: "#/components/schemas/GapDeposit"
        message:
          type: string
        hint:
          type: string
          description: "How to fix the error."
        advice:
          type: object
          description: "Only beside a proof, which fixes message and hint: the words that they have without one, if those differ. It is not proven."
          required: [message, hint]
          properties:
            message:
              type: string
            hint:
              type: string
    Error:
      type: object
      required: [error]
      properties:
        error:
          $ref: "#/components/schemas/ErrorDetail"
    Accepted:
      type: object
      required: [accepted]
      properties:
        accepted:
          type: boolean
    Healthy:
      type: object
      required: [healthy]
      properties:
        healthy:
          type: boolean
    Ready:
      type: object
      required: [ready]
      properties:
        ready:
          type: boolean
    Sync:
      type: object
      required: [target, blocksPerSecond, secondsLeft, stateHeight, statePercent]
      properties:
        target:
          type: integer
          description: "The network's height, as far as this node knows."
        blocksPerSecond:
          type: [number, "null"]
          description: "The recent rate; null until there are two samples."
        secondsLeft:
          type: [integer, "null"]
          description: "An estimate; null if none is available."
        stateHeight:
          type: [integer, "null"]
          description: "Height of the state being fetched by state sync; null while the node syncs by executing blocks."
        statePercent:
          type: [number, "null"]
          description: "Percentage of that state received so far."
    Upgrade:
      type: object
      required: [version, from]
      properties:
        version:
          type: integer
        from:
          type: integer
    Shares:
      type: object
      description: "Shares of the group key, as this node currently sees them."
      required: [own, holders, threshold, noSpare, certificateAgeSeconds, certificatesStale]
      properties:
        own:
          type: ["string", "null"]
          description: "held or missing; null for a node that needs no share."
        holders:
          type: [integer, "null"]
          description: "Validators known to hold a share, this one included; null on an observer or a node that is behind."
        threshold:
          type: [integer, "null"]
          description: "Number of shares needed for a signature."
        noSpare:
          type: boolean
          description: "Losing one more holder would stop certificates, or they have already stopped."
        certificateAgeSeconds:
          type: [integer, "null"]
          description: "Time since this node received its newest certificate, or since it started; null without a group key."
        certificatesStale:
          type: boolean
          description: "Blocks have become final for 10 s without a certificate."
    LedgerForecast:
      type: object
      description: "The size of this node's ledger, and when it will be full at the growth rate of about the last 15 minutes."
      required: [fileBytes, liveBytes, limitBytes, limitedBy, growthBytesPerDay, daysLeft, plateauBytes]
      properties:
        fileBytes:
          type: integer
        liveBytes:
          type: integer
          description: "The part of the file that holds data; the rest is reused before the file grows."
        limitBytes:
          type: integer
          description: "The maximum size of the file."
        limitedBy:
          type: string
          enum: [mapSize, disk]
        growthBytesPerDay:
          type: [integer, "null"]
          description: "0 once retention removes as much as is added; null in the first seconds of a ledger."
        daysLeft:
          type: [number, "null"]
          description: "Null if the limit is never reached, or the growth is not known yet."
        plateauBytes:
          type: [integer, "null"]
          description: "The file size at which retention stops growth; null without retention, or if that size exceeds the limit."
    SafetyConcerns:
      type: array
      items:
        type: object
        required: [kind, reason]
        properties:
          kind:
            type: string
            description: "blocks, proofs, prices, gateways, services or standing. A later release may add words."
          reason:
            type: string
            description: "The wording may change."
    SafeToStop:
      type: object
      description: "Whether the other validators keep blocks, proofs and prices going without this node. It is safe if there is no obstacle."
      required: [safe, reason, obstacles, warnings]
      properties:
        safe:
          type: boolean
        reason:
          type: string
          description: "The first obstacle, or why it is safe."
        obstacles:
          $ref: "#/components/schemas/SafetyConcerns"
        warnings:
          $ref: "#/components/schemas/SafetyConcerns"
    Healing:
      type: object
      description: "Whether a standby could replace a validator that fails. Absent without a group key, with fewer than four validators, and while the node catches up. An observer knows only the chain's word about other nodes."
      required: [readyStandbys, warning, standbys]
      properties:
        readyStandbys:
          type: integer
        warning:
          type: [string, "null"]
          description: "Says that no standby is ready, and what to do; null while one is."
        standbys:
          type: array
          items:
            type: object
            required: [name, publicKey, state, ready, obstacles, warnings]
            properties:
              name:
                type: string
              publicKey:
                type: string
              state:
                type: string
                description: "The chain's word: nominated, standby, resting or ready."
              ready:
                type: boolean
                description: "Whether it could fill a seat now, which is so if there is no obstacle."
              obstacles:
                $ref: "#/components/schemas/SafetyConcerns"
              warnings:
                $ref: "#/components/schemas/SafetyConcerns"
    Status:
      type: object
      required: [chainId, name, network, height, view, epoch, stateRoot, groupKey, groupKeyGeneration, role, index, standby, syncing, sync, peers, observers, validators, quorum, finality, certifiedHeight, storedHeight, totals, marketTime, clockRate, uptimeSeconds, version, protocolVersion, newestProtocolVersion, upgrade, underlyings, marketWarnings, warnings, consistency, build, sealing, fallback]
      properties:
        chainId:
          $ref: "#/components/schemas/Hash"
        name:
          type: string
        network:
          type: string
          description: "A test network may run its own market clock."
        height:
          type: integer
          description: "Height of the last final, executed block."
        view:
          type: integer
        epoch:
          type: integer
          description: "The epoch of the key shares that sign. /v1/validators uses this key for the committee's number."
        stateRoot:
          $ref: "#/components/schemas/Hash"
        groupKey:
          type: ["string", "null"]
          description: "Null until the first group key exists."
        groupKeyGeneration:
          type: integer
          description: "Number of times the group key has been replaced."
        role:
          type: string
          description: "validator or observer"
        index:
          type: [integer, "null"]
          description: "This validator's index; null for an observer."
        standby:
          oneOf:
            - $ref: "#/components/schemas/OwnStandby"
            - type: "null"
        syncing:
          type: boolean
        sync:
          description: "The network's height and this node's progress while it is syncing; otherwise null."
          oneOf:
            - $ref: "#/components/schemas/Sync"
            - type: "null"
        peers:
          type: integer
          description: "Number of connected validators."
        observers:
          type: integer
          description: "Number of observers connected to this node."
        validators:
          type: integer
        quorum:
          type: integer
        finality:
          $ref: "#/components/schemas/Finality"
        certifiedHeight:
          type: integer
          description: "The highest block whose state a quorum has signed."
        storedHeight:
          type: integer
          description: "The height up to which the ledger on disk is complete. It trails `height` by about 200 ms on a validator, whose journal has the later blocks, and by up to a second on an observer."
        totals:
          $ref: "#/components/schemas/Totals"
        marketTime:
          $ref: "#/components/schemas/Time"
        clockRate:
          type: integer
          description: "Market clock seconds per real second."
        uptimeSeconds:
          type: integer
        version:
          type: string
        build:
          type: string
          enum: [quick, release]
          description: "A quick build is not optimised, and is meant for demonstrations and tests."
        protocolVersion:
          type: integer
          description: "The protocol version in force."
        newestProtocolVersion:
          type: integer
          description: "The newest protocol version that this node supports."
        marginNoticeEnd:
          type: string
          description: "Only while a margin notice runs: the real time from which the new maintenance margin applies. From protocol version 4, an outage moves it later."
        notices:
          description: "Only while changes of the market are announced."
          type: array
          items:
            $ref: "#/components/schemas/MarketChange"
        # A trading listener leaves out shares, safeToStop, healing and ledger.
        shares:
          $ref: "#/components/schemas/Shares"
        safeToStop:
          $ref: "#/components/schemas/SafeToStop"
        healing:
          $ref: "#/components/schemas/Healing"
        ledger:
          $ref: "#/components/schemas/LedgerForecast"
        sealing:
          $ref: "#/components/schemas/SealingStatus"
        fallback:
          $ref: "#/components/schemas/Fallback"
        interchain:
          $ref: "#/components/schemas/InterchainStatus"
        upgrade:
          description: "The approved upgrade and its activation height; null if there is none."
          oneOf:
            - $ref: "#/components/schemas/Upgrade"
            - type: "null"
        underlyings:
          type: array
          items:
            $ref: "#/components/schemas/UnderlyingStatus"
        marketWarnings:
          type: array
          description: "Why underlyings cannot be traded, the worst first; empty while all are open. The wording may change."
          items:
            type: string
        priceWarnings:
          type: array
          description: "About surfaces that are carried or overdue, and about prices for which this validator has at most one source. Absent while there are none. The wording may change."
          items:
            type: string
        allowanceWarnings:
          type: array
          description: "About gap allowances that permit no leverage, or are full. Absent while there are none. The wording may change."
          items:
            type: string
        warnings:
          type: array
          items:
            type: string
        consistency:
          type: string
          description: "Always local, because the node describes itself."
    UnderlyingStatus:
      type: object
      description: "Whether an underlying can be traded now. Its prices age here even while no block comes."
      required: [name, condition, priceAgeSeconds, fedValidators, warning, measures]
      properties:
        name:
          type: string
        condition:
          type: string
          description: "open, reduceOnly, unpriced, disputed, stale or halted; unknown on a node with old prices that is starting or catching up."
        priceAgeSeconds:
          type: [integer, "null"]
          description: "Age of the index, or of the oldest unusable expiry's prices while the index is usable. Null without a price."
        fedValidators:
          type: [integer, "null"]
          description: "Validators that published that price in the last three rounds. Null on a shard."
        warning:
          type: ["string", "null"]
          description: "One sentence for people, with the likely cause. Null while the underlying is open."
        measures:
          type: array
          description: "Those in force."
          items:
            $ref: "#/components/schemas/Measure"
        surface:
          description: "Absent while no open expiry has a surface."
          $ref: "#/components/schemas/SurfaceStatus"
        feeder:
          description: "Absent unless this node is a validator whose feeder tells, and always on the trading listener."
          $ref: "#/components/schemas/FeederSources"
    SurfaceStatus:
      type: object
      description: "The network's forwards and volatilities of one underlying."
      required: [ageSeconds, expiries, carriedExpiries, overdueExpiries, carryLeftSeconds]
      properties:
        ageSeconds:
          type: integer
          description: "The time since a quorum last reported the expiry that has waited longest."
        expiries:
          type: integer
          description: "The open expiries that have a surface."
        carriedExpiries:
          type: integer
          description: "Those whose surface is carried (CARRY-2), whether or not it is overdue."
        overdueExpiries:
          type: integer
          description: "Those that take no new option risk (CARRY-4)."
        carryLeftSeconds:
          type: [integer, "null"]
          description: "The time until the oldest carried surface is overdue, or surfaceCarrySeconds while none is carried. Null before protocol version 5."
    FeederSources:
      type: object
      description: "What this validator's feeder says about its lines of the last three seconds. Nothing checks it."
      required: [indexSources, optionSources, surfaceAgeSeconds]
      properties:
        indexSources:
          type: [array, "null"]
          description: "The venues behind the index. Null if the feeder names none."
          items:
            type: string
        optionSources:
          type: [array, "null"]
          description: "The live option venues. Empty while the feeder uses a chain that it has kept, and null if it does not tell."
          items:
            type: string
        surfaceAgeSeconds:
          type: [integer, "null"]
          description: "The age of the oldest option chain behind the feeder's surfaces. Null if it does not tell."
    Measure:
      type: object
      description: "A restriction of one underlying, from protocol version 4 (spec/market/controls.md)."
      required: [underlying, kind, raisePercent, source, reason, until, summary]
      properties:
        underlying:
          type: string
        kind:
          type: string
          enum: [halt, reduceOnly, margin, doubtPrice]
        raisePercent:
          type: integer
          description: "What is added to the initial margin; 0 for the other kinds."
        source:
          type: string
          enum: [riskManager, listingAuthority, quorum]
        reason:
          type: string
          description: "The sender's own text, which may be empty. Escape it before display."
        until:
          type: ["string", "null"]
          description: "The real time at which it lapses; an outage moves it later. Null if it lasts until it is lifted."
        summary:
          type: string
          description: "One sentence for people, which may quote the reason. The wording may change."
        state:
          type: string
          description: "Only in an event. A confirmed measure ends because a quorum's, just imposed, has taken its place."
          enum: [imposed, confirmed, lifted, lapsed]
        height:
          type: integer
          description: "Only in an event."
    Fallback:
      type: object
      description: "The asynchronous fallback, in which validators elect each leader by coin."
      required: [available, active, elections, finalised, reason, ownShare]
      properties:
        available:
          type: boolean
          description: "Whether the committee has a coin key."
        active:
          type: boolean
          description: "On a validator, whether it now prefers elections to scheduled leaders. On an observer, whether its last final block was elected."
        elections:
          type: integer
          description: "Elections that this node has joined since it started. Observers join none."
        finalised:
          type: integer
          description: "Elected blocks that became final at this node since it started."
        reason:
          type: [string, "null"]
          description: "Null while it is available. Otherwise notActive (protocol version 1), disabled (the parameter fallback is 0), noGroupKey (the genesis turns key generation off) or generating (no coin key yet)."
        ownShare:
          type: [string, "null"]
          description: "held or missing; null without a coin key, on an observer and on the trading listener."
    LeaderBy:
      type: string
      enum: [rotation, coin]
      description: "How the block's leader was chosen: by the schedule, or in an election of the asynchronous fallback."
    OwnStandby:
      type: object
      description: "This node's standby status; null if it is not a standby validator."
      required: [state, restEpochs, rejoins]
      properties:
        state:
          type: string
          enum: [nominated, standby, resting, ready]
        restEpochs:
          type: integer
          description: "Epochs of cooldown before it can declare itself ready."
        rejoins:
          type: boolean
          description: "Whether it will declare itself ready automatically."
    Finality:
      type: object
      description: "Latency from submission to finality and execution, measured by this node."
      required: [p50Milliseconds, p99Milliseconds, samples]
      properties:
        p50Milliseconds:
          type: [number, "null"]
          description: "Over the latest transactions submitted to this node; null before the first."
        p99Milliseconds:
          type: [number, "null"]
        samples:
          type: integer
    Totals:
      type: object
      required: [transactions, actions, trades, accounts, openOrders, instruments, marginCalls, fastFinal, slowFinal, viewsSkipped, rollbacks]
      properties:
        transactions:
          type: integer
        actions:
          type: integer
        trades:
          type: integer
        accounts:
          type: integer
        openOrders:
          type: integer
        instruments:
          type: integer
        marginCalls:
          type: integer
        fastFinal:
          type: integer
        slowFinal:
          type: integer
        viewsSkipped:
          type: integer
        rollbacks:
          type: integer
    Genesis:
      type: object
      required: [chainId, name, network, time, clockStart, clockRate, underlyings, custodian, listingAuthority, validators, fees, matching, risk, trading, liquidation, height, stateRoot, consistency]
      properties:
        bytes:
          type: string
          description: "With proof=true: the canonical encoding, in hexadecimal."
        chainId:
          $ref: "#/components/schemas/Hash"
        name:
          type: string
        network:
          type: string
        time:
          $ref: "#/components/schemas/Time"
        clockStart:
          $ref: "#/components/schemas/Time"
        clockRate:
          type: integer
        underlyings:
          type: array
          description: "In the order used by instrument numbers."
          items:
            type: string
        custodian:
          $ref: "#/components/schemas/Hash"
        listingAuthority:
          $ref: "#/components/schemas/Hash"
        validators:
          type: array
          items:
            $ref: "#/components/schemas/Hash"
        custody:
          $ref: "#/components/schemas/Custody"
        anchor:
          type: object
          description: "Only on a shard: its anchor, and the anchor's group key at the shard's genesis."
          required: [chain, groupKey]
          properties:
            chain:
              $ref: "#/components/schemas/Hash"
            groupKey:
              $ref: "#/components/schemas/Hash"
        matching:
          type: object
          description: "The oldest order at a price gets firstSharePpm of an incoming order, and the rest is allocated pro-rata. 1000000 is pure time priority."
          required: [firstSharePpm, leastAllocation]
          properties:
            firstSharePpm:
              type: integer
            leastAllocation:
              $ref: "#/components/schemas/Decimal"
        fees:
          type: object
          description: "Parts per million of the index per contract. An option's fee is capped at premiumCapPpm of its premium."
          required: [takerPpm, makerPpm, premiumCapPpm, turnoverDays, tiers]
          properties:
            takerPpm:
              type: integer
            makerPpm:
              type: integer
            premiumCapPpm:
              type: integer
            turnoverDays:
              type: integer
              description: "Number of whole days before today whose turnover counts for the tiers."
            tiers:
              type: array
              items:
                type: object
                required: [turnover, takerPpm, makerPpm]
                properties:
                  turnover:
                    $ref: "#/components/schemas/Decimal"
                  takerPpm:
                    type: integer
                  makerPpm:
                    type: integer
                    description: "Negative for a rebate."
        risk:
          $ref: "#/components/schemas/RiskTerms"
        trading:
          $ref: "#/components/schemas/TradingTerms"
        liquidation:
          $ref: "#/components/schemas/LiquidationTerms"
        height:
          type: integer
          description: "Height of the state that was read. The terms are the same at every height."
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "local"
    RiskTerms:
      type: object
      description: "Portfolio margin parameters, in parts per million (rules 21 to 23, Z1, Z2 and Y3 of docs/spec/market/clearing)."
      required: [priceRangePpm, priceRangeMostPpm, shortOptionPpm, deltaPpm, maintenancePpm, maintenanceShortOptionPpm, basisPpm, vegaPpm, skewPpm, termPpm, haircutPpm, surfaceMovePpm]
      properties:
        priceRangePpm:
          type: integer
          description: "Minimum price range of the scenarios."
        priceRangeMostPpm:
          type: integer
          description: "Maximum price range, reached after large index moves."
        shortOptionPpm:
          type: integer
          description: "Charge per short option contract, as a fraction of the index."
        deltaPpm:
          type: integer
          description: "Charge on net delta, as a fraction of the index."
        maintenancePpm:
          type: integer
          description: "Fraction of the worst scenario loss in the maintenance margin."
        maintenanceShortOptionPpm:
          type: integer
          description: "Fraction of the short-option charge in the maintenance margin."
        basisPpm:
          type: integer
          description: "Weight of each expiry's own loss (basis risk)."
        vegaPpm:
          type: integer
          description: "Fraction of the vega offset between expiries that is charged."
        skewPpm:
          type: integer
          description: "Skew shock to the volatility two standard deviations from the forward."
        termPpm:
          type: integer
          description: "Fraction of the volatility shock used in the term structure scenarios."
        haircutPpm:
          type: integer
          description: "Haircut on a long option's value."
        surfaceMovePpm:
          type: integer
          description: "Maximum move of a fitted surface per round, in annual volatility. 0 disables SVI fitting."
    TradingTerms:
      type: object
      description: "Price bands (B1 to B3), in parts per million of the mark, the index and volatility, and lengths of call auctions (PHASE-4). 0 disables each."
      required: [limitOfMarkPpm, limitOfIndexPpm, bandOfMarkPpm, bandOfIndexPpm, limitOfVolatilityPpm, bandOfVolatilityPpm, openingAuctionSeconds, volatilityAuctionSeconds, outageAuctionSeconds]
      properties:
        limitOfMarkPpm:
          type: integer
          description: "How far beyond the mark an order may be priced. The larger of this width and limitOfIndexPpm applies."
        limitOfIndexPpm:
          type: integer
        bandOfMarkPpm:
          type: integer
          description: "How far from the mark the book may trade. The larger of this width and bandOfIndexPpm applies."
        bandOfIndexPpm:
          type: integer
        limitOfVolatilityPpm:
          type: integer
          description: "For options, replaces the widths based on the mark and the index."
        bandOfVolatilityPpm:
          type: integer
          description: "For options, replaces the widths based on the mark and the index."
        openingAuctionSeconds:
          type: integer
        volatilityAuctionSeconds:
          type: integer
        outageAuctionSeconds:
          type: integer
    LiquidationTerms:
      type: object
      description: "Liquidation parameters (LIQ-1 to LIQ-11 of docs/spec/market/clearing)."
      required: [enabled, insurance, houseCapital, graceSeconds, fundNoticeSeconds, bookTurns, auctionTurns, lastTurns]
      properties:
        enabled:
          type: boolean
          description: "If false, a margin call only restricts the account to reducing orders."
        insurance:
          description: "Opening balance of the insurance fund."
          $ref: "#/components/schemas/Decimal"
        houseCapital:
          description: "Opening balance of the house's capital."
          $ref: "#/components/schemas/Decimal"
        graceSeconds:
          type: integer
          description: "Time without liquidations after a price outage. From protocol version 3, accounts that hold the underlying cannot pay out in it either."
        fundNoticeSeconds:
          type: integer
          description: "Minimum lock-up of a default fund contribution."
        bookTurns:
          type: integer
        auctionTurns:
          type: integer
        lastTurns:
          type: integer
    AccountText:
      type: string
      description: "An account's hexadecimal ID, or its address in Bech32m."
      pattern: "^([0-9a-f]{64}|novation1[02-9ac-hj-np-z]{58})$"
    AccountList:
      type: object
      required: [accounts, next, fromHeight, height, stateRoot, consistency]
      properties:
        accounts:
          type: array
          items:
            $ref: "#/components/schemas/AccountSummary"
        next:
          description: "The cursor of the next page; null on the last."
          type: [string, "null"]
        fromHeight:
          description: "Each account was read at one height, from this one to height."
          type: integer
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          enum: [linearizable, causal, local, speculative]
    AccountSummary:
      type: object
      required: [account, address, balance, equity, initial, maintenance, excess, marginUse]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        address:
          type: string
        balance:
          $ref: "#/components/schemas/Decimal"
        equity:
          $ref: "#/components/schemas/Decimal"
        initial:
          $ref: "#/components/schemas/Decimal"
        maintenance:
          $ref: "#/components/schemas/Decimal"
        excess:
          $ref: "#/components/schemas/Decimal"
        marginUse:
          description: "Initial margin divided by equity, as a decimal. Null if the account is short of margin and has no equity."
          type: [string, "null"]
    Account:
      type: object
      required: [account, balances, positions, orders, triggers, margin, fees, delegations, owner, subAccount, subAccounts, acceptances, protections, lease, height, stateRoot, consistency]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        balances:
          type: object
          description: "By currency."
          properties:
            USD:
              $ref: "#/components/schemas/Decimal"
          additionalProperties:
            $ref: "#/components/schemas/Decimal"
        positions:
          type: array
          items:
            $ref: "#/components/schemas/Position"
        orders:
          type: array
          items:
            $ref: "#/components/schemas/Order"
        triggers:
          type: array
          description: "Pending stop and take-profit orders."
          items:
            $ref: "#/components/schemas/Trigger"
        margin:
          $ref: "#/components/schemas/Margin"
        fees:
          type: object
          description: "The account's fees today, in parts per million of the index per contract. Turnover is 0 unless the genesis has fee tiers."
          required: [tier, takerPpm, makerPpm, turnover, turnoverToday]
          properties:
            tier:
              type: integer
              description: "0 below the first tier."
            takerPpm:
              type: integer
            makerPpm:
              type: integer
              description: "Negative for a rebate."
            turnover:
              $ref: "#/components/schemas/Decimal"
            turnoverToday:
              $ref: "#/components/schemas/Decimal"
        delegations:
          type: array
          description: "Keys that may sign for the account."
          items:
            $ref: "#/components/schemas/Delegation"
        owner:
          type: ["string", "null"]
          description: "For a sub-account, its owner's main account."
        subAccount:
          type: [integer, "null"]
          description: "For a sub-account, its number."
        subAccounts:
          type: array
          description: "For a main account, its sub-accounts."
          items:
            type: object
            required: [number, account]
            properties:
              number:
                type: integer
              account:
                $ref: "#/components/schemas/Hash"
        acceptances:
          type: array
          description: "Position transfers that the account has accepted and is waiting for."
          items:
            type: object
            required: [from, positions, cash, until]
            properties:
              from:
                $ref: "#/components/schemas/Hash"
              positions:
                type: array
                items:
                  type: object
                  required: [instrument, quantity]
                  properties:
                    instrument:
                      type: string
                    quantity:
                      $ref: "#/components/schemas/Decimal"
              cash:
                $ref: "#/components/schemas/Decimal"
              until:
                $ref: "#/components/schemas/Time"
        protections:
          type: array
          description: "Market maker protection per underlying: the limits and their usage."
          items:
            $ref: "#/components/schemas/Protection"
        lease:
          type: [object, "null"]
          description: "The dead man's switch. All orders are cancelled if the account sends nothing for this long."
          required: [span, until]
          properties:
            span:
              type: string
              description: "A duration such as 30s."
            until:
              $ref: "#/components/schemas/Time"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "linearizable or local"
        proof:
          $ref: "#/components/schemas/Proof"
    Protection:
      type: object
      description: "Limits in the format of the protect action; null means no limit."
      required: [underlying, window, quantity, delta, vega, trades, freeze, used, windowEnds, isFrozen, frozenUntil]
      properties:
        underlying:
          type: string
        window:
          type: string
          description: "The window in which the limits apply, such as 5s."
        quantity:
          type: ["string", "null"]
          description: "Number of contracts."
        delta:
          type: ["string", "null"]
          description: "Net delta, in contracts."
        vega:
          type: ["string", "null"]
          description: "Net vega, in USD per volatility point."
        trades:
          type: [integer, "null"]
          description: "Number of fills."
        freeze:
          type: ["string", "null"]
          description: "How long quotes are rejected after a limit is reached; null means until the limits are set again."
        used:
          type: object
          description: "What quotes have traded in the current window."
          required: [quantity, delta, vega, trades]
          properties:
            quantity:
              $ref: "#/components/schemas/Decimal"
            delta:
              $ref: "#/components/schemas/Decimal"
            vega:
              $ref: "#/components/schemas/Decimal"
            trades:
              type: integer
        windowEnds:
          type: ["string", "null"]
          description: "Null if no window is open. The next fill opens one."
        isFrozen:
          type: boolean
          description: "Whether quotes are currently rejected."
        frozenUntil:
          type: ["string", "null"]
          description: "Null if quotes are accepted, or are rejected until the limits are set again."
    Delegation:
      type: object
      required: [key, scope, until, underlyings, orderNotional]
      properties:
        key:
          $ref: "#/components/schemas/Hash"
        scope:
          type: array
          items:
            type: string
            enum: [cancel, trade, transfer, withdraw]
        until:
          type: integer
          description: "The last height at which the delegation is valid."
        expiresAt:
          description: "The time at which it ends, if it has one."
          type: string
        underlyings:
          type: array
          description: "The underlyings that the key may trade; empty for all."
          items:
            type: string
        orderNotional:
          type: ["string", "null"]
          description: "Maximum notional per order, in USD at the index."
    Position:
      type: object
      required: [instrument, quantity, averagePrice, markPrice]
      properties:
        instrument:
          type: string
        quantity:
          type: string
          description: "Negative if short."
        averagePrice:
          $ref: "#/components/schemas/Decimal"
        markPrice:
          type: string
          description: "Empty while there is no mark."
    Margin:
      type: object
      required: [mode, equity, initial, maintenance, excess, outageAddOn]
      properties:
        mode:
          type: string
          description: "standard (portfolio margin), fullyCollateralised, or marginCall (reducing orders only)."
        equity:
          $ref: "#/components/schemas/Decimal"
        initial:
          $ref: "#/components/schemas/Decimal"
        maintenance:
          $ref: "#/components/schemas/Decimal"
        excess:
          $ref: "#/components/schemas/Decimal"
        outageAddOn:
          description: "The part of excess that new risk and withdrawals must leave. It is not included in initial."
          $ref: "#/components/schemas/Decimal"
        announcedMaintenance:
          description: "Only while a margin notice runs: the maintenance margin after all running notices, at present prices."
          $ref: "#/components/schemas/Decimal"
        noticeEnd:
          type: string
          description: "The real time at which the first of those notices ends."
        stopLevel:
          description: "From protocol version 4: the equity below which the house closes positions at once."
          $ref: "#/components/schemas/Decimal"
        withdrawable:
          description: "The most that can be withdrawn or transferred now, under every rule of risk. The custody limits apply on top. Absent for the house's own accounts and pools, as are withdrawableLimitedBy and gaps."
          $ref: "#/components/schemas/Decimal"
        withdrawableLimitedBy:
          $ref: "#/components/schemas/BindingRule"
        gaps:
          type: array
          description: "By underlying. Empty before protocol version 4, and without liquidation."
          items:
            $ref: "#/components/schemas/AccountGap"
    AccountGap:
      type: object
      required: [underlying, allowance, fallDebt, riseDebt, fallRoom, riseRoom]
      properties:
        underlying:
          type: string
        allowance:
          $ref: "#/components/schemas/Decimal"
        fallDebt:
          description: "What the account would owe after a fall of up to a third."
          $ref: "#/components/schemas/Decimal"
        riseDebt:
          description: "The same after a rise."
          $ref: "#/components/schemas/Decimal"
        fallRoom:
          description: "By how much the debts of all accounts after a fall may still grow; 0 if the allowance is full."
          $ref: "#/components/schemas/Decimal"
        riseRoom:
          description: "The same after a rise."
          $ref: "#/components/schemas/Decimal"
    Order:
      type: object
      required: [id, instrument, side, price, quantity, filled, remaining, shown, volatility, state, timeInForce, goodTill, untilHeight, reduceOnly, postOnly, clientId, label]
      properties:
        totalFilled:
          type: string
          description: "Contracts filled since the order was first placed. Before protocol version 6, filled starts again with a new price or more quantity; it always does with a requote. The total of an amendment (action amendToTotal) is compared with filled. Absent beside a proof, and if the node's account history cannot tell."
        id:
          type: string
        instrument:
          type: string
        side:
          type: string
          description: "buy or sell"
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          $ref: "#/components/schemas/Decimal"
        filled:
          $ref: "#/components/schemas/Decimal"
        remaining:
          $ref: "#/components/schemas/Decimal"
        shown:
          type: ["string", "null"]
          description: "The displayed quantity of an iceberg; null for other orders."
        volatility:
          type: ["string", "null"]
          description: "The annual implied volatility of a volatility order; null for other orders."
        state:
          type: string
        timeInForce:
          type: string
          description: "gtc, gtt, gth or auctionOnly"
        goodTill:
          type: ["string", "null"]
          description: "When a gtt order expires, in ISO 8601; null for other orders."
        untilHeight:
          type: [integer, "null"]
          description: "The last height at which a gth order trades; null for other orders."
        reduceOnly:
          type: boolean
        postOnly:
          type: boolean
        clientId:
          type: ["string", "null"]
        label:
          type: [integer, "null"]
          description: "A number that the trader chooses to group orders."
    Trigger:
      type: object
      required: [id, instrument, side, price, quantity, timeInForce, reduceOnly, source, when, level, partner, parent, clientId, label]
      properties:
        id:
          type: string
          description: "The id that its order will have."
        instrument:
          type: string
        side:
          type: string
          description: "buy or sell"
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          type: string
          description: "The quantity that it would place now; 0 until its parent order has a fill."
        timeInForce:
          type: string
        reduceOnly:
          type: boolean
        source:
          type: string
          description: "mark or index"
        when:
          type: string
          description: "atOrAbove or atOrBelow"
        level:
          $ref: "#/components/schemas/Decimal"
        market:
          type: boolean
          description: "Present, and true, for a market stop (REDUCE-2). Its price is a limit only if it has no position to close."
        firedAt:
          type: string
          description: "Present once a market stop has fired: the time of that, in ISO 8601. It is then still trying to trade its quantity."
        partner:
          type: ["string", "null"]
          description: "The OCO trigger that is cancelled when this one fires."
        parent:
          type: ["string", "null"]
          description: "The open order that it is linked to."
        clientId:
          type: ["string", "null"]
        label:
          type: [integer, "null"]
          description: "A number that the trader chooses to group orders."
    Custody:
      type: object
      description: "Custody sources and withdrawal limits (CUSTODY-1 to CUSTODY-8 of docs/spec/market/clearing); omitted if there are no limits. Without sources, the custodian alone books funds."
      required: [sources]
      properties:
        sources:
          type: array
          items:
            type: string
        least:
          $ref: "#/components/schemas/Decimal"
        accountDaily:
          $ref: "#/components/schemas/Decimal"
        networkDaily:
          $ref: "#/components/schemas/Decimal"
        largeFrom:
          $ref: "#/components/schemas/Decimal"
        delaySeconds:
          type: integer
        lifetimeSeconds:
          type: integer
    Withdrawal:
      type: object
      description: "height, stateRoot, consistency and proof are present only when a single withdrawal is read."
      required: [withdrawal, account, amount, destination, source, sourceName, requested, payableFrom, payableUntil, authorised]
      properties:
        withdrawal:
          type: integer
        account:
          $ref: "#/components/schemas/Hash"
        amount:
          $ref: "#/components/schemas/Decimal"
        destination:
          $ref: "#/components/schemas/Hex"
          description: "UTF-8 text, or 128 bytes that begin with ff and are encrypted to the custodian (CUSTODY-12)."
        source:
          type: integer
          description: "Index into the sources of the genesis."
        sourceName:
          type: ["string", "null"]
        requested:
          $ref: "#/components/schemas/Time"
        payableFrom:
          $ref: "#/components/schemas/Time"
        payableUntil:
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        authorised:
          type: boolean
          description: "Whether it is authorised, after which it cannot be cancelled."
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
        proof:
          $ref: "#/components/schemas/Proof"
    Withdrawals:
      type: object
      required: [withdrawals, height, stateRoot, consistency]
      properties:
        withdrawals:
          type: array
          items:
            $ref: "#/components/schemas/Withdrawal"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    Parameters:
      type: object
      required: [protocolVersion, parameters, activations, market, height, stateRoot, consistency]
      properties:
        market:
          $ref: "#/components/schemas/MarketTerms"
        protocolVersion:
          type: integer
        parameters:
          type: array
          description: "Empty under protocol version 1."
          items:
            $ref: "#/components/schemas/NetworkParameter"
        activations:
          type: array
          description: "The versions after 1, oldest first."
          items:
            $ref: "#/components/schemas/Activation"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    Tuning:
      type: object
      required: [mode, warning, model, profile, features, guard, switches, guardTrips, validator]
      properties:
        mode:
          type: string
          enum: [heuristic, learned, online]
          description: "What is in force. A node whose model cannot be used reports heuristic."
        warning:
          type: [string, "null"]
          description: "Why the configured model is not in use."
        model:
          type: [object, "null"]
          description: "Null in heuristic mode."
          required: [name, source, digest, profiles, depth, fixed]
          properties:
            name:
              type: string
            source:
              type: string
              enum: [shipped, file]
            digest:
              type: string
              description: "BLAKE2b-256 of the model's canonical text."
            profiles:
              type: integer
            depth:
              type: integer
            fixed:
              type: boolean
              description: "One profile, without guards."
        profile:
          type: object
          required: [number, timeoutPercent, timeoutMicroseconds, batchDelayMicroseconds, holdsBatches, batchBytes, pauseMicroseconds, expeditesPrices]
          properties:
            number:
              type: integer
              description: "0 is the heuristic."
            timeoutPercent:
              type: [integer, "null"]
              description: "Of the measured delay; null if the timeout is constant."
            timeoutMicroseconds:
              type: [integer, "null"]
              description: "The constant that replaces the measured delay; otherwise null."
            batchDelayMicroseconds:
              type: [integer, "null"]
              description: "Null if it follows the lane's ordering latency."
            holdsBatches:
              type: boolean
              description: "Whether a batch always waits out its delay."
            batchBytes:
              type: integer
            pauseMicroseconds:
              type: integer
              description: "The minimum block interval in force: the larger of the profile's pause and `consensus.minimum_block_interval`."
            expeditesPrices:
              type: boolean
        features:
          type: [object, "null"]
          description: "Measured in both modes. Null on an observer, and during a validator's first second."
          required: [transactions, bytes, localTransactions, roundTrip, roundTripSpread, journalSync, verification, reached, validators, volatility, delay, nullified]
          properties:
            transactions:
              type: integer
              description: "A second, on the whole network."
            bytes:
              type: integer
              description: "Of those transactions, a second."
            localTransactions:
              type: integer
              description: "A second, offered to this validator."
            roundTrip:
              type: integer
              description: "Microseconds until a quorum has answered."
            roundTripSpread:
              type: integer
              description: "Its interquartile range, in microseconds."
            journalSync:
              type: integer
              description: "Microseconds."
            verification:
              type: integer
              description: "Nanoseconds a transaction."
            reached:
              type: integer
              description: "Percent of the validators."
            validators:
              type: integer
            volatility:
              type: integer
              description: "Percent of the volatility that margins assume, from 100 to 400."
            delay:
              type: integer
              description: "The measured delay, in microseconds."
            nullified:
              type: integer
              description: "Views in a thousand."
        guard:
          type: [object, "null"]
          description: "Null unless a guard keeps profile 0 in force."
          required: [reason, feature, remainingSeconds]
          properties:
            reason:
              type: string
              enum: [warmingUp, outOfRange, nullifiedViews]
            feature:
              type: [string, "null"]
              description: "The feature that left its training range."
            remainingSeconds:
              type: [integer, "null"]
        switches:
          type: integer
          description: "Changes of the profile since the node started."
        guardTrips:
          type: integer
          description: "Times that a guard overruled the model since then."
        validator:
          type: boolean
          description: "False on an observer, which tunes nothing."
    NetworkParameter:
      type: object
      required: [name, value, minimum, maximum, since, summary]
      properties:
        name:
          type: string
        value:
          type: integer
        minimum:
          type: integer
        maximum:
          type: integer
        since:
          type: integer
          description: "The first block with this value."
        summary:
          type: string
    Activation:
      type: object
      required: [version, height, committee]
      properties:
        version:
          type: integer
        height:
          type: integer
          description: "The block that migrated the state."
        committee:
          type: integer
          description: "The first committee that runs the version."
    ListingRules:
      type: object
      required: [rules, height, stateRoot, consistency]
      properties:
        rules:
          type: array
          items:
            $ref: "#/components/schemas/ListingRule"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    ListingRule:
      type: object
      description: "An automatic listing rule (LIST-1 to LIST-4 of docs/spec/market/clearing)."
      required: [underlying, days, weeks, months, quarters, hour, strikes, stepPpm, tick, lot, futureTick, futureLot, limit]
      properties:
        underlying:
          type: string
        days:
          type: integer
        weeks:
          type: integer
        months:
          type: integer
        quarters:
          type: integer
        hour:
          type: integer
        strikes:
          type: integer
          description: "Number of strikes on each side of the index."
        stepPpm:
          type: integer
          description: "Maximum strike interval, in parts per million of the index."
        tick:
          $ref: "#/components/schemas/Decimal"
        lot:
          $ref: "#/components/schemas/Decimal"
        futureTick:
          $ref: "#/components/schemas/Decimal"
        futureLot:
          $ref: "#/components/schemas/Decimal"
        limit:
          type: integer
    OrderRead:
      type: object
      required: [order, account, height, stateRoot, consistency]
      properties:
        order:
          $ref: "#/components/schemas/Order"
        account:
          $ref: "#/components/schemas/Hash"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "linearizable or local"
        proof:
          $ref: "#/components/schemas/Proof"
    Instrument:
      type: object
      required: [id, name, kind, underlying, strike, expiry, state, tick, lot, markPrice, index, bestBid, bestAsk, lastPrice, volume, openInterest, settlementPrice, auction]
      properties:
        id:
          description: "The 64-bit instrument ID of transactions, in decimal."
          type: string
        name:
          type: string
        kind:
          type: string
          description: "future, call or put"
        underlying:
          type: string
        strike:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        expiry:
          $ref: "#/components/schemas/Time"
        state:
          type: string
          description: "open, pending, auction, postOnly, reduceOnly, cancelOnly, halted, settling or settled"
        tick:
          $ref: "#/components/schemas/Decimal"
        lot:
          $ref: "#/components/schemas/Decimal"
        markPrice:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        index:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        bestBid:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        bestAsk:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        lastPrice:
          description: "Price of the latest trade."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        volume:
          description: "Contracts traded since it was listed."
          $ref: "#/components/schemas/Decimal"
        openInterest:
          $ref: "#/components/schemas/Decimal"
        settlementPrice:
          description: "The underlying's settlement price; null until the instrument is settled."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        auction:
          description: "The running call auction, with its indicative result."
          oneOf:
            - $ref: "#/components/schemas/Auction"
            - type: "null"
    Auction:
      type: object
      required: [reason, until, price, quantity]
      properties:
        reason:
          type: string
          description: "opening, volatility, outage or called"
        until:
          $ref: "#/components/schemas/Time"
        price:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        quantity:
          $ref: "#/components/schemas/Decimal"
    Combo:
      type: object
      required: [id, name, legs, tick, lot, volume, markPrice, bestBid, bestAsk, impliedBid, impliedAsk]
      properties:
        id:
          description: "The 64-bit instrument ID of transactions, in decimal."
          type: string
        name:
          type: string
        legs:
          type: array
          items:
            type: object
            required: [instrument, ratio]
            properties:
              instrument:
                type: string
              ratio:
                type: integer
                description: "Contracts of this leg per combo contract; negative if the combo's buyer sells them."
        tick:
          $ref: "#/components/schemas/Decimal"
        lot:
          $ref: "#/components/schemas/Decimal"
        volume:
          $ref: "#/components/schemas/Decimal"
        markPrice:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        bestBid:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        bestAsk:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        impliedBid:
          description: "The bid implied by the best orders in the leg books."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        impliedAsk:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
    Combos:
      type: object
      required: [combos, height, stateRoot, consistency]
      properties:
        combos:
          type: array
          items:
            $ref: "#/components/schemas/Combo"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "linearizable or local"
    NegotiatedTradeEvent:
      type: object
      required: [takerSide, legs, parts]
      properties:
        takerSide:
          type: string
        legs:
          type: array
          items:
            type: object
            required: [instrument, ratio]
            properties:
              instrument:
                type: string
              ratio:
                type: integer
        parts:
          type: array
          items:
            type: object
            required: [maker, price, quantity, trades]
            properties:
              maker:
                type: string
                description: "The maker's account."
              price:
                $ref: "#/components/schemas/Decimal"
              quantity:
                $ref: "#/components/schemas/Decimal"
              trades:
                type: array
                items:
                  $ref: "#/components/schemas/Trade"
    ComboTradeEvent:
      type: object
      required: [combo, price, quantity, takerSide, legs]
      properties:
        combo:
          type: string
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          $ref: "#/components/schemas/Decimal"
        takerSide:
          type: string
        legs:
          type: array
          items:
            $ref: "#/components/schemas/Trade"
    Instruments:
      type: object
      required: [instruments, height, stateRoot, consistency]
      properties:
        instruments:
          type: array
          items:
            $ref: "#/components/schemas/Instrument"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "linearizable or local"
    InstrumentRead:
      type: object
      required: [instrument, height, stateRoot, consistency]
      properties:
        instrument:
          $ref: "#/components/schemas/Instrument"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "linearizable or local"
        proof:
          $ref: "#/components/schemas/Proof"
    Book:
      type: object
      required: [instrument, bids, asks, height, stateRoot, consistency]
      properties:
        instrument:
          type: string
        bids:
          type: array
          items:
            $ref: "#/components/schemas/Level"
        asks:
          type: array
          items:
            $ref: "#/components/schemas/Level"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "linearizable or local"
    OrderBookRead:
      type: object
      required: [instrument, bids, asks, height, stateRoot, consistency]
      properties:
        instrument:
          type: string
        bids:
          type: array
          description: "In priority order."
          items:
            $ref: "#/components/schemas/BookOrder"
        asks:
          type: array
          description: "In priority order."
          items:
            $ref: "#/components/schemas/BookOrder"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "linearizable or local"
    BookOrder:
      type: object
      description: "The public view of an order. quantity is the displayed quantity; in a stream, 0 means that the order was removed."
      required: [order, price, quantity, priority]
      properties:
        order:
          type: string
          description: "The order id."
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          $ref: "#/components/schemas/Decimal"
        priority:
          type: integer
          description: "At one price, the lowest value fills first."
    Level:
      type: object
      required: [price, quantity, orders]
      properties:
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          $ref: "#/components/schemas/Decimal"
        orders:
          type: integer
          description: "Number of orders."
    Trade:
      type: object
      required: [sequence, instrument, price, quantity, takerSide, height, time]
      properties:
        sequence:
          type: integer
        instrument:
          type: string
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          $ref: "#/components/schemas/Decimal"
        takerSide:
          type: string
          description: "buy or sell"
        height:
          type: integer
        time:
          $ref: "#/components/schemas/Time"
        combo:
          description: "The combo that it is a leg of; absent otherwise."
          type: string
    AccountOrder:
      type: object
      description: "An order over its whole life. docs/spec/market/history.md says when a field is null."
      required: [account, id, clientId, instrument, side, price, quantity, filled, remaining, averagePrice, fee, state, reason, timeInForce, origin, placed, height, time]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        id:
          type: string
        clientId:
          type: [string, "null"]
        instrument:
          type: string
        side:
          description: "buy or sell"
          type: [string, "null"]
        price:
          description: "The latest limit."
          type: [string, "null"]
        quantity:
          description: "Filled plus remaining."
          $ref: "#/components/schemas/Decimal"
        filled:
          description: "Over all amendments."
          $ref: "#/components/schemas/Decimal"
        remaining:
          description: "For a closed order, what was left unfilled."
          $ref: "#/components/schemas/Decimal"
        averagePrice:
          type: [string, "null"]
        fee:
          type: [string, "null"]
        state:
          description: "waiting, open, filled, cancelled, expired or rejected"
          type: string
        reason:
          description: "For a cancelled or expired order: requested, timeInForce, selfTrade, margin, expiry, reduceOnly, limit, liquidation, protection, lease, band, bookFull or linked. For a rejected trigger: the rejection code."
          type: [string, "null"]
        timeInForce:
          type: [string, "null"]
        origin:
          description: "order, quote, trigger, sealed, liquidation or forced"
          type: string
        placed:
          $ref: "#/components/schemas/Time"
        height:
          description: "The block of its latest change."
          type: integer
        time:
          $ref: "#/components/schemas/Time"
        changes:
          description: "Only in a stream: one or more of placed, triggered, amended, filled and closed."
          type: array
          items:
            type: string
    AccountFill:
      type: object
      description: "A change of one position."
      required: [account, kind, instrument, side, price, quantity, fee, role, order, clientId, trade, combo, position, realised, height, time]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        kind:
          description: "trade, comboLeg, negotiated, liquidation, transfer or settlement"
          type: string
        instrument:
          type: string
        side:
          description: "buy or sell"
          type: string
        price:
          description: "For a settlement, the payoff of an option or the final price of a future."
          $ref: "#/components/schemas/Decimal"
        quantity:
          $ref: "#/components/schemas/Decimal"
        fee:
          $ref: "#/components/schemas/Decimal"
        role:
          description: "maker or taker; null without a trade."
          type: [string, "null"]
        order:
          type: [string, "null"]
        clientId:
          type: [string, "null"]
        trade:
          type: [integer, "null"]
        combo:
          description: "The combo that the order was for."
          type: [string, "null"]
        position:
          description: "After the fill; negative if short."
          $ref: "#/components/schemas/Decimal"
        realised:
          description: "Before fees."
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
        time:
          $ref: "#/components/schemas/Time"
    Coverage:
      type: object
      description: "The blocks that an answer is made from."
      required: [complete, fromHeight, fromTime]
      properties:
        complete:
          description: "False if this node lacks earlier blocks."
          type: boolean
        fromHeight:
          type: integer
        fromTime:
          $ref: "#/components/schemas/Time"
    Candle:
      type: object
      required: [time, open, high, low, close, volume, turnover, trades]
      properties:
        time:
          description: "The start of the interval."
          $ref: "#/components/schemas/Time"
        open:
          $ref: "#/components/schemas/Decimal"
        high:
          $ref: "#/components/schemas/Decimal"
        low:
          $ref: "#/components/schemas/Decimal"
        close:
          $ref: "#/components/schemas/Decimal"
        volume:
          description: "Contracts; 0 for an index."
          $ref: "#/components/schemas/Decimal"
        turnover:
          description: "The sum of price times quantity, in USD."
          $ref: "#/components/schemas/Decimal"
        trades:
          type: integer
    Candles:
      type: object
      description: "It includes every block up to height, and may include later ones."
      required: [name, interval, candles, next, coverage, height, stateRoot, consistency]
      properties:
        name:
          type: string
        interval:
          type: string
        candles:
          type: array
          items:
            $ref: "#/components/schemas/Candle"
        next:
          description: "The cursor of the next, older page; null on the last."
          type: [string, "null"]
        coverage:
          $ref: "#/components/schemas/Coverage"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    Ticker:
      type: object
      description: "It includes every block up to height, and may include later ones."
      required: [name, from, time, open, high, low, last, change, volume, turnover, trades, bestBid, bestAsk, markPrice, coverage, height, stateRoot, consistency]
      properties:
        name:
          type: string
        from:
          description: "The first whole minute of the 24 hours."
          $ref: "#/components/schemas/Time"
        time:
          description: "The time of the latest block."
          $ref: "#/components/schemas/Time"
        open:
          description: "Null without a trade or price in the period, as are high, low and change."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        high:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        low:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        last:
          description: "The latest price, however old."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        change:
          description: "last minus open."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        volume:
          description: "Contracts; 0 for an index."
          $ref: "#/components/schemas/Decimal"
        turnover:
          description: "The sum of price times quantity, in USD."
          $ref: "#/components/schemas/Decimal"
        trades:
          type: integer
        bestBid:
          description: "Null unless it is a listed instrument, as are bestAsk and markPrice."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        bestAsk:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        markPrice:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        coverage:
          $ref: "#/components/schemas/Coverage"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    Settlement:
      type: object
      required: [expiry, price, positions, height, time]
      properties:
        expiry:
          $ref: "#/components/schemas/Time"
        price:
          description: "Of the underlying."
          $ref: "#/components/schemas/Decimal"
        positions:
          description: "How many positions were paid out."
          type: integer
        height:
          type: integer
        time:
          description: "The time of that block."
          $ref: "#/components/schemas/Time"
    Settlements:
      type: object
      description: "It includes every block up to height, and may include later ones."
      required: [underlying, settlements, next, coverage, height, stateRoot, consistency]
      properties:
        underlying:
          type: string
        settlements:
          type: array
          items:
            $ref: "#/components/schemas/Settlement"
        next:
          description: "The cursor of the next, older page; null on the last."
          type: [string, "null"]
        coverage:
          $ref: "#/components/schemas/Coverage"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    OrderLookup:
      type: object
      description: "It includes every block up to height, and may include later ones."
      required: [order, coverage, height, stateRoot, consistency]
      properties:
        order:
          $ref: "#/components/schemas/AccountOrder"
        coverage:
          $ref: "#/components/schemas/Coverage"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    RejectionFigures:
      type: object
      description: "The limit that the first rejected order, withdrawal or transfer broke. The node looks it up after the block, so it is not proven, and only the answer to the submission has it. See docs/spec/operations/http.md."
      required: [action, height]
      properties:
        instrument:
          description: "With badPrice, badQuantity and outsideBand, as are tick, lot and markPrice."
          type: string
        tick:
          $ref: "#/components/schemas/Decimal"
        lot:
          $ref: "#/components/schemas/Decimal"
        markPrice:
          $ref: "#/components/schemas/Decimal"
        requiredMargin:
          description: "With insufficientMargin: initial margin plus outage add-on, with the order resting or the cash gone. With marginCall: the present initial margin."
          $ref: "#/components/schemas/Decimal"
        equity:
          description: "On the same assumption. Without requiredMargin, the present equity."
          $ref: "#/components/schemas/Decimal"
        shortfall:
          description: "requiredMargin minus equity, and at least 0."
          $ref: "#/components/schemas/Decimal"
        balance:
          description: "For a withdrawal, a transfer or a bond: the account's cash."
          $ref: "#/components/schemas/Decimal"
        withdrawable:
          description: "Likewise: the most that can leave the account now."
          $ref: "#/components/schemas/Decimal"
        summary:
          description: "The figures as text for people."
          type: string
        action:
          description: "The index of the rejected action."
          type: integer
        height:
          description: "The state that the figures are from."
          type: integer
    OrderHistory:
      type: object
      description: "One page of orders, newest first. It includes every block up to height, and may include later ones."
      required: [account, orders, next, coverage, height, stateRoot, consistency]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        orders:
          type: array
          items:
            $ref: "#/components/schemas/AccountOrder"
        next:
          description: "The cursor of the next page; null on the last. A page can be empty and still have one."
          type: [string, "null"]
        coverage:
          $ref: "#/components/schemas/Coverage"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    PositionProfit:
      type: object
      description: "P&L in one instrument."
      required: [instrument, quantity, averagePrice, markPrice, realised, unrealised, fees, net]
      properties:
        instrument:
          type: string
        quantity:
          $ref: "#/components/schemas/Decimal"
        averagePrice:
          type: [string, "null"]
        markPrice:
          type: [string, "null"]
        realised:
          description: "Before fees."
          $ref: "#/components/schemas/Decimal"
        unrealised:
          $ref: "#/components/schemas/Decimal"
        fees:
          $ref: "#/components/schemas/Decimal"
        net:
          description: "Realised plus unrealised, less fees."
          $ref: "#/components/schemas/Decimal"
    ProfitTotals:
      type: object
      description: "Over all positions, on every page. The fees include those of position transfers and sealed orders."
      required: [realised, unrealised, fees, liquidation, net]
      properties:
        realised:
          description: "Before fees."
          $ref: "#/components/schemas/Decimal"
        unrealised:
          $ref: "#/components/schemas/Decimal"
        fees:
          $ref: "#/components/schemas/Decimal"
        liquidation:
          description: "Liquidation fees and rewards, and losses from defaults and slashing; negative for a loss."
          $ref: "#/components/schemas/Decimal"
        net:
          description: "Realised plus unrealised plus liquidation, less fees."
          $ref: "#/components/schemas/Decimal"
    Reconciliation:
      type: object
      description: "Opening, deposits, transfers, collateral and the net P&L add up to equity."
      required: [opening, deposits, transfers, collateral, equity, cash]
      properties:
        opening:
          $ref: "#/components/schemas/Decimal"
        deposits:
          $ref: "#/components/schemas/Decimal"
        transfers:
          $ref: "#/components/schemas/Decimal"
        collateral:
          $ref: "#/components/schemas/Decimal"
        equity:
          $ref: "#/components/schemas/Decimal"
        cash:
          $ref: "#/components/schemas/Decimal"
    Profit:
      type: object
      description: "P&L at exactly this height."
      required: [account, positions, next, totals, reconciliation, coverage, height, stateRoot, consistency]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        positions:
          description: "The open positions, on the first page, and then closed ones."
          type: array
          items:
            $ref: "#/components/schemas/PositionProfit"
        next:
          description: "The cursor of the next page; null on the last."
          type: [string, "null"]
        totals:
          $ref: "#/components/schemas/ProfitTotals"
        reconciliation:
          $ref: "#/components/schemas/Reconciliation"
        coverage:
          $ref: "#/components/schemas/Coverage"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    HeightSearch:
      type: object
      description: "Where a time lies in the ledger."
      required: [time, found, first, firstTime, mayBePruned, height, stateRoot, consistency]
      properties:
        time:
          $ref: "#/components/schemas/Time"
        found:
          description: "The first block at or after the time; null if there is none yet."
          type: [integer, "null"]
        first:
          description: "The oldest block with events."
          type: integer
        firstTime:
          type: [string, "null"]
        mayBePruned:
          description: "An earlier block at or after the time may have been pruned."
          type: boolean
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    Trades:
      type: object
      required: [trades, next, height, stateRoot, consistency]
      properties:
        trades:
          type: array
          items:
            $ref: "#/components/schemas/Trade"
        next:
          description: "The cursor of the next, older page; null on the last. A page can be short or empty and still have one."
          type: [string, "null"]
        coverage:
          description: "Only on a page from the history index."
          $ref: "#/components/schemas/Coverage"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "linearizable or local"
    Oracle:
      type: object
      required: [round, marketTime, underlyings, height, stateRoot, consistency]
      properties:
        round:
          type: integer
        marketTime:
          $ref: "#/components/schemas/Time"
        underlyings:
          type: array
          items:
            $ref: "#/components/schemas/OracleUnderlying"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "linearizable or local"
    Liquidations:
      type: object
      required: [liquidations, funds, height, stateRoot, consistency]
      properties:
        liquidations:
          type: array
          items:
            $ref: "#/components/schemas/Liquidation"
        funds:
          $ref: "#/components/schemas/Funds"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "linearizable or local"
    Liquidation:
      type: object
      required: [account, stage, equity, maintenance, reward, found]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        stage:
          type: string
          description: "warned, book, auction, backstop, insolvent, tearUp or debt"
        equity:
          $ref: "#/components/schemas/Decimal"
        maintenance:
          $ref: "#/components/schemas/Decimal"
        reward:
          $ref: "#/components/schemas/Decimal"
        found:
          type: integer
          description: "Oracle round in which it fell below its maintenance margin."
    Funds:
      type: object
      required: [insurance, houseCapital, defaultFund, claims, required, houseRequired, coverage, members, backstops, earnedFees]
      properties:
        earnedFees:
          description: "Trading fees that no quorum has moved."
          $ref: "#/components/schemas/Decimal"
        insurance:
          $ref: "#/components/schemas/Decimal"
        houseCapital:
          $ref: "#/components/schemas/Decimal"
        defaultFund:
          $ref: "#/components/schemas/Decimal"
        claims:
          $ref: "#/components/schemas/Decimal"
        required:
          description: "The required default fund: the shortfall of the two worst-hit owners in one stress scenario (cover 2, LIQ-12)."
          $ref: "#/components/schemas/Decimal"
        houseRequired:
          description: "The required house capital: a quarter of the required default fund."
          $ref: "#/components/schemas/Decimal"
        coverage:
          description: "The default fund divided by its required size; null if nothing is required."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        members:
          type: array
          items:
            $ref: "#/components/schemas/FundShare"
        backstops:
          type: array
          items:
            $ref: "#/components/schemas/FundShare"
    FundShare:
      type: object
      required: [account, amount]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        amount:
          $ref: "#/components/schemas/Decimal"
    LiquidationEvent:
      type: object
      required: [account, stage, equity, maintenance, reward, priceHeight, prices, height]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        stage:
          type: string
          description: "book, auction, backstop, insolvent, tearUp or debt"
        equity:
          $ref: "#/components/schemas/Decimal"
        maintenance:
          $ref: "#/components/schemas/Decimal"
        reward:
          $ref: "#/components/schemas/Decimal"
        priceHeight:
          type: integer
          description: "Height whose certified state holds the prices."
        prices:
          type: array
          items:
            $ref: "#/components/schemas/LiquidationPrice"
        height:
          type: integer
    LiquidationPrice:
      type: object
      required: [underlying, expiry, round, time, price]
      properties:
        underlying:
          type: string
        expiry:
          type: ["string", "null"]
          description: "ISO 8601; null for the index."
        round:
          type: integer
        time:
          $ref: "#/components/schemas/Time"
        price:
          $ref: "#/components/schemas/Decimal"
    LiquidationEndedEvent:
      type: object
      required: [account, height]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        height:
          type: integer
    PositionMovedEvent:
      type: object
      required: [from, to, instrument, quantity, price, entry, height]
      properties:
        from:
          $ref: "#/components/schemas/Hash"
        to:
          $ref: "#/components/schemas/Hash"
        instrument:
          type: string
        quantity:
          $ref: "#/components/schemas/Decimal"
        price:
          $ref: "#/components/schemas/Decimal"
        entry:
          type: string
          description: "The cost basis for the receiver's average price, with the sign of quantity: price times quantity or, between one owner's accounts, the original cost."
        height:
          type: integer
    PositionsTransferredEvent:
      type: object
      required: [from, to, positions, cash, fromFee, toFee, height]
      properties:
        from:
          $ref: "#/components/schemas/Hash"
        to:
          $ref: "#/components/schemas/Hash"
        positions:
          type: integer
          description: "Number of positions moved. They are in the preceding events."
        cash:
          type: string
          description: "Cash paid by `from` to `to`; negative for the opposite direction."
        fromFee:
          $ref: "#/components/schemas/Decimal"
        toFee:
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
    WaterfallEvent:
      type: object
      required: [debtor, layer, payer, amount, height]
      properties:
        debtor:
          $ref: "#/components/schemas/Hash"
        layer:
          type: integer
          description: "The waterfall layer, 2 to 8 (LIQ-9 of docs/spec/market/clearing)."
        payer:
          $ref: "#/components/schemas/Hash"
        amount:
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
    OracleUnderlying:
      type: object
      required: [name, index, round, time, confidence, priceRange, nextPriceRange, expiries]
      properties:
        name:
          type: string
        index:
          $ref: "#/components/schemas/Decimal"
        round:
          type: integer
        time:
          $ref: "#/components/schemas/Time"
        confidence:
          $ref: "#/components/schemas/Decimal"
        priceRange:
          description: "The largest spot move in the scenario grid, as a fraction of the index (rule Z4)."
          $ref: "#/components/schemas/Decimal"
        nextPriceRange:
          description: "The price range from the next hour of market time."
          $ref: "#/components/schemas/Decimal"
        expiries:
          type: array
          items:
            $ref: "#/components/schemas/OracleExpiry"
    OracleExpiry:
      type: object
      required: [expiry, forward, round, confidence, volatilities, surface, origin, observedAt]
      properties:
        expiry:
          $ref: "#/components/schemas/Time"
        forward:
          $ref: "#/components/schemas/Decimal"
        round:
          type: integer
        volatilities:
          type: array
          items:
            $ref: "#/components/schemas/Decimal"
        confidence:
          $ref: "#/components/schemas/Decimal"
        surface:
          description: "The fitted SVI surface; null if volatilities are interpolated."
          oneOf:
            - $ref: "#/components/schemas/OracleSurface"
            - type: "null"
        origin:
          type: string
          description: "observed; carried while the engine moves the last surface with the index (CARRY-2); or overdue once that takes no new option risk (CARRY-4)."
        observedAt:
          description: "The real time of the round in which a quorum last reported this expiry."
          $ref: "#/components/schemas/Time"
        reportedForward:
          description: "The forward that the validators have reported. Present only while forward, which the marks use, trails it (BASIS-1). A shard never has it."
          $ref: "#/components/schemas/Decimal"
    OracleSurface:
      type: object
      required: [slice, fault]
      properties:
        slice:
          description: "The SVI slice nearest to volatilities. Under protocol version 1 marks stand on it, and it is null until one has been accepted."
          oneOf:
            - $ref: "#/components/schemas/OracleSlice"
            - type: "null"
        fault:
          type: string
          description: "Why the expiry is degraded: none, shape, wings, butterfly, calendar or jump."
        volatilities:
          type: array
          description: "The nine volatilities that marks stand on: the medians after any repair. Absent under protocol version 1."
          items:
            $ref: "#/components/schemas/Decimal"
        repaired:
          type: string
          description: "The check that the latest medians failed: none, wings, butterfly or calendar. Absent under protocol version 1."
    OracleSlice:
      type: object
      description: "SVI total variance w(k) = a + b (rho (k - m) + sqrt((k - m)^2 + sigma^2)) at k = ln(strike / forward)."
      required: [a, b, rho, m, sigma, seconds, round]
      properties:
        a:
          $ref: "#/components/schemas/Decimal"
        b:
          $ref: "#/components/schemas/Decimal"
        rho:
          $ref: "#/components/schemas/Decimal"
        m:
          $ref: "#/components/schemas/Decimal"
        sigma:
          $ref: "#/components/schemas/Decimal"
        seconds:
          type: integer
          description: "The time to expiry for which the variance was fitted, in seconds of market time. The variance decays with the time left."
        round:
          type: integer
    ChangedValue:
      type: object
      required: [name, old, new]
      properties:
        name:
          type: string
        old:
          description: "Null if there is none, and in events other than that of a correction."
          type: ["string", "null"]
        new:
          type: string
    MarketChange:
      type: object
      description: "A decided change of the market (spec/market/governance.md)."
      required: [id, state, from, kind, summary, values, height]
      properties:
        id:
          description: "The change's number; 0 on a shard that follows its anchor."
          type: integer
        state:
          type: string
          enum: [announced, inForce, refused]
        from:
          description: "The end of its notice, or else the time of the block."
          type: string
        kind:
          type: string
          enum: [settings, underlying, role, payment, measure, correction]
        summary:
          type: string
        values:
          type: array
          items:
            $ref: "#/components/schemas/ChangedValue"
        height:
          type: integer
    MarketParameter:
      type: object
      required: [name, value, range]
      properties:
        name:
          description: "As in the genesis file, such as risk.priceRangePpm."
          type: string
        value:
          type: string
        range:
          description: "In words."
          type: string
    MarketTerms:
      type: object
      description: "What a quorum can change about the market, from protocol version 3."
      required: [parameters, underlyings, custodian, listingAuthority, notices]
      properties:
        parameters:
          type: array
          items:
            $ref: "#/components/schemas/MarketParameter"
        underlyings:
          type: array
          items:
            type: string
        custodian:
          $ref: "#/components/schemas/Hash"
        listingAuthority:
          $ref: "#/components/schemas/Hash"
        riskManager:
          description: "Absent while there is none."
          $ref: "#/components/schemas/Hash"
        notices:
          description: "Changes whose notice is running, the earliest first."
          type: array
          items:
            $ref: "#/components/schemas/MarketChange"
    Shortfall:
      type: object
      required: [account, equity, initial, maintenance, newInitial, newMaintenance]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        equity:
          $ref: "#/components/schemas/Decimal"
        initial:
          $ref: "#/components/schemas/Decimal"
        maintenance:
          $ref: "#/components/schemas/Decimal"
        newInitial:
          $ref: "#/components/schemas/Decimal"
        newMaintenance:
          $ref: "#/components/schemas/Decimal"
    ChangeImpact:
      type: object
      description: "Who would lack margin at present prices, with this change and all that are announced."
      required: [belowInitial, belowMaintenance, accounts, privateBooks]
      properties:
        belowInitial:
          type: integer
        belowMaintenance:
          type: integer
        accounts:
          description: "At most 100, those furthest below their maintenance margin first."
          type: array
          items:
            $ref: "#/components/schemas/Shortfall"
        privateBooks:
          description: "Books whose member's share would no longer be covered."
          type: array
          items:
            type: integer
    ChangeForecast:
      type: object
      required: [kind, summary, values]
      properties:
        kind:
          type: string
        summary:
          type: string
        values:
          type: array
          items:
            $ref: "#/components/schemas/ChangedValue"
        noticeSeconds:
          description: "Only for market parameters: from the approval until they apply."
          type: integer
        impact:
          description: "Only for valid market parameters, with impact=true."
          $ref: "#/components/schemas/ChangeImpact"
    Refusal:
      type: object
      required: [code, message, height, stateRoot, consistency]
      properties:
        change:
          description: "What is proposed or approved."
          $ref: "#/components/schemas/ChangeForecast"
        safety:
          type: object
          description: "For a change that moves a seat: what it would cost in blocks, proofs, prices and gateways. The chain does not enforce this, so it is no part of code."
          required: [obstacles, warnings]
          properties:
            obstacles:
              $ref: "#/components/schemas/SafetyConcerns"
            warnings:
              $ref: "#/components/schemas/SafetyConcerns"
        equalChanges:
          type: array
          description: "For a proposal: the pending changes that ask for the same, the approved ones first, and then the oldest. Empty for a payment or a correction."
          items:
            type: object
            required: [id, isOwn]
            properties:
              id:
                type: integer
              isOwn:
                type: boolean
                description: "Whether the signer has proposed it."
        code:
          type: ["string", "null"]
          description: "A rejection code as in a receipt; notActive if the change needs an upgrade first; notConnected or notSynced if the node with the change's new key is not yet following the chain (before protocol version 5, only for a proposed addition); aheadOfAnchor, notInstalled, notBonded or anchorUnknown if the change could close a shard; null if the action would be accepted."
        message:
          type: ["string", "null"]
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "linearizable or local"
    GroupKeyHistory:
      type: object
      required: [chainId, groupKey, generation, state, committee, successions, height, stateRoot, consistency]
      properties:
        chainId:
          $ref: "#/components/schemas/Hash"
        groupKey:
          type: ["string", "null"]
          description: "Null until the first key exists."
        generation:
          type: integer
          description: "Number of times the group key has been replaced."
        state:
          type: string
          enum: [none, active, failing, generating, endorsing]
          description: "failing means that resharings lack shares. generating and endorsing mean that the key is being replaced."
        committee:
          type: array
          description: "Identity keys of the current validators, in committee order."
          items:
            $ref: "#/components/schemas/Hash"
        successions:
          type: array
          description: "Oldest first."
          items:
            $ref: "#/components/schemas/KeySuccession"
        coinKey:
          $ref: "#/components/schemas/CommitteeKey"
        sealingKey:
          $ref: "#/components/schemas/CommitteeKey"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    CommitteeKey:
      type: object
      description: "A threshold key of the current validators. The member is absent while there is no such key."
      required: [key, generation, threshold, holders]
      properties:
        key:
          $ref: "#/components/schemas/Hash"
        generation:
          type: integer
          description: "Rises with every renewal."
        threshold:
          type: integer
          description: "Number of validators that together can use the key."
        holders:
          type: integer
          description: "Validators that were dealt a share and have not reported its loss."
    KeySuccession:
      type: object
      required: [generation, oldKey, newKey, height, activatedAt, committee, signatures]
      properties:
        generation:
          type: integer
        oldKey:
          $ref: "#/components/schemas/Hash"
        newKey:
          $ref: "#/components/schemas/Hash"
        height:
          type: integer
          description: "The block in which the generation of newKey completed."
        activatedAt:
          type: integer
          description: "The block in which newKey took over. It is not signed."
        committeeProof:
          description: "The certificate and header of the last block that oldKey certified. Absent if the node never had that block, and before the latest 16 successions."
          $ref: "#/components/schemas/Hex"
        committee:
          type: array
          items:
            $ref: "#/components/schemas/Hash"
        signatures:
          type: array
          items:
            type: object
            required: [validator, signature]
            properties:
              validator:
                type: integer
                description: "Index into committee."
              signature:
                $ref: "#/components/schemas/Hex"
    Validators:
      type: object
      required: [validators, standbys, epoch, changes, neededProtocolVersion, view, quorum, fastQuorum, faulty, slow, keys, window, height, stateRoot, consistency, concentratedOperators]
      properties:
        validators:
          type: array
          items:
            $ref: "#/components/schemas/Validator"
        standbys:
          type: array
          description: "The standby validators."
          items:
            $ref: "#/components/schemas/StandbyValidator"
        epoch:
          type: integer
          description: "The number of this validator set, which counts committee changes."
        changes:
          type: array
          description: "Changes that are not yet in force, in the order of their proposal."
          items:
            $ref: "#/components/schemas/ValidatorChange"
        outcomes:
          type: array
          description: "What became of the latest changes of the committee, oldest first: at most 16 approved ones and 16 others. Absent before protocol version 5."
          items:
            $ref: "#/components/schemas/ChangeOutcome"
        concentratedOperators:
          type: array
          description: "The declared operators that have several seats, and more than faulty."
          items:
            $ref: "#/components/schemas/OperatorSeats"
        neededProtocolVersion:
          type: integer
          description: "The protocol version that every node needs: the one in force, or that of an approved upgrade."
        view:
          type: integer
        quorum:
          type: integer
        fastQuorum:
          type: integer
        faulty:
          type: integer
          description: "Number of Byzantine validators tolerated (f)."
        slow:
          type: integer
          description: "Number of slow or offline validators that the fast path tolerates (p)."
        keys:
          $ref: "#/components/schemas/GroupKeyState"
        window:
          type: integer
          description: "Number of recent final blocks that proposed and votes cover, at most 500."
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "linearizable or local"
    Validator:
      type: object
      required: [index, name, publicKey, address, operatorName, network, country, version, protocolVersion, state, connected, health, silentMilliseconds, roundTripMilliseconds, pathsMilliseconds, leader, proposed, votes, share, shareState, record, bond, jailed, jailedThrough, offences]
      properties:
        index:
          type: integer
        name:
          type: string
        publicKey:
          $ref: "#/components/schemas/Hash"
        address:
          type: string
        operatorName:
          type: string
          description: "Declared by the operator, like the next three fields; empty if not declared."
        network:
          type: string
        country:
          type: string
        version:
          type: string
        protocolVersion:
          type: [integer, "null"]
          description: "The newest protocol version that its node supports; null if it is not connected."
        state:
          type: string
        connected:
          type: boolean
        health:
          type: string
          description: "self, good, silent (no message for three seconds) or disconnected, as this node sees it"
        silentMilliseconds:
          type: [number, "null"]
          description: "Time since its last message."
        roundTripMilliseconds:
          type: [number, "null"]
          description: "The session's round-trip time, as measured by the kernel."
        pathsMilliseconds:
          type: array
          description: "The minimum round-trip times to each validator that this validator reports, in committee order; null for itself and where unknown."
          items:
            type: [number, "null"]
        leader:
          type: boolean
          description: "Whether it leads the current view: by rotation, or by coin once an election has named a leader."
        proposed:
          type: integer
        votes:
          type: integer
          description: "Number of certificates that contain its vote. A certificate contains only the votes that arrived before it was complete."
        share:
          type: [boolean, "null"]
          description: "Whether it holds a share of the group key; where shareState is unknown, whether it was dealt one. Null before there is a key."
        shareState:
          type: string
          description: "held, missing or unknown (not connected, not reporting, asked on an observer, or no key yet)."
        record:
          $ref: "#/components/schemas/HealthRecord"
        bond:
          type: string
          description: "Its bond, in USD."
        jailed:
          type: boolean
          description: "Whether its key is barred from the validator set."
        operatorKey:
          type: string
          description: "The key that votes in place of the identity key; absent if there is none."
        attestationKey:
          type: string
          description: "The key that attests deposits and payments for it; absent if there is none."
        jailedThrough:
          type: [integer, "null"]
          description: "The last block of the ban, which from version 3 also lasts at least 12 hours; null if it is not jailed, or is barred permanently."
        offences:
          type: integer
          description: "Offences that the state records for its key, including lane forks."
    HealthRecord:
      type: object
      description: "A validator's record in the current measurement windows, computed from final blocks. Unlike health, it is the same on every node."
      required: [faults, counted, led, missed, foundLateBy, silentEpochs, rounds, absent, far]
      properties:
        faults:
          type: array
          items:
            type: string
            enum: [leader, late, silent, absent, far]
        counted:
          type: array
          description: "The faults that count towards replacement."
          items:
            type: string
            enum: [late, silent, absent, far]
        led:
          type: integer
          description: "Views that it led and that produced final blocks."
        missed:
          type: integer
          description: "Views that it led and that were skipped."
        foundLateBy:
          type: integer
          description: "Validators that reported it late in this epoch."
        silentEpochs:
          type: integer
          description: "Consecutive epochs in which nothing from its lane was ordered."
        rounds:
          type: integer
        absent:
          type: integer
          description: "Index rounds without a price from it."
        far:
          type: integer
          description: "Rounds in which its price was an outlier."
    StandbyValidator:
      type: object
      required: [name, publicKey, address, state, nominations, restEpochs, removals, failures, leavesSeat, operatorName, network, country]
      properties:
        name:
          type: string
        publicKey:
          $ref: "#/components/schemas/Hash"
        address:
          type: string
        state:
          type: string
          enum: [nominated, standby, resting, ready]
        nominations:
          type: integer
        restEpochs:
          type: integer
          description: "Epochs of cooldown before it can declare itself ready."
        removals:
          type: integer
          description: "Number of times it was demoted to standby."
        failures:
          type: integer
          description: "Number of resharings with it that failed."
        operatorKey:
          type: string
          description: "The key that votes in place of the identity key; absent if there is none."
        attestationKey:
          type: string
          description: "The key that will attest deposits and payments for it; absent if there is none."
        operatorName:
          type: string
          description: "Declared by the operator, like the next two fields; empty if not declared."
        network:
          type: string
        country:
          type: string
        restriction:
          type: string
          description: "A sentence that says why healing would give it no seat of another operator; absent if it would."
        leavesSeat:
          type: boolean
          description: "Whether the seat that it left is vacant."
    ValidatorChange:
      type: object
      required: [id, kind, summary, proposer, approvals, needed, state, waitsFor, proposedAt, approvedAt, scheduledAt, failures, values, stage, awaited, cause]
      properties:
        id:
          type: integer
        kind:
          type: string
          enum: [add, remove, replace, replaceKey, operatorKey, address, data, upgrade, parameter, settings, underlying, role, payment, measure, correction]
        values:
          type: array
          items:
            $ref: "#/components/schemas/ChangedValue"
        summary:
          type: string
        proposer:
          type: string
          description: "Name of a validator."
        approvals:
          type: array
          items:
            type: string
        needed:
          type: integer
        state:
          type: string
          enum: [open, approved, scheduled, ready]
        waitsFor:
          type: string
          description: "A sentence that says what the change is waiting for and, as far as this node knows, why a member has not answered."
        proposedAt:
          type: integer
        approvedAt:
          type: [integer, "null"]
        scheduledAt:
          type: [integer, "null"]
        failures:
          type: integer
          description: "Number of failed key generations for this change. It is dropped after the third or, with seven or more validators, after 2f + 1. From protocol version 5, one that only waited for present validators does not count."
        stage:
          type: string
          description: "What it waits for. Before its resharing: approval, queue (another change), groupKey, block, prices, or epoch before protocol version 5. During it: keys, dealings, acknowledgements and proofs. After it: committeeKeys and sealedBatch, or epoch before version 5. Others may be added."
        awaited:
          type: array
          description: "The names of those who hold it up. A newcomer has its proposed name."
          items:
            type: string
        attemptsAllowed:
          type: integer
          description: "The failures after which it is dropped at the latest. Only for a change of the committee."
        cause:
          type: string
          enum: [proposal, evidence, health]
    ChangeOutcome:
      type: object
      description: "The latest news of a change of the committee. A validator whose name is not known is called by the beginning of its key, as in validator 1a2b3c4d. An event knows only the name of a newcomer."
      required: [id, kind, summary, cause, wasApproved, state, absent, height]
      properties:
        id:
          type: integer
        kind:
          type: string
          enum: [add, remove, replace, replaceKey, address, data]
        summary:
          type: string
        cause:
          type: string
          enum: [proposal, evidence, health]
        wasApproved:
          type: boolean
          description: "Whether a quorum or a rule had decided it."
        state:
          type: string
          enum: [inForce, retrying, dropped]
        reason:
          type: string
          description: "absent, tooFewDealings, resharingFailed, withdrawn, superseded, proposerLeft, noLongerFits, keyJailed or cannotVote. Others may be added. A change that is in force has none."
        explanation:
          type: string
          description: "The reason and the remedy, in sentences."
        absent:
          type: array
          description: "The names of those for whom the resharing waited in vain, or of the one that cannot vote."
          items:
            type: string
        height:
          type: integer
          description: "The block in which it reached this state."
    OperatorSeats:
      type: object
      required: [operatorName, validators, canHaltChain]
      properties:
        operatorName:
          type: string
        validators:
          type: array
          description: "The names of its validators."
          items:
            type: string
        canHaltChain:
          type: boolean
          description: "Whether the other validators are fewer than a quorum."
    GroupKeyState:
      type: object
      required: [epoch, groupKey, threshold, holders, generating, pending, failuresInARow, epochBlocks]
      properties:
        epoch:
          type: [integer, "null"]
        groupKey:
          type: ["string", "null"]
        threshold:
          type: [integer, "null"]
          description: "Number of shares needed for a signature."
        holders:
          type: integer
        generating:
          type: [integer, "null"]
          description: "The epoch for which new shares are being generated."
        pending:
          type: boolean
          description: "New shares are ready and will sign from the next epoch, or from the hand-over to a new set."
        failuresInARow:
          type: integer
        epochBlocks:
          type: integer
    WhatIf:
      type: object
      required: [account]
      properties:
        account:
          $ref: "#/components/schemas/AccountText"
        cash:
          $ref: "#/components/schemas/Decimal"
        positions:
          type: array
          description: "Hypothetical trades. Trades and orders together are limited to 512."
          items:
            $ref: "#/components/schemas/SupposedTrade"
        orders:
          type: array
          items:
            $ref: "#/components/schemas/SupposedOrder"
        moves:
          type: array
          items:
            $ref: "#/components/schemas/SupposedMove"
    StressRequest:
      type: object
      properties:
        moves:
          description: "1 to 256 moves; the built-in ones if omitted."
          type: array
          items:
            $ref: "#/components/schemas/StressMove"
        top:
          description: "Owners to list for each move, from 1 to 100; 10 if omitted."
          type: integer
    StressMove:
      type: object
      required: [name, changes]
      properties:
        name:
          description: "At most 80 bytes."
          type: string
        changes:
          description: "At most one for each underlying: spot from -99% to 900%, volatility within 500%, days from 0 to 365."
          type: array
          items:
            $ref: "#/components/schemas/SupposedMove"
    StressReport:
      type: object
      required: [height, stateRoot, consistency, accounts, positions, stalePrices, moves, protocolVersion, gaps]
      properties:
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
        accounts:
          description: "Accounts with positions, a debt or a share of the default fund."
          type: integer
        positions:
          type: integer
        stalePrices:
          type: array
          items:
            $ref: "#/components/schemas/StressStalePrice"
        moves:
          type: array
          items:
            $ref: "#/components/schemas/StressOutcome"
        protocolVersion:
          type: integer
        gaps:
          description: "One for each underlying. Empty before protocol version 4, and without liquidation."
          type: array
          items:
            $ref: "#/components/schemas/StressGap"
    StressGap:
      type: object
      required: [underlying, fall, rise, exposure, allowance, beyond]
      properties:
        underlying:
          type: string
        fall:
          description: "The sum of all accounts' debts after a fall of a third. It lags by at most 100 rounds."
          $ref: "#/components/schemas/Decimal"
        rise:
          description: "The same after a rise."
          $ref: "#/components/schemas/Decimal"
        exposure:
          description: "The larger of the two."
          $ref: "#/components/schemas/Decimal"
        allowance:
          description: "The gap allowance in USD."
          $ref: "#/components/schemas/Decimal"
        beyond:
          description: "Whether the exposure exceeds the allowance."
          type: boolean
    StressStalePrice:
      type: object
      required: [underlying]
      properties:
        underlying:
          type: string
        ageMilliseconds:
          description: "Of the oldest price that marks a position; absent if one is missing."
          type: integer
    StressOutcome:
      type: object
      required: [name, uncovered, accounts, owners, waterfall]
      properties:
        name:
          type: string
        uncovered:
          description: "The sum of all negative equity."
          $ref: "#/components/schemas/Decimal"
        accounts:
          description: "Accounts with negative equity."
          type: integer
        reaches:
          description: "The last layer that pays; absent if nothing is uncovered."
          $ref: "#/components/schemas/StressLayer"
        owners:
          description: "Largest loss first."
          type: array
          items:
            $ref: "#/components/schemas/StressOwner"
        waterfall:
          type: array
          items:
            $ref: "#/components/schemas/StressDraw"
    StressOwner:
      type: object
      required: [owner, uncovered, accounts]
      properties:
        owner:
          $ref: "#/components/schemas/Hash"
        book:
          description: "The private book whose pool this is."
          type: integer
        uncovered:
          $ref: "#/components/schemas/Decimal"
        accounts:
          type: integer
    StressDraw:
      type: object
      required: [layer, used]
      properties:
        layer:
          $ref: "#/components/schemas/StressLayer"
        available:
          description: "Absent for otherTraders, which takes whatever is left."
          $ref: "#/components/schemas/Decimal"
        used:
          $ref: "#/components/schemas/Decimal"
    StressLayer:
      description: "From protocol version 4, otherTraders are the winners of the price step (layer 7)."
      type: string
      enum: [ownShares, houseCapital, insurance, defaultFund, assessment, otherTraders]
    SupposedTrade:
      type: object
      required: [instrument, quantity]
      properties:
        instrument:
          type: string
        quantity:
          $ref: "#/components/schemas/Decimal"
        price:
          description: "The mark if omitted."
          $ref: "#/components/schemas/Decimal"
    SupposedOrder:
      type: object
      required: [instrument, side, quantity, price]
      properties:
        instrument:
          type: string
        side:
          type: string
          enum: [buy, sell]
        quantity:
          $ref: "#/components/schemas/Decimal"
        price:
          $ref: "#/components/schemas/Decimal"
    SupposedMove:
      type: object
      required: [underlying]
      properties:
        underlying:
          type: string
        spot:
          description: "Relative move of the index and forwards, from -0.99 to 9."
          $ref: "#/components/schemas/Decimal"
        volatility:
          description: "Added to every volatility, from -5 to 5."
          $ref: "#/components/schemas/Decimal"
        days:
          $ref: "#/components/schemas/Decimal"
    MarginAnswer:
      type: object
      required: [account, before, after, covered, coversOutageAddOn, balances, positions, fees, height, stateRoot, consistency]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        before:
          $ref: "#/components/schemas/Margin"
        after:
          $ref: "#/components/schemas/Margin"
        covered:
          type: boolean
          description: "Whether equity covers the initial margin afterwards."
        coversOutageAddOn:
          type: boolean
          description: "Whether it covers the outage add-on as well, which new risk and withdrawals require."
        accepted:
          type: boolean
          description: "Whether the engine would accept the payment, the trades and the orders now, in that order, under all of its rules. The moves have no part in it. Absent for a pool."
        refusal:
          type: object
          description: "Only if accepted is false: the first part of the question that would be refused."
          required: [part, error]
          properties:
            part:
              type: string
              description: "cash, positions or orders"
            index:
              type: integer
              description: "The index in that list, starting at 0. Absent for cash."
            error:
              $ref: "#/components/schemas/ErrorDetail"
        balances:
          type: object
          properties:
            USD:
              $ref: "#/components/schemas/Decimal"
          additionalProperties:
            $ref: "#/components/schemas/Decimal"
        positions:
          type: array
          items:
            $ref: "#/components/schemas/Position"
        fees:
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "linearizable or local"
    Greeks:
      type: object
      description: "Greeks of one long contract. vega is per 1.00 of volatility, and theta per year."
      required: [instrument, price, forward, volatility, days, delta, gamma, vega, theta, vegaPerPoint, thetaPerDay]
      properties:
        instrument:
          type: string
        quantity:
          description: "Present only in an account's Greeks."
          $ref: "#/components/schemas/Decimal"
        price:
          $ref: "#/components/schemas/Decimal"
        forward:
          $ref: "#/components/schemas/Decimal"
        volatility:
          $ref: "#/components/schemas/Decimal"
        days:
          $ref: "#/components/schemas/Decimal"
        delta:
          $ref: "#/components/schemas/Decimal"
        gamma:
          $ref: "#/components/schemas/Decimal"
        vega:
          $ref: "#/components/schemas/Decimal"
        theta:
          $ref: "#/components/schemas/Decimal"
        vegaPerPoint:
          $ref: "#/components/schemas/Decimal"
        thetaPerDay:
          $ref: "#/components/schemas/Decimal"
    InstrumentEvent:
      type: object
      description: "A listing, or a change of an option's or future's own state."
      required: [instrument, underlying, expiry, kind, strike, state, height]
      properties:
        instrument:
          type: string
        underlying:
          type: string
        expiry:
          $ref: "#/components/schemas/Time"
        kind:
          type: string
        strike:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        state:
          description: "listed, or the new state. settling means expired."
          type: string
        height:
          type: integer
    InstrumentSnapshot:
      type: object
      description: "Up to 256 instruments. Their states leave out measures and stale prices."
      required: [height, instruments]
      properties:
        height:
          type: integer
        instruments:
          type: array
          items:
            $ref: "#/components/schemas/Instrument"
    MeasureSnapshot:
      type: object
      description: "The measures in force. It follows the last instrumentSnapshot."
      required: [height, measures]
      properties:
        height:
          type: integer
        measures:
          type: array
          items:
            $ref: "#/components/schemas/Measure"
    ExpiryGreeks:
      type: object
      description: "Every instrument of one expiry. It replaces the last such event."
      required: [height, underlying, expiry, forward, instruments]
      properties:
        height:
          type: integer
        underlying:
          type: string
        expiry:
          $ref: "#/components/schemas/Time"
        forward:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        instruments:
          type: array
          items:
            $ref: "#/components/schemas/MarkedInstrument"
    MarkedInstrument:
      type: object
      description: "The mark and Greeks of one long contract. They are null without a price, and once it has expired."
      required: [instrument, state, tick, lot, markPrice, volatility, delta, gamma, vegaPerPoint, thetaPerDay]
      properties:
        instrument:
          type: string
        state:
          description: "With the effects of the underlying's measures and of stale prices."
          type: string
        tick:
          $ref: "#/components/schemas/Decimal"
        lot:
          $ref: "#/components/schemas/Decimal"
        markPrice:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        volatility:
          description: "The mark's annual implied volatility; 0 for a future."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        delta:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        gamma:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        vegaPerPoint:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        thetaPerDay:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
    InstrumentGreeks:
      type: object
      required: [greeks, height, stateRoot, consistency]
      properties:
        greeks:
          $ref: "#/components/schemas/Greeks"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "linearizable or local"
    AccountGreeks:
      type: object
      required: [account, positions, totals, height, stateRoot, consistency]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        positions:
          type: array
          items:
            $ref: "#/components/schemas/Greeks"
        totals:
          type: array
          items:
            $ref: "#/components/schemas/GreeksTotal"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "linearizable or local"
    AccountRisk:
      type: object
      required: [account, cash, value, margin, levels, unrealised, profit, underlyings, positions, orders, orderCount, triggers, triggerCount, height, stateRoot, consistency]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        cash:
          $ref: "#/components/schemas/Decimal"
        value:
          description: "Cash and all positions at their marks. It differs from margin.equity only for a fully collateralised account."
          $ref: "#/components/schemas/Decimal"
        margin:
          $ref: "#/components/schemas/Margin"
        levels:
          description: "From the highest down. Before protocol version 4 there is no stop level."
          type: array
          items:
            $ref: "#/components/schemas/RiskLevel"
        unrealised:
          description: "The sum over the positions that have a mark."
          $ref: "#/components/schemas/Decimal"
        profit:
          description: "Null while the history index is off or behind, and for a pool."
          oneOf:
            - $ref: "#/components/schemas/RiskProfit"
            - type: "null"
        underlyings:
          description: "Those in which the account has positions or orders."
          type: array
          items:
            $ref: "#/components/schemas/RiskUnderlying"
        positions:
          type: array
          items:
            $ref: "#/components/schemas/RiskPosition"
        orders:
          description: "The oldest 200, without totalFilled."
          type: array
          items:
            $ref: "#/components/schemas/Order"
        orderCount:
          type: integer
        triggers:
          description: "The oldest 200 stops and take-profits."
          type: array
          items:
            $ref: "#/components/schemas/Trigger"
        triggerCount:
          type: integer
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    RiskLevel:
      type: object
      required: [level, amount, buffer]
      properties:
        level:
          type: string
          enum: [initial, maintenance, stop]
        amount:
          $ref: "#/components/schemas/Decimal"
        buffer:
          description: "Equity less the amount. Negative if the account is below the level."
          $ref: "#/components/schemas/Decimal"
    RiskProfit:
      type: object
      required: [realised, fees, liquidation, net, since]
      properties:
        realised:
          $ref: "#/components/schemas/Decimal"
        fees:
          $ref: "#/components/schemas/Decimal"
        liquidation:
          $ref: "#/components/schemas/Decimal"
        net:
          description: "Realised and unrealised P&L and liquidation, less fees."
          $ref: "#/components/schemas/Decimal"
        since:
          description: "The time from which the totals count, or null if that is the genesis."
          type: [string, "null"]
    RiskPosition:
      type: object
      required: [instrument, quantity, averagePrice, markPrice, unrealised, greeks]
      properties:
        instrument:
          type: string
        quantity:
          $ref: "#/components/schemas/Decimal"
        averagePrice:
          $ref: "#/components/schemas/Decimal"
        markPrice:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        unrealised:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        greeks:
          description: "Null without a price, and after the expiry."
          oneOf:
            - $ref: "#/components/schemas/PositionGreeks"
            - type: "null"
    PositionGreeks:
      type: object
      description: "Those of one long contract, times the signed quantity."
      required: [delta, gamma, vegaPerPoint, thetaPerDay]
      properties:
        delta:
          $ref: "#/components/schemas/Decimal"
        gamma:
          $ref: "#/components/schemas/Decimal"
        vegaPerPoint:
          $ref: "#/components/schemas/Decimal"
        thetaPerDay:
          $ref: "#/components/schemas/Decimal"
    RiskUnderlying:
      type: object
      required: [symbol, index, isPriceStale, greeks, outlook]
      properties:
        symbol:
          type: string
        index:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        isPriceStale:
          description: "Whether a price that values the positions is missing, in doubt or more than 3 s old."
          type: boolean
        greeks:
          oneOf:
            - $ref: "#/components/schemas/GreeksTotal"
            - type: "null"
        outlook:
          description: "Null without an index, and while the node computes the first one."
          oneOf:
            - $ref: "#/components/schemas/RiskOutlook"
            - type: "null"
    RiskOutlook:
      type: object
      description: "What a move of this underlying alone would do."
      required: [scenario, limits, today, expiry, atExpiry, height, isOutdated]
      properties:
        scenario:
          description: "Null if no scenario loses, and for a fully collateralised account."
          oneOf:
            - $ref: "#/components/schemas/RiskScenario"
            - type: "null"
        limits:
          description: "An outdated outlook leaves out a level that equity was below then, and has regained since."
          type: array
          items:
            $ref: "#/components/schemas/RiskLimit"
        today:
          description: "The account's value against the index, ascending by price."
          type: array
          items:
            $ref: "#/components/schemas/RiskPoint"
        expiry:
          description: "The first expiry of the positions, such as 27MAR26. Null if there are only orders."
          type: [string, "null"]
        atExpiry:
          description: "The value at that expiry, if the index goes to each price and stays there."
          type: array
          items:
            $ref: "#/components/schemas/RiskPoint"
        height:
          description: "The state that it was computed from."
          type: integer
        isOutdated:
          description: "Whether the account or the prices have changed since, and the next outlook is not ready."
          type: boolean
    RiskScenario:
      type: object
      description: "The outcome that sets the initial margin, with the worst of the open orders filled."
      required: [kind, description, loss]
      properties:
        kind:
          type: string
          enum: [move, tail, skew, termStructure, dayPasses, basis, smileShapes, between, premiums]
        description:
          description: "A clause in English, which may change between releases."
          type: string
        loss:
          description: "As it counts in the margin."
          $ref: "#/components/schemas/Decimal"
    RiskLimit:
      type: object
      description: "The nearest moves that take equity below a level. A side is null if no move from -99 % to +900 % does so. Both are null if equity is below the level already."
      required: [level, fall, rise]
      properties:
        level:
          type: string
          enum: [initial, maintenance, stop]
        fall:
          oneOf:
            - $ref: "#/components/schemas/RiskMove"
            - type: "null"
        rise:
          oneOf:
            - $ref: "#/components/schemas/RiskMove"
            - type: "null"
    RiskMove:
      type: object
      required: [price, change]
      properties:
        price:
          $ref: "#/components/schemas/Decimal"
        change:
          description: "The distance from the present index, as a fraction of it."
          $ref: "#/components/schemas/Decimal"
    RiskPoint:
      type: object
      required: [price, value]
      properties:
        price:
          $ref: "#/components/schemas/Decimal"
        value:
          $ref: "#/components/schemas/Decimal"
    Survival:
      type: object
      required: [account, reactionMilliseconds, hedge, liquidation, reason, markets, latency, height, stateRoot, consistency]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        reactionMilliseconds:
          type: integer
        hedge:
          description: "Equity stays at or above the maintenance margin until a hedge is final."
          oneOf:
            - $ref: "#/components/schemas/SurvivalFigure"
            - type: "null"
        liquidation:
          description: "Equity stays at or above zero until a liquidation has run all its stages."
          oneOf:
            - $ref: "#/components/schemas/SurvivalFigure"
            - type: "null"
        reason:
          type: [string, "null"]
          description: "Why a figure is null: stale prices, or a network that does not liquidate."
        markets:
          type: array
          description: "Empty if prices are stale or cannot hurt the account."
          items:
            $ref: "#/components/schemas/SurvivalMarket"
        latency:
          $ref: "#/components/schemas/SurvivalLatency"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    SurvivalFigure:
      type: object
      required: [buffer, moveUp, moveDown, probability, stressed, underlyings]
      properties:
        buffer:
          description: "Equity above the level, in USD; negative if it is below already."
          $ref: "#/components/schemas/Decimal"
        moveUp:
          description: "The nearest log move that exhausts the buffer; null if none does up to +900 %."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        moveDown:
          description: "The same downwards, not positive; null if none does down to -99 %."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        probability:
          description: "Of survival, rounded down to twelve places."
          $ref: "#/components/schemas/Decimal"
        stressed:
          description: "The same at three times the volatility, after the worse volatility shock."
          $ref: "#/components/schemas/Decimal"
        underlyings:
          type: array
          description: "The moves that exhaust each underlying's share of the buffer."
          items:
            $ref: "#/components/schemas/SurvivalMoves"
    SurvivalMoves:
      type: object
      required: [underlying, moveUp, moveDown, indexUp, indexDown]
      properties:
        underlying:
          type: string
        moveUp:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        moveDown:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        indexUp:
          description: "The index after moveUp."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        indexDown:
          description: "The index after moveDown."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
    SurvivalMarket:
      type: object
      required: [underlying, index, volatility, priceAgeMilliseconds]
      properties:
        underlying:
          type: string
        index:
          $ref: "#/components/schemas/Decimal"
        volatility:
          description: "The larger of implied and realised, annualised."
          $ref: "#/components/schemas/Decimal"
        priceAgeMilliseconds:
          type: integer
    SurvivalLatency:
      type: object
      required: [source, samples, p50Milliseconds, maxMilliseconds]
      properties:
        source:
          type: string
          description: "The last day's probes; else the node's latest orders; else one second."
          enum: [probes, orders, assumed]
        samples:
          type: integer
        p50Milliseconds:
          type: number
        maxMilliseconds:
          type: number
    GreeksTotal:
      type: object
      required: [underlying, delta, deltaValue, gamma, vegaPerPoint, thetaPerDay]
      properties:
        underlying:
          type: string
        delta:
          $ref: "#/components/schemas/Decimal"
        deltaValue:
          description: "Delta times the index, in USD."
          $ref: "#/components/schemas/Decimal"
        gamma:
          $ref: "#/components/schemas/Decimal"
        vegaPerPoint:
          $ref: "#/components/schemas/Decimal"
        thetaPerDay:
          $ref: "#/components/schemas/Decimal"
    FeedList:
      type: object
      required: [marketTime, protocolVersion, underlyings, time]
      properties:
        time:
          $ref: "#/components/schemas/Time"
        marketTime:
          $ref: "#/components/schemas/Time"
        protocolVersion:
          type: integer
        underlyings:
          type: array
          items:
            $ref: "#/components/schemas/FeedUnderlying"
    FeedUnderlying:
      type: object
      required: [name, index, time, expiries]
      properties:
        name:
          type: string
        index:
          type: [string, "null"]
          description: "The network's latest index in USD; null before the first round."
        time:
          type: [string, "null"]
          description: "The real time of that index."
        expiries:
          type: array
          description: "Every listed expiry that has not passed."
          items:
            $ref: "#/components/schemas/FeedExpiry"
    FeedExpiry:
      type: object
      required: [expiry, average]
      properties:
        expiry:
          $ref: "#/components/schemas/Time"
        average:
          type: [string, "null"]
          description: "The time-weighted average of the index since the settlement window opened; null until then."
    FeedAnswer:
      type: object
      required: [accepted, refused, totals]
      properties:
        accepted:
          type: integer
        refused:
          type: array
          items:
            $ref: "#/components/schemas/RefusedLine"
        totals:
          type: object
          description: "Lines by verdict since the node started."
          additionalProperties:
            type: integer
    RefusedLine:
      type: object
      required: [line, reason, message]
      properties:
        line:
          type: integer
          description: "Line number in the request, starting at 1 and ignoring blank lines."
        reason:
          type: string
          description: "malformed, unlisted, stale, early or wild"
        message:
          type: string
    Events:
      type: object
      required: [events, from, to, next, first, head, stateRoot, consistency]
      properties:
        events:
          type: array
          items:
            $ref: "#/components/schemas/LedgerEvent"
        from:
          type: integer
        to:
          type: integer
          description: "The last height scanned."
        next:
          type: [integer, "null"]
          description: "The height for the next page; null at the end of the requested range."
        first:
          type: integer
          description: "The oldest height in this ledger."
        head:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "local"
    LedgerEvent:
      type: object
      description: "One account's side of an event. Fields that do not apply to its type are omitted."
      required: [height, time, sequence, type, account]
      properties:
        height:
          type: integer
        time:
          $ref: "#/components/schemas/Time"
        sequence:
          type: integer
          description: "The event's sequence number in the chain. Both sides of a trade have the same."
        type:
          type: string
          description: "deposit, withdrawal, withdrawalPaid, withdrawalRefused, transfer, trade, settlement, positionMoved, gain, waterfall, fundShare, claimPaid, bond, offence, positionsTransferred, outageAddOn, marketChange, measure, validatorChange, sealQueued, sealResolved, sealClosed, sealOpened, sealAbandoned, privateBook, or an event of a swap, link or shard (spec/operations/http.md)"
        account:
          $ref: "#/components/schemas/Hash"
        counterparty:
          $ref: "#/components/schemas/Hash"
        instrument:
          type: string
        quantity:
          description: "Positive if bought, negative if sold. For a settlement, the position that it ends."
          $ref: "#/components/schemas/Decimal"
        price:
          $ref: "#/components/schemas/Decimal"
        amount:
          description: "Positive if received, negative if paid, excluding the fee. Omitted for a futures trade, whose realised P&L is a gain event."
          $ref: "#/components/schemas/Decimal"
        fee:
          $ref: "#/components/schemas/Decimal"
        trade:
          type: integer
        order:
          type: string
        role:
          type: string
          description: "taker or maker"
        detail:
          type: string
          description: "Depends on the type: the combo of a leg, negotiated for an RFQ trade, the withdrawal number, the house account in a transfer (insurance, fees, pool), the waterfall layer, the new default fund contribution, the new bond, an offence and its penalty, the state of an envelope or a change, or the kind of a private book's event."
        outageAddOn:
          description: "Only for that type, whose account is the house's external one."
          $ref: "#/components/schemas/OutageAddOnEvent"
        measure:
          description: "Only for the type measure."
          $ref: "#/components/schemas/Measure"
        marketChange:
          description: "Only for that type, whose account is the house's external one."
          $ref: "#/components/schemas/MarketChange"
        validatorChange:
          description: "Only for that type, whose account is the house's external one."
          $ref: "#/components/schemas/ChangeOutcome"
        seal:
          description: "Only for the events of sealed orders. Those of a whole batch have the account that holds the fees."
          $ref: "#/components/schemas/SealEvent"
        interchain:
          description: "Only for the events of swaps, links and shards. One that concerns no user has the escrow account."
          $ref: "#/components/schemas/InterchainEvent"
        privateBook:
          description: "Only for the events of private books. One that concerns no user has the pool's account."
          $ref: "#/components/schemas/PrivateBookEvent"
    Reliability:
      type: object
      required: [summary, probes, probeWindow, timeline, predictionError, deadlines, final, proven, window, blocks, predicted, structure, height, stateRoot, consistency]
      properties:
        summary:
          type: string
          description: "The result in words, which leads with any outage or halt; its wording may change."
        probes:
          type: array
          items:
            $ref: "#/components/schemas/ProbeDeadline"
          description: "Empty on an observer."
        probeWindow:
          oneOf:
            - $ref: "#/components/schemas/ProbeWindow"
            - type: "null"
          description: "Null on an observer."
        timeline:
          oneOf:
            - $ref: "#/components/schemas/ReliabilityTimeline"
            - type: "null"
          description: "Null on an observer."
        downtime:
          $ref: "#/components/schemas/ObserverDowntime"
        predictionError:
          oneOf:
            - $ref: "#/components/schemas/PredictionError"
            - type: "null"
          description: "Null until a prediction has been compared with a minute of probes."
        deadlines:
          type: array
          items:
            $ref: "#/components/schemas/ReliabilityDeadline"
        final:
          $ref: "#/components/schemas/LatencyQuantiles"
        proven:
          $ref: "#/components/schemas/LatencyQuantiles"
        window:
          $ref: "#/components/schemas/ReliabilityWindow"
        blocks:
          $ref: "#/components/schemas/ReliabilityBlocks"
        predicted:
          type: array
          description: "Predictions from link measurements; empty on an observer, without a quorum, and above 31 validators."
          items:
            $ref: "#/components/schemas/ReliabilityPrediction"
        structure:
          $ref: "#/components/schemas/ReliabilityStructure"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "Always local, because the samples are this node's own."
    ProbeDeadline:
      type: object
      description: "The share of probes that were final within a deadline, from 0 to 1, with its 95 % interval; null before the first probe."
      required: [milliseconds, share, low, high, effectiveSamples]
      properties:
        milliseconds:
          type: integer
        share:
          type: [string, "null"]
        low:
          type: [string, "null"]
        high:
          type: [string, "null"]
        effectiveSamples:
          type: number
          description: "The seconds probed, divided by the larger of 60 and twice the longest run of failures."
    ObserverDowntime:
      type: object
      description: "The time for which an observer could not serve. It is absent on a validator, and until the observer has first served."
      required: [name, recordedSeconds, seconds, stoppedSeconds, pausedSeconds, cutOffSeconds, availableShare]
      properties:
        name:
          type: string
          description: "1h or 24h"
        recordedSeconds:
          type: integer
          description: "How much of the window the observer has a record of."
        seconds:
          type: integer
          description: "The sum of the three causes."
        stoppedSeconds:
          type: integer
          description: "The node was not running."
        pausedSeconds:
          type: integer
          description: "The process was paused, suspended or blocked."
        cutOffSeconds:
          type: integer
          description: "It had no peer, was catching up, or saw no final blocks."
        availableShare:
          type: string
          description: "The share of the recorded seconds without downtime, from 0 to 1, rounded down."
    ProbeWindow:
      type: object
      required: [name, seconds, samples, outcomes, failingSeconds, tradableShare, latency]
      properties:
        name:
          type: string
          description: "1h or 24h"
        seconds:
          type: integer
          description: "How much of the window the node has probed."
        samples:
          type: integer
        outcomes:
          $ref: "#/components/schemas/ProbeOutcomes"
        failingSeconds:
          type: integer
          description: "How long probes have now failed without a break."
        tradableShare:
          type: ["string", "null"]
          description: "The share of time in which the market was open and a probe was final within 3 s, as a decimal from 0 to 1. Null before the first probe."
        latency:
          oneOf:
            - $ref: "#/components/schemas/LatencyQuantiles"
            - type: "null"
          description: "A quantile that falls on a failed probe is infinite, and null. The whole object is null before the first probe."
    ProbeOutcomes:
      type: object
      description: "Probes by outcome. Refused, missed, unfinished and down are failures."
      required: [measured, carried, pending, refused, missed, unfinished, down]
      properties:
        measured:
          type: integer
        carried:
          type: integer
          description: "Not sent: the latency is inferred from other probes and blocks."
        pending:
          type: integer
        refused:
          type: integer
        missed:
          type: integer
          description: "The process was paused."
        unfinished:
          type: integer
        down:
          type: integer
          description: "The node was not running."
    ReliabilityTimeline:
      type: object
      description: "The last 24 hours, whichever window was asked for."
      required: [milliseconds, intervalSeconds, intervals]
      properties:
        milliseconds:
          type: integer
          description: "The deadline that `within` counts."
        intervalSeconds:
          type: integer
        intervals:
          type: array
          items:
            $ref: "#/components/schemas/TimelineInterval"
          description: "Oldest first; the last one is still open."
    TimelineInterval:
      type: object
      required: [from, samples, within]
      properties:
        from:
          $ref: "#/components/schemas/Time"
        samples:
          type: integer
          description: "Zero if there is no data. Downtime has samples, which failed."
        within:
          type: integer
    PredictionError:
      type: object
      description: "Predicted latency against the probes of the following minute, over at most 60 minutes."
      required: [minutes, minutesWithinTolerance, p50, p90, latest]
      properties:
        minutes:
          type: integer
        minutesWithinTolerance:
          type: integer
          description: "Minutes in which both quantiles were within 20 %."
        p50:
          type: [string, "null"]
          description: "The mean absolute error as a fraction of the observed median; null if no minute had finite values."
        p90:
          type: [string, "null"]
        latest:
          $ref: "#/components/schemas/PredictionMinute"
    PredictionMinute:
      type: object
      required: [until, samples, p50, p90]
      properties:
        until:
          $ref: "#/components/schemas/Time"
        samples:
          type: integer
        p50:
          $ref: "#/components/schemas/PredictionPair"
        p90:
          $ref: "#/components/schemas/PredictionPair"
    PredictionPair:
      type: object
      description: "Null stands for an infinite latency."
      required: [predictedMilliseconds, observedMilliseconds, error]
      properties:
        predictedMilliseconds:
          type: [number, "null"]
        observedMilliseconds:
          type: [number, "null"]
        error:
          type: [string, "null"]
          description: "(predicted - observed) / observed"
    Concentration:
      type: object
      description: "Validators that declare nothing form one group."
      required: [by, toStop, toBreak, effectiveGroups]
      properties:
        by:
          type: string
          description: "operator, host, network, country or version"
        toStop:
          type: integer
          description: "The fewest groups whose failure halts the network."
        toBreak:
          type: integer
          description: "The fewest groups that hold more than f seats."
        effectiveGroups:
          type: number
          description: "One over the sum of the groups' squared shares of seats."
    ReliabilityDeadline:
      type: object
      required: [milliseconds, samples, final, proven]
      properties:
        milliseconds:
          type: integer
        samples:
          type: integer
          description: "Transactions that are old enough to be judged; the same for every deadline."
        final:
          $ref: "#/components/schemas/ReliabilityShare"
        proven:
          $ref: "#/components/schemas/ReliabilityShare"
    ReliabilityShare:
      type: object
      description: "A share from 0 to 1 with its 95 % Wilson confidence interval; null without samples."
      required: [within, share, low, high]
      properties:
        within:
          type: integer
        share:
          type: ["string", "null"]
        low:
          type: ["string", "null"]
        high:
          type: ["string", "null"]
    LatencyQuantiles:
      type: object
      required: [p50Milliseconds, p90Milliseconds, p99Milliseconds, p999Milliseconds]
      properties:
        p50Milliseconds:
          type: [number, "null"]
        p90Milliseconds:
          type: [number, "null"]
        p99Milliseconds:
          type: [number, "null"]
        p999Milliseconds:
          type: [number, "null"]
    ReliabilityWindow:
      type: object
      required: [samples, clients, own, seconds, unfinished, refused, confidence]
      properties:
        samples:
          type: integer
        clients:
          type: integer
        own:
          type: integer
          description: "The validator's own price observations, one per round."
        seconds:
          type: number
        unfinished:
          type: integer
        refused:
          type: integer
          description: "Transactions rejected since the node started. They are not samples."
        confidence:
          type: string
    ReliabilityBlocks:
      type: object
      required: [meanIntervalMilliseconds, p99IntervalMilliseconds, final, fast, viewsEntered, viewsSkipped]
      properties:
        meanIntervalMilliseconds:
          type: [number, "null"]
        p99IntervalMilliseconds:
          type: [number, "null"]
        final:
          type: integer
          description: "Counted since the node started, like the following fields."
        fast:
          type: integer
        viewsEntered:
          type: integer
        viewsSkipped:
          type: integer
    ReliabilityPrediction:
      type: object
      required: [scenario, down, pathsMilliseconds, p50Milliseconds, p90Milliseconds, deadlines]
      properties:
        scenario:
          type: string
          description: "now, oneDown (one more validator down than now) or faultyDown (f validators down)"
        down:
          type: array
          description: "The validators that are down in this scenario, chosen for the worst case."
          items:
            type: string
        pathsMilliseconds:
          type: [number, "null"]
          description: "The mean part of the finality latency spent on network paths; null if nothing would become final."
        p50Milliseconds:
          type: [number, "null"]
          description: "The predicted median latency; null if it is infinite."
        p90Milliseconds:
          type: [number, "null"]
        deadlines:
          type: array
          items:
            $ref: "#/components/schemas/PredictedShare"
    PredictedShare:
      type: object
      required: [milliseconds, final]
      properties:
        milliseconds:
          type: integer
        final:
          type: ["string", "null"]
          description: "From 0 to 1; null without samples."
    ReliabilityStructure:
      type: object
      required: [validators, hosts, faulty, quorum, fastQuorum, reached, spare, toStop, toBreak, operators, networks, countries, versions, concentration]
      properties:
        concentration:
          type: array
          items:
            $ref: "#/components/schemas/Concentration"
        validators:
          type: integer
        hosts:
          type: integer
          description: "Number of distinct host names or addresses in the genesis."
        faulty:
          type: integer
        quorum:
          type: integer
        fastQuorum:
          type: integer
        reached:
          type: integer
        spare:
          type: integer
          description: "How many of the reachable validators can still be lost."
        toStop:
          $ref: "#/components/schemas/Fewest"
        toBreak:
          $ref: "#/components/schemas/Fewest"
        operators:
          type: array
          description: "Validators grouped by the operator declared in the genesis or a validator change, largest group first. networks, countries and versions are grouped likewise."
          items:
            $ref: "#/components/schemas/ValidatorGroup"
        networks:
          type: array
          items:
            $ref: "#/components/schemas/ValidatorGroup"
        countries:
          type: array
          items:
            $ref: "#/components/schemas/ValidatorGroup"
        versions:
          type: array
          items:
            $ref: "#/components/schemas/ValidatorGroup"
    ValidatorGroup:
      type: object
      required: [name, validators]
      properties:
        name:
          type: string
          description: "Empty for validators that declare nothing."
        validators:
          type: integer
    Fewest:
      type: object
      required: [validators, hosts, operators]
      properties:
        validators:
          type: integer
        hosts:
          type: integer
        operators:
          type: [integer, "null"]
          description: "Null unless every validator declares its operator."
    Block:
      type: object
      required: [height, hash, parent, stateRoot, timestamp, view, leader, leaderBy, transactions, consistency]
      properties:
        height:
          type: integer
        hash:
          $ref: "#/components/schemas/Hash"
        parent:
          $ref: "#/components/schemas/Hash"
        stateRoot:
          $ref: "#/components/schemas/Hash"
        timestamp:
          $ref: "#/components/schemas/Time"
        view:
          type: integer
        leader:
          type: integer
        leaderBy:
          $ref: "#/components/schemas/LeaderBy"
        transactions:
          type: array
          items:
            $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "The requested level. A final block never changes."
        proof:
          $ref: "#/components/schemas/BlockProof"
    BlockProof:
      type: object
      description: "The certificate that covers the block, and the headers from the block's own up to the certified one. There are no headers if the block has its own certificate."
      required: [headers, certificate]
      properties:
        headers:
          type: array
          items:
            $ref: "#/components/schemas/Hex"
        certificate:
          $ref: "#/components/schemas/Certificate"
    Receipt:
      type: object
      required: [transaction, height, index, stateRoot, status, orders, fills, proof, error]
      properties:
        transaction:
          $ref: "#/components/schemas/Hash"
        height:
          type: [integer, "null"]
        index:
          type: [integer, "null"]
          description: "Position in its block's execution order."
        stateRoot:
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        status:
          type: string
          description: "final, accepted, queued, rejected or unknown"
        orders:
          type: array
          items:
            $ref: "#/components/schemas/ReceiptOrder"
        fills:
          type: array
          items:
            $ref: "#/components/schemas/Fill"
        fee:
          description: "The sum of the fees of the fills; absent until the transaction has executed."
          $ref: "#/components/schemas/Decimal"
        withdrawals:
          type: array
          description: "Numbers of the withdrawals that it requested, if any."
          items:
            type: integer
        combos:
          type: array
          description: "Names of the combos that it created, if any."
          items:
            type: string
        refused:
          type: array
          description: "The rejected actions of a best-effort transaction, if any."
          items:
            type: object
            required: [action, error]
            properties:
              action:
                type: integer
                description: "The action's index in the transaction, starting at 0."
              error:
                $ref: "#/components/schemas/ErrorDetail"
        duplicateOf:
          description: "With duplicateClientId: the transaction that has the client ID."
          $ref: "#/components/schemas/Hash"
        figures:
          $ref: "#/components/schemas/RejectionFigures"
        payments:
          type: array
          description: "Not proven: the amount and the account of each executed action that moves money. Left out if there is none."
          items:
            type: object
            required: [action, kind, amount, account]
            properties:
              action:
                type: integer
                description: The index of the action in its transaction.
              kind:
                type: string
                description: Such as deposit, withdrawal or transfer. Later versions may add kinds.
              amount:
                $ref: "#/components/schemas/Decimal"
              account:
                $ref: "#/components/schemas/Hash"
              recipient:
                $ref: "#/components/schemas/Hash"
        newAccounts:
          type: array
          description: "Only in the answer to a submission, and not proven: accounts that its deposits opened (from protocol version 4), or will open once a quorum has attested them."
          items:
            $ref: "#/components/schemas/Hash"
        stopWarnings:
          type: array
          description: "Only in the answer to a submission, and not proven: stop and take-profit orders that outlast a position which it closed, reversed or opened."
          items:
            type: object
            required: [instrument, kind, onceFilled, orders, message]
            properties:
              instrument:
                type: string
              kind:
                type: string
                enum: [remains, applies]
                description: "remains: the position is closed, and the orders go on waiting. applies: the position is new, and the orders are older."
              onceFilled:
                type: boolean
                description: "True if that happens only once the transaction's resting order has filled."
              orders:
                type: array
                items:
                  type: string
              message:
                type: string
        remaining:
          type: object
          description: "Only in the answer to a revocation, and not proven: what the key still has open on the account."
          required: [orders, triggers, unattributed]
          properties:
            orders:
              type: integer
            triggers:
              type: integer
            unattributed:
              type: integer
              description: "Orders and triggers from before protocol version 4, which any key may have placed."
        sealed:
          $ref: "#/components/schemas/SealedReceipt"
        proof:
          oneOf:
            - $ref: "#/components/schemas/Certificate"
            - type: "null"
        error:
          oneOf:
            - $ref: "#/components/schemas/ErrorDetail"
            - type: "null"
        consistency:
          type: string
          description: "Present only in the response to a read."
    ReceiptOrder:
      type: object
      required: [id, instrument, price, filled, remaining, state, error]
      properties:
        id:
          type: string
          description: "0 for a rejected order, which has no id."
        clientId:
          description: "Absent if the order has none."
          type: string
        instrument:
          type: string
        price:
          type: ["string", "null"]
          description: "The price at which the remainder rests; null if nothing rests."
        filled:
          $ref: "#/components/schemas/Decimal"
          description: "What this transaction has traded of the order. For one that a cancel has removed, what it had filled before."
        remaining:
          $ref: "#/components/schemas/Decimal"
        state:
          type: string
        error:
          type: ["string", "null"]
          description: "Why the order was rejected, or why its remainder was cancelled, unless its time in force explains that. selfTrade also marks the account's resting orders that self-trade prevention cancelled."
        rule:
          $ref: "#/components/schemas/BindingRule"
        deposit:
          $ref: "#/components/schemas/GapDeposit"
        side:
          description: "buy or sell. Absent for a cancel, an amendment that did not trade, and a sealed order that neither traded nor rests. The proof does not cover the side of a sealed order without fills."
          type: string
    Fill:
      type: object
      required: [instrument, price, quantity, maker, side, fee, trade]
      properties:
        instrument:
          type: string
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          $ref: "#/components/schemas/Decimal"
        maker:
          type: string
          description: "The account of the resting order."
        side:
          description: "The sender's side: buy or sell."
          type: string
        fee:
          description: "The sender's fee."
          $ref: "#/components/schemas/Decimal"
        trade:
          type: integer
        order:
          description: "The sender's order; absent for a negotiated trade."
          type: string
    Certificate:
      type: object
      description: "A group certificate. docs/spec/cryptography/proofs.md explains how to verify it."
      required: [height, header, headerHash, stateRoot, message, signature, groupKey, votes, chainId, certificate, epoch, view, receipt]
      properties:
        height:
          type: integer
        header:
          $ref: "#/components/schemas/Hex"
        headerHash:
          $ref: "#/components/schemas/Hash"
        stateRoot:
          $ref: "#/components/schemas/Hash"
        message:
          type: string
          description: "The signed message, for Ed25519-verify(groupKey, message, signature)."
        signature:
          $ref: "#/components/schemas/Hex"
        groupKey:
          $ref: "#/components/schemas/Hash"
        epoch:
          type: integer
        view:
          type: integer
        votes:
          type: array
          items:
            $ref: "#/components/schemas/Vote"
        chainId:
          $ref: "#/components/schemas/Hash"
        certificate:
          oneOf:
            - $ref: "#/components/schemas/Hex"
            - type: "null"
          description: "Canonical bytes of the quorum certificate, if votes were requested."
        receipt:
          oneOf:
            - $ref: "#/components/schemas/ReceiptInclusion"
            - type: "null"
        earlierReceipt:
          description: "In place of receipt, if the receipt's block has no certificate of its own."
          $ref: "#/components/schemas/ReceiptInclusion"
        consistency:
          type: string
          description: "Present only in the response to a read, and not in a proof."
    ReceiptInclusion:
      type: object
      description: "Present only in a receipt proof: the receipt's Merkle path to the state root."
      required: [outcome, record, recordPath, path]
      properties:
        outcome:
          $ref: "#/components/schemas/Hex"
        record:
          $ref: "#/components/schemas/Hex"
        recordPath:
          $ref: "#/components/schemas/Hex"
        path:
          type: array
          items:
            $ref: "#/components/schemas/Hash"
        signed:
          description: "The transaction's canonical bytes, which prove the sides of its orders; absent if it is sealed, pruned or out of reach."
          $ref: "#/components/schemas/Hex"
        headers:
          type: array
          description: "Only in earlierReceipt: the headers that lead up to the certified one."
          items:
            $ref: "#/components/schemas/Hex"
        roots:
          type: object
          description: "Only if no header names the root after the receipt's block: the record of recent roots in the state at height."
          required: [height, value, path]
          properties:
            height:
              type: integer
            value:
              $ref: "#/components/schemas/Hex"
            path:
              $ref: "#/components/schemas/Hex"
    Vote:
      type: object
      required: [validator, publicKey, message, signature]
      properties:
        validator:
          type: integer
        publicKey:
          $ref: "#/components/schemas/Hash"
        message:
          type: string
          description: "The message that this validator signed, which any Ed25519 library can verify."
        signature:
          $ref: "#/components/schemas/Hex"
    Proof:
      type: object
      required: [records, stateRoot, certificate]
      properties:
        totals:
          description: "Only for a delayed withdrawal: the record with the engine's time."
          $ref: "#/components/schemas/ProvenRecord"
        solvency:
          type: object
          description: "Proves that the account's balance is included in the house's total liabilities; omitted if the account does not exist."
          required: [owed, held, accounts, path]
          properties:
            owed:
              $ref: "#/components/schemas/Decimal"
            held:
              $ref: "#/components/schemas/Decimal"
            accounts:
              type: integer
            path:
              $ref: "#/components/schemas/Hex"
        records:
          type: array
          items:
            $ref: "#/components/schemas/ProvenRecord"
        stateRoot:
          $ref: "#/components/schemas/Hash"
        certificate:
          $ref: "#/components/schemas/Certificate"
    ProvenRecord:
      type: object
      description: "value is null in a proof of absence."
      required: [table, key, value, path]
      properties:
        table:
          type: integer
        key:
          $ref: "#/components/schemas/Hex"
        value:
          oneOf:
            - $ref: "#/components/schemas/Hex"
            - type: "null"
        path:
          $ref: "#/components/schemas/Hex"
    TransactionBody:
      type: object
      required: [transaction]
      properties:
        transaction:
          type: string
          description: "The canonical bytes in hexadecimal."
    Observations:
      type: object
      required: [prices, surfaces]
      properties:
        prices:
          type: array
          items:
            $ref: "#/components/schemas/IndexObservation"
        surfaces:
          type: array
          items:
            $ref: "#/components/schemas/SurfaceObservation"
    IndexObservation:
      type: object
      required: [underlying, price]
      properties:
        underlying:
          type: string
        price:
          $ref: "#/components/schemas/Decimal"
    SurfaceObservation:
      type: object
      required: [underlying, expiry, forward, volatilities]
      properties:
        underlying:
          type: string
        expiry:
          $ref: "#/components/schemas/Time"
        forward:
          $ref: "#/components/schemas/Decimal"
        volatilities:
          type: array
          description: "At -3, -2, -1.2816, -0.6745, 0, 0.6745, 1.2816, 2 and 3 standard deviations."
          minItems: 9
          maxItems: 9
          items:
            $ref: "#/components/schemas/Decimal"
    BlockEvent:
      type: object
      required: [height, hash, stateRoot, view, leaderBy, transactions, timestamp]
      properties:
        height:
          type: integer
        hash:
          $ref: "#/components/schemas/Hash"
        stateRoot:
          $ref: "#/components/schemas/Hash"
        view:
          type: integer
        leaderBy:
          $ref: "#/components/schemas/LeaderBy"
        transactions:
          type: integer
          description: "Number of transactions."
        timestamp:
          $ref: "#/components/schemas/Time"
    SpeculativeEvent:
      type: object
      description: "The effects of a block that is executed but not yet final."
      required: [height, hash, events]
      properties:
        height:
          type: integer
        hash:
          $ref: "#/components/schemas/Hash"
        events:
          type: array
          description: "The events that will be sent individually if the block becomes final."
          items:
            type: object
            required: [event, data]
            properties:
              event:
                type: string
                description: "The event's name."
              data:
                oneOf:
                  - $ref: "#/components/schemas/BlockEvent"
                  - $ref: "#/components/schemas/Trade"
                  - $ref: "#/components/schemas/ComboTradeEvent"
                  - $ref: "#/components/schemas/NegotiatedTradeEvent"
                  - $ref: "#/components/schemas/BookEvent"
                  - $ref: "#/components/schemas/OrdersEvent"
                  - $ref: "#/components/schemas/PriceEvent"
                  - $ref: "#/components/schemas/SettlementEvent"
                  - $ref: "#/components/schemas/MarginCallEvent"
                  - $ref: "#/components/schemas/OutageAddOnEvent"
                  - $ref: "#/components/schemas/LiquidationEvent"
                  - $ref: "#/components/schemas/LiquidationEndedEvent"
                  - $ref: "#/components/schemas/PositionMovedEvent"
                  - $ref: "#/components/schemas/PositionsTransferredEvent"
                  - $ref: "#/components/schemas/WaterfallEvent"
                  - $ref: "#/components/schemas/SealEvent"
    UndoneEvent:
      type: object
      description: "The block was rolled back, and none of its effects happened. If it had no events for this stream, only this event is sent."
      required: [height, hash]
      properties:
        height:
          type: integer
        hash:
          $ref: "#/components/schemas/Hash"
    BookLevelChange:
      type: object
      required: [price, quantity]
      properties:
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          $ref: "#/components/schemas/Decimal"
    BookEvent:
      type: object
      required: [instrument, height, bids, asks]
      properties:
        instrument:
          type: string
        height:
          type: integer
        sequence:
          type: integer
          description: "The sequence number of the last change in the chain's events, so gaps are normal; omitted in a snapshot."
        bids:
          type: array
          description: "Best first."
          items:
            $ref: "#/components/schemas/BookLevelChange"
        asks:
          type: array
          description: "Best first."
          items:
            $ref: "#/components/schemas/BookLevelChange"
    OrdersEvent:
      type: object
      required: [height, books]
      properties:
        height:
          type: integer
        books:
          type: array
          description: "In a snapshot, one book with all its orders. Otherwise, the books that the block changed, with the orders that it touched."
          items:
            $ref: "#/components/schemas/OrderBook"
    OrderBook:
      type: object
      required: [instrument, bids, asks]
      properties:
        instrument:
          type: string
        bids:
          type: array
          items:
            $ref: "#/components/schemas/BookOrder"
        asks:
          type: array
          items:
            $ref: "#/components/schemas/BookOrder"
    PriceEvent:
      type: object
      required: [underlying, expiry, round, price, height]
      properties:
        underlying:
          type: string
        expiry:
          type: ["string", "null"]
          description: "Null for the index."
        round:
          type: integer
        price:
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
    CertificateEvent:
      type: object
      required: [height, view, epoch, headerHash, stateRoot, signature]
      properties:
        height:
          type: integer
        view:
          type: integer
        epoch:
          type: integer
        headerHash:
          $ref: "#/components/schemas/Hash"
        stateRoot:
          $ref: "#/components/schemas/Hash"
        signature:
          type: string
          description: "The group signature, 64 bytes in hexadecimal."
    SettlementEvent:
      type: object
      required: [underlying, expiry, price, positions, paid, height]
      properties:
        underlying:
          type: string
        expiry:
          $ref: "#/components/schemas/Time"
        price:
          $ref: "#/components/schemas/Decimal"
        positions:
          type: integer
        paid:
          description: "The total paid to the accounts that gained."
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
    Sealing:
      type: object
      required: [enabled, key, reason, generation, committee, threshold, holders, fee, windowMilliseconds, queued, locked, height, stateRoot, consistency]
      properties:
        enabled:
          type: boolean
          description: "The parameter sealing. Orders can be sealed only while there is a key as well."
        key:
          description: "The key to seal to."
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        reason:
          type: [string, "null"]
          description: "Why there is no key: notActive (protocol version 1), disabled, generating, or noGroupKey (the genesis turns key generation off)."
        generation:
          type: [integer, "null"]
          description: "The key's number, which rises with every renewal."
        committee:
          type: integer
          description: "The number of the present committee."
        threshold:
          type: [integer, "null"]
          description: "Validators that together can open an envelope."
        holders:
          type: [integer, "null"]
          description: "Validators that were dealt a share and have not reported its loss."
        fee:
          description: "USD for each 256 bytes of an envelope's body."
          $ref: "#/components/schemas/Decimal"
        windowMilliseconds:
          type: integer
          description: "Minimum time between two batches."
        queued:
          type: integer
          description: "Envelopes that wait for the next batch."
        locked:
          type: boolean
          description: "A batch is closed and not opened yet. Nothing else executes meanwhile."
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
        proof:
          $ref: "#/components/schemas/Proof"
    SealedReceipt:
      type: object
      description: "Only for an envelope that was admitted to the queue, or refused as badSeal."
      required: [state, queuedHeight, closedHeight, openedHeight, fee]
      properties:
        state:
          type: string
          description: "queued, opened, dropped, abandoned or refused"
        queuedHeight:
          type: [integer, "null"]
        closedHeight:
          type: [integer, "null"]
          description: "Set once the envelope is in a batch. With the state queued, that batch is locked."
        openedHeight:
          type: [integer, "null"]
        fee:
          description: "Held while the envelope is queued, and afterwards what stayed paid."
          $ref: "#/components/schemas/Decimal"
    SealingStatus:
      type: object
      required: [enabled, key, ownShare, queued, locked, lockedMilliseconds, held, batchesOpened, batchesAbandoned]
      properties:
        enabled:
          type: boolean
        key:
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        ownShare:
          type: [string, "null"]
          description: "held or missing; null without a key, and on an observer."
        queued:
          type: integer
        locked:
          type: boolean
        lockedMilliseconds:
          type: [integer, "null"]
          description: "Time since the locked batch closed."
        held:
          type: integer
          description: "Transactions that wait for the locked batch."
        batchesOpened:
          type: integer
          description: "Since this node started."
        batchesAbandoned:
          type: integer
          description: "Since this node started."
    SealEvent:
      type: object
      description: "sealQueued and sealResolved have transaction, account and fee, and sealResolved also refund and state. sealClosed, sealOpened and sealAbandoned have envelopes and closedHeight, and sealClosed also key."
      required: [height]
      properties:
        height:
          type: integer
        transaction:
          $ref: "#/components/schemas/Hash"
        account:
          $ref: "#/components/schemas/Hash"
        fee:
          description: "Held at sealQueued, and finally paid at sealResolved."
          $ref: "#/components/schemas/Decimal"
        refund:
          $ref: "#/components/schemas/Decimal"
        state:
          type: string
          description: "opened, dropped, abandoned or refused"
        envelopes:
          type: integer
        closedHeight:
          type: integer
        key:
          $ref: "#/components/schemas/Hash"
    ChainReliability:
      type: object
      required: [underlying, status, observedSeconds, openGapSeconds, deadlines, horizonSeconds, addOnPpm, nextAddOnPpm, nextAt, targetPpm, height, stateRoot, consistency]
      properties:
        underlying:
          type: string
        status:
          type: string
          description: "recording, noData (no index price yet) or notActive (protocol version 1)"
        observedSeconds:
          type: integer
          description: "The part of the 30-day window that the record covers."
        openGapSeconds:
          type: [integer, "null"]
          description: "Time since the last counted round. The figures treat this gap as if it ended now."
        deadlines:
          type: array
          description: "For 1, 2, 4 and so on to 2,048 seconds."
          items:
            $ref: "#/components/schemas/ChainDeadline"
        horizonSeconds:
          type: [integer, "null"]
          description: "The shortest deadline with at most 2,592 late seconds, or else 2,048."
        addOnPpm:
          type: integer
          description: "The rate in force, in ppm of the value of an account's net delta."
        nextAddOnPpm:
          type: integer
          description: "The rate announced for nextAt. A stressed market cancels a rise."
        nextAt:
          type: [string, "null"]
          description: "The earliest time of the next daily review."
        targetPpm:
          type: [integer, "null"]
          description: "The rate that the horizon calls for, limited by the parameter outageMostPpm."
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
        proof:
          $ref: "#/components/schemas/Proof"
    ChainDeadline:
      type: object
      required: [seconds, lateSeconds, reliabilityPpm]
      properties:
        seconds:
          type: integer
        lateSeconds:
          type: integer
          description: "Seconds from which the next index price was further away than the deadline."
        reliabilityPpm:
          type: [integer, "null"]
          description: "The share of the observed seconds that were not late; null while there are none."
    OutageAddOnEvent:
      type: object
      description: "The rate of the outage add-on in force, or the announced one, has changed."
      required: [underlying, addOnPpm, nextAddOnPpm, nextAt, height]
      properties:
        underlying:
          type: string
        addOnPpm:
          type: integer
          description: "The rate in force, in ppm of the value of an account's net delta."
        nextAddOnPpm:
          type: integer
          description: "The rate announced for nextAt. A stressed market cancels a rise."
        nextAt:
          $ref: "#/components/schemas/Time"
        height:
          type: integer
    MarginCallEvent:
      type: object
      required: [account, equity, maintenance, height]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        equity:
          $ref: "#/components/schemas/Decimal"
        maintenance:
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
    LinkAllowance:
      type: object
      description: "It refills evenly over a day."
      required: [perDay, available]
      properties:
        perDay:
          $ref: "#/components/schemas/Decimal"
        available:
          $ref: "#/components/schemas/Decimal"
    LinkSummary:
      type: object
      required: [id, state, stalled, account, peer, outbound, inbound, raise, feePpm, packetFee, sent, settled, returned, received, refused, escrow]
      properties:
        id:
          $ref: "#/components/schemas/Hash"
        state:
          description: "The last two are stopped: this network resumed under a new genesis, or the peer certified conflicting blocks."
          type: string
          enum: [opening, open, resumed, conflicted]
        stalled:
          description: "Its packets have waited two minutes for any answer. From protocol version 3, nothing can be sent meanwhile."
          type: boolean
        account:
          description: "The link account on this network."
          $ref: "#/components/schemas/Hash"
        peer:
          type: object
          required: [chainId, groupKey, account, pinnedHeight, pinnedAt, pinFresh]
          properties:
            chainId:
              $ref: "#/components/schemas/Hash"
            groupKey:
              description: "The present key, as far as it has been proven here."
              $ref: "#/components/schemas/Hash"
            account:
              $ref: "#/components/schemas/Hash"
            pinnedHeight:
              oneOf:
                - type: integer
                - type: "null"
            pinnedAt:
              oneOf:
                - $ref: "#/components/schemas/Time"
                - type: "null"
            pinFresh:
              description: "Nothing can be sent while it is false."
              type: boolean
        outbound:
          $ref: "#/components/schemas/LinkAllowance"
        inbound:
          $ref: "#/components/schemas/LinkAllowance"
        raise:
          oneOf:
            - type: object
              description: "The daily allowances from dueAt on."
              required: [outbound, inbound, dueAt]
              properties:
                outbound:
                  $ref: "#/components/schemas/Decimal"
                inbound:
                  $ref: "#/components/schemas/Decimal"
                dueAt:
                  $ref: "#/components/schemas/Time"
            - type: "null"
        feePpm:
          description: "The sponsor's fee, in millionths of a packet's charge."
          type: integer
        packetFee:
          description: "What the next packet pays to the insurance fund."
          $ref: "#/components/schemas/Decimal"
        sent:
          type: integer
        settled:
          type: integer
        returned:
          description: "Settled packets that the peer had refused."
          type: integer
        received:
          type: integer
        refused:
          description: "Received packets that this network refused."
          type: integer
        escrow:
          $ref: "#/components/schemas/Decimal"
    Links:
      type: object
      required: [links, openingFee, height, stateRoot, consistency]
      properties:
        links:
          description: "In order of opening."
          type: array
          items:
            $ref: "#/components/schemas/LinkSummary"
        openingFee:
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    Packet:
      type: object
      required: [number, sender, recipient, deadline, amount, positions, charge, escrow, parcel, conceded]
      properties:
        number:
          type: integer
        sender:
          $ref: "#/components/schemas/Hash"
        recipient:
          $ref: "#/components/schemas/Hash"
        deadline:
          $ref: "#/components/schemas/Time"
        amount:
          description: "With positions, the cash less the entry values of their futures."
          $ref: "#/components/schemas/Decimal"
        positions:
          type: array
          items:
            type: object
            required: [instrument, quantity]
            properties:
              instrument:
                type: string
              quantity:
                $ref: "#/components/schemas/Decimal"
        charge:
          description: "What it took from the allowance."
          $ref: "#/components/schemas/Decimal"
        escrow:
          $ref: "#/components/schemas/Decimal"
        parcel:
          description: "The account that holds its positions."
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        conceded:
          type: boolean
    Link:
      type: object
      required: [link, packets, parcels, height, stateRoot, consistency]
      properties:
        link:
          $ref: "#/components/schemas/LinkSummary"
        packets:
          description: "The oldest 256 unsettled packets."
          type: array
          items:
            $ref: "#/components/schemas/Packet"
        parcels:
          description: "At most 256 parcels that wait to be collected."
          type: array
          items:
            type: object
            required: [account, packet, owner]
            properties:
              account:
                $ref: "#/components/schemas/Hash"
              packet:
                type: integer
              owner:
                $ref: "#/components/schemas/Hash"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    ShardTerms:
      type: object
      required: [hash, genesisRoot, committee, bond, stake, dailyAllowance, segmentMilliseconds, challengeMilliseconds, tickMilliseconds, haltMilliseconds, verdictMilliseconds]
      properties:
        hash:
          description: "What an approval names."
          $ref: "#/components/schemas/Hash"
        genesisRoot:
          $ref: "#/components/schemas/Hash"
        committee:
          type: array
          items:
            $ref: "#/components/schemas/Hash"
        bond:
          $ref: "#/components/schemas/Decimal"
        stake:
          $ref: "#/components/schemas/Decimal"
        dailyAllowance:
          $ref: "#/components/schemas/Decimal"
        segmentMilliseconds:
          type: integer
        challengeMilliseconds:
          type: integer
        tickMilliseconds:
          type: integer
        haltMilliseconds:
          type: integer
        verdictMilliseconds:
          type: integer
    ShardSummary:
      type: object
      required: [id, name, state, closure, vault, signed, posted, accepted, disputes, messagesSent, messagesExecuted, haltsInMilliseconds, nearHalt]
      properties:
        id:
          description: "The shard's chain ID."
          $ref: "#/components/schemas/Hash"
        name:
          type: string
        state:
          type: string
          enum: [bonding, open, closed, valuing, finished]
        closure:
          oneOf:
            - type: string
              enum: [invalid, undecided, halted, congested, anchorResumed, unbonded]
            - type: "null"
        vault:
          $ref: "#/components/schemas/Decimal"
        signed:
          description: "The number of the newest signed checkpoint; posted and accepted likewise."
          type: integer
        posted:
          type: integer
        accepted:
          type: integer
        disputes:
          description: "Challenged checkpoints that are not decided."
          type: array
          items:
            type: integer
        messagesSent:
          type: integer
        messagesExecuted:
          description: "By the last accepted checkpoint."
          type: integer
        haltsInMilliseconds:
          description: "Running time left to answer a notice; null without one."
          oneOf:
            - type: integer
            - type: "null"
        nearHalt:
          description: "Less than half of the halt period is left."
          type: boolean
    ShardCheckpoint:
      type: object
      description: "The fields from hash to messagesExecuted are null until a quorum has signed. The height and time are the shard's."
      required: [number, state, hash, height, time, stateRoot, messagesExecuted, signers, attestations, challenger, validVerdicts, invalidVerdicts, millisecondsLeft]
      properties:
        number:
          type: integer
        state:
          type: string
          enum: [signing, signed, posted, challenged, accepted, void]
        hash:
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        height:
          oneOf:
            - type: integer
            - type: "null"
        time:
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        stateRoot:
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        messagesExecuted:
          oneOf:
            - type: integer
            - type: "null"
        signers:
          type: array
          items:
            $ref: "#/components/schemas/Hash"
        attestations:
          type: integer
        challenger:
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        validVerdicts:
          type: integer
        invalidVerdicts:
          type: integer
        millisecondsLeft:
          description: "Running time left of the challenge period or the verdict period."
          oneOf:
            - type: integer
            - type: "null"
    Shard:
      type: object
      required: [shard, terms, flows, allowanceLeft, messageFee, challenges, bonds, checkpoints, closingMarks, payoutVotes, payouts, height, stateRoot, consistency]
      properties:
        shard:
          $ref: "#/components/schemas/ShardSummary"
        terms:
          $ref: "#/components/schemas/ShardTerms"
        flows:
          type: object
          description: "All cash that has entered and left the vault. The surplus went to the anchor's insurance fund."
          required: [deposited, slashed, paid, surplus]
          properties:
            deposited:
              $ref: "#/components/schemas/Decimal"
            slashed:
              $ref: "#/components/schemas/Decimal"
            paid:
              $ref: "#/components/schemas/Decimal"
            surplus:
              $ref: "#/components/schemas/Decimal"
        allowanceLeft:
          $ref: "#/components/schemas/Decimal"
        messageFee:
          $ref: "#/components/schemas/Decimal"
        challenges:
          type: integer
        bonds:
          description: "Those that are neither released nor lost."
          type: array
          items:
            type: object
            required: [key, account, amount]
            properties:
              key:
                $ref: "#/components/schemas/Hash"
              account:
                $ref: "#/components/schemas/Hash"
              amount:
                $ref: "#/components/schemas/Decimal"
        checkpoints:
          description: "The last accepted ones and all later ones, ascending."
          type: array
          items:
            $ref: "#/components/schemas/ShardCheckpoint"
        closingMarks:
          oneOf:
            - type: array
              items:
                type: object
                required: [instrument, price]
                properties:
                  instrument:
                    type: string
                  price:
                    $ref: "#/components/schemas/Decimal"
            - type: "null"
        payoutVotes:
          type: integer
        payouts:
          oneOf:
            - type: object
              description: "The total includes what was paid before the closure."
              required: [root, total]
              properties:
                root:
                  $ref: "#/components/schemas/Hash"
                total:
                  $ref: "#/components/schemas/Decimal"
            - type: "null"
        paid:
          description: "With owner: all that the vault has paid that owner."
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    HomeLink:
      type: object
      description: "A shard's link to its anchor."
      required: [anchor, messagesExecuted, anchorTime, received, sentHome]
      properties:
        anchor:
          $ref: "#/components/schemas/Hash"
        messagesExecuted:
          type: integer
        anchorTime:
          description: "The anchor's time in the delivery of the newest prices."
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        received:
          $ref: "#/components/schemas/Decimal"
        sentHome:
          $ref: "#/components/schemas/Decimal"
        ownerSentHome:
          description: "With owner: all that this owner has sent home."
          $ref: "#/components/schemas/Decimal"
    Shards:
      type: object
      required: [shards, proposals, home, height, stateRoot, consistency]
      properties:
        shards:
          description: "The newest 64, in order of admission."
          type: array
          items:
            $ref: "#/components/schemas/ShardSummary"
        proposals:
          type: array
          items:
            type: object
            description: "A registration that a quorum has yet to approve."
            required: [id, name, terms, proposer, approvals]
            properties:
              id:
                $ref: "#/components/schemas/Hash"
              name:
                type: string
              terms:
                $ref: "#/components/schemas/ShardTerms"
              proposer:
                $ref: "#/components/schemas/Hash"
              approvals:
                type: array
                items:
                  $ref: "#/components/schemas/Hash"
        home:
          description: "Null unless this network is a shard."
          oneOf:
            - $ref: "#/components/schemas/HomeLink"
            - type: "null"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    InterchainStatus:
      type: object
      description: "Absent unless the network has links or shards, or is a shard."
      required: [links, shards, proposals, home]
      properties:
        links:
          type: object
          description: "All links together."
          required: [opening, open, stopped, sent, unsettled, returned, received, refused, escrow, overdueSeconds]
          properties:
            opening:
              type: integer
            open:
              type: integer
            stopped:
              type: integer
            sent:
              type: integer
            unsettled:
              type: integer
            returned:
              type: integer
            received:
              type: integer
            refused:
              type: integer
            escrow:
              $ref: "#/components/schemas/Decimal"
            overdueSeconds:
              type: integer
        shards:
          type: array
          items:
            $ref: "#/components/schemas/ShardSummary"
        proposals:
          type: integer
        home:
          oneOf:
            - $ref: "#/components/schemas/HomeLink"
            - type: "null"
    PrivateBook:
      type: object
      required: [number, state, closure, member, pool, terms, term, series, seats, cash, netDeposits, unpaid, sheets, batches, lastBatch]
      properties:
        number:
          type: integer
        state:
          description: "open or closed"
          type: string
        closure:
          description: "silence, notice, thinShare or liquidation"
          type: ["string", "null"]
        member:
          $ref: "#/components/schemas/Hash"
        pool:
          description: "The keyless account that holds the book's money and net positions."
          $ref: "#/components/schemas/Hash"
        terms:
          $ref: "#/components/schemas/PrivateBookTerms"
        term:
          type: integer
        series:
          type: array
          items:
            $ref: "#/components/schemas/PrivateBookSeries"
        seats:
          description: "Active seats, and opened ones that are still owed money."
          type: integer
        cash:
          description: "The trading cash of all active seats."
          $ref: "#/components/schemas/Decimal"
        netDeposits:
          description: "Their deposits less their withdrawals."
          $ref: "#/components/schemas/Decimal"
        unpaid:
          description: "What opened seats are owed."
          $ref: "#/components/schemas/Decimal"
        sheets:
          description: "Taken so far."
          type: integer
        batches:
          description: "Committed so far."
          type: integer
        lastBatch:
          oneOf:
            - $ref: "#/components/schemas/BatchOutcome"
            - type: "null"
    PrivateBookTerms:
      type: object
      description: "Fixed when the book is created."
      required: [sheetAgeMilliseconds, silenceMilliseconds, noticeMilliseconds, claimPeriodMilliseconds, spacingMilliseconds, reserve]
      properties:
        sheetAgeMilliseconds:
          type: integer
        silenceMilliseconds:
          type: integer
        noticeMilliseconds:
          type: integer
        claimPeriodMilliseconds:
          type: integer
        spacingMilliseconds:
          type: integer
        reserve:
          description: "What the member's share must have to spare after each batch."
          $ref: "#/components/schemas/Decimal"
    PrivateBookSeries:
      type: object
      required: [instrument, quantity, payoffPerLot]
      properties:
        instrument:
          type: string
        quantity:
          description: "The net position of all active seats."
          $ref: "#/components/schemas/Decimal"
        payoffPerLot:
          description: "Set from the settlement until the batch that begins the next term. A lot is 0.001 contracts."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
    BatchOutcome:
      type: object
      required: [sheet, height, digest, refusal]
      properties:
        sheet:
          type: integer
        height:
          type: integer
        digest:
          description: "Of everything that was judged, as novation verify prints it. Null for a voided batch."
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        refusal:
          description: "A rejection code, or null if the batch was committed."
          type: ["string", "null"]
    PendingBatch:
      type: object
      required: [book, sheet, admittedAt, dueAt, voided]
      properties:
        book:
          type: integer
        sheet:
          type: integer
        admittedAt:
          $ref: "#/components/schemas/Time"
        dueAt:
          $ref: "#/components/schemas/Time"
        voided:
          description: "A voided batch keeps its place until it is due."
          type: boolean
    Seat:
      type: object
      required: [number, state, client, sequence, deposited, withdrawn, noticeGiven, owed]
      properties:
        number:
          type: integer
        state:
          description: "active or opened"
          type: string
        client:
          $ref: "#/components/schemas/Hash"
        sequence:
          description: "Of the last committed state, or 0."
          type: integer
        deposited:
          description: "Cumulative."
          $ref: "#/components/schemas/Decimal"
        withdrawn:
          description: "Cumulative."
          $ref: "#/components/schemas/Decimal"
        noticeGiven:
          type: boolean
        owed:
          description: "Null while the seat is active."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
    SeatCommitments:
      type: object
      description: "Compressed ristretto255 points. The lists are in the order of the book's series."
      required: [cash, long, short]
      properties:
        cash:
          $ref: "#/components/schemas/Hash"
        long:
          type: array
          items:
            $ref: "#/components/schemas/Hash"
        short:
          type: array
          items:
            $ref: "#/components/schemas/Hash"
    Sheet:
      type: object
      required: [number, time, term, forward, priceRange, series, deposits]
      properties:
        number:
          type: integer
        time:
          $ref: "#/components/schemas/Time"
        term:
          type: integer
        forward:
          $ref: "#/components/schemas/Decimal"
        priceRange:
          description: "The largest move of the forward in the scenarios."
          $ref: "#/components/schemas/Decimal"
        series:
          type: array
          items:
            $ref: "#/components/schemas/SheetSeries"
        deposits:
          description: "Of the active seats, by ascending number."
          type: array
          items:
            $ref: "#/components/schemas/Decimal"
    SheetSeries:
      type: object
      description: "All amounts are for one lot of 0.001 contracts."
      required: [instrument, values, longCharge, shortCharge]
      properties:
        instrument:
          type: string
        values:
          description: "In each of the forty scenarios."
          type: array
          items:
            $ref: "#/components/schemas/Decimal"
        longCharge:
          $ref: "#/components/schemas/Decimal"
        shortCharge:
          $ref: "#/components/schemas/Decimal"
    PrivateBooks:
      type: object
      required: [books, queue, height, stateRoot, consistency]
      properties:
        books:
          type: array
          items:
            $ref: "#/components/schemas/PrivateBook"
        queue:
          description: "By due time."
          type: array
          items:
            $ref: "#/components/schemas/PendingBatch"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
    PrivateBookRead:
      type: object
      required: [privateBook, seats, sheet, pendingBatch, deadline, height, stateRoot, consistency]
      properties:
        privateBook:
          $ref: "#/components/schemas/PrivateBook"
        seats:
          type: array
          items:
            $ref: "#/components/schemas/Seat"
        sheet:
          description: "The number of the sheet that a batch can be proven against."
          type: ["integer", "null"]
        pendingBatch:
          oneOf:
            - $ref: "#/components/schemas/PendingBatch"
            - type: "null"
        deadline:
          description: "The running time until the book closes, unless its member acts. Null for a closed book."
          oneOf:
            - type: object
              required: [reason, millisecondsLeft]
              properties:
                reason:
                  type: string
                  enum: [silence, notice]
                millisecondsLeft:
                  type: integer
            - type: "null"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
        proof:
          $ref: "#/components/schemas/Proof"
    SeatRead:
      type: object
      required: [book, seat, commitments, height, stateRoot, consistency]
      properties:
        book:
          type: integer
        seat:
          $ref: "#/components/schemas/Seat"
        commitments:
          $ref: "#/components/schemas/SeatCommitments"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
        proof:
          $ref: "#/components/schemas/Proof"
    SheetRead:
      type: object
      required: [book, sheet, height, stateRoot, consistency]
      properties:
        book:
          type: integer
        sheet:
          $ref: "#/components/schemas/Sheet"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
        proof:
          $ref: "#/components/schemas/Proof"
    PrivateBookEvent:
      type: object
      description: "An event of a private book (spec/operations/http.md). The cash and positions that it moves have events of their own."
      required: [height, kind, book, seat, number, account, amount, reason]
      properties:
        kind:
          type: string
        height:
          type: integer
        book:
          type: integer
        seat:
          type: integer
        number:
          description: "Of the sheet, batch or term, or the reason for a closure, depending on the kind."
          type: integer
        account:
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        amount:
          $ref: "#/components/schemas/Decimal"
        reason:
          description: "A rejection code."
          type: ["string", "null"]
    InterchainEvent:
      type: object
      description: "An event of a swap, link or shard (spec/operations/http.md). The cash and positions that it moves have events of their own."
      required: [height, subject, number, account, amount, detail, reason]
      properties:
        height:
          type: integer
        subject:
          description: "The lock's hash, or the ID of the link or shard."
          $ref: "#/components/schemas/Hash"
        number:
          description: "Of the packet, message or checkpoint."
          type: integer
        account:
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        amount:
          $ref: "#/components/schemas/Decimal"
        detail:
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        reason:
          description: "A rejection code."
          oneOf:
            - type: string
            - type: "null"
