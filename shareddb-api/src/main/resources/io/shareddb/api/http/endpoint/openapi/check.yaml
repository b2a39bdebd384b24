paths:
  /v1/check:
    post:
      summary: Start a self-check, which compares the data of all nodes
      description: The operation's result contains the outcome, summary and endedAt fields of the report.
      operationId: startCheck
      x-scope: operate
      parameters: [{$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                repair: {type: boolean, description: Reseed the followers that differ from both the leader and a majority. The default is CHECK_REPAIR.}
                source: {type: string, description: "Reseed all nodes that differ from this node, even the leader."}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
        "501": {$ref: "#/components/responses/NotSupported"}
    get:
      summary: Get the report of the last self-check
      description: Requires the scope admin because the report contains row values.
      operationId: getCheckReport
      x-scope: admin
      responses:
        "200":
          description: The report
          content: {application/json: {schema: {$ref: "#/components/schemas/CheckReport"}}}
components:
  schemas:
    CheckReport:
      type: object
      required: [outcome, summary, endedAt, seq, nodes, tables, rows, differences, skipped, repaired]
      properties:
        outcome: {type: string, enum: [equal, different, repaired, incomplete]}
        summary: {type: string}
        endedAt: {type: string}
        seq: {type: string, description: The sequence number at which the nodes were compared.}
        nodes: {type: array, items: {type: string}, description: The nodes that were compared.}
        tables: {type: integer}
        rows: {type: integer, format: int64}
        differences: {type: array, description: The first 100 differences., items: {$ref: "#/components/schemas/CheckDifference"}}
        skipped:
          type: array
          description: The first 100 nodes and objects that could not be compared.
          items:
            type: object
            required: [kind, name, reason]
            properties: {kind: {type: string}, name: {type: string}, reason: {type: string}}
        repaired: {type: array, items: {type: string}, description: The nodes that were reseeded.}
    CheckDifference:
      type: object
      required: [kind, name, aspect, seq, majority, minority, rows, moreRows]
      properties:
        kind: {type: string, enum: [database, table, view, routine, event, account]}
        name: {type: string}
        aspect: {type: string, enum: [existence, definition, rows]}
        seq: {type: string, description: The sequence number at which the difference was confirmed.}
        majority: {type: array, items: {type: string}, description: Empty if no majority exists.}
        minority: {type: array, items: {type: string}}
        rows: {type: array, items: {$ref: "#/components/schemas/CheckRow"}}
        moreRows: {type: boolean, description: More rows differ than are listed.}
    CheckRow:
      type: object
      required: [key, versions]
      properties:
        key: {type: object, additionalProperties: {type: [string, "null"]}}
        versions:
          type: array
          items:
            type: object
            required: [node, count, values]
            properties:
              node: {type: string}
              count: {type: integer, format: int64, description: "The number of copies of this row on the node, or 0 if the row is missing."}
              values: {type: object, additionalProperties: {type: [string, "null"]}}
