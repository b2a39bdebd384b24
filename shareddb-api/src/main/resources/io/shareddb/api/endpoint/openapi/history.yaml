paths:
  /v1/transactions:
    get:
      summary: Transactions of the history, the newest first
      operationId: getTransactions
      parameters:
        - {$ref: "#/components/parameters/HistoryFrom"}
        - {$ref: "#/components/parameters/HistoryTo"}
        - {$ref: "#/components/parameters/HistoryRange"}
        - {$ref: "#/components/parameters/HistoryTable"}
        - {name: key, in: query, description: "Primary key of a row of the table: values joined by commas, bytes in Base64. Items then hold that row's changes.", schema: {type: string}}
        - {name: account, in: query, description: The name that the client logged in with., schema: {type: string}}
        - {name: kind, in: query, description: What they did., schema: {enum: [insert, update, delete, schema]}}
        - {name: text, in: query, description: "A sequence number, or part of a GTID, of a table's name or of a statement.", schema: {type: string}}
        - {name: before, in: query, description: "\"before\" of the page before.", schema: {$ref: "#/components/schemas/Seq"}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 50}}
      responses:
        "200": {description: One page, content: {application/json: {schema: {$ref: "#/components/schemas/TransactionPage"}}}}
  /v1/transactions/histogram:
    get:
      summary: How much happened over time, in 120 equal parts
      operationId: getTransactionHistogram
      parameters:
        - {$ref: "#/components/parameters/HistoryFrom"}
        - {$ref: "#/components/parameters/HistoryTo"}
        - {$ref: "#/components/parameters/HistoryRange"}
        - {$ref: "#/components/parameters/HistoryTable"}
      responses:
        "200": {description: "Numbers of transactions and rows; estimated where there were very many", content: {application/json: {schema: {$ref: "#/components/schemas/TransactionHistogram"}}}}
  /v1/transactions/{seq}:
    get:
      summary: One transaction with its rows before and after
      operationId: getTransaction
      parameters:
        - {$ref: "#/components/parameters/TransactionSeq"}
        - {name: offset, in: query, description: Rows to pass over., schema: {type: integer, minimum: 0, default: 0}}
        - {name: limit, in: query, description: Rows to show at most., schema: {type: integer, minimum: 0, maximum: 10000, default: 200}}
      responses:
        "200": {description: The transaction, content: {application/json: {schema: {$ref: "#/components/schemas/Transaction"}}}}
  /v1/transactions/{seq}/undo:
    post:
      summary: Takes one transaction back by a new one with the opposite changes
      operationId: revertTransaction
      parameters:
        - {$ref: "#/components/parameters/TransactionSeq"}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                onConflict: {enum: [refuse, keep, overwrite], default: refuse, description: What becomes of rows that have changed since.}
      responses:
        "200": {description: "What was reverted, or would be", content: {application/json: {schema: {$ref: "#/components/schemas/Reversal"}}}}
components:
  parameters:
    TransactionSeq: {name: seq, in: path, required: true, schema: {$ref: "#/components/schemas/Seq"}}
    HistoryFrom: {name: from, in: query, schema: {type: string, format: date-time}}
    HistoryTo: {name: to, in: query, description: Now if it is absent., schema: {type: string, format: date-time}}
    HistoryRange: {name: range, in: query, description: "How long before \"to\" it begins, instead of \"from\".", schema: {type: string, pattern: "^[0-9]+[smhd]$"}, example: 6h}
    HistoryTable: {name: table, in: query, schema: {type: string}, example: shop.orders}
  schemas:
    TransactionPage:
      type: object
      required: [items, before, complete, oldest, missing]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Transaction"}}
        before: {type: [string, "null"], description: Where the next page begins; null at the end.}
        complete: {type: boolean, description: "False if the time was up before enough were found: go on with \"before\"."}
        oldest: {$ref: "#/components/schemas/Seq"}
        missing: {type: array, items: {type: string}, description: Nodes that did not tell who made their transactions.}
    Transaction:
      type: object
      required: [seq, at, gtid, bytes, rows, tables, statement, complete, origin]
      properties:
        seq: {$ref: "#/components/schemas/Seq"}
        at: {type: string, format: date-time}
        gtid: {type: string}
        bytes: {type: integer}
        rows: {type: integer}
        tables:
          type: array
          items:
            type: object
            required: [name, inserted, updated, deleted]
            properties: {name: {type: string}, inserted: {type: integer}, updated: {type: integer}, deleted: {type: integer}}
        statement: {type: [string, "null"]}
        complete: {type: boolean, description: "False: the transaction is large, and the counts are of its beginning."}
        origin: {anyOf: [{$ref: "#/components/schemas/TransactionOrigin"}, {type: "null"}]}
        changes: {type: array, items: {$ref: "#/components/schemas/RowChange"}}
    RowChange:
      type: object
      required: [table, kind, key, columns, before, after]
      properties:
        table: {type: string}
        kind: {enum: [insert, update, delete]}
        key: {type: string}
        columns: {type: array, items: {type: string}}
        before: {type: [array, "null"], description: "Values; decimals and large integers as strings, bytes as {\"base64\": …}, TIMESTAMP in UTC."}
        after: {type: [array, "null"]}
    TransactionHistogram:
      type: object
      required: [from, bucketSeconds, buckets]
      properties:
        from: {type: string, format: date-time}
        bucketSeconds: {type: number}
        buckets:
          type: array
          items:
            type: object
            required: [transactions, inserted, updated, deleted]
            properties: {transactions: {type: integer}, inserted: {type: integer}, updated: {type: integer}, deleted: {type: integer}}
    Reversal:
      type: object
      required: [seq, allowed, checks, rows, tables, conflicts, notes]
      properties:
        seq: {type: [string, "null"], description: The history has it up to there; null for a dry run.}
        allowed: {type: boolean}
        checks: {type: array, items: {type: object, required: [level, text], properties: {level: {enum: [ok, warn, error]}, text: {type: string}}}}
        rows: {type: integer}
        tables: {type: array}
        notes: {type: array, items: {type: string}, description: What may not be restored.}
        conflicts:
          type: array
          items:
            type: object
            required: [table, key, column, old, current]
            properties:
              table: {type: string}
              key: {type: string}
              column: {type: [string, "null"]}
              old: {type: [string, "null"]}
              current: {type: [string, "null"]}
