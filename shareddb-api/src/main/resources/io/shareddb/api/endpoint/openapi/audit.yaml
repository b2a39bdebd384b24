paths:
  /v1/audit:
    get:
      summary: Who changed what
      operationId: listAudit
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 200}}
        - {name: before, in: query, schema: {type: integer, minimum: 1}, description: Only entries with lower numbers.}
      responses:
        "200":
          description: Newest first
          content:
            application/json:
              schema:
                type: object
                required: [chain, items]
                properties:
                  chain:
                    type: object
                    description: Whether the log was whole when this node looked at all of it last.
                    required: [entries, intact, verifiedAt]
                    properties: {entries: {type: integer}, intact: {type: boolean}, verifiedAt: {type: string, format: date-time}}
                  items: {type: array, items: {$ref: "#/components/schemas/AuditEntry"}}
  /v1/audit/export:
    get:
      summary: The whole log, for offline verification
      operationId: exportAudit
      responses:
        "200":
          description: >-
            Oldest first, a line for each entry: SHA-256(hash before it, line feed, entry) as hex, a blank, the entry as JSON.
            The hash before the first entry is 64 zeros.
          content: {text/plain: {schema: {type: string}}}
  /v1/audit/verify:
    post:
      summary: Prove that nothing was removed or altered
      operationId: verifyAudit
      responses:
        "200":
          description: It is whole
          content:
            application/json:
              schema:
                type: object
                required: [entries, intact, hash, verifiedAt]
                properties:
                  entries: {type: integer}
                  intact: {type: boolean}
                  hash: {type: string, description: Of the last entry; keep it to compare.}
                  verifiedAt: {type: string, format: date-time}
components:
  schemas:
    AuditEntry:
      type: object
      required: [number, at, user, address, client, node, action, result, request]
      properties:
        number: {type: integer}
        at: {type: string, format: date-time}
        user: {type: string}
        address: {type: string}
        client: {type: string}
        node: {type: string, description: The one that was asked.}
        action: {type: string}
        result: {type: string, enum: [done, refused, failed]}
        reason: {type: string}
        request: {type: string}
