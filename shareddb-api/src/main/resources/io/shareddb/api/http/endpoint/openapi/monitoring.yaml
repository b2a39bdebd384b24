paths:
  /v1/events:
    get:
      summary: List cluster events, or stream them as text/event-stream
      description: >-
        The stream has three message types: status once a second (now, cluster, rates), event for each new event, and
        operation for each change of an operation. A client that reconnects with Last-Event-ID receives the events
        that it missed.
      operationId: listEvents
      x-scope: read
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {name: kind, in: query, schema: {type: string}}
        - {name: Last-Event-ID, in: header, schema: {type: string}}
      responses:
        "200":
          description: The events, newest first
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: "#/components/schemas/Event"}}}
            text/event-stream: {schema: {type: string}}
  /v1/metrics:
    get:
      summary: Get the metrics history for charts
      operationId: getMetrics
      x-scope: read
      parameters:
        - {name: range, in: query, description: For example 15m or 1h. The maximum is 24h., schema: {type: string, default: 1h}}
        - {name: here, in: query, description: Return only the values that this node recorded., schema: {type: boolean}}
      responses:
        "200":
          description: One value for each time, or null
          content:
            application/json:
              schema:
                type: object
                required: [times, series, markers]
                properties:
                  times: {type: array, items: {type: integer}, description: Seconds since 1970.}
                  series:
                    type: object
                    description: >-
                      writes and reads are rates per second. p50 and p99 are the milliseconds that commits waited for
                      a quorum. A series named after a node is that node's lag in transactions.
                    additionalProperties: {type: array, items: {type: [number, "null"]}}
                  markers:
                    type: array
                    items:
                      type: object
                      required: [at, text]
                      properties: {at: {type: integer}, text: {type: string}}
components:
  schemas:
    Event:
      type: object
      required: [id, at, kind, level, node, text, detail]
      properties:
        id: {type: string}
        at: {type: string, format: date-time}
        kind: {type: string, description: "leader, node, quorum, disk, settings …"}
        level: {type: string, enum: [info, warn, error]}
        node: {type: [string, "null"]}
        seq: {$ref: "#/components/schemas/Seq"}
        text: {type: string}
        detail: {type: string}
        votes:
          type: array
          description: The state of each node at the leader change.
          items:
            type: object
            required: [node, seq, note]
            properties: {node: {type: string}, seq: {type: [string, "null"]}, note: {type: string}}
