paths:
  /v1/cluster:
    get:
      summary: Get the status of the cluster and its nodes
      operationId: getCluster
      x-scope: read
      responses:
        "200": {description: The cluster as seen by the responding node, content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}}
  /v1/cluster/switchover:
    post:
      summary: Switch over to another leader
      operationId: switchOver
      x-scope: operate
      parameters: [{$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                to: {type: [string, "null"], description: "The new leader, or null for the most up-to-date node."}
                force: {type: boolean, description: Roll back the work that has not ended in time.}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
  /v1/cluster/promotion:
    post:
      summary: Turn the replicas into the cluster after the loss of all voters
      operationId: promoteReplicas
      x-scope: admin
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {name: force, in: query, description: Leave out unavailable replicas and nodes whose state is unknown., schema: {type: boolean}}
        - {name: ignoreArchive, in: query, description: Give up any newer commits that BACKUP_TARGET has., schema: {type: boolean}}
      responses:
        "200": {description: "The checks. Except in a dry run, the replicas are restarting.", content: {application/json: {schema: {$ref: "#/components/schemas/Preview"}}}}
    get:
      summary: Get the last commit that this node's promotion kept
      operationId: getPromotion
      x-scope: read
      responses:
        "200":
          description: The promotion
          content:
            application/json:
              schema:
                type: object
                required: [formerCluster, at, lastSeq, lastCommitAt]
                properties:
                  formerCluster: {type: string, description: The ID of the replaced cluster.}
                  at: {type: string, format: date-time}
                  lastSeq: {type: [string, "null"], description: "The last kept transaction, or null on MongoDB."}
                  lastCommitAt: {type: string, format: date-time, description: Its time on the former leader's clock.}
  /v1/nodes:
    get:
      summary: List the nodes
      operationId: listNodes
      x-scope: read
      responses:
        "200":
          description: The nodes, sorted by name
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: "#/components/schemas/Node"}}}
    post:
      summary: Add a running node that has the same cluster secret and DISCOVERY=wait
      operationId: addNode
      x-scope: admin
      parameters: [{$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [address]
              properties: {address: {type: string, description: "The node's host, or host:port with its cluster port (default 7071)."}}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
  /v1/nodes/{node}:
    parameters: [{$ref: "#/components/parameters/Node"}]
    get:
      summary: Get a node with its commit timings and engine settings
      operationId: getNode
      x-scope: read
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
                            others: {type: [string, "null"], description: Different values on other nodes.}
                      missing: {type: array, items: {type: string}, description: Nodes that did not respond.}
    delete:
      summary: Remove a node from the cluster, even if it is down
      operationId: removeNode
      x-scope: admin
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
        - {name: force, in: query, description: Remove the node even if the remaining reachable voters are not a quorum., schema: {type: boolean}}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
  /v1/nodes/{node}/safe-to-stop:
    parameters: [{$ref: "#/components/parameters/Node"}]
    get:
      summary: Check whether all other nodes are healthy, and accept writes without this one
      operationId: checkNodeStop
      x-scope: read
      responses:
        "200":
          description: The verdict
          content:
            application/json:
              schema:
                type: object
                required: [safe, permanent, reason]
                properties:
                  safe: {type: boolean}
                  permanent: {type: boolean, description: Whether the cluster is healthy but too small to spare the node.}
                  reason: {type: string, description: The obstacle. Empty if the node can stop.}
  /v1/nodes/{node}/drain:
    parameters: [{$ref: "#/components/parameters/Node"}]
    post:
      summary: Drain a node, so that it does not lead or get new clients until it is resumed or restarted
      operationId: drainNode
      x-scope: operate
      parameters: [{$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
  /v1/nodes/{node}/reseed:
    parameters: [{$ref: "#/components/parameters/Node"}]
    post:
      summary: Reseed a node, replacing its data with a copy from another node
      operationId: reseedNode
      x-scope: operate
      parameters: [{$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
  /v1/nodes/{node}/resume:
    parameters: [{$ref: "#/components/parameters/Node"}]
    post:
      summary: Resume a drained node
      operationId: resumeNode
      x-scope: operate
      parameters: [{$ref: "#/components/parameters/DryRun"}]
      responses:
        "200":
          description: The node, or the preview for a dry run
          content:
            application/json:
              schema: {anyOf: [{$ref: "#/components/schemas/Node"}, {$ref: "#/components/schemas/Preview"}]}
components:
  parameters:
    Node: {name: node, in: path, required: true, description: The node's id or member id., schema: {type: string}}
  schemas:
    Stage:
      type: object
      required: [name, p50, p99]
      properties: {name: {type: string}, p50: {type: number, description: Milliseconds.}, p99: {type: number}}
    Preview:
      type: object
      description: The checks of a dry run.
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
        leader: {type: [string, "null"], description: The id of the leader.}
        leaderSince: {type: [string, "null"], format: date-time}
        answeredBy: {type: string, description: The id of the responding node.}
        committedSeq: {$ref: "#/components/schemas/Seq"}
        quorum:
          type: object
          required: [voters, needed, alive, canLose]
          properties:
            voters: {type: integer}
            needed: {type: integer}
            alive: {type: integer, description: "The voters that work and, if there is a leader, are in sync with it."}
            canLose: {type: integer, description: "The number of voters, including the leader, that can fail without an outage."}
        health:
          type: object
          required: [level, sentence, advice]
          properties: {level: {type: string, enum: [ok, warn, error]}, sentence: {type: string}, advice: {type: string}}
        oldest:
          type: [object, "null"]
          description: The oldest transaction that can still be read.
          properties: {seq: {$ref: "#/components/schemas/Seq"}}
        archive: {$ref: "#/components/schemas/Archive"}
        backups: {$ref: "#/components/schemas/BackupStatus"}
        nodes: {type: array, items: {$ref: "#/components/schemas/Node"}}
        waitingWrites: {type: integer, description: The number of statements that are waiting for a leader.}
    BackupStatus:
      type: object
      description: The health of the backups on all nodes. Uploaded dumps and cancelled backups do not affect it.
      required: [lastSuccess, lastFailure, failing, scheduled]
      properties:
        lastSuccess:
          type: [object, "null"]
          description: The last backup that completed all its steps. It may have been deleted since.
          required: [at, id, name, node]
          properties:
            at: {type: string, format: date-time}
            id: {type: string}
            name: {type: string}
            node: {type: string}
        lastFailure:
          type: [object, "null"]
          required: [at, id, name, node, step, reason]
          properties:
            at: {type: string, format: date-time}
            id: {type: [string, "null"], description: Null if no file was written.}
            name: {type: string}
            node: {type: string}
            step: {type: string, enum: [create, upload, verify]}
            reason: {type: string}
        failing: {type: boolean, description: True from a failure until a backup or a retry of the failed step succeeds.}
        scheduled: {type: boolean, description: Whether the schedule is on.}
    Archive:
      type: [object, "null"]
      description: >-
        The gapless range of states that BACKUP_TARGET alone can rebuild. Null without a target or a leader. The limits
        are null while no backup leads to the present.
      required: [target, gaps, problem]
      properties:
        target: {type: string}
        from: {type: [string, "null"], description: The time of the oldest state.}
        fromSeq: {type: [string, "null"]}
        to: {type: [string, "null"], description: The time up to which the target has every commit.}
        toSeq: {type: [string, "null"]}
        gaps: {type: integer, description: The number of gaps in the older part of the archive.}
        problem: {type: string, description: The reason why the archive needs attention. May be empty.}
    Node:
      type: object
      description: Unknown values are null.
      required: [id, memberId, name, role, state, reason, kind, votes, address, clientAddress, ui, console, ageSeconds]
      properties:
        id: {type: string, description: "The node's name, or its member id while several members have that name."}
        memberId: {type: string, description: "A unique id, which changes when the node loses its data."}
        name: {type: string}
        role: {type: string, enum: [leader, follower, witness, none]}
        state: {type: string, enum: [STARTING, FOLLOWING, STALLED, LEADING, RESEEDING, DRAINING, STOPPED, FAILED, UNREACHABLE]}
        reason: {type: string, description: The reason for the state. May be empty.}
        kind: {type: string, enum: [full, replica, witness]}
        votes: {type: [boolean, "null"]}
        canVote: {type: boolean, description: "Whether the node is reachable, its Raft log runs and its disk works."}
        inSync:
          type: [boolean, "null"]
          description: Whether the node is the leader, or the leader replicates to it. Null if no leader is reachable.
        busy: {type: boolean, description: "Whether the node recovers, copies or rebuilds its data."}
        takeover:
          type: [string, "null"]
          enum: [ready, lagging, unreplicated, stalled, unconfirmed, differs, starting, reseeding, drained, failed, unreachable, null]
          description: Whether this voting follower could replace the leader promptly, or the reason why it could not.
        address: {type: string}
        clientAddress: {type: string}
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
          description: >-
            The fullest disk of the node, and the space that its files occupy, as du counts it. The node measures the
            files in the background. Their sizes are null until then.
          properties:
            level: {type: string, enum: [OK, WARN, REFUSE, FAILED]}
            freeBytes: {type: integer}
            totalBytes: {type: integer}
            logBytes: {type: integer, description: "The files of the Raft log. Until they are measured, its entries."}
            dataBytes: {type: [integer, "null"], description: The files of the engine. Null without a managed engine.}
            historyBytes: {type: [integer, "null"], description: The indexes of the transaction history.}
            backupBytes: {type: [integer, "null"], description: The backups on this node.}
            otherBytes: {type: [integer, "null"], description: All other files of the node.}
            usedBytes: {type: [integer, "null"], description: The sum of the five parts.}
            measuredAt: {type: [string, "null"], description: The time of the measurement.}
        copyPercent: {type: [number, "null"]}
        ageSeconds: {type: number, description: The age of these values.}
        clients: {type: [integer, "null"]}
        readsPerSecond: {type: [number, "null"]}
        roundTripMillis: {type: [number, "null"]}
        startedAt: {type: [string, "null"], format: date-time}
        version: {type: [string, "null"]}
