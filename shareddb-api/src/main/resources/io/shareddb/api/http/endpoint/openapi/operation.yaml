paths:
  /v1/operations:
    get:
      summary: List the operations of all nodes, newest first
      operationId: listOperations
      x-scope: read
      responses:
        "200":
          description: Running and recently finished operations
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: "#/components/schemas/Operation"}}}
  /v1/operations/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
      - {name: here, in: query, description: Do not query other nodes., schema: {type: boolean}}
    get:
      summary: Get the progress of an operation on any node
      operationId: getOperation
      x-scope: read
      responses:
        "200": {description: The operation, content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}}
    delete:
      summary: Cancel an operation unless it has finished
      operationId: cancelOperation
      x-scope: operate
      responses:
        "200": {description: The operation, content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}}
components:
  responses:
    Previewed:
      description: The preview of a dry run
      content: {application/json: {schema: {$ref: "#/components/schemas/Preview"}}}
    Started:
      description: The operation has started. Poll it by its id, or follow /v1/events.
      content:
        application/json:
          schema:
            type: object
            required: [operation]
            properties: {operation: {$ref: "#/components/schemas/Operation"}}
  parameters:
    DryRun: {name: dryRun, in: query, description: Return a preview and change nothing., schema: {type: boolean}}
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: A retry with the same key and caller returns the first response and does not repeat the change.
      schema: {type: string}
  schemas:
    Operation:
      type: object
      required: [id, kind, title, node, by, startedAt, endedAt, state, phase, percent, secondsLeft, cancellable, result, problem]
      properties:
        id: {type: string}
        kind: {type: string, description: "switchover, restart, drain, remove, reseed, add …"}
        title: {type: string}
        node: {type: [string, "null"], description: "The affected node, or null for the whole cluster."}
        by: {type: string, description: The caller that started the operation.}
        key: {type: string, description: The Idempotency-Key of the request.}
        requestHash: {type: string, description: Identifies the request that used the key.}
        startedAt: {type: string, format: date-time}
        endedAt: {type: [string, "null"], format: date-time}
        state: {type: string, enum: [running, done, failed, cancelled]}
        phase: {type: string, description: "The current step, as readable text."}
        percent: {type: [integer, "null"], minimum: 0, maximum: 100}
        secondsLeft: {type: [integer, "null"]}
        cancellable: {type: boolean}
        result: {description: "The result, or null until the operation is done."}
        problem: {oneOf: [{$ref: "#/components/schemas/Problem"}, {type: "null"}], description: The reason for a failure.}
