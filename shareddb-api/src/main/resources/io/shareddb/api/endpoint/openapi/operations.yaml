paths:
  /v1/operations:
    get:
      summary: Operations of all nodes, newest first
      operationId: listOperations
      responses:
        "200":
          description: Those that run and the last ones that ended
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: "#/components/schemas/Operation"}}}
  /v1/operations/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
      - {name: here, in: query, description: Asks this node alone., schema: {type: boolean}}
    get:
      summary: How far an operation is, whichever node runs it
      operationId: getOperation
      responses:
        "200": {description: The operation, content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}}
    delete:
      summary: Cancel an operation; one that has ended stays as it is
      operationId: cancelOperation
      responses:
        "200": {description: The operation, content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}}
components:
  responses:
    Previewed:
      description: For a dry run, what would happen
      content: {application/json: {schema: {$ref: "#/components/schemas/Preview"}}}
    Started:
      description: It runs; ask for it by its id, or listen to /v1/events
      content:
        application/json:
          schema:
            type: object
            required: [operation]
            properties: {operation: {$ref: "#/components/schemas/Operation"}}
  parameters:
    DryRun: {name: dryRun, in: query, description: Say what would happen and change nothing., schema: {type: boolean}}
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: The same key from the same caller gets the first answer again, and nothing happens twice.
      schema: {type: string}
  schemas:
    Operation:
      type: object
      required: [id, kind, title, node, by, startedAt, endedAt, state, phase, percent, secondsLeft, cancellable, result, problem]
      properties:
        id: {type: string}
        kind: {type: string, description: "switchover, drain, remove, reseed, add …"}
        title: {type: string}
        node: {type: [string, "null"], description: The node that it is about; null for the whole cluster.}
        by: {type: string, description: Who asked for it.}
        key: {type: string, description: The Idempotency-Key with which it was asked for.}
        requestHash: {type: string, description: Identifies the request that had that key.}
        startedAt: {type: string, format: date-time}
        endedAt: {type: [string, "null"], format: date-time}
        state: {type: string, enum: [running, done, failed, cancelled]}
        phase: {type: string, description: "What it is at, for people."}
        percent: {type: [integer, "null"], minimum: 0, maximum: 100}
        secondsLeft: {type: [integer, "null"]}
        cancellable: {type: boolean}
        result: {description: What came of it; null until it is done.}
        problem: {oneOf: [{$ref: "#/components/schemas/Problem"}, {type: "null"}], description: Why it failed.}
