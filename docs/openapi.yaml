# The HTTP API of a node, on its Unix socket. Tests/NetworkTests holds a running node against this file.
openapi: "3.1.0"
info:
  title: Novation node
  version: "0.1.0"
  summary: Reads, writes and events of one node of a Novation network.
  description: "HTTP/1.1 with JSON over the node's Unix socket. Amounts, prices and quantities are decimal strings; hashes, keys and signatures are lower-case hexadecimal; times are ISO 8601 in UTC. Keys may be added, never renamed. Whatever answers GET answers HEAD. HTTP/1.0 and Expect: 100-continue are supported; any other expectation gets 417 (expectationFailed). The first line of a request and each header may have 16 KiB, together 32 KiB, and there may be 100 headers: beyond that the answer is 400 and the connection ends. It also ends when the client is silent for limits.idle_timeout (1 minute), but for an event stream, or takes nothing of an answer for as long. Connections, bodies, requests and streams have limits in the node's configuration."
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: "http://localhost"
    description: "Any host name does: the connection is the Unix socket, /run/novation/novation.sock unless api.socket says otherwise. Where api.listen names an address, the reads are served there too, and the dashboard."
tags:
  - name: reads
    description: State at the height that the answer names.
  - name: history
    description: What is past, from the ledger on disk.
  - name: writes
    description: Signed transactions.
  - name: operation
    description: What operators and their machines look at.
paths:
  /:
    get:
      operationId: getDashboard
      tags: [operation]
      summary: "The dashboard: on the read-only listener alone"
      responses:
        "200":
          description: "A page for people."
          content:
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
      tags: [operation]
      summary: "What this node is and how it is doing"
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
      tags: [reads]
      summary: "What the network agreed on at its beginning"
      responses:
        "200":
          description: "The terms that a program needs to trade."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Genesis"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/accounts/{id}:
    get:
      operationId: getAccount
      tags: [reads]
      summary: "Balances, positions, open orders and margin of an account"
      parameters:
        - $ref: "#/components/parameters/AccountId"
        - name: instrument
          in: query
          required: false
          description: "Only what it has in this one of its positions, orders and triggers."
          schema:
            type: string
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
  /v1/accounts/{id}/greeks:
    get:
      operationId: getAccountGreeks
      tags: [reads]
      summary: "Greeks of an account's positions, and their sums by underlying"
      parameters:
        - $ref: "#/components/parameters/AccountId"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "Of what has a price."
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
  /v1/instruments:
    get:
      operationId: listInstruments
      tags: [reads]
      summary: "All instruments"
      parameters:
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
      tags: [reads]
      summary: "Greeks of one contract, bought"
      parameters:
        - $ref: "#/components/parameters/InstrumentName"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "By the surface that margin uses."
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
      tags: [reads]
      summary: "All combos with their legs and best prices"
      parameters:
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The combos. A combo's name stands where an instrument is asked for in orders, books and cancels."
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
      tags: [reads]
      summary: "The order book of an instrument, order by order"
      parameters:
        - $ref: "#/components/parameters/InstrumentName"
        - name: depth
          in: query
          required: false
          description: "Price levels of each side; all if left out."
          schema:
            type: integer
            minimum: 1
            maximum: 1000
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "Every order, in the order in which they are served."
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
      tags: [reads]
      summary: "The latest trades of an instrument"
      parameters:
        - $ref: "#/components/parameters/InstrumentName"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "At most 200 trades, newest first. Those of before the node's start are looked for in the newest 64 MiB of events."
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
  /v1/orders/{id}:
    get:
      operationId: getOrder
      tags: [reads]
      summary: "An open order"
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
  /v1/withdrawals:
    get:
      operationId: getWithdrawals
      tags: [reads]
      summary: "Open withdrawals, for whoever pays them"
      parameters:
        - $ref: "#/components/parameters/FromWithdrawal"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "At most a thousand, ascending by number."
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
      tags: [reads]
      summary: "By which rules new expiries and strikes are listed"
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
      tags: [reads]
      summary: "Network parameters, and the protocol versions that the chain has run"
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
      tags: [reads]
      summary: "Accounts in liquidation, and the funds that stand behind the market"
      parameters:
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "Ascending by account; margins and rewards at the prices of now."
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
      tags: [reads]
      summary: "The group key, and the successions by which it replaced earlier keys"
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
      tags: [operation]
      summary: "Why a proposal, an approval or a withdrawal of a change of the validators would be refused now"
      parameters:
        - $ref: "#/components/parameters/Action"
        - $ref: "#/components/parameters/Signer"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
      responses:
        "200":
          description: "The reason, or that there is none."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Refusal"
        "400":
          $ref: "#/components/responses/Malformed"
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /v1/reliability:
    get:
      operationId: getReliability
      tags: [operation]
      summary: "Distributed System Reliability: the part of what this node accepted that was final, and proven, in time"
      parameters:
        - $ref: "#/components/parameters/Target"
      responses:
        "200":
          description: "From the latest 8192 transactions that this node accepted."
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
  /v1/blocks/{height}:
    get:
      operationId: getBlock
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
      tags: [history]
      summary: "The receipt of a final transaction"
      parameters:
        - $ref: "#/components/parameters/TransactionHash"
        - $ref: "#/components/parameters/Consistency"
        - $ref: "#/components/parameters/ReadTimeout"
        - $ref: "#/components/parameters/AtLeast"
        - $ref: "#/components/parameters/Proof"
      responses:
        "200":
          description: "The receipt, also of a rejected transaction."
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
          description: "The certificate of that height or of the next one that has its own."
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
      tags: [history]
      summary: "What moved money and positions, by height, without gaps"
      description: "In the order of the chain, from the ledger on disk; next names the height to go on from. A height that the ledger lacks is an error, not a hole."
      parameters:
        - $ref: "#/components/parameters/FromHeight"
        - $ref: "#/components/parameters/ToHeight"
        - $ref: "#/components/parameters/EventAccount"
        - $ref: "#/components/parameters/EventTypes"
      responses:
        "200":
          description: "At most 2000 blocks, and somewhat above 5000 events; fewer where blocks hold very many others."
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
  /v1/stream:
    get:
      operationId: stream
      tags: [operation]
      summary: "Server-sent events of what becomes final"
      description: "Every node sends the same bytes for the same block. A stream begins now, with from at that height, or after the event named by Last-Event-ID, without a gap, as far back as the node keeps blocks. Without from, the topic books begins with a bookSnapshot of each book (of those with orders, or of those named in instruments); each book event after it replaces the levels that it names, and quantity 0 removes one. The topic orders is the same order by order: an orderSnapshot of each book, then one orders event for every block, so that their heights have no gap; each order in it replaces the one of the same number, and quantity 0 removes it."
      parameters:
        - $ref: "#/components/parameters/Topics"
        - name: instruments
          in: query
          required: false
          description: "Trades, books, orders and greeks of these instruments only, at most 64 with commas between them."
          schema:
            type: string
        - name: from
          in: query
          required: false
          description: "Height of the first block."
          schema:
            type: integer
        - name: Last-Event-ID
          in: header
          required: false
          description: "The last id that was received, of an event or a position; goes before from."
          schema:
            type: string
        - name: consistency
          in: query
          required: false
          description: "speculative tells also of blocks that this node has executed and that are not final, in events that no other stream has: first speculative, with all that the block does, which may be undone; then undone, of the same hash, or the block's own events once it is final. Of a block whose votes make it final before it is executed, as they mostly do in a network of four validators, there are only its own events. An observer executes final blocks alone, so there is nothing of this there."
          schema:
            type: string
            enum: [local, speculative]
            default: local
      responses:
        "200":
          description: "Events named block, trade, comboTrade (all legs of one trade of a combo), negotiatedTrade (all legs and makers of a trade on firm quotes), bookSnapshot, book, orderSnapshot, orders, price (an index, or the forward of an expiry: what marks follow from), settlement, marginCall, liquidation, liquidationEnded, positionMoved, positionsTransferred (the end of a transfer of positions), waterfall, certificate and greeks, whose data are the schemas BlockEvent, Trade, ComboTradeEvent, NegotiatedTradeEvent, BookEvent (twice), OrdersEvent (twice), PriceEvent, SettlementEvent, MarginCallEvent, LiquidationEvent, LiquidationEndedEvent, PositionMovedEvent, PositionsTransferredEvent, WaterfallEvent, CertificateEvent and InstrumentGreeks. The id of an event is its height, or begins with height.sequence inside a block; a certificate comes when it is made, is not sent again, and has no id; snapshots have none either, so that whoever has not had them all begins anew; nor have greeks, which come at first and after every block with prices, of the newest state; nor speculative and undone, whose data are SpeculativeEvent and UndoneEvent. A client that falls behind is cut off. An id without data is the position of the stream, and no event: it comes first, after any snapshots, and then once a second while blocks have no matching event. A quiet stream has a comment every 15 seconds, or four times in limits.idle_timeout if that is more often. A browser's EventSource gets an empty stream with a retry field in place of 429 or 5xx."
          content:
            text/event-stream:
              schema:
                type: string
        "400":
          $ref: "#/components/responses/Malformed"
        "410":
          description: "Events that far back are not kept here (gone)."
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
      tags: [writes]
      summary: "Submit a signed transaction"
      description: "Sending the same bytes again is safe: they execute at most once and the answer is the receipt of the first time."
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
          description: "Final, or proven: the receipt."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Receipt"
        "202":
          description: "With wait=accepted: passed on, not final."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Receipt"
        "400":
          $ref: "#/components/responses/Malformed"
        "409":
          $ref: "#/components/responses/Conflict"
        "413":
          $ref: "#/components/responses/TooLarge"
        "422":
          description: "Final, and rejected by the engine; error says why. Nothing was executed."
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
      tags: [reads]
      summary: "Margin of an account as it would be; changes nothing"
      description: "Trades that happen now, orders that come to rest now, then a move of the market, answered by the engine itself on the state that a read would see. On the Unix socket alone."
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
          description: "Before and after."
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
  /v1/oracle/lines:
    post:
      operationId: publishLines
      tags: [writes]
      summary: "Prices of a feeder for this validator to sign, as JSON lines; on the Unix socket alone"
      description: "A line is {underlying, price, time} for an index, or {underlying, expiry, forward, volatilities, time} for a surface of nine volatilities. Each is judged for itself: what is malformed, unlisted, stale, early or wild is refused and counted. At most 1024 lines."
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema:
              type: string
      responses:
        "200":
          description: "What became of the lines."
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
  /v1/test/observations:
    post:
      operationId: publishObservations
      tags: [writes]
      summary: "Prices that this validator publishes from now on; test networks only"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Observations"
      responses:
        "200":
          description: "Taken."
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Accepted"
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
  /metrics:
    get:
      operationId: getMetrics
      tags: [operation]
      summary: "Metrics in the text format of Prometheus"
      responses:
        "200":
          description: "The metrics."
          content:
            "text/plain; version=0.0.4; charset=utf-8":
              schema:
                type: string
        "429":
          $ref: "#/components/responses/SlowDown"
        "500":
          $ref: "#/components/responses/Internal"
        "503":
          $ref: "#/components/responses/Unavailable"
  /healthz:
    get:
      operationId: getHealth
      tags: [operation]
      summary: "Whether the process answers"
      responses:
        "200":
          description: "It does."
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
      tags: [operation]
      summary: "Whether the node has a quorum in reach, is not behind and, as a validator, holds its share of the group key"
      responses:
        "200":
          description: "It is ready."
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
    AccountId:
      name: id
      in: path
      required: true
      description: "An account is its public key."
      schema:
        type: string
        pattern: "^[0-9a-f]{64}$"
    InstrumentName:
      name: name
      in: path
      required: true
      description: "Such as BTC-27MAR26-100000-C, or BTC-27MAR26 for a future."
      schema:
        type: string
    OrderId:
      name: id
      in: path
      required: true
      description: "The id of a receipt."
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
      description: "The lowest number."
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
      description: "The name of the transaction: the hash of its canonical bytes."
      schema:
        type: string
        pattern: "^[0-9a-f]{64}$"
    Consistency:
      name: consistency
      in: query
      required: false
      description: "linearizable sees every write that was acknowledged before the read, anywhere, and needs a quorum; causal waits until this node has the height of atLeast; local is what this node has; speculative is what it has executed and may still undo."
      schema:
        type: string
        enum: [linearizable, causal, local, speculative]
        default: linearizable
    AtLeast:
      name: atLeast
      in: query
      required: false
      description: "Refuse with 503 below this height."
      schema:
        type: integer
        minimum: 0
    ReadTimeout:
      name: timeout
      in: query
      required: false
      description: "Seconds that a quorum, or the height of atLeast, may take, before the answer is 503; 5 at most, whatever is asked for."
      schema:
        type: integer
        minimum: 1
        maximum: 300
        default: 5
    FromHeight:
      name: from
      in: query
      required: false
      description: "First height; the oldest of this ledger if left out."
      schema:
        type: integer
    ToHeight:
      name: to
      in: query
      required: false
      description: "Last height; the newest stored one if left out."
      schema:
        type: integer
    EventAccount:
      name: account
      in: query
      required: false
      description: "Only this account's side of each event."
      schema:
        type: string
        pattern: "^[0-9a-f]{64}$"
    EventTypes:
      name: types
      in: query
      required: false
      description: "Comma-separated types; all if left out."
      schema:
        type: string
    Target:
      name: target
      in: query
      required: false
      description: "One more deadline in milliseconds."
      schema:
        type: integer
        minimum: 1
        maximum: 60000
    Proof:
      name: proof
      in: query
      required: false
      description: "Add a proof of every record behind the answer, or the certificate of a block or transaction; waits for it."
      schema:
        type: string
        enum: ["true", "false", "1", "0"]
        default: "false"
    Votes:
      name: votes
      in: query
      required: false
      description: "Add the validators' own votes, which the genesis is enough to check."
      schema:
        type: string
        enum: ["true", "false", "1", "0"]
        default: "false"
    Action:
      name: action
      in: query
      required: true
      description: "The action as it would stand in a transaction, in hexadecimal digits."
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
      description: "Price levels of each side."
      schema:
        type: integer
        minimum: 1
        maximum: 1000
        default: 20
    Topics:
      name: topics
      in: query
      required: false
      description: "Some of blocks, trades, books, orders, marks, settlements, margin, liquidations, certificates and greeks (of the instruments that are named), with commas between them."
      schema:
        type: string
        default: "blocks,trades"
    Wait:
      name: wait
      in: query
      required: false
      description: "final waits for finality and execution; proven also for the certificate, which the receipt then carries; accepted does not wait."
      schema:
        type: string
        enum: [final, proven, accepted]
        default: final
    Timeout:
      name: timeout
      in: query
      required: false
      description: "Seconds to wait, before the answer is 503 with code unknown."
      schema:
        type: integer
        minimum: 1
        maximum: 300
        default: 30
  responses:
    Malformed:
      description: "The request cannot be understood."
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    NotFound:
      description: "There is no such thing in the state that the consistency asks for, or this node keeps it no more."
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Conflict:
      description: "The nonce was drawn outside the accepted window, the transaction has expired, it needs a protocol version that is not active (notActive), or the node is no validator."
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
    SlowDown:
      description: "This node holds as much unfinished work as it may; send again later."
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Internal:
      description: "The node could not answer; its log says why."
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Unavailable:
      description: "No quorum in reach (noQuorum), behind atLeast (tooOld), no certificate yet (notCertified), outcome not known in time (unknown), not a validator (noLane), not ready (notReady) or stopping."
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
    ErrorDetail:
      type: object
      required: [code, message, hint]
      properties:
        code:
          type: string
          description: "Stable name of the reason."
        message:
          type: string
        hint:
          type: string
          description: "What to do."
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
          description: "Height of the network, as far as it is known here."
        blocksPerSecond:
          type: [number, "null"]
          description: "Lately; null while there is nothing to compare."
        secondsLeft:
          type: [integer, "null"]
          description: "An estimate; null where there is none."
        stateHeight:
          type: [integer, "null"]
          description: "Height of the state that is fetched in the place of all blocks before it; null while blocks are executed."
        statePercent:
          type: [number, "null"]
          description: "How much of that state is there."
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
      description: "Shares of the group key, as this node sees them now."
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
          description: "Shares that make a signature."
        noSpare:
          type: boolean
          description: "Losing one more holder would stop certificates, or they have stopped."
        certificateAgeSeconds:
          type: [integer, "null"]
          description: "Since the newest certificate reached this node, or since its start; null without a group key."
        certificatesStale:
          type: boolean
          description: "Blocks have become final for 10 s without a certificate."
    LedgerForecast:
      type: object
      description: "The size of this node's ledger, and when it will be full at the growth of about the last 15 minutes."
      required: [fileBytes, liveBytes, limitBytes, limitedBy, growthBytesPerDay, daysLeft, plateauBytes]
      properties:
        fileBytes:
          type: integer
        liveBytes:
          type: integer
          description: "The part of the file that holds data; the rest is reused before the file grows."
        limitBytes:
          type: integer
          description: "How large the file can become."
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
          description: "The file size that retention stays within; null without retention, or if that is beyond the limit."
    SafeToStop:
      type: object
      description: "Whether the other validators keep the voting quorum and the signing threshold without this node."
      required: [safe, reason]
      properties:
        safe:
          type: boolean
        reason:
          type: string
    Status:
      type: object
      required: [chainId, name, network, height, view, epoch, stateRoot, groupKey, groupKeyGeneration, role, index, standby, syncing, sync, peers, observers, validators, quorum, finality, certifiedHeight, storedHeight, totals, marketTime, clockRate, uptimeSeconds, version, protocolVersion, newestProtocolVersion, upgrade, shares, safeToStop, warnings, consistency]
      properties:
        chainId:
          $ref: "#/components/schemas/Hash"
        name:
          type: string
        network:
          type: string
          description: "test allows a market clock of its own."
        height:
          type: integer
          description: "Of the last final, executed block."
        view:
          type: integer
        epoch:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        groupKey:
          type: ["string", "null"]
          description: "Null until the first group key exists."
        groupKeyGeneration:
          type: integer
          description: "How often the group key has been replaced."
        role:
          type: string
          description: "validator or observer"
        index:
          type: [integer, "null"]
          description: "Of this validator; null for an observer."
        standby:
          oneOf:
            - $ref: "#/components/schemas/OwnStandby"
            - type: "null"
        syncing:
          type: boolean
        sync:
          description: "While syncing: how far the network is, and how this node comes along; null otherwise."
          oneOf:
            - $ref: "#/components/schemas/Sync"
            - type: "null"
        peers:
          type: integer
          description: "Validators connected."
        observers:
          type: integer
          description: "Observers connected to this node."
        validators:
          type: integer
        quorum:
          type: integer
        finality:
          $ref: "#/components/schemas/Finality"
        certifiedHeight:
          type: integer
          description: "Height whose state a quorum has signed."
        storedHeight:
          type: integer
          description: "Height up to which the ledger on disk holds everything."
        totals:
          $ref: "#/components/schemas/Totals"
        marketTime:
          $ref: "#/components/schemas/Time"
        clockRate:
          type: integer
          description: "Seconds of the market clock in a real second."
        uptimeSeconds:
          type: integer
        version:
          type: string
        protocolVersion:
          type: integer
          description: "Version of the protocol in force."
        newestProtocolVersion:
          type: integer
          description: "The newest that this node runs."
        shares:
          $ref: "#/components/schemas/Shares"
        safeToStop:
          $ref: "#/components/schemas/SafeToStop"
        ledger:
          $ref: "#/components/schemas/LedgerForecast"
        upgrade:
          description: "The version that the validators have decided on, and the first block that follows it; null for none."
          oneOf:
            - $ref: "#/components/schemas/Upgrade"
            - type: "null"
        warnings:
          type: array
          items:
            type: string
        consistency:
          type: string
          description: "local: a node says this of itself."
    OwnStandby:
      type: object
      description: "This node stands by to take a validator's place; null where it does not."
      required: [state, restEpochs, rejoins]
      properties:
        state:
          type: string
          enum: [nominated, standby, resting, ready]
        restEpochs:
          type: integer
          description: "Epochs before it may say that it is ready."
        rejoins:
          type: boolean
          description: "It will say so by itself."
    Finality:
      type: object
      description: "From submission to finality and execution, as this node measured it."
      required: [p50Milliseconds, p99Milliseconds, samples]
      properties:
        p50Milliseconds:
          type: [number, "null"]
          description: "Of the latest transactions submitted here; null before the first."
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
          description: "In the order that instrument numbers refer to."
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
        matching:
          type: object
          description: "Of an arriving order the first one at a price gets firstSharePpm, the others the rest in proportion; 1000000 is by time alone."
          required: [firstSharePpm, leastAllocation]
          properties:
            firstSharePpm:
              type: integer
            leastAllocation:
              $ref: "#/components/schemas/Decimal"
        fees:
          type: object
          description: "Parts per million of the index for each contract; of an option at most premiumCapPpm of its premium."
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
              description: "Whole days before today whose turnover counts for the tiers."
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
          description: "Of the state in which the node said so; the terms hold in every one."
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "local"
    RiskTerms:
      type: object
      description: "Parameters of the margin (rules 21 to 23, Z1, Z2 and Y3 of docs/spec/clearing.md), in parts per million."
      required: [priceRangePpm, priceRangeMostPpm, shortOptionPpm, deltaPpm, maintenancePpm, maintenanceShortOptionPpm, basisPpm, vegaPpm, skewPpm, termPpm, haircutPpm, surfaceMovePpm]
      properties:
        priceRangePpm:
          type: integer
          description: "How far the scenarios move the index at least."
        priceRangeMostPpm:
          type: integer
          description: "How far they move it at most, when the index has moved much."
        shortOptionPpm:
          type: integer
          description: "Of the index for each option contract short."
        deltaPpm:
          type: integer
          description: "Of the index for the net delta."
        maintenancePpm:
          type: integer
          description: "Part of the worst scenario that is maintenance margin."
        maintenanceShortOptionPpm:
          type: integer
          description: "Part of the short-option charge that is maintenance margin."
        basisPpm:
          type: integer
          description: "Part of each expiry's own loss that counts."
        vegaPpm:
          type: integer
          description: "Part of the vega between expiries that is margin."
        skewPpm:
          type: integer
          description: "How much the volatility two standard deviations from the forward changes when the surface tilts."
        termPpm:
          type: integer
          description: "How far short and long expiries go towards their shocks when they move apart."
        haircutPpm:
          type: integer
          description: "Part of a long option's value that is no collateral."
        surfaceMovePpm:
          type: integer
          description: "How far a fitted surface moves in a round, in volatility a year; 0: none are fitted."
    TradingTerms:
      type: object
      description: "Price bands (B1 to B3) in parts per million of the mark, the index and volatility, and lengths of call auctions (A4); with 0 there is none."
      required: [limitOfMarkPpm, limitOfIndexPpm, bandOfMarkPpm, bandOfIndexPpm, limitOfVolatilityPpm, bandOfVolatilityPpm, openingAuctionSeconds, volatilityAuctionSeconds, outageAuctionSeconds]
      properties:
        limitOfMarkPpm:
          type: integer
          description: "How far beyond the mark an order may be priced: the larger of this and the next."
        limitOfIndexPpm:
          type: integer
        bandOfMarkPpm:
          type: integer
          description: "How far from the mark the book trades: the larger of this and the next."
        bandOfIndexPpm:
          type: integer
        limitOfVolatilityPpm:
          type: integer
          description: "For options in the place of the other two."
        bandOfVolatilityPpm:
          type: integer
          description: "For options in the place of the other two."
        openingAuctionSeconds:
          type: integer
        volatilityAuctionSeconds:
          type: integer
        outageAuctionSeconds:
          type: integer
    LiquidationTerms:
      type: object
      description: "Rules L1 to L11."
      required: [enabled, insurance, houseCapital, graceSeconds, fundNoticeSeconds, bookTurns, auctionTurns, lastTurns]
      properties:
        enabled:
          type: boolean
          description: "False: a margin call stops at reducing orders."
        insurance:
          description: "What the insurance fund began with."
          $ref: "#/components/schemas/Decimal"
        houseCapital:
          description: "What the house's own capital began with."
          $ref: "#/components/schemas/Decimal"
        graceSeconds:
          type: integer
          description: "No liquidation for so long after an outage of prices."
        fundNoticeSeconds:
          type: integer
          description: "How long a share of the default fund stays at least."
        bookTurns:
          type: integer
        auctionTurns:
          type: integer
        lastTurns:
          type: integer
    Account:
      type: object
      required: [account, balances, positions, orders, triggers, margin, fees, delegations, owner, subAccount, subAccounts, acceptances, protections, lease, height, stateRoot, consistency]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        balances:
          type: object
          description: "By currency."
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
          description: "Orders that wait for a price, and have not fired."
          items:
            $ref: "#/components/schemas/Trigger"
        margin:
          $ref: "#/components/schemas/Margin"
        fees:
          type: object
          description: "What trades cost the account today, in parts per million of the index for each contract. Turnover is counted only where the genesis has fee tiers, and is 0 elsewhere."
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
          description: "Of a sub-account: the main account of the key that commands it."
        subAccount:
          type: [integer, "null"]
          description: "Of a sub-account: its number."
        subAccounts:
          type: array
          description: "Of a main account."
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
          description: "Transfers of positions that it waits for."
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
          description: "What the account's quotes may trade, by underlying, and what they have traded."
          items:
            $ref: "#/components/schemas/Protection"
        lease:
          type: [object, "null"]
          description: "All orders are cancelled when the account has been silent for so long."
          required: [span, until]
          properties:
            span:
              type: string
              description: "Such as 30s."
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
      description: "Limits in the words of the action protect; null for none."
      required: [underlying, window, quantity, delta, vega, trades, freeze, used, windowEnds, isFrozen, frozenUntil]
      properties:
        underlying:
          type: string
        window:
          type: string
          description: "Span that the limits count in, such as 5s."
        quantity:
          type: ["string", "null"]
          description: "Contracts."
        delta:
          type: ["string", "null"]
          description: "Net, in contracts."
        vega:
          type: ["string", "null"]
          description: "Net, USD for one point of volatility."
        trades:
          type: [integer, "null"]
          description: "Number of fills."
        freeze:
          type: ["string", "null"]
          description: "How long quotes are refused after a limit was reached; null: until the limits are set again."
        used:
          type: object
          description: "What quotes have traded in the window that runs."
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
          description: "Null when no window runs: the next fill begins one."
        isFrozen:
          type: boolean
          description: "Whether quotes are refused."
        frozenUntil:
          type: ["string", "null"]
          description: "Null where they are taken, and where they are refused until the limits are set again."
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
          description: "The last height at which it counts."
        underlyings:
          type: array
          description: "What it may trade; empty for everything."
          items:
            type: string
        orderNotional:
          type: ["string", "null"]
          description: "Most that one order may be worth at the index, USD."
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
      required: [mode, equity, initial, maintenance, excess]
      properties:
        mode:
          type: string
          description: "standard, fullyCollateralised, or marginCall: reducing orders only."
        equity:
          $ref: "#/components/schemas/Decimal"
        initial:
          $ref: "#/components/schemas/Decimal"
        maintenance:
          $ref: "#/components/schemas/Decimal"
        excess:
          $ref: "#/components/schemas/Decimal"
    Order:
      type: object
      required: [id, instrument, side, price, quantity, filled, remaining, shown, volatility, state, timeInForce, goodTill, untilHeight, reduceOnly, postOnly, clientId, label]
      properties:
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
          description: "What the book shows of an iceberg; null for other orders."
        volatility:
          type: ["string", "null"]
          description: "What its price follows, a year; null for other orders."
        state:
          type: string
        timeInForce:
          type: string
          description: "gtc, gtt, gth or auctionOnly"
        goodTill:
          type: ["string", "null"]
          description: "When a gtt order ends, ISO 8601; null for other orders."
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
          description: "The trader's own number for orders that belong together."
    Trigger:
      type: object
      required: [id, instrument, side, price, quantity, timeInForce, reduceOnly, source, when, level, partner, parent, clientId, label]
      properties:
        id:
          type: string
          description: "The number that its order will have."
        instrument:
          type: string
        side:
          type: string
          description: "buy or sell"
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          type: string
          description: "What it would place now; 0 while it waits for the order that it guards."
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
        partner:
          type: ["string", "null"]
          description: "The trigger that goes when this one fires."
        parent:
          type: ["string", "null"]
          description: "The open order that it is linked to."
        clientId:
          type: ["string", "null"]
        label:
          type: [integer, "null"]
          description: "The trader's own number for orders that belong together."
    Custody:
      type: object
      description: "Where money is kept, and how much may leave (rules O1 to O8); left out where the custodian alone books it."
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
      description: "height, stateRoot, consistency and proof stand with a single one."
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
        source:
          type: integer
          description: "Place in the sources of the genesis."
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
          description: "Nobody can take it back any more."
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
      required: [protocolVersion, parameters, activations, height, stateRoot, consistency]
      properties:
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
      description: "Rules E1 to E4."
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
          description: "On each side of the index."
        stepPpm:
          type: integer
          description: "Largest distance of strikes, of the index."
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
      required: [name, kind, underlying, strike, expiry, state, tick, lot, markPrice, index, bestBid, bestAsk, lastPrice, volume, openInterest, settlementPrice, auction]
      properties:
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
          description: "Of the latest trade."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        volume:
          description: "Contracts traded since it was listed."
          $ref: "#/components/schemas/Decimal"
        openInterest:
          $ref: "#/components/schemas/Decimal"
        settlementPrice:
          description: "Of the underlying; null until it is settled."
          oneOf:
            - $ref: "#/components/schemas/Decimal"
            - type: "null"
        auction:
          description: "A running call auction, and what it would trade if it ended now."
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
      required: [name, legs, tick, lot, volume, markPrice, bestBid, bestAsk, impliedBid, impliedAsk]
      properties:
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
                description: "Contracts in one contract of the combo; negative if its buyer sells them."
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
          description: "What the best orders for its legs pay for it."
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
                description: "Account."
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
          description: "In the order in which they are served."
          items:
            $ref: "#/components/schemas/BookOrder"
        asks:
          type: array
          description: "In the order in which they are served."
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
      description: "An order as everybody may see it; quantity is what the book shows of it, in a stream 0 once it is gone."
      required: [order, price, quantity, priority]
      properties:
        order:
          type: string
          description: "Its number."
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          $ref: "#/components/schemas/Decimal"
        priority:
          type: integer
          description: "At a price the smallest is served first."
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
          description: "How many."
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
    Trades:
      type: object
      required: [trades, height, stateRoot, consistency]
      properties:
        trades:
          type: array
          items:
            $ref: "#/components/schemas/Trade"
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
      required: [insurance, houseCapital, defaultFund, claims, required, houseRequired, coverage, members, backstops]
      properties:
        insurance:
          $ref: "#/components/schemas/Decimal"
        houseCapital:
          $ref: "#/components/schemas/Decimal"
        defaultFund:
          $ref: "#/components/schemas/Decimal"
        claims:
          $ref: "#/components/schemas/Decimal"
        required:
          description: "What the default fund should be: the unpaid losses of the two owners who are hit hardest in one stress scenario (rule L12)."
          $ref: "#/components/schemas/Decimal"
        houseRequired:
          description: "What the house's capital should be: a quarter of that."
          $ref: "#/components/schemas/Decimal"
        coverage:
          description: "The default fund by what it should be; null where nothing is required."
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
          description: "What the receiver's average price is made from, signed as quantity: price times quantity, or between accounts of one owner what was paid when it was opened."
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
          description: "How many; they are the events before."
        cash:
          type: string
          description: "From `from` to `to`; negative the other way."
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
          description: "2 to 8, see docs/spec/clearing.md"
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
          description: "The largest move of the grid of scenarios, as a fraction of the index (rule Z4)."
          $ref: "#/components/schemas/Decimal"
        nextPriceRange:
          description: "The same from the next hour of market time on."
          $ref: "#/components/schemas/Decimal"
        expiries:
          type: array
          items:
            $ref: "#/components/schemas/OracleExpiry"
    OracleExpiry:
      type: object
      required: [expiry, forward, round, confidence, volatilities, surface]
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
          description: "The fitted surface; null where volatilities are interpolated."
          oneOf:
            - $ref: "#/components/schemas/OracleSurface"
            - type: "null"
    OracleSurface:
      type: object
      required: [slice, fault]
      properties:
        slice:
          description: "Null before the first that was accepted."
          oneOf:
            - $ref: "#/components/schemas/OracleSlice"
            - type: "null"
        fault:
          type: string
          description: "What was wrong with the latest round: none, shape, wings, butterfly, calendar or jump. Unless it is none, the expiry is degraded."
    OracleSlice:
      type: object
      description: "Total variance w(k) = a + b (rho (k - m) + sqrt((k - m)^2 + sigma^2)) at k = ln(strike / forward)."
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
          description: "Seconds of market time to the expiry that the variance is for; it falls with them."
        round:
          type: integer
    Refusal:
      type: object
      required: [code, message, height, stateRoot, consistency]
      properties:
        code:
          type: ["string", "null"]
          description: "As in a receipt; notActive before the upgrade that a change needs; notConnected or notSynced where the node of a new validator does not follow yet; null where nothing stands in the way."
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
          description: "How often the group key has been replaced."
        state:
          type: string
          enum: [none, active, failing, generating, endorsing]
          description: "While failing, resharings lack shares. While generating and endorsing, the key is being replaced."
        committee:
          type: array
          description: "Identity keys of the present validators, in their order."
          items:
            $ref: "#/components/schemas/Hash"
        successions:
          type: array
          description: "Oldest first."
          items:
            $ref: "#/components/schemas/KeySuccession"
        height:
          type: integer
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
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
      required: [validators, standbys, epoch, changes, neededProtocolVersion, view, quorum, fastQuorum, faulty, slow, keys, window, height, stateRoot, consistency]
      properties:
        validators:
          type: array
          items:
            $ref: "#/components/schemas/Validator"
        standbys:
          type: array
          description: "Those who may take a validator's place."
          items:
            $ref: "#/components/schemas/StandbyValidator"
        epoch:
          type: integer
          description: "Number of this set: it counts changes of who decides."
        changes:
          type: array
          description: "Changes of the set that are not in force yet, in the order of proposing."
          items:
            $ref: "#/components/schemas/ValidatorChange"
        neededProtocolVersion:
          type: integer
          description: "Version of the protocol that every node needs: the one in force, or that of a decided upgrade."
        view:
          type: integer
        quorum:
          type: integer
        fastQuorum:
          type: integer
        faulty:
          type: integer
          description: "How many may fail in any way."
        slow:
          type: integer
          description: "How many may be slow or down while the fast path works."
        keys:
          $ref: "#/components/schemas/GroupKeyState"
        window:
          type: integer
          description: "Latest final blocks behind proposed and votes, at most 500."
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
          description: "As its operator says, like the three that follow; empty where it does not."
        network:
          type: string
        country:
          type: string
        version:
          type: string
        protocolVersion:
          type: [integer, "null"]
          description: "The newest version of the protocol that its node runs; null where it is not connected."
        state:
          type: string
        connected:
          type: boolean
        health:
          type: string
          description: "self, good, silent (no message for three seconds) or disconnected, as this node sees it"
        silentMilliseconds:
          type: [number, "null"]
          description: "Since its last message."
        roundTripMilliseconds:
          type: [number, "null"]
          description: "As the kernel measures it on the session."
        pathsMilliseconds:
          type: array
          description: "Least round trips to each validator, in their order, as this one measures them and says; null for itself and where nothing is known here."
          items:
            type: [number, "null"]
        leader:
          type: boolean
          description: "Of the present view."
        proposed:
          type: integer
        votes:
          type: integer
          description: "Certificates with its vote; only votes that came in time to be needed are in one."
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
          description: "USD that it has posted."
        jailed:
          type: boolean
          description: "Its key is barred from the validators."
        jailedThrough:
          type: [integer, "null"]
          description: "The last block in which it is; null: not at all, or for ever."
        offences:
          type: integer
          description: "That the state remembers of its key, with lane forks."
    HealthRecord:
      type: object
      description: "What final blocks showed of a validator in the windows that are open: the same at every node, unlike health."
      required: [faults, counted, led, missed, foundLateBy, silentEpochs, rounds, absent, far]
      properties:
        faults:
          type: array
          items:
            type: string
            enum: [leader, late, silent, absent, far]
        counted:
          type: array
          description: "Those of them for which it loses its place."
          items:
            type: string
            enum: [late, silent, absent, far]
        led:
          type: integer
          description: "Views of its own that became final blocks."
        missed:
          type: integer
          description: "Views of its own that were skipped."
        foundLateBy:
          type: integer
          description: "Validators that found it late in this epoch."
        silentEpochs:
          type: integer
          description: "Epochs in a row in which nothing of its lane was ordered."
        rounds:
          type: integer
        absent:
          type: integer
          description: "Rounds of an index without its price."
        far:
          type: integer
          description: "Rounds in which its price was far from the median."
    StandbyValidator:
      type: object
      required: [name, publicKey, address, state, nominations, restEpochs, removals, failures, leavesSeat]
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
          description: "Epochs before it may say that it is ready."
        removals:
          type: integer
          description: "How often it was put on standby."
        failures:
          type: integer
          description: "Times that shares could not be made with it."
        leavesSeat:
          type: boolean
          description: "The place that it left is empty."
    ValidatorChange:
      type: object
      required: [id, kind, summary, proposer, approvals, needed, state, waitsFor, proposedAt, approvedAt, scheduledAt, failures]
      properties:
        id:
          type: integer
        kind:
          type: string
          enum: [add, remove, replaceKey, address, data, upgrade, parameter]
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
          description: "What has to happen before it goes on, as a sentence."
        proposedAt:
          type: integer
        approvedAt:
          type: [integer, "null"]
        scheduledAt:
          type: [integer, "null"]
        failures:
          type: integer
          description: "Key generations for it that failed; after the third it is dropped."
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
          description: "Shares that make a signature."
        holders:
          type: integer
        generating:
          type: [integer, "null"]
          description: "Epoch for which new shares are being made."
        pending:
          type: boolean
          description: "New shares are there and sign from the next epoch on."
        failuresInARow:
          type: integer
        epochBlocks:
          type: integer
    WhatIf:
      type: object
      required: [account]
      properties:
        account:
          $ref: "#/components/schemas/Hash"
        cash:
          $ref: "#/components/schemas/Decimal"
        positions:
          type: array
          description: "Trades; at most 512 of them and orders together."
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
    SupposedTrade:
      type: object
      required: [instrument, quantity]
      properties:
        instrument:
          type: string
        quantity:
          $ref: "#/components/schemas/Decimal"
        price:
          description: "At the mark if left out."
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
          description: "Of index and forwards, as a fraction, from -0.99 to 9."
          $ref: "#/components/schemas/Decimal"
        volatility:
          description: "Added to every volatility, from -5 to 5."
          $ref: "#/components/schemas/Decimal"
        days:
          $ref: "#/components/schemas/Decimal"
    MarginAnswer:
      type: object
      required: [account, before, after, covered, balances, positions, fees, height, stateRoot, consistency]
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
        balances:
          type: object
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
      description: "Of one contract, bought. vega is for 1.00 of volatility, theta for a year."
      required: [instrument, price, forward, volatility, days, delta, gamma, vega, theta, vegaPerPoint, thetaPerDay]
      properties:
        instrument:
          type: string
        quantity:
          description: "Only in an account."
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
          description: "From 1, within the request, blank lines not counted."
        reason:
          type: string
          description: "malformed, unlisted, stale, early or wild"
        message:
          type: string
    Events:
      type: object
      required: [events, from, to, next, first, head, height, stateRoot, consistency]
      properties:
        events:
          type: array
          items:
            $ref: "#/components/schemas/LedgerEvent"
        from:
          type: integer
        to:
          type: integer
          description: "Last height that was looked at."
        next:
          type: [integer, "null"]
          description: "Where to go on; null at the end of what was asked for."
        first:
          type: integer
          description: "Oldest height of this ledger."
        head:
          type: integer
        height:
          type: integer
          description: "The same as head."
        stateRoot:
          $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "local"
    LedgerEvent:
      type: object
      description: "One account's side of an event; fields that say nothing for its type are left out."
      required: [height, time, sequence, type, account]
      properties:
        height:
          type: integer
        time:
          $ref: "#/components/schemas/Time"
        sequence:
          type: integer
          description: "Of the event in the chain; both sides of a trade have the same."
        type:
          type: string
          description: "deposit, withdrawal, withdrawalPaid, withdrawalRefused, transfer, trade, settlement, positionMoved, gain, waterfall, fundShare, claimPaid, bond, offence or positionsTransferred"
        account:
          $ref: "#/components/schemas/Hash"
        counterparty:
          $ref: "#/components/schemas/Hash"
        instrument:
          type: string
        quantity:
          description: "Bought, or with a minus sold."
          $ref: "#/components/schemas/Decimal"
        price:
          $ref: "#/components/schemas/Decimal"
        amount:
          description: "What the account received, or with a minus paid, without the fee; none for a trade of futures: what closing them pays is a gain."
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
          description: "The combo whose leg it is, negotiated for a trade on a firm quote, the number of a withdrawal, the account of the house that a transfer is with (insurance, fees), the layer of the waterfall, the new share of the fund, the new bond, or what an offence was and cost."
    Reliability:
      type: object
      required: [deadlines, final, proven, window, blocks, predicted, structure, height, stateRoot, consistency]
      properties:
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
          description: "From the measured times, moved by what the paths between validators take more or less; empty where this node measures none."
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
          description: "local: these are this node's own samples"
    ReliabilityDeadline:
      type: object
      required: [milliseconds, samples, final, proven]
      properties:
        milliseconds:
          type: integer
        samples:
          type: integer
          description: "Transactions that were accepted at least this long ago."
        final:
          $ref: "#/components/schemas/ReliabilityShare"
        proven:
          $ref: "#/components/schemas/ReliabilityShare"
    ReliabilityShare:
      type: object
      description: "A share from 0 to 1, and the bounds that hold the true probability with 95 % confidence (Wilson); null without a sample."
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
          description: "The validator's own price observations, one a round."
        seconds:
          type: number
        unfinished:
          type: integer
        refused:
          type: integer
          description: "Not accepted, so no sample; since start."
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
          description: "Since start, like the numbers below."
        fast:
          type: integer
        viewsEntered:
          type: integer
        viewsSkipped:
          type: integer
    ReliabilityPrediction:
      type: object
      required: [scenario, down, pathsMilliseconds, deadlines]
      properties:
        scenario:
          type: string
          description: "now, oneDown (one more than now) or faultyDown (as many as may be faulty)"
        down:
          type: array
          description: "Names of the validators that are down in it: of several choices the one that costs most."
          items:
            type: string
        pathsMilliseconds:
          type: [number, "null"]
          description: "Of the time until finality, the mean part on the paths; null where nothing becomes final."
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
          description: "From 0 to 1; null without a sample."
    ReliabilityStructure:
      type: object
      required: [validators, hosts, faulty, quorum, fastQuorum, reached, spare, toStop, toBreak, operators, networks, countries, versions]
      properties:
        validators:
          type: integer
        hosts:
          type: integer
          description: "Different host names or addresses of the genesis."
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
          description: "Of those that are reached, how many may still be lost."
        toStop:
          $ref: "#/components/schemas/Fewest"
        toBreak:
          $ref: "#/components/schemas/Fewest"
        operators:
          type: array
          description: "As genesis and changes of the set declare it, the largest first; so with networks, countries and versions."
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
          description: "Empty for validators that say nothing."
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
          description: "Null unless all validators name theirs."
    Block:
      type: object
      required: [height, hash, parent, stateRoot, timestamp, view, leader, transactions, consistency]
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
        transactions:
          type: array
          items:
            $ref: "#/components/schemas/Hash"
        consistency:
          type: string
          description: "As asked for; a final block does not change"
        proof:
          $ref: "#/components/schemas/BlockProof"
    BlockProof:
      type: object
      description: "The certificate that covers the block, and the headers from the block's own up to it; none where it is the block's."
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
          description: "Place in the order of execution of its block."
        stateRoot:
          oneOf:
            - $ref: "#/components/schemas/Hash"
            - type: "null"
        status:
          type: string
          description: "final, accepted, rejected or unknown"
        orders:
          type: array
          items:
            $ref: "#/components/schemas/ReceiptOrder"
        fills:
          type: array
          items:
            $ref: "#/components/schemas/Fill"
        withdrawals:
          type: array
          description: "Numbers of the withdrawals that it asked for, if any."
          items:
            type: integer
        combos:
          type: array
          description: "Names of the combos that it made, if any."
          items:
            type: string
        refused:
          type: array
          description: "Actions of a best-effort transaction that were not done, if any."
          items:
            type: object
            required: [action, error]
            properties:
              action:
                type: integer
                description: "Its place in the transaction, from 0 on."
              error:
                $ref: "#/components/schemas/ErrorDetail"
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
          description: "Only in the answer to a read."
    ReceiptOrder:
      type: object
      required: [id, instrument, price, filled, remaining, state, error]
      properties:
        id:
          type: string
          description: "0 for an order that was refused: it has none."
        instrument:
          type: string
        price:
          type: ["string", "null"]
          description: "Where what is left of the order rests; null if nothing does."
        filled:
          $ref: "#/components/schemas/Decimal"
        remaining:
          $ref: "#/components/schemas/Decimal"
        state:
          type: string
        error:
          type: ["string", "null"]
          description: "Why the order was refused, or why what was left of it is gone, where its time in force does not say so; selfTrade also of resting orders of the account that were cancelled because an order would have met them."
    Fill:
      type: object
      required: [instrument, price, quantity, maker]
      properties:
        instrument:
          type: string
        price:
          $ref: "#/components/schemas/Decimal"
        quantity:
          $ref: "#/components/schemas/Decimal"
        maker:
          type: string
          description: "Account of the resting order that was met."
    Certificate:
      type: object
      description: "docs/spec/proofs.md says how to check it."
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
          description: "What was signed: Ed25519-verify(groupKey, message, signature)."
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
          description: "Canonical bytes of the vote list, where votes were asked for."
        receipt:
          oneOf:
            - $ref: "#/components/schemas/ReceiptInclusion"
            - type: "null"
        consistency:
          type: string
          description: "Only in the answer to a read, not in a proof."
    ReceiptInclusion:
      type: object
      description: "Only in the proof of a receipt: its way to the state root."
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
          description: "What this validator signed, so that any Ed25519 library can check it."
        signature:
          $ref: "#/components/schemas/Hex"
    Proof:
      type: object
      required: [records, stateRoot, certificate]
      properties:
        solvency:
          type: object
          description: "Shows that the account's balance is in the sum of all that the house owes; left out where there is no such account."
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
      description: "value is null where the proof shows that there is no such record."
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
      required: [height, hash, stateRoot, view, transactions, timestamp]
      properties:
        height:
          type: integer
        hash:
          $ref: "#/components/schemas/Hash"
        stateRoot:
          $ref: "#/components/schemas/Hash"
        view:
          type: integer
        transactions:
          type: integer
          description: "How many."
        timestamp:
          $ref: "#/components/schemas/Time"
    SpeculativeEvent:
      type: object
      description: "What a block does that is executed and not final."
      required: [height, hash, events]
      properties:
        height:
          type: integer
        hash:
          $ref: "#/components/schemas/Hash"
        events:
          type: array
          description: "As they come one by one, if the block becomes final."
          items:
            type: object
            required: [event, data]
            properties:
              event:
                type: string
                description: "Its name."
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
                  - $ref: "#/components/schemas/LiquidationEvent"
                  - $ref: "#/components/schemas/LiquidationEndedEvent"
                  - $ref: "#/components/schemas/PositionMovedEvent"
                  - $ref: "#/components/schemas/PositionsTransferredEvent"
                  - $ref: "#/components/schemas/WaterfallEvent"
    UndoneEvent:
      type: object
      description: "The block does not become final: nothing of what it did has happened. Of one that did nothing that the stream tells, this is all that comes."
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
          description: "Place of the last change in the chain's sequence of events; not in a snapshot."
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
          description: "In a snapshot one book with every order; else those that the block changed, with the orders that it touched."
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
          description: "Of the group, 64 bytes in hexadecimal."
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
          description: "What the accounts that gained received, together."
          $ref: "#/components/schemas/Decimal"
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
