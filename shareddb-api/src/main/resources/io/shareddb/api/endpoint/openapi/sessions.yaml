paths:
  /v1/sessions:
    get:
      summary: Sessions of clients on all nodes
      description: Accounts without the privilege PROCESS see their own. Answers within some seconds, and names the nodes that did not.
      operationId: getSessions
      responses:
        "200": {description: By id, content: {application/json: {schema: {$ref: "#/components/schemas/Sessions"}}}}
  /v1/sessions/{id}:
    delete:
      summary: End a session, as KILL does
      operationId: killSession
      parameters: [{$ref: "#/components/parameters/sessionId"}, {$ref: "#/components/parameters/DryRun"}]
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "204": {description: It is ended}
  /v1/sessions/{id}/query:
    delete:
      summary: End the statement that a session executes, as KILL QUERY does
      operationId: killQuery
      parameters: [{$ref: "#/components/parameters/sessionId"}, {$ref: "#/components/parameters/DryRun"}]
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "204": {description: "It is ended, or the session had none"}
  /v1/nodes/{node}/sessions:
    get:
      summary: Sessions of one node's proxy
      description: Also those that other nodes have there to reach this one's engine. /v1/sessions puts them together.
      operationId: getSessionsOfNode
      parameters: [{$ref: "#/components/parameters/sessionNode"}]
      responses:
        "200":
          description: In no order
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items:
                    type: array
                    items:
                      type: object
                      required: [session, peer, worksAs]
                      properties:
                        session: {$ref: "#/components/schemas/Session"}
                        peer: {type: boolean, description: It is another node's.}
                        worksAs: {type: [string, "null"], description: The session that its node has at the leader for it.}
  /v1/nodes/{node}/sessions/{id}:
    delete:
      summary: End a session of one node
      operationId: killSessionOfNode
      parameters: [{$ref: "#/components/parameters/sessionNode"}, {$ref: "#/components/parameters/sessionId"}]
      responses:
        "204": {description: It is ended}
  /v1/nodes/{node}/sessions/{id}/query:
    delete:
      summary: End the statement of a session of one node
      operationId: killQueryOfNode
      parameters: [{$ref: "#/components/parameters/sessionNode"}, {$ref: "#/components/parameters/sessionId"}]
      responses:
        "204": {description: "It is ended, or the session had none"}
components:
  parameters:
    sessionId: {name: id, in: path, required: true, schema: {type: string, pattern: "^[0-9]+$"}}
    sessionNode: {name: node, in: path, required: true, description: Id or name of the node., schema: {type: string}}
  schemas:
    Sessions:
      type: object
      additionalProperties: false
      required: [items, total, missing]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Session"}}
        total: {type: integer}
        missing: {type: array, items: {type: string}, description: Names of nodes that did not answer in time.}
    Session:
      type: object
      additionalProperties: false
      required: [id, user, client, program, node, engineNode, database, state, engineState, seconds, statement, rowsRead, transaction, tiedBy, blockedBy]
      properties:
        id: {type: string, description: What KILL takes.}
        user: {type: string}
        client: {type: string, description: Address and port.}
        program: {type: string, description: As the client names itself; may be empty.}
        node: {type: string, description: That the client is connected to.}
        engineNode: {type: [string, "null"], description: Whose engine executes the statement or keeps the transaction.}
        database: {type: [string, "null"]}
        state: {enum: [idle, idle in transaction, running, waiting for lock, waiting for replication, waiting for a node]}
        engineState: {type: [string, "null"], description: What the engine says that the statement does.}
        seconds: {type: number, description: For how long it has been in this state.}
        statement: {type: [string, "null"], description: "Its beginning; the last one while the session is idle."}
        rowsRead: {type: [integer, "null"], description: By the statement at hand; null where the engine does not tell.}
        transaction:
          oneOf:
            - {type: "null"}
            - type: object
              additionalProperties: false
              required: [seconds, rows]
              properties:
                seconds: {type: number}
                rows: {type: [integer, "null"], description: Changed so far.}
        tiedBy:
          type: array
          items: {type: string}
          description: "Why all its statements go to the leader, for example transaction or temporary_table."
        blockedBy: {type: [string, "null"], description: Session that holds the row lock.}
