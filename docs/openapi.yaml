# The HTTP API of a node. OpenAPITests checks a running node against this file.
# The paths and parameters are written by hand. `make docs` writes the schemas at the end from the Swift types.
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
        - $ref: "#/components/parameters/KnownGroupKey"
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
      description: "From the node's own index of final blocks. It answers 503 indexing while the index catches up, and 404 historyOff if it keeps none. A period that has not ended gets 404 periodNotOver, and one that starts too many closed positions ago gets 400 periodTooOld."
      parameters:
        - $ref: "#/components/parameters/AccountId"
        - name: since
          in: query
          required: false
          description: "The start of a period: a date or a whole minute of market time. With until alone, the period starts at the genesis."
          schema:
            type: string
        - name: until
          in: query
          required: false
          description: "The end of the period: a whole minute, or the last date that it includes. By default it is the latest block."
          schema:
            type: string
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
        "410":
          description: "The period starts before this node's history (pruned), or it lacks the marks of one end (noMarks)."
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
  /v1/accounts/{id}/funding:
    get:
      operationId: listAccountFunding
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "An account's funding in each hour"
      description: "From the node's history index: 503 indexing while that catches up, and 404 historyOff without one. since and until select whole hours of block time. But if the account had a fill in the first hour, at or before since, that hour counts from the last such fill."
      parameters:
        - $ref: "#/components/parameters/AccountId"
        - name: instrument
          in: query
          required: false
          description: "Only this perpetual."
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
          description: "The newest payments of the range."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AccountFunding"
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
      summary: "Greeks of an account's positions, and their sums by expiry and by underlying"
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
      summary: "One instrument, or a combo without a proof"
      parameters:
        - $ref: "#/components/parameters/InstrumentName"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
        - $ref: "#/components/parameters/Proof"
        - $ref: "#/components/parameters/KnownGroupKey"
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
  /v1/instruments/{name}/funding:
    get:
      operationId: listFundingHours
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "A perpetual's funding in each hour"
      description: "From the node's history index: 503 indexing while that catches up, and 404 historyOff without one. since and until select whole hours of block time. Any other instrument gets 400."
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
          description: "The newest hours of the range."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FundingHistory"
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
  /v1/funding:
    get:
      operationId: listFundingRates
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "The funding rate and total of each perpetual"
      parameters:
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The listed perpetuals, in the order of their underlyings."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FundingRates"
        "400":
          $ref: "#/components/responses/Malformed"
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
      summary: "The order book of an instrument, best price first. A combo's includes what its legs' books offer"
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
      description: "From the node's history index: 503 indexing while that catches up, and 404 historyOff without one. Intervals are in block time and aligned to midnight UTC. One without a trade or price has no candle. since and until select whole candles. An underlying's candles are also those of its perpetual's mark."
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
      description: "From the node's history index: 503 indexing while that catches up, and 404 historyOff without one. since and until select by expiry. A perpetual's endings are listed only under its own name."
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
        - $ref: "#/components/parameters/KnownGroupKey"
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
  /v1/waiting-deposits:
    get:
      operationId: getWaitingDeposits
      x-listeners: [socket, readOnly, trading]
      tags: [reads]
      summary: "Deposits that a lone custodian has booked beyond its daily allowance, and that are not credited yet"
      parameters:
        - name: account
          in: query
          required: false
          description: "Only the deposits for this account, which need not be open yet."
          schema:
            $ref: "#/components/schemas/AccountText"
        - name: cursor
          in: query
          required: false
          description: "The `next` of the page before."
          schema:
            $ref: "#/components/schemas/Hash"
        - name: limit
          in: query
          required: false
          description: "Deposits in one page."
          schema:
            type: integer
            minimum: 1
            maximum: 1000
            default: 200
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "One page, in ascending order of reference."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WaitingDeposits"
        "400":
          $ref: "#/components/responses/Malformed"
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
          description: "At most 1,000 withdrawals, in ascending order of number. After a full page, continue from the last number plus one."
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
        - $ref: "#/components/parameters/KnownGroupKey"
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
      summary: "Accounts in liquidation, in pages, and the funds that back the market"
      parameters:
        - name: limit
          in: query
          required: false
          description: "Accounts in a page."
          schema:
            type: integer
            minimum: 1
            maximum: 1000
            default: 1000
        - $ref: "#/components/parameters/PageCursor"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "Pages go from the oldest accounts to the newest, and each is sorted by account. Margins and rewards use current prices. Blocks go on while a long page is read, so its rows can be slightly older than its height."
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
        - name: after
          in: query
          required: false
          description: "List only the successions with a higher generation."
          schema:
            type: integer
            minimum: 0
            maximum: 4294967295
        - name: from
          in: query
          required: false
          description: "List only the successions since this group key. There are none for a key that the chain never had."
          schema:
            $ref: "#/components/schemas/Hash"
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
      summary: "Which leaders this node passes over, and the measurements behind that"
      responses:
        "200":
          description: "What this node measures, and hears from its peers."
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
        - $ref: "#/components/parameters/KnownGroupKey"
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
        - $ref: "#/components/parameters/KnownGroupKey"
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
        - $ref: "#/components/parameters/PageCursor"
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
        - $ref: "#/components/parameters/KnownGroupKey"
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
        - $ref: "#/components/parameters/KnownGroupKey"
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
        - $ref: "#/components/parameters/KnownGroupKey"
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
        - $ref: "#/components/parameters/KnownGroupKey"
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
        - $ref: "#/components/parameters/KnownGroupKey"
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
        - $ref: "#/components/parameters/Proof"
        - $ref: "#/components/parameters/KnownGroupKey"
        - $ref: "#/components/parameters/Votes"
      responses:
        "200":
          description: "The certificate for that height, or for the next height that has one. With proof=true, those of retired keys are passed over."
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
        - name: tradesOf
          in: query
          description: "An account, or all. Lists each trade once, as its taker's event with makerOrder and makerFee."
          schema:
            type: string
      responses:
        "200":
          description: "At most 2000 blocks that were read, and about 5000 events; fewer among very many other events."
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
          description: "Limit the topics trades, books, orders, instruments, greeks, funding and account to these instruments: a comma-separated list of at most 64. The filters underlying and expiry limit the same topics, to any number of instruments, but not the Greeks of named ones. No other topic is limited."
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
          description: "The events and their data schemas are: block (BlockEvent); fill (AccountFill) and order (AccountOrder), in the topic account; trade, also for a leg of a combo trade if instruments names the leg but not the combo (Trade); comboTrade, all legs of a combo trade (ComboTradeEvent); negotiatedTrade, all legs and makers of an RFQ trade (NegotiatedTradeEvent); bookSnapshot and book (BookEvent); orderSnapshot and orders (OrdersEvent); price, an index or an expiry's forward, from which marks follow (PriceEvent); instrumentSnapshot (InstrumentSnapshot), measureSnapshot (MeasureSnapshot) and instrument (InstrumentEvent) or perpetual (PerpetualEvent), in the topic instruments; settlement (SettlementEvent) and perpetualSettlement (PerpetualSettlementEvent), in the topics settlements and instruments; funding (FundingEvent); marginCall (MarginCallEvent); outageAddOn, in the topic margin (OutageAddOnEvent); marketChange, in the topic governance and, for risk and liquidation parameters, in margin (MarketChange); measure, in the topics governance, margin and instruments (Measure); validatorChange, in the topic governance (ChangeOutcome); liquidation (LiquidationEvent); liquidationEnded (LiquidationEndedEvent); positionMoved (PositionMovedEvent); positionsTransferred, which ends a position transfer (PositionsTransferredEvent); waterfall (WaterfallEvent); sealQueued, sealResolved, sealClosed, sealOpened and sealAbandoned, in the topic sealing (SealEvent); the events of swaps, links and shards, in the topic interchain (InterchainEvent); privateBook, in the topic private (PrivateBookEvent); certificate (CertificateEvent); expiryGreeks (ExpiryGreeks) and perpetualGreeks (PerpetualGreeks) or, for named instruments, greeks (InstrumentGreeks); speculative (SpeculativeEvent); and undone (UndoneEvent). An event's id is its height, or starts with height.sequence within a block. Certificates are sent once, when they are made, and have no id. Snapshots have no id, so a client that missed some starts again. Greeks have no id, describe the newest state, and are sent at the start of every connection. After that, expiryGreeks and perpetualGreeks are sent when their contracts have changed, and greeks after every block with prices. The speculative and undone events have no id either. A client that falls behind is disconnected. An id without data is a stream position and not an event. It is sent first, after any snapshots, and then once a second while blocks have no matching event. An idle stream gets a comment every 15 seconds, or four times per limits.idle_timeout if that is more often. A browser's EventSource gets an empty stream with a retry field in place of 429 or 5xx. If the topic account names an account that does not exist, the header Account-Warning says so, and names the owner of a delegated key."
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
        - $ref: "#/components/parameters/KnownGroupKey"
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
  /v1/invitation:
    get:
      operationId: getInvitation
      x-listeners: [socket]
      tags: [reads]
      summary: "An invitation with which another node joins this chain"
      description: "It names this node's last stored block, and needs no quorum. A node that is unconfirmed or behind refuses."
      responses:
        "200":
          description: "The invitation, valid for a week."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Invitation"
        "404":
          $ref: "#/components/responses/NotFound"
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
      description: "Such as BTC-27MAR26-100000-C, BTC-27MAR26 for a future, or BTC-PERP."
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
      description: "Only these kinds, separated by commas: call, put, option, future, perpetual or combo. A perpetual does not count as a future."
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
    KnownGroupKey:
      name: Known-Group-Key
      in: header
      required: false
      description: "The newest group key that the client knows. A proof then lacks the successions that lead to it. Any other value is ignored."
      schema:
        type: string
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
      description: "A comma-separated list of blocks, trades, books, orders, marks, settlements, margin, liquidations, account, sealing, interchain, private, governance, certificates, funding, instruments and greeks. greeks covers whole expiries, or only the instruments listed in instruments."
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
      description: "The nonce is outside the accepted window, the transaction has expired, it needs a protocol version that is not active (notActive), too few validators could follow its upgrade (notInstalled), it could close a shard (aheadOfAnchor, notBonded, anchorUnknown), the node is not a validator, or it belongs to a shard and takes no prices (notOnShard). The trading listener also refuses a missing account (unknownAccount) and a signer without rights to the account (notAuthorized)."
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
    # These are written by hand, because they are constants or have no single Swift type.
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
    TransactionBody:
      type: object
      required: [transaction]
      properties:
        transaction:
          type: string
          description: "The canonical bytes in hexadecimal."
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
    # `make docs` writes everything below from the Swift types. Change those, and not this.
    Acceptance:
      description: "What the account will receive from another owner's, once."
      type: object
      required: [from, positions, cash, until]
      properties:
        from:
          $ref: "#/components/schemas/Hash"
        positions:
          type: array
          items:
            $ref: "#/components/schemas/AcceptancePosition"
        cash:
          description: "Negative if the receiver pays."
          $ref: "#/components/schemas/Decimal"
        until:
          $ref: "#/components/schemas/Time"
    AcceptancePosition:
      type: object
      required: [instrument, quantity]
      properties:
        instrument:
          type: string
        quantity:
          $ref: "#/components/schemas/Decimal"
    Account:
      type: object
      required: [account, balances, positions, orders, triggers, margin, fees, delegations, owner, subAccount, subAccounts, acceptances, protections, lease, height, stateRoot, consistency]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        balances:
          description: "By currency, such as USD."
          type: object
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
          description: "Pending stop and take-profit orders."
          type: array
          items:
            $ref: "#/components/schemas/Trigger"
        margin:
          $ref: "#/components/schemas/Margin"
        fees:
          description: "The account's fees today, in parts per million of the index per contract. Turnover is 0 unless the genesis has fee tiers."
          $ref: "#/components/schemas/AccountFees"
        delegations:
          description: "Keys that may sign for the account."
          type: array
          items:
            $ref: "#/components/schemas/Delegation"
        owner:
          description: "For a sub-account, its owner's main account."
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        subAccount:
          description: "For a sub-account, its number."
          type: [integer, "null"]
        subAccounts:
          description: "For a main account, its sub-accounts."
          type: array
          items:
            $ref: "#/components/schemas/SubAccount"
        acceptances:
          description: "Position transfers that the account has accepted and is waiting for."
          type: array
          items:
            $ref: "#/components/schemas/Acceptance"
        protections:
          description: "Market maker protection per underlying: the limits and their usage."
          type: array
          items:
            $ref: "#/components/schemas/Protection"
        lease:
          description: "The dead man's switch that runs out first."
          oneOf:
            - $ref: "#/components/schemas/Lease"
            - type: "null"
        leases:
          description: "The dead man's switch of each key that has one. Empty before protocol version 7."
          type: array
          items:
            $ref: "#/components/schemas/Lease"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
        proof:
          $ref: "#/components/schemas/Proof"
    AccountFees:
      description: "What trades cost the account today, and the turnover that decides it: of its owner, in USD at the index."
      type: object
      required: [tier, takerPpm, makerPpm, turnover, turnoverToday]
      properties:
        tier:
          description: "0 below the first tier."
          type: integer
        takerPpm:
          type: integer
        makerPpm:
          description: "Negative for a rebate."
          type: integer
        turnover:
          description: "In the days that count for today's tier."
          $ref: "#/components/schemas/Decimal"
        turnoverToday:
          $ref: "#/components/schemas/Decimal"
    AccountFill:
      description: "A change of one position."
      type: object
      required: [account, kind, instrument, side, price, quantity, fee, role, order, clientId, trade, combo, position, realised, height, time]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        kind:
          description: "One of trade, comboLeg, negotiated, liquidation, transfer or settlement."
          type: string
        instrument:
          type: string
        side:
          $ref: "#/components/schemas/Side"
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
          oneOf:
            - $ref: "#/components/schemas/Integer"
            - type: "null"
        clientId:
          oneOf:
            - $ref: "#/components/schemas/Integer"
            - type: "null"
        trade:
          type: [integer, "null"]
        combo:
          description: "The combo that the order was for."
          type: [string, "null"]
        position:
          description: "After the fill; negative if short."
          $ref: "#/components/schemas/Decimal"
        realised:
          description: "Before fees. For a perpetual it includes the funding of the closed contracts."
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
        time:
          $ref: "#/components/schemas/Time"
    AccountFunding:
      description: "It includes every block up to height, and may include later ones."
      type: object
      required: [account, payments, next, coverage, height, stateRoot, consistency]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        payments:
          description: "Newest first. An amount of zero is left out."
          type: array
          items:
            $ref: "#/components/schemas/FundingPayment"
        next:
          description: "The cursor of the next, older page; null on the last. A page can be short or empty and still have one."
          type: [string, "null"]
        coverage:
          $ref: "#/components/schemas/Coverage"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
    AccountGap:
      description: "What an account would owe after a fall or a rise of up to a third, and what all accounts have left of the allowance."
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
        expiries:
          description: "The same sums for each expiry of each underlying, the nearest first. A node of release 0.6.0 omits them."
          type: array
          items:
            $ref: "#/components/schemas/GreeksTotal"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
    AccountList:
      type: object
      required: [accounts, fromHeight, height, stateRoot, consistency, next]
      properties:
        accounts:
          type: array
          items:
            $ref: "#/components/schemas/AccountSummary"
        fromHeight:
          description: "Each account was read at one height, from this one to height."
          type: integer
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
        next:
          description: "The cursor of the next page; null on the last."
          type: [string, "null"]
    AccountOrder:
      description: "An order over its whole life. docs/spec/market/history.md says when a field is null."
      type: object
      required: [account, id, clientId, instrument, side, price, quantity, filled, remaining, averagePrice, fee, state, reason, timeInForce, origin, placed, height, time]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        id:
          $ref: "#/components/schemas/Integer"
        clientId:
          oneOf:
            - $ref: "#/components/schemas/Integer"
            - type: "null"
        instrument:
          type: string
        side:
          oneOf:
            - $ref: "#/components/schemas/Side"
            - type: "null"
        price:
          description: "The latest limit."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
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
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        fee:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        state:
          description: "One of waiting, open, filled, cancelled, expired or rejected."
          type: string
        reason:
          description: "For a cancelled or expired order: requested, `timeInForce`, selfTrade, margin, expiry, reduceOnly, limit, liquidation, protection, lease, band, bookFull or linked. For a rejected trigger: the rejection code."
          type: [string, "null"]
        timeInForce:
          type: [string, "null"]
        origin:
          description: "One of order, quote, trigger, sealed, liquidation or forced."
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
    AccountRisk:
      type: object
      required: [account, cash, value, margin, levels, unrealised, profit, underlyings, positions, orders, orderCount, triggers, triggerCount, height, stateRoot, consistency]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        cash:
          $ref: "#/components/schemas/Decimal"
        value:
          description: "Cash and all positions at their marks. It differs from `margin.equity` only if the account is fully collateralised."
          $ref: "#/components/schemas/Decimal"
        margin:
          $ref: "#/components/schemas/Margin"
        levels:
          description: "From the highest down. Before protocol version 4 there is no stop level."
          type: array
          items:
            $ref: "#/components/schemas/RiskLevel"
        nextExpiry:
          description: "Absent if the account has no position that expires."
          $ref: "#/components/schemas/RiskNextExpiry"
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
          description: "The oldest 200 of `orderCount`, without `totalFilled`."
          type: array
          items:
            $ref: "#/components/schemas/Order"
        orderCount:
          type: integer
        triggers:
          description: "The oldest 200 of `triggerCount` stops and take-profits."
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
          $ref: "#/components/schemas/Consistency"
    AccountRiskLevelName:
      type: string
      enum: [initial, maintenance, stop]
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
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
    AccountText:
      description: "An account's hexadecimal ID, or its address in Bech32m."
      type: string
      pattern: "^([0-9a-f]{64}|novation1[02-9ac-hj-np-z]{58})$"
    Activation:
      type: object
      required: [version, height, committee]
      properties:
        version:
          type: integer
        height:
          description: "The block that migrated the state."
          type: integer
        committee:
          description: "The first committee that runs the version."
          type: integer
    Auction:
      description: "A call auction, and what it would trade if it ended now."
      type: object
      required: [reason, until, price, quantity]
      properties:
        reason:
          description: "One of opening, volatility, outage or called."
          type: string
        until:
          $ref: "#/components/schemas/Time"
        price:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        quantity:
          $ref: "#/components/schemas/Decimal"
    BatchOutcome:
      type: object
      required: [sheet, height, digest, refusal]
      properties:
        sheet:
          type: integer
        height:
          type: integer
        digest:
          description: "Of everything that was judged, as `novation verify` prints it; null for a voided batch."
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        refusal:
          description: "A rejection code, or null if the batch was committed."
          type: [string, "null"]
    BindingRule:
      description: "The rule that refuses: cash, initialMargin, outageAddOn, reserve, openGain, stalePrice, debt or gapAllowance. Others may be added. In a receipt it stands beside a code that several rules have. It is not proven, and only the answer to the submission has it."
      type: string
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
          description: "The requested level. A final block never changes."
          $ref: "#/components/schemas/Consistency"
        proof:
          $ref: "#/components/schemas/BlockProof"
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
          description: "Number of transactions."
          type: integer
        timestamp:
          $ref: "#/components/schemas/Time"
    BlockProof:
      description: "The certificate that covers the block, and the headers from the block's own up to the certified one. There are no headers if the block has its own certificate."
      type: object
      required: [headers, certificate]
      properties:
        headers:
          description: "Canonical bytes from the block's own header on; none if that is the certificate's."
          type: array
          items:
            $ref: "#/components/schemas/Hex"
        history:
          description: "Absent if the last of the headers is the parent of the certificate's."
          $ref: "#/components/schemas/HistoryPath"
        certificate:
          $ref: "#/components/schemas/Certificate"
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
          $ref: "#/components/schemas/Consistency"
    BookEvent:
      description: "The levels of a book that have changed, or all of them in a snapshot."
      type: object
      required: [instrument, height, bids, asks]
      properties:
        instrument:
          type: string
        height:
          type: integer
        sequence:
          description: "The sequence number of the last change in the chain's events, so gaps are normal; omitted in a snapshot."
          type: integer
        bids:
          description: "Best first."
          type: array
          items:
            $ref: "#/components/schemas/BookLevelChange"
        asks:
          description: "Best first."
          type: array
          items:
            $ref: "#/components/schemas/BookLevelChange"
    BookLevelChange:
      description: "A quantity of 0 removes the level."
      type: object
      required: [price, quantity]
      properties:
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          $ref: "#/components/schemas/Decimal"
    BookOrder:
      description: "The public view of an order."
      type: object
      required: [order, price, quantity, priority]
      properties:
        order:
          description: "The order id."
          $ref: "#/components/schemas/Integer"
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          description: "The displayed quantity. In a stream, 0 means that the order was removed."
          $ref: "#/components/schemas/Decimal"
        priority:
          description: "At one price, the lowest value fills first."
          type: integer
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
      description: "It includes every block up to height, and may include later ones."
      type: object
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
          $ref: "#/components/schemas/Consistency"
    Certificate:
      description: "The group's signature on a header and the state after it. docs/spec/cryptography/proofs.md explains how to verify it."
      type: object
      required: [height, header, headerHash, stateRoot, message, signature, groupKey, chainId, epoch, view, votes, certificate, receipt]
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
          description: "The signed message, for Ed25519-verify(`groupKey`, message, signature)."
          type: string
        signature:
          description: "The 64-byte group signature on `message`: Ed25519-verify(groupKey, message, signature)."
          $ref: "#/components/schemas/Hex"
        groupKey:
          $ref: "#/components/schemas/Hash"
        chainId:
          $ref: "#/components/schemas/Hash"
        epoch:
          type: integer
        view:
          type: integer
        votes:
          description: "The validators' own votes with their keys and bytes, where they were asked for (`votes=true`) and kept."
          type: array
          items:
            $ref: "#/components/schemas/Vote"
        certificate:
          description: "Canonical bytes of the quorum certificate, if votes were requested."
          oneOf:
            - $ref: "#/components/schemas/Hex"
            - type: "null"
        receipt:
          description: "Only in the proof of a receipt."
          oneOf:
            - $ref: "#/components/schemas/ReceiptInclusion"
            - type: "null"
        earlierReceipt:
          description: "In place of `receipt`, if the `receipt`'s block has no certificate of its own."
          $ref: "#/components/schemas/ReceiptInclusion"
        successions:
          description: "The certified successions that lead to `groupKey`, oldest first, without those up to the request's `Known-Group-Key`. Absent if there are none."
          type: array
          items:
            $ref: "#/components/schemas/Hex"
        consistency:
          description: "Present only in the response to a read, and not in a proof."
          $ref: "#/components/schemas/Consistency"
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
          description: "The group signature, 64 bytes in hexadecimal."
          $ref: "#/components/schemas/Hex"
    ChainDeadline:
      type: object
      required: [seconds, lateSeconds, reliabilityPpm]
      properties:
        seconds:
          type: integer
        lateSeconds:
          description: "Seconds from which the next index price was further away than the deadline."
          type: integer
        reliabilityPpm:
          description: "The share of the observed seconds that were not late; null while there are none."
          type: [integer, "null"]
    ChainReliability:
      description: "How reliably the chain has priced an underlying over 30 days, and the outage add-on that follows (DSR-5 to DSR-8)."
      type: object
      required: [underlying, status, observedSeconds, openGapSeconds, deadlines, horizonSeconds, addOnPpm, nextAddOnPpm, nextAt, targetPpm, height, stateRoot, consistency]
      properties:
        underlying:
          type: string
        status:
          description: "recording, noData (no index price yet) or notActive (protocol version 1)."
          $ref: "#/components/schemas/ChainReliabilityStatus"
        observedSeconds:
          description: "The part of the 30-day window that the record covers."
          type: integer
        openGapSeconds:
          description: "Time since the last counted round. The figures treat this gap as if it ended now."
          type: [integer, "null"]
        deadlines:
          description: "For 1, 2, 4 and so on to 2,048 seconds."
          type: array
          items:
            $ref: "#/components/schemas/ChainDeadline"
        horizonSeconds:
          description: "The shortest deadline with at most 2,592 late seconds, or else 2,048."
          type: [integer, "null"]
        addOnPpm:
          description: "The rate in force, in ppm of the value of an account's net delta."
          type: integer
        nextAddOnPpm:
          description: "The rate announced for `nextAt`. A stressed market cancels a rise."
          type: integer
        nextAt:
          description: "The earliest time of the next daily review."
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        targetPpm:
          description: "The rate that the horizon calls for, limited by the parameter outageMostPpm."
          type: [integer, "null"]
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
        proof:
          $ref: "#/components/schemas/Proof"
    ChainReliabilityStatus:
      description: "`noData`: No index round has completed under version 2. `notActive`: The chain runs version 1."
      type: string
      enum: [recording, noData, notActive]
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
          description: "Only for market parameters: from the approval until they apply (GOV-2)."
          type: integer
        impact:
          description: "Only for valid market parameters, with impact=true."
          $ref: "#/components/schemas/ChangeImpact"
    ChangeImpact:
      description: "Who would lack margin at present prices, with this change and all that are announced."
      type: object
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
    ChangeOutcome:
      description: "The latest news of one change of the committee (CHANGE-6), or the lapse of a change of any kind (VOTE-1). A validator whose name is not known is called by the beginning of its key, as in \"validator 1a2b3c4d\". An event knows only the name of a newcomer, because it is made from its block alone."
      type: object
      required: [id, kind, summary, cause, wasApproved, state, absent, height]
      properties:
        id:
          type: integer
        kind:
          description: "The kind and the summary are those that the change had while it was pending. Unless it has lapsed, the kind is add, remove, replace, replaceKey, groupKey, address or data."
          type: string
        summary:
          type: string
        cause:
          type: string
          enum: [proposal, evidence, health, departure]
        wasApproved:
          description: "Whether a quorum or a rule had decided it."
          type: boolean
        state:
          type: string
          enum: [inForce, retrying, dropped]
        reason:
          description: "absent, tooFewDealings, resharingFailed, withdrawn, superseded, proposerLeft, noLongerFits, keyJailed, cannotVote or lapsed. Others may be added. A change that is in force has none."
          type: string
        explanation:
          description: "The reason and the remedy, in sentences."
          type: string
        absent:
          description: "The names of those for whom the resharing waited in vain, or of the one that cannot vote."
          type: array
          items:
            type: string
        height:
          description: "The block in which it reached this state."
          type: integer
    ChangedValue:
      description: "One value that a change sets."
      type: object
      required: [name, old, new]
      properties:
        name:
          type: string
        old:
          description: "Null if there is none, and in events other than that of a correction."
          type: [string, "null"]
        new:
          type: string
    Combo:
      type: object
      required: [id, name, legs, tick, lot, volume, markPrice, bestBid, bestAsk, impliedBid, impliedAsk]
      properties:
        id:
          description: "The 64-bit instrument ID of transactions, in decimal."
          $ref: "#/components/schemas/Integer"
        name:
          description: "Such as BTC-COMBO-7; it stands where an instrument is asked for."
          type: string
        legs:
          type: array
          items:
            $ref: "#/components/schemas/ComboLeg"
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
          description: "Of orders for the combo itself."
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
    ComboLeg:
      type: object
      required: [instrument, ratio]
      properties:
        instrument:
          type: string
        ratio:
          description: "Contracts of this leg per combo contract; negative if the combo's buyer sells them."
          type: integer
    ComboTradeEvent:
      description: "All legs of one trade of a combo."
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
          $ref: "#/components/schemas/Side"
        legs:
          type: array
          items:
            $ref: "#/components/schemas/Trade"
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
          $ref: "#/components/schemas/Consistency"
    CommitteeKey:
      description: "A threshold key of the current validators (ASYNC-9). The member is absent while there is no such key."
      type: object
      required: [key, generation, threshold, holders]
      properties:
        key:
          $ref: "#/components/schemas/Hash"
        generation:
          description: "Rises with every renewal."
          type: integer
        threshold:
          description: "Number of validators that together can use the key."
          type: integer
        holders:
          description: "Validators that were dealt a share and have not reported its loss."
          type: integer
    Concentration:
      description: "The fewest groups of validators that can stop the network or break its safety (DSR-4). Validators that declare nothing form one group."
      type: object
      required: [by, toStop, toBreak, effectiveGroups]
      properties:
        by:
          description: "One of operator, host, network, country or version."
          type: string
        toStop:
          description: "The fewest groups whose failure halts the network."
          type: integer
        toBreak:
          description: "The fewest groups that hold more than f seats."
          type: integer
        effectiveGroups:
          description: "One over the sum of the groups' squared shares of seats."
          type: number
    Consistency:
      description: "The consistency level at which the state was read."
      type: string
      enum: [linearizable, causal, local, speculative]
    Coverage:
      description: "The blocks that an answer is made from."
      type: object
      required: [complete, fromHeight, fromTime]
      properties:
        complete:
          description: "False if this node lacks earlier blocks."
          type: boolean
        fromHeight:
          type: integer
        fromTime:
          $ref: "#/components/schemas/Time"
    Custody:
      description: "Custody sources and withdrawal limits (CUSTODY-1 to CUSTODY-8). Without sources, the custodian alone books funds."
      type: object
      required: [sources]
      properties:
        sources:
          type: array
          items:
            type: string
        least:
          description: "The smallest withdrawal."
          $ref: "#/components/schemas/Decimal"
        accountDaily:
          description: "The most that one owner may withdraw in a day, in USD."
          $ref: "#/components/schemas/Decimal"
        networkDaily:
          $ref: "#/components/schemas/Decimal"
        largeFrom:
          description: "An owner's withdrawals are delayed once their sum in a day reaches this."
          $ref: "#/components/schemas/Decimal"
        delaySeconds:
          type: integer
        lifetimeSeconds:
          description: "How long a withdrawal may be paid."
          type: integer
    Decimal:
      description: "A decimal number, never in scientific notation."
      type: string
      pattern: "^-?[0-9]+([.][0-9]+)?$"
    DecimalOrEmpty:
      description: "A decimal number, or the empty string while there is none."
      type: string
      pattern: "^(-?[0-9]+([.][0-9]+)?)?$"
    Delegation:
      description: "A key that may sign for the account."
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
          description: "The last height at which the delegation is valid."
          type: integer
        expiresAt:
          description: "The time at which it ends, if it has one."
          $ref: "#/components/schemas/Time"
        underlyings:
          description: "The underlyings that the key may trade; empty for all."
          type: array
          items:
            type: string
        orderNotional:
          description: "Maximum notional per order, in USD at the index."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
    Error:
      type: object
      required: [error]
      properties:
        error:
          $ref: "#/components/schemas/ErrorDetail"
    ErrorDetail:
      type: object
      required: [code, message, hint]
      properties:
        code:
          description: "A stable identifier for the error."
          type: string
        message:
          type: string
        hint:
          description: "How to fix the error."
          type: string
        neverExecutes:
          description: "Only in the reply to a submission: the transaction's hash, if no attempt has executed it and none will (ANSWER-3). Without it, a refusal says nothing about earlier attempts."
          $ref: "#/components/schemas/Hash"
        rule:
          $ref: "#/components/schemas/BindingRule"
        deposit:
          $ref: "#/components/schemas/GapDeposit"
        advice:
          description: "Only beside a proof, which fixes `message` and `hint`: the words that they have without one, if those differ. It is not proven."
          $ref: "#/components/schemas/RefusalAdvice"
    Events:
      type: object
      required: [events, from, to, next, first, head, stateRoot, consistency]
      properties:
        events:
          type: array
          items:
            $ref: "#/components/schemas/LedgerEvent"
        from:
          description: "Heights that were looked at."
          type: integer
        to:
          description: "The last height scanned."
          type: integer
        next:
          description: "The height for the next page; null at the end of the requested range."
          type: [integer, "null"]
        first:
          description: "The oldest height in this ledger."
          type: integer
        head:
          type: integer
        stateRoot:
          description: "Of the state after `head`."
          $ref: "#/components/schemas/Hash"
        consistency:
          description: "Always \"local\": it is read from this node's own ledger."
          $ref: "#/components/schemas/Consistency"
    ExpiryGreeks:
      description: "Every instrument of one expiry. It replaces the last such event."
      type: object
      required: [underlying, expiry, forward, instruments, height]
      properties:
        underlying:
          type: string
        expiry:
          $ref: "#/components/schemas/Time"
        forward:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        days:
          description: "The time to expiry in the round whose prices these are."
          $ref: "#/components/schemas/Decimal"
        instruments:
          type: array
          items:
            $ref: "#/components/schemas/MarkedInstrument"
        height:
          type: integer
    Fallback:
      description: "Whether this node can elect leaders by coin, and whether it does (docs/spec/protocol/asynchrony.md)."
      type: object
      required: [available, active, elections, finalised, reason, ownShare]
      properties:
        available:
          description: "Whether the committee has a coin key."
          type: boolean
        active:
          description: "On a validator, whether it now prefers elections to scheduled leaders (ASYNC-1). On an observer, whether its last final block was elected."
          type: boolean
        elections:
          description: "Elections that this node has joined since it started. Observers join none."
          type: integer
        finalised:
          description: "Elected blocks that became final at this node since it started."
          type: integer
        reason:
          description: "Null while the fallback is available."
          oneOf:
            - $ref: "#/components/schemas/FallbackReason"
            - type: "null"
        ownShare:
          description: "held or missing; null without a coin key, on an observer and on the trading listener."
          oneOf:
            - $ref: "#/components/schemas/FallbackShare"
            - type: "null"
    FallbackReason:
      description: "Why the fallback is not available. `notActive`: The chain runs version 1. `disabled`: The parameter `fallback` is 0. `noGroupKey`: The genesis turns key generation off, so there will never be a coin key. `generating`: The validators have not finished a coin key, or are replacing one whose shares were lost."
      type: string
      enum: [notActive, disabled, noGroupKey, generating]
    FallbackShare:
      type: string
      enum: [held, missing]
    FeedAnswer:
      description: "What became of a batch of lines."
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
          description: "Lines by verdict since the node started."
          type: object
          additionalProperties:
            type: integer
    FeedExpiry:
      type: object
      required: [expiry, average]
      properties:
        expiry:
          $ref: "#/components/schemas/Time"
        average:
          description: "The time-weighted average of the index since the settlement window opened; null until then."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
    FeedList:
      type: object
      required: [time, marketTime, protocolVersion, underlyings]
      properties:
        time:
          description: "The node's clock, by which it judges lines."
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
          description: "The network's latest index in USD; null before the first round."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        time:
          description: "The real time of that index."
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        expiries:
          description: "Every listed expiry that has not passed."
          type: array
          items:
            $ref: "#/components/schemas/FeedExpiry"
    FeederSources:
      description: "What a validator's own feeder says about its lines of the last three seconds. Nothing checks it, and no price depends on it."
      type: object
      required: [indexSources, optionSources, surfaceAgeSeconds]
      properties:
        indexSources:
          description: "The venues behind the index. Null if the feeder names none."
          type: [array, "null"]
          items:
            type: string
        optionSources:
          description: "The live option venues. It is empty while the feeder uses a chain that it has kept, and null if the feeder does not tell."
          type: [array, "null"]
          items:
            type: string
        surfaceAgeSeconds:
          description: "The age of the oldest option chain behind the surfaces that the feeder sends. Null if it does not tell."
          type: [integer, "null"]
    Fewest:
      description: "How many operators or hosts it takes, if those with most validators are taken first."
      type: object
      required: [validators, hosts, operators]
      properties:
        validators:
          type: integer
        hosts:
          description: "Host names or addresses of the genesis."
          type: integer
        operators:
          description: "Null unless every validator declares its operator."
          type: [integer, "null"]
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
          description: "The account of the resting order."
          $ref: "#/components/schemas/Hash"
        side:
          description: "The sender's side: buy or sell."
          $ref: "#/components/schemas/Side"
        fee:
          description: "The sender's fee."
          $ref: "#/components/schemas/Decimal"
        trade:
          type: integer
        order:
          description: "The sender's order; absent for a negotiated trade."
          $ref: "#/components/schemas/Integer"
    Finality:
      description: "Latency from submission to finality and execution, measured by this node."
      type: object
      required: [p50Milliseconds, p99Milliseconds, samples]
      properties:
        p50Milliseconds:
          description: "Over the latest transactions submitted to this node; null before the first."
          type: [number, "null"]
        p99Milliseconds:
          type: [number, "null"]
        samples:
          type: integer
    FundShare:
      type: object
      required: [account, amount]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        amount:
          $ref: "#/components/schemas/Decimal"
    FundingEvent:
      description: "A perpetual's funding total has changed. No cash moves until a position closes."
      type: object
      required: [instrument, amount, total, rate, markPrice, height]
      properties:
        instrument:
          type: string
        amount:
          description: "What one long contract has paid with this event, in USD. A short one has received as much."
          $ref: "#/components/schemas/Decimal"
        total:
          description: "What one long contract has paid since the listing."
          $ref: "#/components/schemas/Decimal"
        rate:
          description: "The rate of the period that has just ended, as a fraction for eight hours."
          $ref: "#/components/schemas/Decimal"
        markPrice:
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
    FundingHistory:
      description: "It includes every block up to height, and may include later ones."
      type: object
      required: [instrument, hours, next, coverage, height, stateRoot, consistency]
      properties:
        instrument:
          type: string
        hours:
          description: "Newest first. An hour in which the total never changed is left out."
          type: array
          items:
            $ref: "#/components/schemas/FundingHour"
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
          $ref: "#/components/schemas/Consistency"
    FundingHour:
      description: "A perpetual's funding in one hour of block time. The running hour has what it has so far."
      type: object
      required: [time, total, amount, markPrice, rate]
      properties:
        time:
          description: "The start of the hour."
          $ref: "#/components/schemas/Time"
        total:
          description: "What one long contract had paid since the listing, at the end of the hour."
          $ref: "#/components/schemas/Decimal"
        amount:
          description: "What one long contract paid in the hour, in USD; negative if it received."
          $ref: "#/components/schemas/Decimal"
        markPrice:
          description: "The mark at the hour's last change of the total."
          $ref: "#/components/schemas/Decimal"
        rate:
          description: "The amount as a fraction of that mark. It is for this hour, not for eight."
          $ref: "#/components/schemas/Decimal"
    FundingPayment:
      description: "An account's funding in one perpetual and one hour of block time. The running hour has what it has so far."
      type: object
      required: [time, instrument, amount]
      properties:
        time:
          description: "The start of the hour."
          $ref: "#/components/schemas/Time"
        instrument:
          type: string
        amount:
          description: "What the account received, in USD; negative if it paid. It becomes cash when the position closes."
          $ref: "#/components/schemas/Decimal"
    FundingRate:
      description: "The rates are those of the last period that has ended. Each is a fraction of the index for eight hours, and longs pay a positive one."
      type: object
      required: [instrument, rate, carry, premium, total, index, periodEnd, endsAt]
      properties:
        instrument:
          type: string
        rate:
          description: "The carry plus the premium."
          $ref: "#/components/schemas/Decimal"
        carry:
          description: "The interest that dated futures imply."
          $ref: "#/components/schemas/Decimal"
        premium:
          description: "The part that follows the perpetual's own book."
          $ref: "#/components/schemas/Decimal"
        total:
          description: "What one long contract has paid since the listing, in USD."
          $ref: "#/components/schemas/Decimal"
        index:
          description: "It is also the perpetual's mark. Null while there is none."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        periodEnd:
          description: "The first index from this time on ends the running period. Null before the first price, and once trading has ended."
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        endsAt:
          description: "When trading stops, if a quorum has announced the perpetual's end."
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
    FundingRates:
      type: object
      required: [perpetuals, height, stateRoot, consistency]
      properties:
        perpetuals:
          type: array
          items:
            $ref: "#/components/schemas/FundingRate"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
    Funds:
      type: object
      required: [insurance, houseCapital, defaultFund, earnedFees, claims, required, houseRequired, coverage, members, backstops]
      properties:
        insurance:
          $ref: "#/components/schemas/Decimal"
        houseCapital:
          $ref: "#/components/schemas/Decimal"
        defaultFund:
          $ref: "#/components/schemas/Decimal"
        earnedFees:
          description: "Trading fees that no quorum has moved."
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
    GapDeposit:
      description: "Only beside the rule `gapAllowance`, from protocol version 6: a deposit in USD with which the same request, or the rest of the order, has room (GAP-6). Absent if it is a counterparty that lacks room."
      $ref: "#/components/schemas/Decimal"
    Genesis:
      description: "The market's terms, which a program needs in order to trade."
      type: object
      required: [chainId, name, network, time, clockStart, clockRate, underlyings, custodian, listingAuthority, validators, fees, matching, risk, trading, liquidation, height, stateRoot, consistency]
      properties:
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
          description: "In the order used by instrument numbers."
          type: array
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
        fees:
          description: "Parts per million of the index per contract. An option's fee is capped at premiumCapPpm of its premium."
          $ref: "#/components/schemas/GenesisFees"
        matching:
          description: "The oldest order at a price gets firstSharePpm of an incoming order, and the rest is allocated pro-rata. 1000000 is pure time priority."
          $ref: "#/components/schemas/GenesisMatching"
        risk:
          description: "Margin, price bands and auctions, and liquidation, in the words of the genesis file."
          $ref: "#/components/schemas/RiskTerms"
        trading:
          $ref: "#/components/schemas/TradingTerms"
        liquidation:
          $ref: "#/components/schemas/LiquidationTerms"
        custody:
          description: "Absent if there are no sources and no limits."
          $ref: "#/components/schemas/Custody"
        anchor:
          description: "Only on a shard: its anchor, and the anchor's group key at the shard's genesis."
          $ref: "#/components/schemas/GenesisAnchor"
        bytes:
          description: "Only with `proof=true`: the canonical bytes of the genesis, whose hash is the chain ID."
          $ref: "#/components/schemas/Hex"
        height:
          description: "Height of the state that was read."
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          description: "Always local."
          $ref: "#/components/schemas/Consistency"
    GenesisAnchor:
      description: "SHARD-1: the network that holds a shard's money."
      type: object
      required: [chain, groupKey]
      properties:
        chain:
          $ref: "#/components/schemas/Hash"
        groupKey:
          $ref: "#/components/schemas/Hash"
    GenesisFeeTier:
      description: "What trades cost from a turnover in USD on; a negative maker's fee is a rebate."
      type: object
      required: [turnover, takerPpm, makerPpm]
      properties:
        turnover:
          $ref: "#/components/schemas/Decimal"
        takerPpm:
          type: integer
        makerPpm:
          description: "Negative for a rebate."
          type: integer
    GenesisFees:
      type: object
      required: [takerPpm, makerPpm, premiumCapPpm]
      properties:
        takerPpm:
          type: integer
        makerPpm:
          type: integer
        premiumCapPpm:
          type: integer
        turnoverDays:
          description: "Number of whole days before today whose turnover counts for the tiers; 30 if left out."
          type: integer
        tiers:
          type: array
          items:
            $ref: "#/components/schemas/GenesisFeeTier"
    GenesisMatching:
      description: "Who trades first at a price (rules M1 to M3)."
      type: object
      required: [firstSharePpm, leastAllocation]
      properties:
        firstSharePpm:
          type: integer
        leastAllocation:
          $ref: "#/components/schemas/Decimal"
    Greeks:
      description: "Of one contract, bought; positions have their quantity beside it."
      type: object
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
          description: "Index or forward, the volatility of a year at the strike, and days to the expiry (0 for a perpetual). A combo has the volatility 0, and the forward and days of the leg which expires first."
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
          description: "For a point of volatility (0.01), and for a day."
          $ref: "#/components/schemas/Decimal"
        thetaPerDay:
          $ref: "#/components/schemas/Decimal"
    GreeksTotal:
      type: object
      required: [underlying, delta, deltaValue, gamma, vegaPerPoint, thetaPerDay]
      properties:
        underlying:
          type: string
        expiry:
          description: "Only in the sums of one expiry. Among those, the row without it is the perpetual's."
          $ref: "#/components/schemas/Time"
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
    GroupKeyHistory:
      type: object
      required: [chainId, groupKey, generation, state, committee, successions, height, stateRoot, consistency]
      properties:
        chainId:
          $ref: "#/components/schemas/Hash"
        groupKey:
          description: "Null until the first key exists."
          type: [string, "null"]
        generation:
          description: "Number of times the group key has been replaced."
          type: integer
        state:
          description: "failing means that resharings lack shares. generating and endorsing mean that a lost key is being replaced."
          type: string
          enum: [none, active, failing, generating, endorsing]
        committee:
          description: "Identity keys of the current validators, in committee order."
          type: array
          items:
            $ref: "#/components/schemas/Hash"
        successions:
          description: "Oldest first. With after or from, only those that were asked for."
          type: array
          items:
            $ref: "#/components/schemas/KeySuccession"
        coinKey:
          description: "Each is absent while there is no such key."
          $ref: "#/components/schemas/CommitteeKey"
        sealingKey:
          $ref: "#/components/schemas/CommitteeKey"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
    GroupKeyState:
      description: "The group key and whose shares sign with it."
      type: object
      required: [epoch, groupKey, threshold, holders, generating, pending, failuresInARow, epochBlocks]
      properties:
        epoch:
          type: [integer, "null"]
        groupKey:
          type: [string, "null"]
        threshold:
          description: "Number of shares needed for a signature."
          type: [integer, "null"]
        holders:
          type: integer
        generating:
          description: "The epoch for which new shares are being generated."
          type: [integer, "null"]
        pending:
          description: "New shares are ready and will sign from the next epoch, or from the hand-over to a new set."
          type: boolean
        failuresInARow:
          type: integer
        epochBlocks:
          description: "Blocks of an epoch; 0 where there is no group key."
          type: integer
    Hash:
      description: "32 bytes in lower-case hexadecimal."
      type: string
      pattern: "^[0-9a-f]{64}$"
    Healing:
      description: "Whether a standby could replace a validator that fails. Absent without a group key, with fewer than four validators, and while the node catches up. An observer knows only the chain's word about other nodes."
      type: object
      required: [readyStandbys, warning, standbys]
      properties:
        readyStandbys:
          type: integer
        warning:
          description: "Says that no standby is ready, and what to do. Null while one is."
          type: [string, "null"]
        standbys:
          description: "Ascending by key."
          type: array
          items:
            $ref: "#/components/schemas/HealingStandby"
    HealingStandby:
      type: object
      required: [name, publicKey, state, ready, obstacles, warnings]
      properties:
        name:
          type: string
        publicKey:
          type: string
        state:
          description: "The chain's word: nominated, standby, resting or ready."
          type: string
        ready:
          description: "Whether it could fill a seat now, which is so if there is no obstacle."
          type: boolean
        obstacles:
          $ref: "#/components/schemas/SafetyConcerns"
        warnings:
          $ref: "#/components/schemas/SafetyConcerns"
    HealthRecord:
      description: "A validator's record in the current measurement windows, computed from final blocks. Unlike health, it is the same on every node."
      type: object
      required: [faults, counted, led, missed, foundLateBy, silentEpochs, rounds, absent, far]
      properties:
        faults:
          type: array
          items:
            type: string
            enum: [leader, late, silent, absent, far]
        counted:
          description: "The faults that count towards replacement."
          type: array
          items:
            type: string
            enum: [late, silent, absent, far]
        led:
          description: "Views that it led and that produced final blocks."
          type: integer
        missed:
          description: "Views that it led and that were skipped."
          type: integer
        foundLateBy:
          description: "Validators that reported it late in this epoch."
          type: integer
        silentEpochs:
          description: "Consecutive epochs in which nothing from its lane was ordered."
          type: integer
        rounds:
          description: "Number of index rounds."
          type: integer
        absent:
          description: "Index rounds without a price from it."
          type: integer
        far:
          description: "Rounds in which its price was an outlier."
          type: integer
    HeightSearch:
      description: "Where a time lies in the ledger."
      type: object
      required: [time, found, first, firstTime, mayBePruned, height, stateRoot, consistency]
      properties:
        time:
          $ref: "#/components/schemas/Time"
        found:
          description: "The first block at or after `time`; null if there is none yet."
          type: [integer, "null"]
        first:
          description: "The oldest block with events."
          type: integer
        firstTime:
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        mayBePruned:
          description: "An earlier block at or after `time` may have existed."
          type: boolean
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
    Hex:
      description: "Bytes in lower-case hexadecimal."
      type: string
      pattern: "^([0-9a-f]{2})*$"
    HistoryPath:
      description: "The Merkle path from the last of the headers to the history root in the certificate's header. It takes the place of the headers between them."
      type: object
      required: [blocks, path]
      properties:
        blocks:
          description: "The number of blocks under that root."
          type: integer
        path:
          description: "Siblings, lowest first."
          type: array
          items:
            $ref: "#/components/schemas/Hash"
    HomeLink:
      description: "A shard's link to its anchor."
      type: object
      required: [anchor, messagesExecuted, anchorTime, received, sentHome]
      properties:
        anchor:
          description: "The anchor's chain ID."
          $ref: "#/components/schemas/Hash"
        messagesExecuted:
          type: integer
        anchorTime:
          description: "The anchor's time in the delivery of the newest prices."
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        received:
          description: "The sum of all deposits."
          $ref: "#/components/schemas/Decimal"
        sentHome:
          description: "By all owners."
          $ref: "#/components/schemas/Decimal"
        ownerSentHome:
          description: "With owner: all that this owner has sent home."
          $ref: "#/components/schemas/Decimal"
    IndexObservation:
      type: object
      required: [underlying, price]
      properties:
        underlying:
          type: string
        price:
          $ref: "#/components/schemas/Decimal"
    Instrument:
      type: object
      required: [id, name, kind, underlying, strike, expiry, state, tick, lot, markPrice, index, bestBid, bestAsk, lastPrice, volume, openInterest, settlementPrice, auction]
      properties:
        id:
          description: "The 64-bit instrument ID of transactions, in decimal."
          $ref: "#/components/schemas/Integer"
        name:
          type: string
        kind:
          description: "One of future, perpetual, call or put. Only a request for a combo by its name gives combo."
          type: string
        underlying:
          type: string
        strike:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        expiry:
          description: "Null for a perpetual. A combo has that of the leg which expires first."
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        state:
          description: "One of open, pending, auction, postOnly, reduceOnly, cancelOnly, halted, settling or settled."
          type: string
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
          description: "The running call `auction`, with its indicative result."
          oneOf:
            - $ref: "#/components/schemas/Auction"
            - type: "null"
        legs:
          description: "Only for a combo. Its best prices include what the books of these legs offer."
          type: array
          items:
            $ref: "#/components/schemas/ComboLeg"
    InstrumentEvent:
      description: "A listing, or a change of an option's or future's own state."
      type: object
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
          $ref: "#/components/schemas/Consistency"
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
          $ref: "#/components/schemas/Consistency"
        proof:
          $ref: "#/components/schemas/Proof"
    InstrumentSnapshot:
      description: "Up to 256 instruments. Their states leave out measures and stale prices."
      type: object
      required: [instruments, height]
      properties:
        instruments:
          type: array
          items:
            $ref: "#/components/schemas/Instrument"
        perpetuals:
          description: "A node of release 0.6.0 omits them."
          type: array
          items:
            $ref: "#/components/schemas/Instrument"
        height:
          type: integer
    Instruments:
      type: object
      required: [instruments, height, stateRoot, consistency]
      properties:
        instruments:
          description: "The options and the dated futures, so each has an expiry."
          type: array
          items:
            $ref: "#/components/schemas/Instrument"
        perpetuals:
          description: "A node of release 0.6.0 omits them."
          type: array
          items:
            $ref: "#/components/schemas/Instrument"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
    Integer:
      description: "A 64-bit ID in decimal. Many readers of JSON would round it if it were a number."
      type: string
      pattern: "^[0-9]+$"
    InterchainEvent:
      description: "An event of a swap, link or shard (docs/spec/operations/http.md). The cash and positions that it moves have events of their own."
      type: object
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
          description: "The hash of a transaction or checkpoint, or for `swapClaimed` the preimage."
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        reason:
          description: "A rejection code."
          type: [string, "null"]
    InterchainStatus:
      description: "The network's links and shards."
      type: object
      required: [links, shards, proposals, home]
      properties:
        links:
          $ref: "#/components/schemas/LinkTotals"
        shards:
          type: array
          items:
            $ref: "#/components/schemas/ShardSummary"
        proposals:
          description: "Registrations of shards that wait for approval."
          type: integer
        home:
          description: "Null unless this network is a shard."
          oneOf:
            - $ref: "#/components/schemas/HomeLink"
            - type: "null"
    Invitation:
      description: "What a new node needs in order to join this chain."
      type: object
      required: [invitation, fingerprint, chainId, height, block, blockTime, expires, warnings]
      properties:
        invitation:
          description: "The text for `novation init --join`."
          type: string
        fingerprint:
          description: "A short hash of the invitation. `novation init --join` prints the same."
          type: string
        chainId:
          $ref: "#/components/schemas/Hash"
        height:
          description: "Of the block that the new node's ledger must contain: the last one that this node has stored."
          type: integer
        block:
          $ref: "#/components/schemas/Hash"
        blockTime:
          $ref: "#/components/schemas/Time"
        expires:
          $ref: "#/components/schemas/Time"
        warnings:
          description: "What the inviting operator should check before passing it on."
          type: array
          items:
            type: string
    KeyEndorsement:
      type: object
      required: [validator, signature]
      properties:
        validator:
          description: "Index into `committee`."
          type: integer
        signature:
          $ref: "#/components/schemas/Hex"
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
          description: "The block in which the generation of `newKey` completed."
          type: integer
        activatedAt:
          description: "The block in which `newKey` took over. It is not signed."
          type: integer
        committee:
          type: array
          items:
            $ref: "#/components/schemas/Hash"
        signatures:
          type: array
          items:
            $ref: "#/components/schemas/KeyEndorsement"
        committeeProof:
          description: "The certificate and header of the last block that `oldKey` certified (LINK-12). Absent if the node never had that block, and before the latest 16 successions."
          $ref: "#/components/schemas/Hex"
        certified:
          description: "The certificate and record by which `oldKey` names `newKey` (REKEY-5). Absent if `oldKey` was lost."
          $ref: "#/components/schemas/Hex"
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
    LeaderBy:
      description: "How the leader of a block was chosen. `rotation`: It was the view's scheduled leader (CONS-12). `coin`: It won an election (ASYNC-5)."
      type: string
      enum: [rotation, coin]
    Lease:
      description: "A dead man's switch. A key's orders are cancelled if it sends nothing for `span`. Before protocol version 7, all keys of an account share one."
      type: object
      required: [span, until]
      properties:
        key:
          description: "The key that it belongs to. Only in an account's `leases`."
          $ref: "#/components/schemas/Hash"
        span:
          description: "A duration such as 30s."
          type: string
        until:
          $ref: "#/components/schemas/Time"
    LedgerEvent:
      description: "One account's side of an event. Fields that do not apply to its type are omitted."
      type: object
      required: [height, time, sequence, type, account]
      properties:
        height:
          type: integer
        time:
          description: "Block time."
          $ref: "#/components/schemas/Time"
        sequence:
          description: "The event's sequence number in the chain. Both sides of a trade have the same."
          type: integer
        type:
          description: "deposit, depositWaiting, depositStopped, withdrawal, withdrawalPaid, withdrawalRefused, transfer, trade, settlement, positionMoved, gain, waterfall, fundShare, claimPaid, bond, offence, positionsTransferred, `outageAddOn`, `marketChange`, measure, `validatorChange`, sealQueued, sealResolved, sealClosed, sealOpened, sealAbandoned, `privateBook`, or an event of a swap, link or shard (docs/spec/operations/http.md)."
          type: string
        account:
          $ref: "#/components/schemas/Hash"
        counterparty:
          description: "The other account: of a trade, a transfer, a position that moved, or the debtor of a waterfall."
          $ref: "#/components/schemas/Hash"
        instrument:
          type: string
        quantity:
          description: "Positive if bought, negative if sold. For a settlement, the position that it ends."
          $ref: "#/components/schemas/Decimal"
        price:
          description: "For one contract; of a settlement, of the underlying."
          $ref: "#/components/schemas/Decimal"
        amount:
          description: "Positive if received, negative if paid, excluding the fee. Omitted for a futures trade, whose realised P&L is a `gain` event."
          $ref: "#/components/schemas/Decimal"
        fee:
          $ref: "#/components/schemas/Decimal"
        trade:
          type: integer
        order:
          $ref: "#/components/schemas/Integer"
        role:
          description: "Either taker or maker."
          type: string
        makerOrder:
          $ref: "#/components/schemas/Integer"
        makerFee:
          $ref: "#/components/schemas/Decimal"
        detail:
          description: "Depends on the type: the combo of a leg, negotiated for an RFQ trade, the withdrawal number, the house account in a transfer (insurance, fees, pool), the waterfall layer, the new default fund contribution, the new bond, an offence and its penalty, the state of an envelope or a change, the kind of a private book's event, or the amount of a deposit that waits or was stopped."
          type: string
        outageAddOn:
          description: "Only for that type, whose account is the house's external one."
          $ref: "#/components/schemas/OutageAddOnEvent"
        marketChange:
          description: "Only for that type, whose account is the house's external one."
          $ref: "#/components/schemas/MarketChange"
        measure:
          description: "Only for the type measure."
          $ref: "#/components/schemas/Measure"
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
    LedgerForecast:
      description: "The size of this node's `ledger`, and when it will be full at the growth rate of about the last 15 minutes."
      type: object
      required: [fileBytes, liveBytes, limitBytes, limitedBy, growthBytesPerDay, daysLeft, plateauBytes, otherGrowthBytesPerDay]
      properties:
        fileBytes:
          type: integer
        liveBytes:
          description: "The part of the file that holds data; the rest is reused before the file grows."
          type: integer
        limitBytes:
          description: "The maximum size of the file."
          type: integer
        limitedBy:
          $ref: "#/components/schemas/LedgerForecastLimit"
        growthBytesPerDay:
          description: "0 once retention removes as much as is added; null in the first seconds of a ledger."
          type: [integer, "null"]
        daysLeft:
          description: "Null if the limit is never reached, or the growth is not known yet."
          type: [number, "null"]
        plateauBytes:
          description: "The file size at which retention stops growth; null without retention, or if that size exceeds the limit."
          type: [integer, "null"]
        otherGrowthBytesPerDay:
          description: "How fast other files, such as backups, fill the ledger's disk; null unless that shortens `daysLeft`."
          type: [integer, "null"]
    LedgerForecastLimit:
      type: string
      enum: [mapSize, disk]
    Level:
      type: object
      required: [price, quantity, orders]
      properties:
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          $ref: "#/components/schemas/Decimal"
        orders:
          description: "Number of orders."
          type: integer
        implied:
          description: "The part of the quantity that the books of a combo's legs offer; absent if there is none. It counts as no order."
          $ref: "#/components/schemas/Decimal"
    Link:
      type: object
      required: [link, packets, parcels, height, stateRoot, consistency, next]
      properties:
        link:
          $ref: "#/components/schemas/LinkSummary"
        packets:
          description: "At most 256 unsettled packets, oldest first."
          type: array
          items:
            $ref: "#/components/schemas/Packet"
        parcels:
          description: "At most 256 parcels that wait to be collected."
          type: array
          items:
            $ref: "#/components/schemas/LinkParcel"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
        next:
          description: "The cursor of the next page of both lists; null on the last."
          type: [string, "null"]
    LinkAllowance:
      description: "It refills evenly over a day."
      type: object
      required: [perDay, available]
      properties:
        perDay:
          $ref: "#/components/schemas/Decimal"
        available:
          $ref: "#/components/schemas/Decimal"
    LinkParcel:
      description: "A settled packet's parcel that waits to be collected."
      type: object
      required: [account, packet, owner]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        packet:
          type: integer
        owner:
          $ref: "#/components/schemas/Hash"
    LinkSummary:
      description: "What the list of links says about one link."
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
          $ref: "#/components/schemas/LinkSummaryPeer"
        outbound:
          $ref: "#/components/schemas/LinkAllowance"
        inbound:
          $ref: "#/components/schemas/LinkAllowance"
        raise:
          description: "The daily allowances from dueAt on."
          oneOf:
            - $ref: "#/components/schemas/LinkSummaryRaise"
            - type: "null"
        feePpm:
          description: "The sponsor's fee, in millionths of a packet's charge."
          type: integer
        packetFee:
          description: "What the next packet pays to the insurance fund."
          $ref: "#/components/schemas/Decimal"
        sent:
          description: "Packets from this network."
          type: integer
        settled:
          type: integer
        returned:
          description: "Settled packets that the peer had refused."
          type: integer
        received:
          description: "Packets from the peer that this network has answered."
          type: integer
        refused:
          description: "Received packets that this network refused."
          type: integer
        escrow:
          $ref: "#/components/schemas/Decimal"
    LinkSummaryPeer:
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
          description: "Of the peer's block whose validators are pinned; null before the first proof."
          type: [integer, "null"]
        pinnedAt:
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        pinFresh:
          description: "Nothing can be sent while it is false."
          type: boolean
    LinkSummaryRaise:
      type: object
      required: [outbound, inbound, dueAt]
      properties:
        outbound:
          $ref: "#/components/schemas/Decimal"
        inbound:
          $ref: "#/components/schemas/Decimal"
        dueAt:
          $ref: "#/components/schemas/Time"
    LinkTotals:
      description: "All links together. Anybody can open one, so none is singled out."
      type: object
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
          description: "The longest that a packet has been unsettled beyond its deadline, on a link whose answers are still believed."
          type: integer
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
          description: "What the next link costs."
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
    Liquidation:
      type: object
      required: [account, stage, equity, maintenance, reward, found]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        stage:
          description: "One of warned, book, auction, backstop, insolvent, tearUp or debt."
          type: string
        equity:
          $ref: "#/components/schemas/Decimal"
        maintenance:
          $ref: "#/components/schemas/Decimal"
        reward:
          description: "What taking over all of its positions pays now."
          $ref: "#/components/schemas/Decimal"
        found:
          description: "Oracle round in which it fell below its maintenance margin."
          type: integer
    LiquidationEndedEvent:
      type: object
      required: [account, height]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        height:
          type: integer
    LiquidationEvent:
      type: object
      required: [account, stage, equity, maintenance, reward, priceHeight, prices, height]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        stage:
          description: "One of book, auction, backstop, insolvent, tearUp or debt."
          type: string
        equity:
          $ref: "#/components/schemas/Decimal"
        maintenance:
          $ref: "#/components/schemas/Decimal"
        reward:
          $ref: "#/components/schemas/Decimal"
        priceHeight:
          description: "Height whose certified state holds the prices."
          type: integer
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
          description: "Null for the index."
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        round:
          type: integer
        time:
          $ref: "#/components/schemas/Time"
        price:
          $ref: "#/components/schemas/Decimal"
    LiquidationTerms:
      description: "Liquidation parameters (see `docs/spec/market/clearing`). What a genesis file leaves out has its default."
      type: object
      properties:
        enabled:
          description: "If false, a margin call only restricts the account to reducing orders."
          type: boolean
        insurance:
          description: "Opening balance of the insurance fund, in USD."
          $ref: "#/components/schemas/Decimal"
        houseCapital:
          description: "Opening balance of the house's capital."
          $ref: "#/components/schemas/Decimal"
        graceSeconds:
          description: "Time without liquidations after a price outage. From protocol version 3, accounts that hold the underlying cannot pay out in it either."
          type: integer
        fundNoticeSeconds:
          description: "Minimum lock-up of a default fund contribution."
          type: integer
        bookTurns:
          type: integer
        auctionTurns:
          type: integer
        lastTurns:
          type: integer
    Liquidations:
      type: object
      required: [liquidations, funds, height, stateRoot, consistency, next]
      properties:
        liquidations:
          type: array
          items:
            $ref: "#/components/schemas/Liquidation"
        total:
          description: "How many accounts are warned, in liquidation or on sale, on all pages together."
          type: integer
        funds:
          $ref: "#/components/schemas/Funds"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
        next:
          description: "The cursor of the next page; null on the last."
          type: [string, "null"]
    ListingRule:
      description: "The engine lists by it what is missing (rules LIST-1 to LIST-4)."
      type: object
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
          description: "Number of strikes on each side of the index."
          type: integer
        stepPpm:
          description: "Maximum strike interval, in parts per million of the index."
          type: integer
        tick:
          $ref: "#/components/schemas/Decimal"
        lot:
          $ref: "#/components/schemas/Decimal"
        futureTick:
          $ref: "#/components/schemas/Decimal"
        futureLot:
          description: "Zero: no futures."
          $ref: "#/components/schemas/Decimal"
        limit:
          type: integer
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
          $ref: "#/components/schemas/Consistency"
    Margin:
      type: object
      required: [mode, equity, initial, maintenance, excess, outageAddOn]
      properties:
        mode:
          description: "standard (portfolio margin), fullyCollateralised, or marginCall (reducing orders only)."
          type: string
        equity:
          $ref: "#/components/schemas/Decimal"
        initial:
          $ref: "#/components/schemas/Decimal"
        maintenance:
          $ref: "#/components/schemas/Decimal"
        excess:
          $ref: "#/components/schemas/Decimal"
        outageAddOn:
          description: "The part of `excess` that new risk and withdrawals must leave. It is not included in `initial`."
          $ref: "#/components/schemas/Decimal"
        announcedMaintenance:
          description: "Only while a margin notice runs: the maintenance margin after all running notices, at present prices."
          $ref: "#/components/schemas/Decimal"
        noticeEnd:
          description: "The real time at which the first of those notices ends."
          $ref: "#/components/schemas/Time"
        stopLevel:
          description: "From protocol version 4: the equity below which the house closes positions at once."
          $ref: "#/components/schemas/Decimal"
        withdrawable:
          description: "The most that can be withdrawn or transferred now, under every rule of risk. The custody limits apply on top. Absent for the house's own accounts and pools, as are `withdrawableLimitedBy` and `gaps`."
          $ref: "#/components/schemas/Decimal"
        withdrawableLimitedBy:
          $ref: "#/components/schemas/BindingRule"
        gaps:
          description: "By underlying. Empty before protocol version 4, and without liquidation."
          type: array
          items:
            $ref: "#/components/schemas/AccountGap"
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
          description: "Whether equity covers the initial margin afterwards. That is only one of the rules behind `accepted`."
          type: boolean
        coversOutageAddOn:
          description: "Whether it covers the outage add-on as well, which new risk and withdrawals require."
          type: boolean
        accepted:
          description: "Whether the engine would accept the payment, the trades and the orders now, in that order, under all of its rules. The moves have no part in it. Absent for a pool."
          type: boolean
        refusal:
          description: "Only if accepted is false: the first part of the question that would be refused."
          $ref: "#/components/schemas/MarginAnswerRefusal"
        balances:
          type: object
          additionalProperties:
            $ref: "#/components/schemas/Decimal"
        positions:
          type: array
          items:
            $ref: "#/components/schemas/Position"
        fees:
          description: "Of the supposed trades."
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
    MarginAnswerRefusal:
      description: "The first part of the question that the engine would refuse."
      type: object
      required: [part, error]
      properties:
        part:
          description: "One of cash, positions or orders."
          type: string
        index:
          description: "The index in that list, starting at 0. Absent for cash."
          type: integer
        error:
          $ref: "#/components/schemas/ErrorDetail"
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
    MarkedInstrument:
      description: "The mark and Greeks of one long contract. They are null without a price, and once it has expired."
      type: object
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
    MarketChange:
      description: "A decided change of the market."
      type: object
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
          $ref: "#/components/schemas/Time"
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
      description: "What a quorum can change about the market, from protocol version 3."
      type: object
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
    Measure:
      description: "A restriction of one underlying, from protocol version 4 (docs/spec/market/controls.md)."
      type: object
      required: [underlying, kind, raisePercent, source, reason, until, summary]
      properties:
        underlying:
          type: string
        kind:
          type: string
          enum: [halt, reduceOnly, margin, doubtPrice]
        raisePercent:
          description: "What is added to the initial margin; 0 for the other kinds."
          type: integer
        source:
          type: string
          enum: [riskManager, listingAuthority, quorum]
        reason:
          description: "The sender's own text, which may be empty. Escape it before display."
          type: string
        until:
          description: "The real time at which it lapses; an outage moves it later. Null if it lasts until it is lifted."
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        summary:
          description: "One sentence for people, which may quote the reason. The wording may change."
          type: string
        state:
          description: "Only in an event. A confirmed measure ends because a quorum's, just imposed, has taken its place."
          type: string
          enum: [imposed, confirmed, lifted, lapsed]
        height:
          description: "Only in an event."
          type: integer
    MeasureSnapshot:
      description: "The measures in force. It follows the last `instrumentSnapshot`."
      type: object
      required: [measures, height]
      properties:
        measures:
          type: array
          items:
            $ref: "#/components/schemas/Measure"
        height:
          type: integer
    NegotiatedTradeEvent:
      description: "Trades on firm quotes: every leg with every maker."
      type: object
      required: [takerSide, legs, parts]
      properties:
        takerSide:
          $ref: "#/components/schemas/Side"
        legs:
          type: array
          items:
            $ref: "#/components/schemas/ComboLeg"
        parts:
          type: array
          items:
            $ref: "#/components/schemas/NegotiatedTradePart"
    NegotiatedTradePart:
      type: object
      required: [maker, price, quantity, trades]
      properties:
        maker:
          description: "The maker's account."
          $ref: "#/components/schemas/Hash"
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          $ref: "#/components/schemas/Decimal"
        trades:
          type: array
          items:
            $ref: "#/components/schemas/Trade"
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
          description: "The first block with this value."
          type: integer
        summary:
          type: string
    Observations:
      description: "Real prices from a validator's feeder, or of a test network's replay."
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
    ObserverDowntime:
      description: "The time for which an observer could not serve. It is absent on a validator, and until the observer has first served."
      type: object
      required: [name, recordedSeconds, seconds, stoppedSeconds, pausedSeconds, cutOffSeconds, availableShare]
      properties:
        name:
          description: "1h or 24h."
          type: string
        recordedSeconds:
          description: "How much of the window the observer has a record of."
          type: integer
        seconds:
          description: "The sum of the three causes."
          type: integer
        stoppedSeconds:
          description: "The node was not running."
          type: integer
        pausedSeconds:
          description: "The process was paused, suspended or blocked."
          type: integer
        cutOffSeconds:
          description: "It had no peer, was catching up, or saw no final blocks."
          type: integer
        availableShare:
          description: "The share of the recorded seconds without downtime, from 0 to 1, rounded down."
          $ref: "#/components/schemas/Decimal"
    OperatorSeats:
      description: "The seats of one declared operator."
      type: object
      required: [operatorName, validators, canHaltChain]
      properties:
        operatorName:
          type: string
        validators:
          description: "The names of its validators."
          type: array
          items:
            type: string
        canHaltChain:
          description: "Whether the other validators are fewer than a quorum."
          type: boolean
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
          $ref: "#/components/schemas/Consistency"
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
        confidence:
          $ref: "#/components/schemas/Decimal"
        volatilities:
          type: array
          items:
            $ref: "#/components/schemas/Decimal"
        surface:
          description: "The fitted SVI surface; null if volatilities are interpolated."
          oneOf:
            - $ref: "#/components/schemas/OracleSurface"
            - type: "null"
        origin:
          description: "observed; carried while the engine moves the last surface with the index (CARRY-2); or overdue once that takes no new option risk (CARRY-4)."
          type: string
        observedAt:
          description: "The real time of the round in which a quorum last reported this expiry."
          $ref: "#/components/schemas/Time"
        reportedForward:
          description: "The forward that the validators have reported. Present only while forward, which the marks use, trails it (BASIS-1). A shard never has it."
          $ref: "#/components/schemas/Decimal"
    OracleSlice:
      description: "SVI total variance w(k) = a + b (rho (k - m) + sqrt((k - m)^2 + sigma^2)) at k = ln(strike / forward)."
      type: object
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
          description: "The time to expiry for which the variance was fitted, in seconds of market time. The variance decays with the time left."
          type: integer
        round:
          type: integer
    OracleSurface:
      description: "The fitted volatility surface of one expiry."
      type: object
      required: [slice, fault]
      properties:
        slice:
          description: "The SVI slice nearest to volatilities. Under protocol version 1 marks stand on it, and it is null until one has been accepted."
          oneOf:
            - $ref: "#/components/schemas/OracleSlice"
            - type: "null"
        fault:
          description: "Why the expiry is degraded: none, shape, wings, butterfly, calendar or jump."
          type: string
        volatilities:
          description: "The nine volatilities that marks stand on: the medians after any repair (SURF-1). Absent under protocol version 1."
          type: array
          items:
            $ref: "#/components/schemas/Decimal"
        repaired:
          description: "The check that the latest medians failed: none, wings, butterfly or calendar. Absent under protocol version 1."
          type: string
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
          description: "Of the last complete round, in real time."
          $ref: "#/components/schemas/Time"
        confidence:
          description: "Of that round, from 0 to 1; below 0.55 nothing may increase risk."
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
    Order:
      type: object
      required: [id, instrument, side, price, quantity, filled, remaining, shown, volatility, state, timeInForce, goodTill, untilHeight, reduceOnly, postOnly, clientId, label]
      properties:
        id:
          $ref: "#/components/schemas/Integer"
        instrument:
          type: string
        side:
          $ref: "#/components/schemas/Side"
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          $ref: "#/components/schemas/Decimal"
        filled:
          $ref: "#/components/schemas/Decimal"
        totalFilled:
          description: "Contracts filled since the order was first placed. Before protocol version 6, filled starts again with a new price or more quantity; it always does with a requote. The total of an amendment (action amendToTotal) is compared with filled. Absent beside a proof, and if the node's account history cannot tell."
          $ref: "#/components/schemas/Decimal"
        remaining:
          $ref: "#/components/schemas/Decimal"
        shown:
          description: "The displayed quantity of an iceberg; null for other orders."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        volatility:
          description: "The annual implied volatility of a volatility order; null for other orders."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        state:
          type: string
        timeInForce:
          description: "One of gtc, gtt, gth or auctionOnly."
          type: string
        goodTill:
          description: "When a gtt order expires, in ISO 8601; null for other orders."
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        untilHeight:
          description: "The last height at which a gth order trades; null for other orders."
          type: [integer, "null"]
        reduceOnly:
          type: boolean
        postOnly:
          type: boolean
        clientId:
          oneOf:
            - $ref: "#/components/schemas/Integer"
            - type: "null"
        label:
          description: "A number that the trader chooses to group orders."
          type: [integer, "null"]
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
    OrderBookRead:
      type: object
      required: [instrument, bids, asks, height, stateRoot, consistency]
      properties:
        instrument:
          type: string
        bids:
          description: "In priority order."
          type: array
          items:
            $ref: "#/components/schemas/BookOrder"
        asks:
          description: "In priority order."
          type: array
          items:
            $ref: "#/components/schemas/BookOrder"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
    OrderHistory:
      description: "One page of orders, newest first. It includes every block up to height, and may include later ones."
      type: object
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
          $ref: "#/components/schemas/Consistency"
    OrderLookup:
      description: "It includes every block up to height, and may include later ones."
      type: object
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
          $ref: "#/components/schemas/Consistency"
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
          $ref: "#/components/schemas/Consistency"
        proof:
          $ref: "#/components/schemas/Proof"
    OrdersEvent:
      description: "Every order of a book, in a snapshot."
      type: object
      required: [height, books]
      properties:
        height:
          type: integer
        books:
          description: "In a snapshot, one book with all its orders. Otherwise, the books that the block changed, with the orders that it touched."
          type: array
          items:
            $ref: "#/components/schemas/OrderBook"
    OutageAddOnEvent:
      description: "DSR-8: the rate in force or the announced one has changed."
      type: object
      required: [underlying, addOnPpm, nextAddOnPpm, nextAt, height]
      properties:
        underlying:
          type: string
        addOnPpm:
          description: "The rate in force, in ppm of the value of an account's net delta."
          type: integer
        nextAddOnPpm:
          description: "The rate announced for `nextAt`. A stressed market cancels a rise."
          type: integer
        nextAt:
          $ref: "#/components/schemas/Time"
        height:
          type: integer
    OwnStandby:
      description: "This node's own state as a standby validator."
      type: object
      required: [state, restEpochs, rejoins]
      properties:
        state:
          type: string
          enum: [nominated, standby, resting, ready]
        restEpochs:
          description: "Epochs of cooldown before it can declare itself ready."
          type: integer
        rejoins:
          description: "Whether it will declare itself ready automatically."
          type: boolean
    Packet:
      description: "An unsettled packet from this network."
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
            $ref: "#/components/schemas/PacketPosition"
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
    PacketPosition:
      type: object
      required: [instrument, quantity]
      properties:
        instrument:
          type: string
        quantity:
          $ref: "#/components/schemas/Decimal"
    Parameters:
      type: object
      required: [protocolVersion, parameters, activations, market, height, stateRoot, consistency]
      properties:
        protocolVersion:
          type: integer
        parameters:
          description: "Empty under protocol version 1."
          type: array
          items:
            $ref: "#/components/schemas/NetworkParameter"
        activations:
          description: "The versions after 1, oldest first."
          type: array
          items:
            $ref: "#/components/schemas/Activation"
        market:
          $ref: "#/components/schemas/MarketTerms"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
    Payment:
      type: object
      required: [action, kind, amount, account]
      properties:
        action:
          description: "The index of the action in its transaction."
          type: integer
        kind:
          description: "Such as deposit, withdrawal or transfer. Later versions may add kinds."
          type: string
        amount:
          description: "In USD, without fees. The kind gives its direction, and it is negative only where an action can go both ways."
          $ref: "#/components/schemas/Decimal"
        account:
          description: "The account that is credited or debited. If there is a recipient, it is the one that pays."
          $ref: "#/components/schemas/Hash"
        recipient:
          $ref: "#/components/schemas/Hash"
    PendingBatch:
      type: object
      required: [book, sheet, admittedAt, dueAt, voided]
      properties:
        book:
          type: integer
        sheet:
          type: integer
        admittedAt:
          description: "Block times."
          $ref: "#/components/schemas/Time"
        dueAt:
          $ref: "#/components/schemas/Time"
        voided:
          description: "A voided batch keeps its place until it is due."
          type: boolean
    PerpetualEvent:
      description: "A perpetual's listing, or a change of its own state."
      type: object
      required: [instrument, underlying, state, height]
      properties:
        instrument:
          type: string
        underlying:
          type: string
        state:
          description: "listed, or the new state. settling means that a quorum has ended it."
          type: string
        height:
          type: integer
    PerpetualGreeks:
      description: "The state and mark of an underlying's perpetual. It replaces the last such event. `MarketDataWriter` writes its bytes."
      type: object
      required: [underlying, forward, instruments, height]
      properties:
        underlying:
          type: string
        forward:
          description: "The index."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        instruments:
          type: array
          minItems: 1
          maxItems: 1
          items:
            $ref: "#/components/schemas/MarkedInstrument"
        height:
          type: integer
    PerpetualSettlementEvent:
      description: "A perpetual that a quorum has ended is settled at this price of its underlying."
      type: object
      required: [instrument, underlying, price, positions, paid, height]
      properties:
        instrument:
          type: string
        underlying:
          type: string
        price:
          $ref: "#/components/schemas/Decimal"
        positions:
          type: integer
        paid:
          description: "The total paid to the accounts that gained."
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
    Position:
      type: object
      required: [instrument, quantity, averagePrice, markPrice]
      properties:
        instrument:
          type: string
        quantity:
          description: "Negative if short."
          $ref: "#/components/schemas/Decimal"
        averagePrice:
          description: "For a perpetual it includes the funding so far, and so is the break-even price."
          $ref: "#/components/schemas/Decimal"
        markPrice:
          description: "Empty while there is no mark."
          $ref: "#/components/schemas/DecimalOrEmpty"
    PositionGreeks:
      description: "The Greeks of a whole position: those of one long contract, times the signed quantity."
      type: object
      required: [delta, gamma, vegaPerPoint, thetaPerDay]
      properties:
        delta:
          description: "In units of the underlying."
          $ref: "#/components/schemas/Decimal"
        gamma:
          description: "The change of `delta` when the price rises by one USD."
          $ref: "#/components/schemas/Decimal"
        vegaPerPoint:
          $ref: "#/components/schemas/Decimal"
        thetaPerDay:
          $ref: "#/components/schemas/Decimal"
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
          description: "What the receiver got: negative for a short position."
          $ref: "#/components/schemas/Decimal"
        price:
          $ref: "#/components/schemas/Decimal"
        entry:
          description: "The cost basis for the receiver's average price, with the sign of `quantity`: price times `quantity` or, between one owner's accounts, the original cost. For a perpetual, that price is less the funding total."
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
    PositionProfit:
      description: "P&L in one instrument."
      type: object
      required: [instrument, quantity, averagePrice, markPrice, realised, unrealised, fees, net]
      properties:
        instrument:
          type: string
        quantity:
          $ref: "#/components/schemas/Decimal"
        averagePrice:
          description: "Without funding. Null, like the mark, for a closed position."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        markPrice:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        realised:
          description: "Before fees and funding."
          $ref: "#/components/schemas/Decimal"
        unrealised:
          description: "Without funding."
          $ref: "#/components/schemas/Decimal"
        funding:
          description: "Only for a perpetual: what it has received, whether or not that is cash yet; negative if it paid."
          $ref: "#/components/schemas/Decimal"
        fees:
          $ref: "#/components/schemas/Decimal"
        net:
          description: "Realised plus unrealised plus funding, less fees."
          $ref: "#/components/schemas/Decimal"
        opening:
          description: "Only for a period, like `closing`."
          $ref: "#/components/schemas/ProfitHolding"
        closing:
          $ref: "#/components/schemas/ProfitHolding"
    PositionsTransferredEvent:
      description: "The end of a transfer of positions; those that moved stand before it."
      type: object
      required: [from, to, positions, cash, fromFee, toFee, height]
      properties:
        from:
          $ref: "#/components/schemas/Hash"
        to:
          $ref: "#/components/schemas/Hash"
        positions:
          description: "Number of positions moved. They are in the preceding events."
          type: integer
        cash:
          description: "Cash paid by `from` to `to`; negative for the opposite direction."
          $ref: "#/components/schemas/Decimal"
        fromFee:
          $ref: "#/components/schemas/Decimal"
        toFee:
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
    PredictedShare:
      type: object
      required: [milliseconds, final]
      properties:
        milliseconds:
          type: integer
        final:
          description: "From 0 to 1; null without samples."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
    PredictionError:
      description: "Predicted latency against the probes of the following minute, over at most 60 minutes (DSR-3)."
      type: object
      required: [minutes, minutesWithinTolerance, p50, p90, latest]
      properties:
        minutes:
          description: "Minutes compared, at most 60."
          type: integer
        minutesWithinTolerance:
          description: "Minutes in which both quantiles were within 20 %."
          type: integer
        p50:
          description: "The mean absolute error as a fraction of the observed median; null if no minute had finite values."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        p90:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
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
      description: "Null stands for an infinite latency."
      type: object
      required: [predictedMilliseconds, observedMilliseconds, error]
      properties:
        predictedMilliseconds:
          type: [number, "null"]
        observedMilliseconds:
          type: [number, "null"]
        error:
          description: "(predicted - observed) / observed."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
    PriceEvent:
      type: object
      required: [underlying, expiry, round, price, height]
      properties:
        underlying:
          type: string
        expiry:
          description: "Null for the index."
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        round:
          type: integer
        price:
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
    PrivateBook:
      type: object
      required: [number, state, closure, member, pool, terms, term, series, seats, cash, netDeposits, unpaid, sheets, batches, lastBatch]
      properties:
        number:
          type: integer
        state:
          description: "Either open or closed."
          type: string
        closure:
          description: "One of silence, notice, thinShare or liquidation."
          type: [string, "null"]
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
    PrivateBookDeadline:
      description: "When the book closes unless its member acts."
      type: object
      required: [reason, millisecondsLeft]
      properties:
        reason:
          type: string
          enum: [silence, notice]
        millisecondsLeft:
          type: integer
    PrivateBookEvent:
      description: "An event of a private book (docs/spec/operations/http.md). The cash and positions that it moves have events of their own."
      type: object
      required: [height, kind, book, seat, number, account, amount, reason]
      properties:
        height:
          type: integer
        kind:
          type: string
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
          type: [string, "null"]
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
          type: [integer, "null"]
        pendingBatch:
          oneOf:
            - $ref: "#/components/schemas/PendingBatch"
            - type: "null"
        deadline:
          description: "The running time until the book closes, unless its member acts. Null for a closed book."
          oneOf:
            - $ref: "#/components/schemas/PrivateBookDeadline"
            - type: "null"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
        proof:
          $ref: "#/components/schemas/Proof"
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
    PrivateBookTerms:
      description: "Fixed when the book is created."
      type: object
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
          $ref: "#/components/schemas/Consistency"
    ProbeDeadline:
      description: "DSR(T) from probes, with its 95 % interval (DSR-2). Decimal strings from 0 to 1; null before the first probe."
      type: object
      required: [milliseconds, share, low, high, effectiveSamples]
      properties:
        milliseconds:
          type: integer
        share:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        low:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        high:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        effectiveSamples:
          description: "The seconds probed, divided by the larger of 60 and twice the longest run of failures."
          type: number
    ProbeOutcomes:
      description: "Probes by outcome. Refused, missed, unfinished and down are failures."
      type: object
      required: [measured, carried, pending, refused, missed, unfinished, down]
      properties:
        measured:
          type: integer
        carried:
          description: "Not sent: the latency is inferred from other probes and blocks."
          type: integer
        pending:
          type: integer
        refused:
          type: integer
        missed:
          description: "The process was paused."
          type: integer
        unfinished:
          type: integer
        down:
          description: "The node was not running."
          type: integer
    ProbeWindow:
      description: "The probes behind `probes`."
      type: object
      required: [name, seconds, samples, outcomes, failingSeconds, tradableShare, latency]
      properties:
        name:
          description: "Either 1h or 24h."
          type: string
        seconds:
          description: "How much of the window the node has probed."
          type: integer
        samples:
          type: integer
        outcomes:
          $ref: "#/components/schemas/ProbeOutcomes"
        failingSeconds:
          description: "How long probes have now failed without a break."
          type: integer
        tradableShare:
          description: "The share of time in which the market was open and a probe was final within 3 s, as a decimal from 0 to 1 (DSR-10). Null before the first probe."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        latency:
          description: "A quantile that falls on a failed probe is infinite, and null. The whole object is null before the first probe."
          oneOf:
            - $ref: "#/components/schemas/LatencyQuantiles"
            - type: "null"
    Profit:
      description: "P&L at exactly this height. With `period`, every figure is that of the period, and `unrealised` is its change."
      type: object
      required: [account, positions, next, totals, reconciliation, coverage, height, stateRoot, consistency]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        positions:
          description: "The open positions, on the first page, and then closed ones. A period has all of its instruments on one page."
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
        period:
          description: "Only if the request has since or until."
          $ref: "#/components/schemas/ProfitPeriod"
        coverage:
          $ref: "#/components/schemas/Coverage"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
    ProfitBalance:
      description: "The account at one end of a period."
      type: object
      required: [time, height, cash, equity]
      properties:
        time:
          description: "In market time."
          $ref: "#/components/schemas/Time"
        height:
          description: "The last block that it includes."
          type: integer
        cash:
          $ref: "#/components/schemas/Decimal"
        equity:
          description: "The cash plus the values of the positions."
          $ref: "#/components/schemas/Decimal"
    ProfitHolding:
      description: "A position at one end of a period."
      type: object
      required: [quantity, markPrice, value]
      properties:
        quantity:
          $ref: "#/components/schemas/Decimal"
        markPrice:
          description: "Null without a position or a price."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        value:
          description: "What it adds to the equity: an option's worth at the mark, or a future's unpaid gain with its funding."
          $ref: "#/components/schemas/Decimal"
    ProfitPeriod:
      type: object
      required: [opening, closing]
      properties:
        opening:
          $ref: "#/components/schemas/ProfitBalance"
        closing:
          $ref: "#/components/schemas/ProfitBalance"
    ProfitTotals:
      description: "Over all positions, on every page. The fees include those of position transfers and sealed orders."
      type: object
      required: [realised, unrealised, fees, liquidation, net]
      properties:
        realised:
          description: "Before fees and funding."
          $ref: "#/components/schemas/Decimal"
        unrealised:
          description: "Without funding."
          $ref: "#/components/schemas/Decimal"
        funding:
          description: "What perpetuals have received, whether or not it is cash yet; negative if they paid. Release 0.6.0 omits it."
          $ref: "#/components/schemas/Decimal"
        fees:
          $ref: "#/components/schemas/Decimal"
        liquidation:
          description: "Liquidation fees and rewards, and losses from defaults and slashing; negative for a loss."
          $ref: "#/components/schemas/Decimal"
        net:
          description: "Realised plus unrealised plus funding plus liquidation, less fees."
          $ref: "#/components/schemas/Decimal"
    Proof:
      description: "A record with its path in the state tree and the certificate of the root: enough to check it without the node."
      type: object
      required: [records, stateRoot, certificate]
      properties:
        records:
          type: array
          items:
            $ref: "#/components/schemas/ProvenRecord"
        solvency:
          description: "Absent if the account does not exist."
          $ref: "#/components/schemas/ProofSolvency"
        totals:
          description: "Only for a delayed withdrawal: the record with the engine's time."
          $ref: "#/components/schemas/ProvenRecord"
        stateRoot:
          $ref: "#/components/schemas/Hash"
        certificate:
          $ref: "#/components/schemas/Certificate"
    ProofSolvency:
      description: "Shows that the account's balance is in the sum of all that the house owes."
      type: object
      required: [owed, held, accounts, path]
      properties:
        owed:
          $ref: "#/components/schemas/Decimal"
        held:
          description: "Deposits less withdrawals."
          $ref: "#/components/schemas/Decimal"
        accounts:
          type: integer
        path:
          description: "Canonical bytes of the way to the root of the sum tree."
          $ref: "#/components/schemas/Hex"
    Protection:
      description: "What the account's quotes in one underlying may trade, and what they have traded. The limits are those of the action `protect`, and null means no limit."
      type: object
      required: [underlying, window, quantity, delta, vega, trades, freeze, used, windowEnds, isFrozen, frozenUntil]
      properties:
        underlying:
          type: string
        window:
          description: "The window in which the limits apply, such as 5s."
          type: string
        quantity:
          description: "Number of contracts."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        delta:
          description: "Net delta, in contracts."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        vega:
          description: "Net vega, in USD per volatility point."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        trades:
          description: "Number of fills."
          type: [integer, "null"]
        freeze:
          description: "How long quotes are rejected after a limit is reached; null means until the limits are set again."
          type: [string, "null"]
        used:
          description: "What quotes have traded in the current window."
          $ref: "#/components/schemas/ProtectionUsed"
        windowEnds:
          description: "Null if no window is open. The next fill opens one."
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        isFrozen:
          description: "Whether quotes are currently rejected."
          type: boolean
        frozenUntil:
          description: "Null if quotes are accepted, or are rejected until the limits are set again."
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
    ProtectionUsed:
      type: object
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
    ProvenRecord:
      description: "A record of the state, with its path in the state tree."
      type: object
      required: [table, key, value, path]
      properties:
        table:
          type: integer
        key:
          $ref: "#/components/schemas/Hex"
        value:
          description: "Null where the proof shows that there is no such record."
          oneOf:
            - $ref: "#/components/schemas/Hex"
            - type: "null"
        path:
          $ref: "#/components/schemas/Hex"
    Receipt:
      description: "Where a transaction stands and what it did."
      type: object
      required: [transaction, height, index, stateRoot, status, orders, fills, proof, error]
      properties:
        transaction:
          $ref: "#/components/schemas/Hash"
        height:
          type: [integer, "null"]
        index:
          description: "Position in its block's execution order."
          type: [integer, "null"]
        stateRoot:
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        status:
          description: "One of final, accepted, queued, rejected or unknown."
          type: string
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
          description: "Numbers of the withdrawals that it requested, if any."
          type: array
          items:
            type: integer
        combos:
          description: "Names of the combos that it created, if any."
          type: array
          items:
            type: string
        payments:
          description: "Not proven: the amount and the account of each executed action that moves money. Left out if there is none."
          type: array
          items:
            $ref: "#/components/schemas/Payment"
        refused:
          description: "The rejected actions of a best-effort transaction, if any."
          type: array
          items:
            $ref: "#/components/schemas/RefusedAction"
        duplicateOf:
          description: "With `duplicateClientId`: the transaction that has the client ID."
          $ref: "#/components/schemas/Hash"
        sealed:
          description: "Only for an envelope that was admitted to the queue, or refused as `badSeal`."
          $ref: "#/components/schemas/SealedReceipt"
        figures:
          description: "Only in the answer to a submission."
          $ref: "#/components/schemas/RejectionFigures"
        newAccounts:
          description: "Only in the answer to a submission, and not proven: accounts that its deposits opened (from protocol version 4), or will open once a quorum has attested them."
          type: array
          items:
            $ref: "#/components/schemas/Hash"
        waitingDeposits:
          description: "Only in the answer to a submission, and not proven: those of its deposits that wait for their credit."
          type: array
          items:
            $ref: "#/components/schemas/WaitingDeposit"
        remaining:
          description: "Only in the answer to a revocation, and not proven: what the key still has open on the account."
          $ref: "#/components/schemas/RemainingOrders"
        stopWarnings:
          description: "Only in the answer to a submission, and not proven: stop and take-profit orders that outlast a position which it closed, reversed or opened."
          type: array
          items:
            $ref: "#/components/schemas/StopWarning"
        proof:
          oneOf:
            - $ref: "#/components/schemas/Certificate"
            - type: "null"
        error:
          oneOf:
            - $ref: "#/components/schemas/ErrorDetail"
            - type: "null"
        consistency:
          description: "Present only in the response to a read."
          $ref: "#/components/schemas/Consistency"
    ReceiptInclusion:
      description: "Present only in a receipt proof: the receipt's Merkle path to the state root."
      type: object
      required: [outcome, record, recordPath, path]
      properties:
        outcome:
          description: "Canonical bytes of what the transaction did."
          $ref: "#/components/schemas/Hex"
        record:
          description: "Canonical bytes of the state's record that holds the root over the receipts, and its path in the state tree."
          $ref: "#/components/schemas/Hex"
        recordPath:
          $ref: "#/components/schemas/Hex"
        path:
          description: "Siblings from the receipt to that root, lowest first."
          type: array
          items:
            $ref: "#/components/schemas/Hash"
        signed:
          description: "The transaction's canonical bytes, which prove the sides of its orders; absent if it is sealed, pruned or out of reach."
          $ref: "#/components/schemas/Hex"
        headers:
          description: "Only in earlierReceipt: the headers that lead up to the certified one."
          type: array
          items:
            $ref: "#/components/schemas/Hex"
        history:
          description: "Absent if the last of the headers is the parent of the certified one."
          $ref: "#/components/schemas/HistoryPath"
        roots:
          description: "Only if no header names the root after the receipt's block: the record of recent roots in the state at height."
          $ref: "#/components/schemas/ReceiptInclusionRoots"
    ReceiptInclusionRoots:
      description: "The record of recent state roots in the state at `height`, and its path."
      type: object
      required: [height, value, path]
      properties:
        height:
          type: integer
        value:
          $ref: "#/components/schemas/Hex"
        path:
          $ref: "#/components/schemas/Hex"
    ReceiptOrder:
      type: object
      required: [id, instrument, price, filled, remaining, state, error]
      properties:
        id:
          description: "0 for a rejected order, which has no id."
          $ref: "#/components/schemas/Integer"
        clientId:
          description: "Absent if the order has none."
          $ref: "#/components/schemas/Integer"
        instrument:
          type: string
        side:
          description: "buy or sell. Absent for a cancel, an amendment that did not trade, and a sealed order that neither traded nor rests. The proof does not cover the side of a sealed order without fills."
          $ref: "#/components/schemas/Side"
        price:
          description: "The price at which the remainder rests; null if nothing rests."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        filled:
          description: "What this transaction has traded of the order. For one that a cancel has removed, what it had filled before."
          $ref: "#/components/schemas/Decimal"
        remaining:
          $ref: "#/components/schemas/Decimal"
        state:
          type: string
        error:
          description: "Why the order was rejected, or why its remainder was cancelled, unless its time in force explains that. selfTrade also marks the account's resting orders that self-trade prevention cancelled."
          type: [string, "null"]
        rule:
          description: "An order that was stopped after some fills has it too."
          $ref: "#/components/schemas/BindingRule"
        deposit:
          description: "For the contracts that have not traded."
          $ref: "#/components/schemas/GapDeposit"
    Reconciliation:
      description: "Opening, deposits, transfers, collateral and the net P&L add up to `equity`."
      type: object
      required: [opening, deposits, transfers, collateral, equity, cash]
      properties:
        opening:
          description: "For a period, its opening equity."
          $ref: "#/components/schemas/Decimal"
        deposits:
          $ref: "#/components/schemas/Decimal"
        transfers:
          $ref: "#/components/schemas/Decimal"
        collateral:
          $ref: "#/components/schemas/Decimal"
        equity:
          description: "Cash and positions at their marks. The margin of a collateralised account counts only its cash."
          $ref: "#/components/schemas/Decimal"
        cash:
          $ref: "#/components/schemas/Decimal"
    Refusal:
      description: "Why a proposal, an approval or a withdrawal would be refused now."
      type: object
      required: [code, message, height, stateRoot, consistency]
      properties:
        code:
          description: "A rejection code as in a receipt; notActive if the change needs an upgrade first; notConnected or notSynced if the node with the change's new key is not yet following the chain (before protocol version 5, only for a proposed addition); notInstalled if too few validators could follow an upgrade at a height (UPGRADE-4); aheadOfAnchor, notBonded or anchorUnknown if the change could close a shard; null if the action would be accepted (SERVICE-3)."
          type: [string, "null"]
        message:
          type: [string, "null"]
        change:
          description: "What is proposed or approved."
          $ref: "#/components/schemas/ChangeForecast"
        safety:
          description: "For a change that moves a seat: what it would cost in blocks, proofs, prices and gateways (GUARD-2). The chain does not enforce this, so it is no part of code."
          $ref: "#/components/schemas/SafetyVerdict"
        equalChanges:
          description: "For a proposal: the pending changes that ask for the same, the approved ones first, and then the oldest. Empty for a payment or a correction."
          type: array
          items:
            $ref: "#/components/schemas/RefusalEqualChange"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
    RefusalAdvice:
      type: object
      required: [message, hint]
      properties:
        message:
          description: "Why the request was refused."
          type: string
        hint:
          description: "What to do about it."
          type: string
    RefusalEqualChange:
      description: "A pending change that asks for the same as a proposal."
      type: object
      required: [id, isOwn]
      properties:
        id:
          type: integer
        isOwn:
          description: "Whether the signer has proposed it."
          type: boolean
    RefusedAction:
      type: object
      required: [action, error]
      properties:
        action:
          description: "The action's index in the transaction, starting at 0."
          type: integer
        error:
          $ref: "#/components/schemas/ErrorDetail"
    RefusedLine:
      type: object
      required: [line, reason, message]
      properties:
        line:
          description: "Line number in the request, starting at 1 and ignoring blank lines."
          type: integer
        reason:
          description: "One of malformed, unlisted, stale, early or wild."
          type: string
        message:
          type: string
    RejectionFigures:
      description: "The limit that the first rejected order, withdrawal or transfer broke. The node looks it up after the block, so it is not proven, and only the answer to the submission has it. See docs/spec/operations/http.md."
      type: object
      required: [action, height]
      properties:
        action:
          description: "The index of the rejected action."
          type: integer
        height:
          description: "The state that the figures are from."
          type: integer
        instrument:
          description: "With badPrice, badQuantity and outsideBand, as are tick, lot and `markPrice`."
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
          description: "On the same assumption. Without `requiredMargin`, the present equity."
          $ref: "#/components/schemas/Decimal"
        shortfall:
          description: "`requiredMargin` minus equity, and at least 0."
          $ref: "#/components/schemas/Decimal"
        balance:
          description: "For a withdrawal, a transfer or a bond: the account's cash."
          $ref: "#/components/schemas/Decimal"
        withdrawable:
          description: "For a withdrawal, a transfer or a bond: the most that can leave the account now."
          $ref: "#/components/schemas/Decimal"
        summary:
          description: "The figures as text for people."
          type: string
    Reliability:
      description: "DSR(T), the share of orders that are final and executed within T. `probes`, `probeWindow` and `timeline` come from a validator's probes. `deadlines`, `final`, `proven` and `window` come from the transactions that the node accepted."
      type: object
      required: [summary, probes, probeWindow, timeline, predictionError, deadlines, final, proven, window, blocks, predicted, structure, height, stateRoot, consistency]
      properties:
        summary:
          description: "The result in words, which leads with any outage or halt; its wording may change."
          type: string
        probes:
          description: "Empty on an observer."
          type: array
          items:
            $ref: "#/components/schemas/ProbeDeadline"
        probeWindow:
          description: "Null on an observer."
          oneOf:
            - $ref: "#/components/schemas/ProbeWindow"
            - type: "null"
        timeline:
          description: "Null on an observer."
          oneOf:
            - $ref: "#/components/schemas/ReliabilityTimeline"
            - type: "null"
        downtime:
          description: "Only on an observer, once it has first served."
          $ref: "#/components/schemas/ObserverDowntime"
        predictionError:
          description: "Null until a prediction has been compared with a minute of probes."
          oneOf:
            - $ref: "#/components/schemas/PredictionError"
            - type: "null"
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
          description: "Predictions from link measurements; empty on an observer, without a quorum, and above 31 validators."
          type: array
          items:
            $ref: "#/components/schemas/ReliabilityPrediction"
        structure:
          $ref: "#/components/schemas/ReliabilityStructure"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          description: "Always local, because the samples are this node's own."
          $ref: "#/components/schemas/Consistency"
    ReliabilityBlocks:
      type: object
      required: [meanIntervalMilliseconds, p99IntervalMilliseconds, final, fast, viewsEntered, viewsSkipped]
      properties:
        meanIntervalMilliseconds:
          type: [number, "null"]
        p99IntervalMilliseconds:
          type: [number, "null"]
        final:
          description: "Counted since the node started, like the following fields."
          type: integer
        fast:
          type: integer
        viewsEntered:
          type: integer
        viewsSkipped:
          type: integer
    ReliabilityDeadline:
      type: object
      required: [milliseconds, samples, final, proven]
      properties:
        milliseconds:
          type: integer
        samples:
          description: "Transactions that are old enough to be judged; the same for every deadline."
          type: integer
        final:
          $ref: "#/components/schemas/ReliabilityShare"
        proven:
          $ref: "#/components/schemas/ReliabilityShare"
    ReliabilityPrediction:
      description: "DSR(T) as predicted from link measurements (DSR-3)."
      type: object
      required: [scenario, down, pathsMilliseconds, p50Milliseconds, p90Milliseconds, deadlines]
      properties:
        scenario:
          description: "now, oneDown (one more validator down than now) or faultyDown (f validators down)."
          type: string
        down:
          description: "The validators that are down in this scenario, chosen for the worst case."
          type: array
          items:
            type: string
        pathsMilliseconds:
          description: "The mean part of the finality latency spent on network paths; null if nothing would become final."
          type: [number, "null"]
        p50Milliseconds:
          description: "The predicted median latency; null if it is infinite."
          type: [number, "null"]
        p90Milliseconds:
          type: [number, "null"]
        deadlines:
          type: array
          items:
            $ref: "#/components/schemas/PredictedShare"
    ReliabilityShare:
      description: "A share from 0 to 1 with its 95 % Wilson confidence interval; null without samples."
      type: object
      required: [within, share, low, high]
      properties:
        within:
          type: integer
        share:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        low:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        high:
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
    ReliabilityStructure:
      type: object
      required: [validators, hosts, faulty, quorum, fastQuorum, reached, spare, toStop, toBreak, operators, networks, countries, versions, concentration]
      properties:
        validators:
          type: integer
        hosts:
          description: "Number of distinct host names or addresses in the genesis."
          type: integer
        faulty:
          type: integer
        quorum:
          type: integer
        fastQuorum:
          type: integer
        reached:
          description: "Reached from here, this node among them where it is a validator."
          type: integer
        spare:
          description: "How many of the reachable validators can still be lost."
          type: integer
        toStop:
          description: "Without them nothing becomes final."
          $ref: "#/components/schemas/Fewest"
        toBreak:
          description: "If they are dishonest, no safety is claimed."
          $ref: "#/components/schemas/Fewest"
        operators:
          description: "Validators grouped by the operator declared in the genesis or a validator change, largest group first. networks, countries and versions are grouped likewise."
          type: array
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
        concentration:
          type: array
          items:
            $ref: "#/components/schemas/Concentration"
    ReliabilityTimeline:
      description: "The last 24 hours in equal intervals, whichever window was asked for."
      type: object
      required: [milliseconds, intervalSeconds, intervals]
      properties:
        milliseconds:
          description: "The deadline that `within` counts."
          type: integer
        intervalSeconds:
          type: integer
        intervals:
          description: "Oldest first; the last one is still open."
          type: array
          items:
            $ref: "#/components/schemas/TimelineInterval"
    ReliabilityWindow:
      description: "The samples that the figures come from."
      type: object
      required: [samples, clients, own, seconds, unfinished, refused, confidence]
      properties:
        samples:
          description: "Transactions that the node accepted: of clients, and its own observation of each round."
          type: integer
        clients:
          type: integer
        own:
          description: "The validator's own price observations, one per round."
          type: integer
        seconds:
          description: "From the oldest of them until now."
          type: number
        unfinished:
          description: "Of them, those that are not final yet or never will be."
          type: integer
        refused:
          description: "Transactions rejected since the node started. They are not samples."
          type: integer
        confidence:
          description: "Of the bounds `low` and `high`."
          $ref: "#/components/schemas/Decimal"
    RemainingOrders:
      description: "KEY-2: what a revoked key still has open on the account."
      type: object
      required: [orders, triggers, unattributed]
      properties:
        orders:
          description: "With the sides of quotes."
          type: integer
        triggers:
          type: integer
        unattributed:
          description: "Orders and triggers from before protocol version 4, which any key may have placed."
          type: integer
    RiskAfterExpiry:
      description: "The account once an expiry has settled, if prices and volatilities stay as they are. It is computed with the outlooks, so it can be some seconds old."
      type: object
      required: [equity, levels, deltas, breach, height, isOutdated]
      properties:
        equity:
          $ref: "#/components/schemas/Decimal"
        levels:
          description: "From the highest down."
          type: array
          items:
            $ref: "#/components/schemas/RiskLevel"
        deltas:
          description: "For each of the account's `underlyings`."
          type: array
          items:
            $ref: "#/components/schemas/RiskDelta"
        breach:
          description: "The lowest level that equity would be below, or null if there is none. It also covers the last moment before the expiry, when the margins can be higher than in `levels`."
          oneOf:
            - $ref: "#/components/schemas/RiskLevel"
            - type: "null"
        height:
          description: "The state that it was computed from."
          type: integer
        isOutdated:
          description: "True if the account or the prices have changed since, and the node is still computing the next outlook."
          type: boolean
    RiskDelta:
      description: "The sum over the positions in one underlying."
      type: object
      required: [underlying, delta]
      properties:
        underlying:
          type: string
        delta:
          description: "In units of the underlying."
          $ref: "#/components/schemas/Decimal"
    RiskLevel:
      type: object
      required: [level, amount, buffer]
      properties:
        level:
          $ref: "#/components/schemas/AccountRiskLevelName"
        amount:
          $ref: "#/components/schemas/Decimal"
        buffer:
          description: "Equity less `amount`. It is negative if the account is below the level."
          $ref: "#/components/schemas/Decimal"
    RiskLimit:
      description: "The nearest moves that take equity below a level. A side is null if no move from -99 % to +900 % does so. Both are null if equity is below the level already."
      type: object
      required: [level, fall, rise]
      properties:
        level:
          $ref: "#/components/schemas/AccountRiskLevelName"
        fall:
          oneOf:
            - $ref: "#/components/schemas/RiskMove"
            - type: "null"
        rise:
          oneOf:
            - $ref: "#/components/schemas/RiskMove"
            - type: "null"
    RiskMove:
      description: "A price of the index, and its distance from the present one as a fraction: \"-0.06\" is a fall of 6 %."
      type: object
      required: [price, change]
      properties:
        price:
          $ref: "#/components/schemas/Decimal"
        change:
          description: "The distance from the present index, as a fraction of it."
          $ref: "#/components/schemas/Decimal"
    RiskNextExpiry:
      description: "The first expiry of the account's positions, in any underlying."
      type: object
      required: [expiry, expiresAt, secondsToExpiry, fadesAt, secondsToFade, after]
      properties:
        expiry:
          description: "Its name, such as 27MAR26."
          type: string
        expiresAt:
          description: "In market time, like `fadesAt`."
          $ref: "#/components/schemas/Time"
        secondsToExpiry:
          description: "In real seconds, like `secondsToFade`. Each is zero once its time has come."
          type: integer
        fadesAt:
          description: "The start of the settlement window. From then on the expiring contracts hedge less and less, so the margins move towards those of `after`."
          $ref: "#/components/schemas/Time"
        secondsToFade:
          type: integer
        after:
          description: "Null if a price is missing, and while the node computes the first outlook for this expiry."
          oneOf:
            - $ref: "#/components/schemas/RiskAfterExpiry"
            - type: "null"
    RiskOutlook:
      description: "What a move of this underlying alone would do. It takes long to compute, so it can be some seconds old."
      type: object
      required: [scenario, limits, today, expiry, atExpiry, height, isOutdated]
      properties:
        scenario:
          description: "Null if no scenario loses, and for a fully collateralised account."
          oneOf:
            - $ref: "#/components/schemas/RiskScenario"
            - type: "null"
        limits:
          description: "In the order of `levels`. An outdated outlook leaves out a level that equity was below then, and has regained since."
          type: array
          items:
            $ref: "#/components/schemas/RiskLimit"
        today:
          description: "The account's value against the index, ascending by price like `atExpiry`."
          type: array
          items:
            $ref: "#/components/schemas/RiskPoint"
        expiry:
          description: "The first expiry of the positions, such as 27MAR26. It is null, and `atExpiry` empty, if no position expires."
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
          description: "True if the account or the prices have changed since, and the node is still computing the next outlook."
          type: boolean
    RiskPoint:
      description: "The account's cash and marked positions at one price of the index."
      type: object
      required: [price, value]
      properties:
        price:
          $ref: "#/components/schemas/Decimal"
        value:
          $ref: "#/components/schemas/Decimal"
    RiskPosition:
      type: object
      required: [instrument, quantity, averagePrice, markPrice, unrealised, greeks]
      properties:
        instrument:
          type: string
        quantity:
          description: "Negative if it is short."
          $ref: "#/components/schemas/Decimal"
        averagePrice:
          description: "For a perpetual it includes the funding so far, and so is the break-even price."
          $ref: "#/components/schemas/Decimal"
        markPrice:
          description: "Null, like `unrealised`, before the instrument's first price."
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
        fundingRate:
          description: "Only for a perpetual: its rate in `/v1/funding`."
          $ref: "#/components/schemas/Decimal"
    RiskProfit:
      description: "The totals of `/v1/accounts/{id}/pnl`, which come from the node's history index."
      type: object
      required: [realised, fees, liquidation, net, since]
      properties:
        realised:
          description: "With the funding of closed contracts."
          $ref: "#/components/schemas/Decimal"
        fees:
          $ref: "#/components/schemas/Decimal"
        liquidation:
          $ref: "#/components/schemas/Decimal"
        net:
          description: "Realised and unrealised P&L and `liquidation`, less `fees`."
          $ref: "#/components/schemas/Decimal"
        since:
          description: "The time from which the totals count, or null if that is the genesis."
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
    RiskScenario:
      description: "The outcome that sets the initial margin, with the worst of the open orders filled."
      type: object
      required: [kind, description, loss]
      properties:
        kind:
          type: string
          enum: [move, tail, skew, termStructure, dayPasses, basis, smileShapes, between, premiums]
        description:
          description: "A clause in lower case, such as \"BTC rises by 18% and volatility rises\". The wording may change."
          type: string
        loss:
          description: "The loss as it counts in the margin."
          $ref: "#/components/schemas/Decimal"
    RiskTerms:
      description: "Portfolio margin parameters, in parts per million. A genesis file may leave out any of them."
      type: object
      properties:
        priceRangePpm:
          description: "Minimum price range of the scenarios."
          type: integer
        priceRangeMostPpm:
          description: "Maximum price range, reached after large index moves (Z4). The range is constant unless this exceeds `priceRangePpm`."
          type: integer
        shortOptionPpm:
          description: "Charge per short option contract, as a fraction of the index."
          type: integer
        deltaPpm:
          description: "Charge on net delta, as a fraction of the index."
          type: integer
        maintenancePpm:
          description: "Fraction of the worst scenario loss in the maintenance margin."
          type: integer
        maintenanceShortOptionPpm:
          description: "Fraction of the short-option charge in the maintenance margin."
          type: integer
        basisPpm:
          description: "Weight of each expiry's own loss (basis risk)."
          type: integer
        vegaPpm:
          description: "Fraction of the vega offset between expiries that is charged."
          type: integer
        skewPpm:
          description: "Skew shock to the volatility two standard deviations from the forward."
          type: integer
        termPpm:
          description: "Fraction of the volatility shock used in the term structure scenarios."
          type: integer
        haircutPpm:
          description: "Haircut on a long option's value."
          type: integer
        surfaceMovePpm:
          description: "Maximum move of a fitted surface per round, in annual volatility (SURF-4). 0 disables SVI fitting."
          type: integer
    RiskUnderlying:
      description: "An underlying in which the account has positions or orders."
      type: object
      required: [symbol, index, isPriceStale, greeks, outlook]
      properties:
        symbol:
          type: string
        index:
          description: "Null before its first price."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        isPriceStale:
          description: "Whether a price that values the positions is missing, in doubt or more than 3 s old."
          type: boolean
        greeks:
          description: "The sums over its positions, or null if it has none with a price."
          oneOf:
            - $ref: "#/components/schemas/GreeksTotal"
            - type: "null"
        outlook:
          description: "Null without an index, and while the node computes the first one."
          oneOf:
            - $ref: "#/components/schemas/RiskOutlook"
            - type: "null"
    SafeToStop:
      description: "Whether the other validators keep blocks, proofs and prices going without this node. It is safe if there is no obstacle."
      type: object
      required: [safe, reason, obstacles, warnings]
      properties:
        safe:
          type: boolean
        reason:
          description: "The first obstacle, or why it is safe."
          type: string
        obstacles:
          $ref: "#/components/schemas/SafetyConcerns"
        warnings:
          $ref: "#/components/schemas/SafetyConcerns"
    SafetyConcern:
      description: "One thing that speaks against a step."
      type: object
      required: [kind, reason]
      properties:
        kind:
          description: "blocks, proofs, prices, gateways, services or standing. A later release may add words."
          type: string
        reason:
          description: "For people, without a capital or a full stop. The wording may change."
          type: string
    SafetyConcerns:
      type: array
      items:
        $ref: "#/components/schemas/SafetyConcern"
    SafetyVerdict:
      description: "What a step would cost the network. It is safe if there is no obstacle, whatever the warnings say."
      type: object
      required: [obstacles, warnings]
      properties:
        obstacles:
          $ref: "#/components/schemas/SafetyConcerns"
        warnings:
          $ref: "#/components/schemas/SafetyConcerns"
    SealEvent:
      description: "sealQueued and sealResolved have transaction, account and fee, and sealResolved also refund and state. sealClosed, sealOpened and sealAbandoned have envelopes and `closedHeight`, and sealClosed also key."
      type: object
      required: [height]
      properties:
        height:
          type: integer
        transaction:
          description: "Of sealQueued and sealResolved."
          $ref: "#/components/schemas/Hash"
        account:
          $ref: "#/components/schemas/Hash"
        fee:
          description: "USD held at sealQueued, and finally paid at sealResolved."
          $ref: "#/components/schemas/Decimal"
        refund:
          description: "Of sealResolved."
          $ref: "#/components/schemas/Decimal"
        state:
          description: "One of opened, dropped, abandoned or refused."
          type: string
        envelopes:
          description: "Of sealClosed, sealOpened and sealAbandoned."
          type: integer
        closedHeight:
          type: integer
        key:
          description: "Of sealClosed."
          $ref: "#/components/schemas/Hash"
    SealedReceipt:
      description: "Only for an envelope that was admitted to the queue, or refused as badSeal."
      type: object
      required: [state, queuedHeight, closedHeight, openedHeight, fee]
      properties:
        state:
          description: "One of queued, opened, dropped, abandoned or refused."
          $ref: "#/components/schemas/SealedReceiptState"
        queuedHeight:
          type: [integer, "null"]
        closedHeight:
          description: "Set once the envelope is in a batch. With the state queued, that batch is locked."
          type: [integer, "null"]
        openedHeight:
          type: [integer, "null"]
        fee:
          description: "USD that is held or was paid; 0 after a refund."
          $ref: "#/components/schemas/Decimal"
    SealedReceiptState:
      description: "`queued`: Unread, in the queue or, with a `closedHeight`, in the locked batch. `dropped`: Removed from the queue unread. `abandoned`: Its batch could not be opened and is void. Validators may have read it. `refused`: Its size or proof was invalid, so it never joined the queue."
      type: string
      enum: [queued, opened, dropped, abandoned, refused]
    Sealing:
      description: "The key that orders are sealed to, and the terms and state of sealing."
      type: object
      required: [enabled, key, reason, generation, committee, threshold, holders, fee, windowMilliseconds, queued, locked, height, stateRoot, consistency]
      properties:
        enabled:
          description: "The parameter `sealing`. Orders can be sealed only while there is a `key` as well."
          type: boolean
        key:
          description: "The key to seal to."
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        reason:
          description: "Why there is no key: notActive (protocol version 1), disabled, generating, or noGroupKey (the genesis turns key generation off)."
          oneOf:
            - $ref: "#/components/schemas/SealingReason"
            - type: "null"
        generation:
          description: "The key's number, which rises with every renewal."
          type: [integer, "null"]
        committee:
          description: "The number of the present committee."
          type: integer
        threshold:
          description: "Validators that together can open an envelope."
          type: [integer, "null"]
        holders:
          description: "Validators that were dealt a share and have not reported its loss."
          type: [integer, "null"]
        fee:
          description: "USD for each 256 bytes of an envelope's body."
          $ref: "#/components/schemas/Decimal"
        windowMilliseconds:
          description: "Minimum time between two batches."
          type: integer
        queued:
          description: "Envelopes that wait for the next batch."
          type: integer
        locked:
          description: "Whether a batch is closed and not opened yet. Nothing else executes meanwhile."
          type: boolean
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
        proof:
          $ref: "#/components/schemas/Proof"
    SealingReason:
      description: "Why there is no key. `notActive`: The chain runs version 1. `disabled`: The parameter `sealing` is 0. `generating`: The validators have not finished a key, or are replacing one whose shares were lost. `noGroupKey`: The genesis turns key generation off, so there will never be a key."
      type: string
      enum: [notActive, disabled, generating, noGroupKey]
    SealingStatus:
      description: "The state of sealed orders, as this node sees it."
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
          description: "held or missing; null without a key, and on an observer."
          type: [string, "null"]
        queued:
          type: integer
        locked:
          type: boolean
        lockedMilliseconds:
          description: "Time since the locked batch closed."
          type: [integer, "null"]
        held:
          description: "Transactions that wait for the locked batch."
          type: integer
        batchesOpened:
          description: "Since this node started."
          type: integer
        batchesAbandoned:
          description: "Since this node started."
          type: integer
    Seat:
      description: "What is public about a seat, without its commitments."
      type: object
      required: [number, state, client, sequence, deposited, withdrawn, noticeGiven, owed]
      properties:
        number:
          type: integer
        state:
          description: "Either active or opened."
          type: string
        client:
          $ref: "#/components/schemas/Hash"
        sequence:
          description: "Of the last committed state; 0 before the first."
          type: integer
        deposited:
          description: "Both are cumulative."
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
      description: "Compressed ristretto255 points. The lists are in the order of the book's series."
      type: object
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
          $ref: "#/components/schemas/Consistency"
        proof:
          $ref: "#/components/schemas/Proof"
    Settlement:
      type: object
      required: [expiry, price, positions, height, time]
      properties:
        expiry:
          description: "For a perpetual, the time at which it was settled."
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
    Settlements:
      description: "It includes every block up to height, and may include later ones."
      type: object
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
          $ref: "#/components/schemas/Consistency"
    Shard:
      type: object
      required: [shard, terms, flows, allowanceLeft, messageFee, challenges, bonds, checkpoints, closingMarks, payoutVotes, payouts, height, stateRoot, consistency]
      properties:
        shard:
          $ref: "#/components/schemas/ShardSummary"
        terms:
          $ref: "#/components/schemas/ShardTerms"
        flows:
          $ref: "#/components/schemas/ShardFlows"
        allowanceLeft:
          $ref: "#/components/schemas/Decimal"
        messageFee:
          description: "Of a deposit or forced action sent now."
          $ref: "#/components/schemas/Decimal"
        challenges:
          description: "Since the shard was admitted."
          type: integer
        bonds:
          description: "Those that are neither released nor lost."
          type: array
          items:
            $ref: "#/components/schemas/ShardBond"
        checkpoints:
          description: "The last accepted ones and all later ones, ascending."
          type: array
          items:
            $ref: "#/components/schemas/ShardCheckpoint"
        closingMarks:
          description: "Null until the shard has closed and its checkpoints are decided."
          type: [array, "null"]
          items:
            $ref: "#/components/schemas/ShardMark"
        payoutVotes:
          type: integer
        payouts:
          description: "The total includes what was paid before the closure."
          oneOf:
            - $ref: "#/components/schemas/ShardPayouts"
            - type: "null"
        paid:
          description: "With owner: all that the vault has paid that owner."
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
    ShardBond:
      type: object
      required: [key, account, amount]
      properties:
        key:
          $ref: "#/components/schemas/Hash"
        account:
          $ref: "#/components/schemas/Hash"
        amount:
          $ref: "#/components/schemas/Decimal"
    ShardCheckpoint:
      description: "The fields from hash to `messagesExecuted` are null until a quorum has signed. The height and time are the shard's."
      type: object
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
          type: [integer, "null"]
        time:
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        stateRoot:
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        messagesExecuted:
          type: [integer, "null"]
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
          type: [integer, "null"]
    ShardFlows:
      description: "All cash that has entered and left the vault."
      type: object
      required: [deposited, slashed, paid, surplus]
      properties:
        deposited:
          $ref: "#/components/schemas/Decimal"
        slashed:
          $ref: "#/components/schemas/Decimal"
        paid:
          $ref: "#/components/schemas/Decimal"
        surplus:
          description: "To the anchor's insurance fund."
          $ref: "#/components/schemas/Decimal"
    ShardMark:
      type: object
      required: [instrument, price]
      properties:
        instrument:
          type: string
        price:
          $ref: "#/components/schemas/Decimal"
    ShardPayouts:
      type: object
      required: [root, total]
      properties:
        root:
          $ref: "#/components/schemas/Hash"
        total:
          description: "Of all entitlements, including what was paid before the closure."
          $ref: "#/components/schemas/Decimal"
    ShardSummary:
      description: "What the status and the list of shards say about one shard."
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
          description: "Its balance."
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
          type: [integer, "null"]
        nearHalt:
          description: "Less than half of the halt period is left."
          type: boolean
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
          description: "The keys of the shard's first validators."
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
          description: "A registration that a quorum has yet to approve."
          type: array
          items:
            $ref: "#/components/schemas/ShardsProposal"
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
          $ref: "#/components/schemas/Consistency"
    ShardsProposal:
      description: "A registration that a quorum has yet to approve."
      type: object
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
    Shares:
      description: "Shares of the group key, as this node currently sees them."
      type: object
      required: [own, holders, threshold, noSpare, certificateAgeSeconds, certificatesStale]
      properties:
        own:
          description: "held or missing; null for a node that needs no share."
          type: [string, "null"]
        holders:
          description: "Validators known to hold a share, this one included; null on an observer or a node that is behind."
          type: [integer, "null"]
        threshold:
          description: "Number of shares needed for a signature."
          type: [integer, "null"]
        noSpare:
          description: "Losing one more holder would stop certificates, or they have already stopped."
          type: boolean
        certificateAgeSeconds:
          description: "Time since this node received its newest certificate, or since it started; null without a group key."
          type: [integer, "null"]
        certificatesStale:
          description: "Blocks have become final for 10 s without a certificate."
          type: boolean
    Sheet:
      description: "ZK-5: the prices and deposits against which a batch is proven."
      type: object
      required: [number, time, term, forward, priceRange, series, deposits]
      properties:
        number:
          type: integer
        time:
          description: "Block time."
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
          $ref: "#/components/schemas/Consistency"
        proof:
          $ref: "#/components/schemas/Proof"
    SheetSeries:
      description: "All amounts are for one lot of 0.001 contracts."
      type: object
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
    Side:
      type: string
      enum: [buy, sell]
    StandbyValidator:
      description: "A node that may take a validator's seat (rules H7 to H10)."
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
          description: "Epochs of cooldown before it can declare itself ready."
          type: integer
        removals:
          description: "Number of times it was demoted to standby."
          type: integer
        failures:
          description: "Number of resharings with it that failed."
          type: integer
        leavesSeat:
          description: "Whether the seat that it left is vacant."
          type: boolean
        operatorKey:
          description: "The key that votes in place of the identity key; absent if there is none."
          type: string
        attestationKey:
          description: "The key that will attest deposits and payments for it; absent if there is none (ATTEST-1)."
          type: string
        operatorName:
          description: "Declared by the operator, like the next two fields; empty if not declared."
          type: string
        network:
          type: string
        country:
          type: string
        restriction:
          description: "A sentence that says why healing would give it no seat of another operator; absent if it would (HEAL-2)."
          type: string
    StandbyVote:
      description: "A nomination or a dismissal of a standby that lacks a quorum, or has lapsed without one (VOTE-1)."
      type: object
      required: [kind, name, publicKey, state, approvals]
      properties:
        kind:
          type: string
          enum: [nomination, dismissal]
        name:
          description: "Of the candidate or standby, like the key."
          type: string
        publicKey:
          $ref: "#/components/schemas/Hash"
        state:
          type: string
          enum: [open, lapsed]
        approvals:
          description: "The names of the validators that have voted for it. Empty once it has lapsed."
          type: array
          items:
            type: string
        lapsesAt:
          description: "When an open vote lapses. Absent before protocol version 7."
          $ref: "#/components/schemas/Time"
        height:
          description: "The block in which it has lapsed."
          type: integer
    Status:
      type: object
      required: [chainId, name, network, height, view, epoch, stateRoot, groupKey, groupKeyGeneration, role, index, standby, syncing, sync, peers, observers, validators, quorum, finality, certifiedHeight, storedHeight, totals, marketTime, clockRate, uptimeSeconds, version, build, protocolVersion, newestProtocolVersion, upgrade, sealing, fallback, underlyings, marketWarnings, warnings, consistency]
      properties:
        chainId:
          $ref: "#/components/schemas/Hash"
        name:
          type: string
        network:
          description: "A test network may run its own market clock."
          type: string
        height:
          description: "Height of the last final, executed block."
          type: integer
        view:
          type: integer
        epoch:
          description: "The epoch of the key shares that sign. /v1/validators uses this key for the committee's number."
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        groupKey:
          description: "Null until the first group key exists."
          type: [string, "null"]
        groupKeyGeneration:
          description: "Number of times the group key has been replaced."
          type: integer
        role:
          description: "Either validator or observer."
          type: string
        index:
          description: "This validator's index; null for an observer."
          type: [integer, "null"]
        standby:
          description: "Null for a validator, and for an observer that is not to become one."
          oneOf:
            - $ref: "#/components/schemas/OwnStandby"
            - type: "null"
        syncing:
          type: boolean
        sync:
          description: "The network's height and this node's progress while it is `syncing`; otherwise null."
          oneOf:
            - $ref: "#/components/schemas/Sync"
            - type: "null"
        halt:
          description: "Present once no block has come for ten seconds, or for four heartbeats if that is longer."
          $ref: "#/components/schemas/StatusHalt"
        peers:
          description: "Number of connected validators."
          type: integer
        observers:
          description: "Number of observers connected to this node."
          type: integer
        validators:
          type: integer
        quorum:
          type: integer
        finality:
          $ref: "#/components/schemas/Finality"
        certifiedHeight:
          description: "The highest block whose state a quorum has signed."
          type: integer
        storedHeight:
          description: "The height up to which the ledger on disk is complete. It trails `height` by about 200 ms on a validator, whose journal has the later blocks, and by up to a second on an observer."
          type: integer
        totals:
          $ref: "#/components/schemas/Totals"
        marketTime:
          $ref: "#/components/schemas/Time"
        clockRate:
          description: "Market clock seconds per real second."
          type: integer
        uptimeSeconds:
          type: integer
        version:
          type: string
        build:
          description: "A quick build is not optimised, and is meant for demonstrations and tests."
          type: string
          enum: [quick, release]
        protocolVersion:
          description: "The protocol version in force (rules V10 to V14)."
          type: integer
        newestProtocolVersion:
          description: "The newest protocol version that this node supports."
          type: integer
        upgrade:
          description: "The approved upgrade and its activation height; null if there is none. An upgrade that is scheduled for a time gets its height only a few blocks in advance."
          oneOf:
            - $ref: "#/components/schemas/Upgrade"
            - type: "null"
        timedUpgrade:
          description: "The approved upgrade, if it is scheduled for a time."
          $ref: "#/components/schemas/TimedUpgrade"
        marginNoticeEnd:
          description: "Only while a margin notice runs: the real time from which the new maintenance margin applies. From protocol version 4, an outage moves it later."
          $ref: "#/components/schemas/Time"
        notices:
          description: "Changes of the market whose notice is running (GOV-2). Absent while there are none."
          type: array
          items:
            $ref: "#/components/schemas/MarketChange"
        shares:
          description: "Absent on the trading listener, like `safeToStop`, `healing` and `ledger`."
          $ref: "#/components/schemas/Shares"
        safeToStop:
          $ref: "#/components/schemas/SafeToStop"
        healing:
          description: "Absent where no rule replaces a validator, and while the node catches up."
          $ref: "#/components/schemas/Healing"
        ledger:
          description: "Absent on the trading listener, and if the ledger cannot be read."
          $ref: "#/components/schemas/LedgerForecast"
        sealing:
          $ref: "#/components/schemas/SealingStatus"
        fallback:
          $ref: "#/components/schemas/Fallback"
        interchain:
          description: "Absent unless the network has links or shards, or is a shard."
          $ref: "#/components/schemas/InterchainStatus"
        underlyings:
          type: array
          items:
            $ref: "#/components/schemas/UnderlyingStatus"
        marketWarnings:
          description: "Why underlyings cannot be traded, the worst first. `warnings` is about the node, and does not repeat these. The wording may change."
          type: array
          items:
            type: string
        allowanceWarnings:
          description: "About gap allowances that permit no leverage, or are full. Absent while there are none. The wording may change."
          type: array
          items:
            type: string
        backstopWarning:
          description: "Present while there are leveraged positions, and no backstop provider could take any over. The wording may change."
          type: string
        priceWarnings:
          description: "About surfaces that are carried or overdue, prices without a spare publisher, and this validator's own prices: missing, far from the median, or from at most one source. Absent while there are none. The wording may change."
          type: array
          items:
            type: string
        warnings:
          type: array
          items:
            type: string
        consistency:
          description: "Always \"local\": a node says this of itself."
          $ref: "#/components/schemas/Consistency"
    StatusHalt:
      description: "A time in which no block has become final on this node."
      type: object
      required: [seconds, permanent]
      properties:
        seconds:
          description: "Since the last block, or since the node started."
          type: integer
        permanent:
          description: "True if this node knows that no block can ever follow, so that the network has to be resumed."
          type: boolean
    StopWarning:
      type: object
      required: [instrument, kind, onceFilled, orders, message]
      properties:
        instrument:
          type: string
        kind:
          description: "remains: the position is closed, and the orders go on waiting. applies: the position is new, and the orders are older."
          $ref: "#/components/schemas/StopWarningKind"
        onceFilled:
          description: "True if that happens only once the transaction's resting order has filled."
          type: boolean
        orders:
          description: "The IDs of the stop and take-profit orders, ascending."
          type: array
          items:
            $ref: "#/components/schemas/Integer"
        message:
          description: "The same for people, with the way to cancel them."
          type: string
    StopWarningKind:
      description: "`remains`: The position is closed or reversed, and the orders go on waiting. `applies`: The position is new, and orders from before it would close it."
      type: string
      enum: [remains, applies]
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
    StressGap:
      description: "GAP-1: the debts that a move of a third would leave in one underlying."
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
    StressLayer:
      description: "A layer of the default waterfall. From protocol version 4, `otherTraders` are the winners of the price step."
      type: string
      enum: [ownShares, houseCapital, insurance, defaultFund, assessment, otherTraders]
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
    StressReport:
      type: object
      required: [height, stateRoot, consistency, accounts, positions, stalePrices, moves, protocolVersion, gaps]
      properties:
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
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
    StressRequest:
      description: "The body of `POST /v1/risk/stress`."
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
    StressStalePrice:
      type: object
      required: [underlying]
      properties:
        underlying:
          type: string
        ageMilliseconds:
          description: "Of the oldest price that marks a position; absent if one is missing."
          type: integer
    SubAccount:
      type: object
      required: [number, account]
      properties:
        number:
          type: integer
        account:
          $ref: "#/components/schemas/Hash"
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
    SupposedOrder:
      type: object
      required: [instrument, side, quantity, price]
      properties:
        instrument:
          type: string
        side:
          $ref: "#/components/schemas/Side"
        quantity:
          $ref: "#/components/schemas/Decimal"
        price:
          $ref: "#/components/schemas/Decimal"
    SupposedTrade:
      type: object
      required: [instrument, quantity]
      properties:
        instrument:
          type: string
        quantity:
          description: "Bought, or with a minus sold."
          $ref: "#/components/schemas/Decimal"
        price:
          description: "The mark if omitted."
          $ref: "#/components/schemas/Decimal"
    SurfaceObservation:
      type: object
      required: [underlying, expiry, forward, volatilities]
      properties:
        underlying:
          type: string
        expiry:
          description: "In market time."
          $ref: "#/components/schemas/Time"
        forward:
          $ref: "#/components/schemas/Decimal"
        volatilities:
          description: "Annual volatilities at -3, -2, -1.2816, -0.6745, 0, 0.6745, 1.2816, 2 and 3 standard deviations."
          type: array
          minItems: 9
          maxItems: 9
          items:
            $ref: "#/components/schemas/Decimal"
    SurfaceStatus:
      description: "The network's forwards and volatilities of one underlying. Every node knows them, because they are part of the state."
      type: object
      required: [ageSeconds, expiries, carriedExpiries, overdueExpiries, carryLeftSeconds]
      properties:
        ageSeconds:
          description: "The time since a quorum last reported the expiry that has waited longest."
          type: integer
        expiries:
          description: "The open expiries that have a surface."
          type: integer
        carriedExpiries:
          description: "Those whose surface is carried (CARRY-2), whether or not it is overdue."
          type: integer
        overdueExpiries:
          description: "Those that take no new option risk (CARRY-4)."
          type: integer
        carryLeftSeconds:
          description: "For how much longer the oldest carried surface takes new option risk. It is the whole of `surfaceCarrySeconds` while none is carried, and null before protocol version 5."
          type: [integer, "null"]
    Survival:
      description: "The chance that an account survives until it can react. Moves are natural logarithms of the price ratio."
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
          description: "Why a figure is null: stale prices, or a network that does not liquidate."
          type: [string, "null"]
        markets:
          description: "Empty if prices are stale or cannot hurt the account."
          type: array
          items:
            $ref: "#/components/schemas/SurvivalMarket"
        latency:
          $ref: "#/components/schemas/SurvivalLatency"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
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
          description: "The moves that exhaust each underlying's share of the buffer."
          type: array
          items:
            $ref: "#/components/schemas/SurvivalMoves"
    SurvivalLatency:
      type: object
      required: [source, samples, p50Milliseconds, maxMilliseconds]
      properties:
        source:
          description: "The last day's probes; else the node's latest orders; else one second."
          type: string
          enum: [probes, orders, assumed]
        samples:
          type: integer
        p50Milliseconds:
          type: number
        maxMilliseconds:
          type: number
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
          description: "The index after `moveUp`."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        indexDown:
          description: "The index after `moveDown`."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
    Sync:
      description: "The progress of a node that is behind."
      type: object
      required: [target, blocksPerSecond, secondsLeft, stateHeight, statePercent]
      properties:
        target:
          description: "The network's height, as far as this node knows."
          type: integer
        blocksPerSecond:
          description: "The recent rate; null until there are two samples."
          type: [number, "null"]
        secondsLeft:
          description: "An estimate; null if none is available."
          type: [integer, "null"]
        stateHeight:
          description: "Height of the state being fetched by state sync; null while the node syncs by executing blocks."
          type: [integer, "null"]
        statePercent:
          description: "Percentage of that state received so far."
          type: [number, "null"]
    Ticker:
      description: "It includes every block up to height, and may include later ones."
      type: object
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
          description: "Null unless it is a listed instrument, as are `bestAsk` and `markPrice`. A combo's includes what its legs' books offer."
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
        bestBidQuantity:
          description: "The contracts shown at the best bid; absent without one."
          $ref: "#/components/schemas/Decimal"
        bestAskQuantity:
          description: "The contracts shown at the best ask; absent without one."
          $ref: "#/components/schemas/Decimal"
        bidVolatility:
          description: "The implied volatility of an option's best bid, as a fraction; absent if no volatility gives that price."
          $ref: "#/components/schemas/Decimal"
        askVolatility:
          description: "The same for the best ask."
          $ref: "#/components/schemas/Decimal"
        fundingRate:
          description: "Only for a listed perpetual: its rate in `/v1/funding`."
          $ref: "#/components/schemas/Decimal"
        coverage:
          $ref: "#/components/schemas/Coverage"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
    Time:
      description: "A time in ISO 8601, in UTC."
      type: string
      format: "date-time"
    TimedUpgrade:
      description: "An upgrade that the validators have scheduled for a time (UPGRADE-1)."
      type: object
      required: [version, time, unready, waitsFor]
      properties:
        version:
          type: integer
        time:
          description: "No earlier block follows the version."
          $ref: "#/components/schemas/Time"
        unready:
          description: "The names of the validators that have not said on the chain that they run the version."
          type: array
          items:
            type: string
        waitsFor:
          description: "What still has to happen, in words that complete \"waits for\"."
          type: string
    TimelineInterval:
      type: object
      required: [from, samples, within]
      properties:
        from:
          $ref: "#/components/schemas/Time"
        samples:
          description: "Zero if there is no data. Downtime has samples, which failed."
          type: integer
        within:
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
          $ref: "#/components/schemas/Side"
        height:
          type: integer
        time:
          $ref: "#/components/schemas/Time"
        combo:
          description: "The combo that it is a leg of; absent otherwise."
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
          $ref: "#/components/schemas/Consistency"
    TradingTerms:
      description: "Price bands (B1 to B3), in parts per million of the mark, the index and volatility, and lengths of call auctions (PHASE-4). Each is off if it is 0 or left out."
      type: object
      properties:
        limitOfMarkPpm:
          description: "How far beyond the mark an order may be priced. The larger of this width and `limitOfIndexPpm` applies."
          type: integer
        limitOfIndexPpm:
          type: integer
        bandOfMarkPpm:
          description: "How far from the mark the book may trade. The larger of this width and `bandOfIndexPpm` applies."
          type: integer
        bandOfIndexPpm:
          type: integer
        limitOfVolatilityPpm:
          description: "For options, replaces the widths based on the mark and the index."
          type: integer
        bandOfVolatilityPpm:
          description: "For options, replaces the widths based on the mark and the index."
          type: integer
        openingAuctionSeconds:
          type: integer
        volatilityAuctionSeconds:
          type: integer
        outageAuctionSeconds:
          type: integer
        firstSharePpm:
          description: "Only in a genesis file: the share of an incoming order that the oldest order at a price gets. The others share the rest. Time priority alone applies if it is left out."
          type: integer
        leastAllocation:
          description: "Only in a genesis file, in contracts."
          type: string
    Trigger:
      type: object
      required: [id, instrument, side, price, quantity, timeInForce, reduceOnly, source, when, level, partner, parent, clientId, label]
      properties:
        id:
          description: "The id that its order will have."
          $ref: "#/components/schemas/Integer"
        instrument:
          type: string
        side:
          $ref: "#/components/schemas/Side"
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          description: "The quantity that it would place now; 0 until its parent order has a fill."
          $ref: "#/components/schemas/Decimal"
        timeInForce:
          type: string
        reduceOnly:
          type: boolean
        source:
          description: "Either mark or index."
          type: string
        when:
          description: "Either atOrAbove or atOrBelow."
          type: string
        level:
          $ref: "#/components/schemas/Decimal"
        market:
          description: "Present, and true, if it has no limit (REDUCE-2). Its price then binds only an entry, or an option's take-profit on the index."
          type: boolean
        firedAt:
          description: "Present while a stop that has fired is still trying to trade its quantity: the time of its firing, in ISO 8601."
          $ref: "#/components/schemas/Time"
        partner:
          description: "The other trigger of its pair, which shrinks by what this one trades."
          oneOf:
            - $ref: "#/components/schemas/Integer"
            - type: "null"
        parent:
          description: "The open order that it is linked to."
          oneOf:
            - $ref: "#/components/schemas/Integer"
            - type: "null"
        clientId:
          oneOf:
            - $ref: "#/components/schemas/Integer"
            - type: "null"
        label:
          description: "A number that the trader chooses to group orders."
          type: [integer, "null"]
    Tuning:
      type: object
      required: [mode, profile, features, guard, switches, guardTrips, validator, leaders]
      properties:
        mode:
          type: string
          enum: [heuristic, online]
        profile:
          $ref: "#/components/schemas/TuningSettings"
        features:
          description: "Measured in both modes. Null on an observer, and during a validator's first second."
          oneOf:
            - $ref: "#/components/schemas/TuningFeatures"
            - type: "null"
        guard:
          description: "Null unless a guard keeps this validator from naming leaders."
          oneOf:
            - $ref: "#/components/schemas/TuningGuard"
            - type: "null"
        switches:
          description: "Changes of `profile.number` since the node started."
          type: integer
        guardTrips:
          description: "Times that a guard took over since then."
          type: integer
        validator:
          description: "False on an observer, which tunes nothing."
          type: boolean
        leaders:
          description: "The committee, in its order. Empty on an observer."
          type: array
          items:
            $ref: "#/components/schemas/TuningLeader"
    TuningFeatures:
      type: object
      required: [roundTrip, volatility]
      properties:
        roundTrip:
          description: "The time until a quorum has answered an echo, in microseconds; 0 while that is unknown."
          type: integer
        volatility:
          description: "A percentage of the volatility that margins assume, from 100 to 400."
          type: integer
    TuningGuard:
      type: object
      required: [reason, remainingSeconds]
      properties:
        reason:
          type: string
          enum: [nullifiedViews, leaderKeepsUp]
        remainingSeconds:
          type: integer
    TuningLeader:
      type: object
      required: [name, roundTripMicroseconds, slow, namedBy, passedOver]
      properties:
        name:
          type: string
        roundTripMicroseconds:
          description: "The median of the last sixteen echoes. 0 for this validator; null for a peer that is not connected or not measured yet."
          type: [integer, "null"]
        slow:
          description: "Whether this validator finds it slow."
          type: boolean
        namedBy:
          description: "Validators that ask to pass it over, this one included."
          type: integer
        passedOver:
          description: "Whether a quorum does."
          type: boolean
    TuningSettings:
      type: object
      required: [number, pauseMicroseconds]
      properties:
        number:
          description: "1 while this validator names slow leaders, and otherwise 0."
          type: integer
        pauseMicroseconds:
          description: "`consensus.minimum_block_interval`, or 0."
          type: integer
    UnderlyingStatus:
      description: "Whether an underlying can be traded now. Its prices age here even while no block comes."
      type: object
      required: [name, condition, priceAgeSeconds, fedValidators, warning, measures]
      properties:
        name:
          type: string
        condition:
          description: "It is `unknown` on a node with old prices that is starting or catching up."
          $ref: "#/components/schemas/UnderlyingStatusCondition"
        priceAgeSeconds:
          description: "Age of the index, or of the oldest unusable expiry's prices while the index is usable. Null without a price."
          type: [integer, "null"]
        fedValidators:
          description: "Validators that published that price in the last three rounds. Null on a shard."
          type: [integer, "null"]
        warning:
          description: "One sentence for people, with the likely cause. Null while the underlying is open."
          type: [string, "null"]
        measures:
          description: "Those in force."
          type: array
          items:
            $ref: "#/components/schemas/Measure"
        surface:
          description: "Absent while no open expiry has a surface."
          $ref: "#/components/schemas/SurfaceStatus"
        feeder:
          description: "Absent unless this node is a validator whose feeder tells, and always on the trading listener."
          $ref: "#/components/schemas/FeederSources"
    UnderlyingStatusCondition:
      description: "From best to worst. `unknown`: The node's own prices are old, and it cannot tell yet whether the network's are. `reduceOnly`: A measure admits only orders that reduce a position."
      type: string
      enum: [open, unknown, reduceOnly, unpriced, disputed, stale, halted]
    Upgrade:
      description: "Another version of the protocol that the validators have decided on."
      type: object
      required: [version, from]
      properties:
        version:
          type: integer
        from:
          description: "The first block that follows it."
          type: integer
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
          description: "Declared by the operator, like the next three fields; empty if not declared."
          type: string
        network:
          type: string
        country:
          type: string
        version:
          type: string
        protocolVersion:
          description: "The newest protocol version that its node supports; null if it is not connected."
          type: [integer, "null"]
        state:
          type: string
        connected:
          type: boolean
        health:
          description: "self, good, silent (no message for three seconds) or disconnected, as this node sees it."
          type: string
        silentMilliseconds:
          description: "Time since its last message."
          type: [number, "null"]
        roundTripMilliseconds:
          description: "The session's round-trip time, as measured by the kernel."
          type: [number, "null"]
        pathsMilliseconds:
          description: "The minimum round-trip times to each validator that this validator reports, in committee order; null for itself and where unknown."
          type: array
          items:
            type: [number, "null"]
        leader:
          description: "Whether it leads the current view: by rotation, or by coin once an election has named a leader."
          type: boolean
        proposed:
          description: "Number of the latest `window` final blocks that it proposed."
          type: integer
        votes:
          description: "Number of certificates that contain its vote. A certificate contains only the votes that arrived before it was complete."
          type: integer
        share:
          description: "Whether it holds a share of the group key; where `shareState` is unknown, whether it was dealt one. Null before there is a key."
          type: [boolean, "null"]
        shareState:
          description: "held, missing or unknown (not connected, not reporting, asked on an observer, or no key yet) (SHARE-6)."
          type: string
        record:
          description: "As everybody computes it from final blocks (rules H1 to H7), unlike `health`."
          $ref: "#/components/schemas/HealthRecord"
        bond:
          description: "Its bond, in USD."
          $ref: "#/components/schemas/Decimal"
        jailed:
          description: "Whether its key is barred from the validator set."
          type: boolean
        jailedThrough:
          description: "The last block of the ban, which from version 3 also lasts at least 12 hours; null if it is not jailed, or is barred permanently."
          type: [integer, "null"]
        offences:
          description: "Offences that the state records for its key, including lane forks."
          type: integer
        operatorKey:
          description: "The key that votes in place of the identity key; absent if there is none."
          type: string
        attestationKey:
          description: "The key that attests deposits and payments for it; absent if there is none (ATTEST-1)."
          type: string
        passedOver:
          description: "True while a quorum finds it too slow to wait for its proposals, as this node hears it; otherwise absent (TUNE-11)."
          type: boolean
    ValidatorChange:
      description: "A change of the set that is not in force yet."
      type: object
      required: [id, kind, summary, values, proposer, approvals, needed, state, waitsFor, proposedAt, approvedAt, scheduledAt, failures, stage, awaited, cause]
      properties:
        id:
          type: integer
        kind:
          type: string
          enum: [add, remove, replace, replaceKey, groupKey, operatorKey, address, data, upgrade, parameter, settings, underlying, role, payment, measure, correction]
        summary:
          type: string
        values:
          type: array
          items:
            $ref: "#/components/schemas/ChangedValue"
        proposer:
          description: "Name of a validator."
          type: string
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
          description: "A sentence that says what the change is waiting for and, as far as this node knows, why a member has not answered."
          type: string
        proposedAt:
          type: integer
        approvedAt:
          type: [integer, "null"]
        scheduledAt:
          type: [integer, "null"]
        failures:
          description: "Number of failed key generations for this change (CHANGE-5). It is dropped after the third or, with seven or more validators, after 2f + 1. From protocol version 5, one that only waited for present validators does not count."
          type: integer
        stage:
          description: "What it waits for. Before its resharing: approval, queue (another change), groupKey, block, upgrade, prices, or epoch before protocol version 5. During it: keys, dealings, acknowledgements and proofs. After it: succession, committeeKeys and sealedBatch, or epoch before version 5. Others may be added."
          type: string
        awaited:
          description: "The names of those who hold it up. A newcomer has its proposed name."
          type: array
          items:
            type: string
        attemptsAllowed:
          description: "The failures after which it is dropped at the latest. Only for a change of the committee."
          type: integer
        cause:
          type: string
          enum: [proposal, evidence, health, departure]
        lapsesAt:
          description: "When it lapses without a quorum (VOTE-1). Absent once it is approved, and before protocol version 7."
          $ref: "#/components/schemas/Time"
    ValidatorGroup:
      description: "Validators that declare the same value."
      type: object
      required: [name, validators]
      properties:
        name:
          description: "Empty for validators that declare nothing."
          type: string
        validators:
          type: integer
    Validators:
      type: object
      required: [validators, standbys, epoch, changes, concentratedOperators, neededProtocolVersion, view, quorum, fastQuorum, faulty, slow, keys, window, height, stateRoot, consistency]
      properties:
        validators:
          type: array
          items:
            $ref: "#/components/schemas/Validator"
        standbys:
          description: "The standby validators."
          type: array
          items:
            $ref: "#/components/schemas/StandbyValidator"
        epoch:
          description: "The number of this validator set, which counts committee changes."
          type: integer
        changes:
          description: "Changes that are not yet in force, in the order of their proposal."
          type: array
          items:
            $ref: "#/components/schemas/ValidatorChange"
        outcomes:
          description: "What became of the latest changes of the committee, oldest first: at most 16 approved ones and 16 others (CHANGE-6). Absent before protocol version 5."
          type: array
          items:
            $ref: "#/components/schemas/ChangeOutcome"
        standbyVotes:
          description: "The nominations and dismissals that lack a quorum, and the latest 16 that have lapsed. Absent if there are none."
          type: array
          items:
            $ref: "#/components/schemas/StandbyVote"
        concentratedOperators:
          description: "The declared operators that have several seats, and more than `faulty`."
          type: array
          items:
            $ref: "#/components/schemas/OperatorSeats"
        neededProtocolVersion:
          description: "The protocol version that every node needs: the one in force, or that of an approved upgrade."
          type: integer
        view:
          type: integer
        quorum:
          type: integer
        fastQuorum:
          type: integer
        faulty:
          description: "Number of Byzantine validators tolerated (f)."
          type: integer
        slow:
          description: "Number of slow or offline validators that the fast path tolerates (p)."
          type: integer
        keys:
          $ref: "#/components/schemas/GroupKeyState"
        window:
          description: "Number of recent final blocks that `proposed` and `votes` cover, at most 500."
          type: integer
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
    Vote:
      type: object
      required: [validator, publicKey, message, signature]
      properties:
        validator:
          type: integer
        publicKey:
          $ref: "#/components/schemas/Hash"
        message:
          description: "The message that this validator signed, which any Ed25519 library can verify."
          type: string
        signature:
          $ref: "#/components/schemas/Hex"
    WaitingDeposit:
      description: "A deposit that the custodian has booked, but that is in no balance yet."
      type: object
      required: [reference, number, account, amount, due]
      properties:
        reference:
          $ref: "#/components/schemas/Hash"
        number:
          description: "Null if a program has booked it with a reference of its own."
          type: [integer, "null"]
        account:
          $ref: "#/components/schemas/Hash"
        amount:
          $ref: "#/components/schemas/Decimal"
        due:
          description: "When it is credited, unless it is stopped first. An outage moves this time."
          $ref: "#/components/schemas/Time"
    WaitingDeposits:
      description: "One page of the waiting deposits."
      type: object
      required: [deposits, next, allowanceLeft, height, stateRoot, consistency]
      properties:
        deposits:
          description: "Ascending by reference."
          type: array
          items:
            $ref: "#/components/schemas/WaitingDeposit"
        next:
          description: "The `cursor` of the next page, or null on the last one."
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        allowanceLeft:
          description: "The largest deposit that a lone custodian could credit at once now. Null where no deposit waits: with funding sources, on a shard, and before protocol version 7."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
    WaterfallEvent:
      type: object
      required: [debtor, layer, payer, amount, height]
      properties:
        debtor:
          $ref: "#/components/schemas/Hash"
        layer:
          description: "The waterfall layer, 2 to 8 (LIQ-9)."
          type: integer
        payer:
          $ref: "#/components/schemas/Hash"
        amount:
          $ref: "#/components/schemas/Decimal"
        height:
          type: integer
    WhatIf:
      description: "`POST /v1/margin/what-if`: trades now, orders that come to rest now, then a move of prices. Everything is optional but the account."
      type: object
      properties:
        account:
          description: "The API requires it; the command takes it from its argument."
          $ref: "#/components/schemas/AccountText"
        cash:
          description: "Paid in, or with a minus out."
          $ref: "#/components/schemas/Decimal"
        positions:
          description: "Hypothetical trades. Trades and orders together are limited to 512."
          type: array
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
    Withdrawal:
      description: "An open withdrawal, with what the custodian needs in order to pay it."
      type: object
      required: [withdrawal, account, amount, destination, source, sourceName, requested, payableFrom, payableUntil, authorised]
      properties:
        withdrawal:
          description: "Its number."
          type: integer
        account:
          $ref: "#/components/schemas/Hash"
        amount:
          $ref: "#/components/schemas/Decimal"
        destination:
          description: "UTF-8 text, or 128 bytes that begin with ff and are encrypted to the custodian (CUSTODY-12)."
          $ref: "#/components/schemas/Hex"
        source:
          description: "Index into the sources of the genesis."
          type: integer
        sourceName:
          description: "Null where the genesis names no sources."
          type: [string, "null"]
        requested:
          $ref: "#/components/schemas/Time"
        payableFrom:
          description: "It may be paid from this time until `payableUntil`, which is null if there is no end."
          $ref: "#/components/schemas/Time"
        payableUntil:
          oneOf:
            - $ref: "#/components/schemas/Time"
            - type: "null"
        authorised:
          description: "Whether it is authorised, after which it cannot be cancelled."
          type: boolean
        height:
          description: "Only when a single withdrawal is read, like `stateRoot`, `consistency` and `proof`."
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
        proof:
          $ref: "#/components/schemas/Proof"
    Withdrawals:
      type: object
      required: [withdrawals, height, stateRoot, consistency]
      properties:
        withdrawals:
          description: "Ascending by number, at most a thousand."
          type: array
          items:
            $ref: "#/components/schemas/Withdrawal"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          $ref: "#/components/schemas/Consistency"
