paths:
  /v1/cluster:
    get:
      summary: The cluster and its nodes
      operationId: getCluster
      responses:
        "200": {description: As this node sees it, content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}}
  /v1/cluster/switchover:
    post:
      summary: Another node leads
      operationId: switchOver
      parameters: [{$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                to: {type: [string, "null"], description: The node that should lead; null for the one that is best prepared.}
                force: {type: boolean, description: Cut off what clients are at if they are at work without a break.}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
  /v1/nodes:
    get:
      summary: The nodes
      operationId: listNodes
      responses:
        "200":
          description: In order of name
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: "#/components/schemas/Node"}}}
    post:
      summary: Add a node that runs already, with the same cluster secret and DISCOVERY=wait
      operationId: addNode
      parameters: [{$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [address]
              properties: {address: {type: string, description: "host or host:port of its cluster API (7071)"}}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
  /v1/nodes/{node}:
    parameters: [{$ref: "#/components/parameters/Node"}]
    get:
      summary: One node, where the time of its commits goes, and its engine's settings beside those of the others
      operationId: getNode
      responses:
        "200":
          description: The node
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/Node"}
                  - type: object
                    required: [stages, settings, missing]
                    properties:
                      stages: {type: array, items: {$ref: "#/components/schemas/Stage"}}
                      settings:
                        type: array
                        items:
                          type: object
                          required: [name, value, others]
                          properties:
                            name: {type: string}
                            value: {type: string}
                            others: {type: [string, "null"], description: Other values and where they are.}
                      missing: {type: array, items: {type: string}, description: Nodes that did not answer.}
    delete:
      summary: A node is no member any more, whether it runs or not
      operationId: removeNode
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
        - {name: force, in: query, description: Also if too few of the others live to go on without it., schema: {type: boolean}}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
  /v1/nodes/{node}/details:
    parameters: [{$ref: "#/components/parameters/Node"}]
    get:
      summary: What only the node knows, as other nodes ask for it
      operationId: getNodeDetails
      responses:
        "200":
          description: Stages of commits, and variables of its engine
          content:
            application/json:
              schema:
                type: object
                required: [stages, variables]
                properties:
                  stages: {type: array, items: {$ref: "#/components/schemas/Stage"}}
                  variables: {type: object, additionalProperties: {type: string}}
  /v1/nodes/{node}/drain:
    parameters: [{$ref: "#/components/parameters/Node"}]
    post:
      summary: A node leaves leadership and new clients to the others, until it is resumed or starts again
      operationId: drainNode
      parameters: [{$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
  /v1/nodes/{node}/reseed:
    parameters: [{$ref: "#/components/parameters/Node"}]
    post:
      summary: A node's data are replaced by a copy of another node's
      operationId: reseedNode
      parameters: [{$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
  /v1/nodes/{node}/resume:
    parameters: [{$ref: "#/components/parameters/Node"}]
    post:
      summary: A drained node may lead again
      operationId: resumeNode
      parameters: [{$ref: "#/components/parameters/DryRun"}]
      responses:
        "200":
          description: The node; for a dry run, what would happen
          content:
            application/json:
              schema: {anyOf: [{$ref: "#/components/schemas/Node"}, {$ref: "#/components/schemas/Preview"}]}
components:
  parameters:
    Node: {name: node, in: path, required: true, description: Its id or member id., schema: {type: string}}
  schemas:
    Stage:
      type: object
      required: [name, p50, p99]
      properties: {name: {type: string}, p50: {type: number, description: Milliseconds.}, p99: {type: number}}
    Preview:
      type: object
      description: What would happen.
      required: [allowed, checks]
      properties:
        allowed: {type: boolean}
        checks:
          type: array
          items:
            type: object
            required: [level, text]
            properties: {level: {type: string, enum: [ok, warn, error]}, text: {type: string}}
    Cluster:
      type: object
      required: [name, id, version, epoch, leader, leaderSince, answeredBy, committedSeq, quorum, health, oldest, nodes, waitingWrites]
      properties:
        name: {type: string}
        id: {type: [string, "null"], description: Null before the cluster was formed.}
        version: {type: string}
        epoch: {type: string}
        leader: {type: [string, "null"], description: Id of a node.}
        leaderSince: {type: [string, "null"], format: date-time}
        answeredBy: {type: string, description: Id of a node.}
        committedSeq: {$ref: "#/components/schemas/Seq"}
        quorum:
          type: object
          required: [voters, needed, alive, canLose]
          properties: {voters: {type: integer}, needed: {type: integer}, alive: {type: integer}, canLose: {type: integer}}
        health:
          type: object
          required: [level, sentence, advice]
          properties: {level: {type: string, enum: [ok, warn, error]}, sentence: {type: string}, advice: {type: string}}
        oldest:
          type: [object, "null"]
          description: The oldest transaction that can still be read.
          properties: {seq: {$ref: "#/components/schemas/Seq"}}
        nodes: {type: array, items: {$ref: "#/components/schemas/Node"}}
        waitingWrites: {type: integer, description: Statements that wait for a leader.}
    Node:
      type: object
      description: What is not known is null.
      required: [id, memberId, name, role, state, reason, kind, votes, address, mysql, ui, console, ageSeconds]
      properties:
        id: {type: string, description: "Its name; its member id while several members have that name."}
        memberId: {type: string, description: Another one whenever it has lost its data.}
        name: {type: string}
        role: {type: string, enum: [leader, follower, witness, none]}
        state: {type: string, enum: [STARTING, FOLLOWING, STALLED, LEADING, RESEEDING, DRAINING, STOPPED, FAILED, UNREACHABLE]}
        reason: {type: string, description: Empty when there is nothing to say.}
        kind: {type: string, enum: [full, replica, witness]}
        votes: {type: [boolean, "null"]}
        address: {type: string}
        mysql: {type: string}
        ui: {type: string}
        console: {type: string}
        committedSeq: {type: [string, "null"]}
        receivedSeq: {type: [string, "null"]}
        appliedSeq: {type: [string, "null"]}
        lagTransactions: {type: [integer, "null"]}
        lagSeconds: {type: [number, "null"]}
        operatorPid: {type: [integer, "null"]}
        engine:
          type: [object, "null"]
          properties: {product: {type: string}, version: {type: string}, pid: {type: integer}, port: {type: integer}}
        disk:
          type: [object, "null"]
          properties:
            level: {type: string, enum: [OK, WARN, REFUSE, FAILED]}
            freeBytes: {type: integer}
            totalBytes: {type: integer}
            logBytes: {type: integer}
            dataBytes: {type: [integer, "null"]}
        copyPercent: {type: [number, "null"]}
        ageSeconds: {type: number, description: How old these figures are.}
        clients: {type: [integer, "null"]}
        readsPerSecond: {type: [number, "null"]}
        roundTripMillis: {type: [number, "null"]}
        startedAt: {type: [string, "null"], format: date-time}
        version: {type: [string, "null"]}
