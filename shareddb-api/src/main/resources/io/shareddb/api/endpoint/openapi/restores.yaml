paths:
  /v1/restore:
    post:
      summary: Give the database the state of an earlier transaction, as a new step of the history
      description: >-
        The result of the operation is {"seq", "undoSeq", "tables", "definitions"}; a rollback to undoSeq undoes it.
        A dry run answers 200 with the preview, or, if that takes long, 202 with an operation whose result it is.
      operationId: rollBack
      parameters: [{$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                toSeq: {type: string}
                toTime: {type: string, description: "Instead of toSeq: ISO 8601 with an offset."}
                only: {type: array, items: {type: string}, description: "Each is database or database.table. Default: all."}
      responses:
        "200": {$ref: "#/components/responses/RestorePreviewed"}
        "202": {$ref: "#/components/responses/Started"}
  /v1/backups/{id}/restore:
    parameters: [{$ref: "#/components/parameters/BackupId"}]
    post:
      summary: Restore a backup or an uploaded dump; it answers as a rollback does
      operationId: restoreBackup
      parameters: [{$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        content:
          application/json:
            schema: {type: object, properties: {only: {type: array, items: {type: string}}}}
      responses:
        "200": {$ref: "#/components/responses/RestorePreviewed"}
        "202": {$ref: "#/components/responses/Started"}
  /v1/previews/{id}:
    get:
      summary: One of the last previews with its example rows, which the result of its operation lacks
      operationId: getPreview
      parameters: [{name: id, in: path, required: true, schema: {type: string}}]
      responses:
        "200": {$ref: "#/components/responses/RestorePreviewed"}
  /v1/branches:
    get:
      summary: The branches of this node, with their passwords
      operationId: listBranches
      responses:
        "200":
          description: Oldest first
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: "#/components/schemas/Branch"}}}
    post:
      summary: Start a temporary engine with an earlier state on this node; the result has its id
      operationId: createBranch
      parameters: [{$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                at: {type: string, description: "A sequence number, a time or the id of a backup. Default: now."}
                seconds: {type: integer, description: "How long it lives. Default: 3600."}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
  /v1/branches/{id}:
    delete:
      summary: End a branch before its time
      operationId: deleteBranch
      parameters: [{name: id, in: path, required: true, schema: {type: string}}, {$ref: "#/components/parameters/DryRun"}]
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "204": {description: It is gone}
components:
  responses:
    RestorePreviewed:
      description: What would change
      content: {application/json: {schema: {$ref: "#/components/schemas/RestorePreview"}}}
  schemas:
    Branch:
      type: object
      required: [id, node, host, port, user, password, expiresAt]
      properties:
        id: {type: string}
        node: {type: string}
        seq: {type: [string, "null"]}
        host: {type: string}
        port: {type: integer}
        user: {type: string}
        password: {type: string}
        expiresAt: {type: string}
    RestorePreview:
      type: object
      required: [allowed, checks, seconds, tables, definitions]
      properties:
        id: {type: string}
        allowed: {type: boolean}
        checks: {type: array, items: {type: object, properties: {level: {type: string}, text: {type: string}}}}
        toSeq: {type: [string, "null"]}
        toAt: {type: string}
        transactions: {type: [integer, "null"], description: Since then.}
        seconds: {type: number, description: An estimate of the time that applying it takes.}
        definitions: {type: array, items: {type: string}, description: "For example: drop view shop.totals."}
        tables:
          type: array
          items:
            type: object
            required: [name, action, inserted, updated, deleted, columns, examples]
            properties:
              name: {type: string}
              action: {type: string, enum: [patch, reload, create, drop]}
              inserted: {type: integer}
              updated: {type: integer}
              deleted: {type: integer}
              columns: {type: array, items: {type: string}}
              examples:
                type: array
                description: The first rows that a patch changes; long values are cut.
                items:
                  type: object
                  properties:
                    before: {type: [array, "null"], items: {type: [string, "null"]}}
                    after: {type: [array, "null"], items: {type: [string, "null"]}}
