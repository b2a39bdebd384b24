paths:
  /v1/statements:
    get:
      summary: What statements cost, by digest
      description: Clients of all nodes since these started. Accounts need the privilege PROCESS.
      operationId: getStatements
      parameters: [{$ref: "#/components/parameters/statementRange"}]
      responses:
        "200": {description: Those that took the most time first, content: {application/json: {schema: {$ref: "#/components/schemas/Statements"}}}}
  /v1/statements/slow:
    get:
      summary: Single statements that took 100 ms or more
      description: The slowest of each hour. Accounts without the privilege PROCESS see their own.
      operationId: getSlowStatements
      parameters: [{$ref: "#/components/parameters/statementRange"}]
      responses:
        "200": {description: The last one first, content: {application/json: {schema: {$ref: "#/components/schemas/SlowStatements"}}}}
  /v1/nodes/{node}/statements:
    get:
      summary: What one node has counted
      description: /v1/statements adds it up.
      operationId: getStatementsOfNode
      parameters: [{$ref: "#/components/parameters/statementNode"}, {$ref: "#/components/parameters/statementRange"}]
      responses:
        "200": {description: In no order, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {type: object}}}}}}}
  /v1/nodes/{node}/statements/slow:
    get:
      summary: Slow statements of one node
      description: Also those of other nodes that its engine executed. /v1/statements/slow puts them together.
      operationId: getSlowStatementsOfNode
      parameters: [{$ref: "#/components/parameters/statementNode"}, {$ref: "#/components/parameters/statementRange"}]
      responses:
        "200": {description: The last one first, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {type: object}}}}}}}
components:
  parameters:
    statementNode: {name: node, in: path, required: true, description: Id or name of the node., schema: {type: string}}
    statementRange: {name: range, in: query, description: "From then until now, 1m to 7d. Beyond an hour it begins with a full hour.", schema: {type: string, pattern: "^[0-9]{1,4}[mhd]$", default: 1h}}
  schemas:
    Statements:
      type: object
      additionalProperties: false
      required: [items, missing]
      properties:
        items:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [digest, text, database, count, errors, totalSeconds, p50, p95, p99, rowsSent, rowsChanged, leaderShare, fullScanShare, advice, trend]
            properties:
              digest: {type: string}
              text: {type: string, description: The statement with question marks for its values.}
              database: {type: [string, "null"], description: Default database of the sessions; null if they had several.}
              count: {type: integer}
              errors: {type: integer}
              totalSeconds: {type: number}
              p50: {type: number, description: Milliseconds.}
              p95: {type: number}
              p99: {type: number}
              rowsSent: {type: number, description: For each execution.}
              rowsChanged: {type: number, description: For each execution.}
              leaderShare: {type: number, description: "How many the leader executed, 0 to 1."}
              fullScanShare: {type: number, description: "How many found no index, 0 to 1."}
              advice: {type: [string, "null"]}
              trend: {type: array, items: {type: number}, description: Seconds in each twelfth of the range.}
        missing: {type: array, items: {type: string}, description: Names of nodes that did not answer in time.}
    SlowStatements:
      type: object
      additionalProperties: false
      required: [items, missing]
      properties:
        items:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [at, millis, user, node, database, text, rowsRead, rowsSent, rowsChanged, failed, reason]
            properties:
              at: {type: string, format: date-time, description: When it ended.}
              millis: {type: number}
              user: {type: string}
              node: {type: string, description: That the client was connected to.}
              database: {type: [string, "null"]}
              text: {type: string, description: Its beginning.}
              rowsRead: {type: [integer, "null"], description: Null where the engine does not tell.}
              rowsSent: {type: integer}
              rowsChanged: {type: integer}
              failed: {type: boolean}
              reason: {type: [string, "null"], description: Why it took so long; null where nobody knows.}
        missing: {type: array, items: {type: string}}
