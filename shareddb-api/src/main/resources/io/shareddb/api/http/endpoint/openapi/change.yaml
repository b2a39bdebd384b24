paths:
  /v1/changes:
    get:
      summary: Stream committed transactions and their row changes in commit order
      description: >-
        Each line or event is a JSON object with "type" and "seq". A transaction consists of "begin", any number of
        "schema", "insert", "update", "delete", "statement" and "omitted" records, and "commit". A "position" record
        is sent first and then once a second, and "end" is sent last. You can resume on any node after the last
        "commit" or "position".
      operationId: getChanges
      x-scope: operate
      parameters:
        - name: from
          in: query
          description: The first transaction. Defaults to the next transaction that commits.
          schema: {$ref: "#/components/schemas/Seq"}
        - {name: to, in: query, description: The last transaction., schema: {$ref: "#/components/schemas/Seq"}}
        - name: tables
          in: query
          description: Names of the form database.table or database.*, separated by commas.
          schema: {type: string}
        - name: follow
          in: query
          description: Wait for new transactions. Defaults to true only for server-sent events.
          schema: {type: boolean}
        - name: Last-Event-ID
          in: header
          description: The last transaction that the client received. Overrides "from".
          schema: {type: string}
      responses:
        "200":
          description: The records
          content:
            application/x-ndjson: {schema: {type: string}}
            text/event-stream: {schema: {type: string}}
        "501": {$ref: "#/components/responses/NotSupported"}
