paths:
  /v1/engine:
    get:
      summary: Get the engine family and its supported features
      operationId: getEngineFamily
      x-scope: none
      security: []
      responses:
        "200": {description: The family, content: {application/json: {schema: {$ref: "#/components/schemas/EngineFamily"}}}}
components:
  schemas:
    EngineFamily:
      type: object
      required: [family, features, defaultUser, clientCommand, clientCommandWithPassword, syntax]
      properties:
        family: {type: string, description: The value of ENGINE_FAMILY.}
        features:
          type: array
          description: The optional features that the family supports.
          items:
            enum: [sql, backups, partial-restore, dump-import, history, undo, change-stream, self-check, commit-latency]
        defaultUser: {type: string, description: The family's default for DB_USER.}
        clientCommand: {type: string, description: "A shell command with the placeholders {host}, {port} and {user}."}
        clientCommandWithPassword: {type: string, description: "The same command, with the placeholder {password}."}
        syntax:
          type: [object, "null"]
          description: The rules with which the web UI reads and writes SQL.
          additionalProperties: {type: string}
