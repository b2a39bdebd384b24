paths:
  /v1/changes:
    get:
      summary: Committed transactions with their row changes, in order, as a stream
      description: >-
        Each line or event is a JSON object with "type" and "seq". A transaction is "begin", then any of "schema",
        "insert", "update", "delete", "statement" and "omitted", then "commit". "position" comes first and once a
        second, "end" last. Resume on any node behind the last "commit" or "position".
      operationId: getChanges
      parameters:
        - name: from
          in: query
          description: The first transaction. The next one to commit if it is absent.
          schema: {$ref: "#/components/schemas/Seq"}
        - {name: to, in: query, description: The last transaction., schema: {$ref: "#/components/schemas/Seq"}}
        - name: tables
          in: query
          description: Names of the form database.table or database.*, separated by commas.
          schema: {type: string}
        - name: follow
          in: query
          description: Wait for new transactions. By default, only server-sent events do.
          schema: {type: boolean}
        - name: Last-Event-ID
          in: header
          description: The last transaction that the reader has. Overrides "from".
          schema: {type: string}
      responses:
        "200":
          description: The records
          content:
            application/x-ndjson: {schema: {type: string}}
            text/event-stream: {schema: {type: string}}
