paths:
  /v1/events:
    get:
      summary: What happened in the cluster; as a stream for clients that accept text/event-stream
      description: >-
        The stream has three kinds of messages: status once a second (now, cluster, rates), event for each new event, and
        operation for each change of an operation. A client that comes back with Last-Event-ID gets the events that it
        missed.
      operationId: listEvents
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {name: kind, in: query, schema: {type: string}}
        - {name: Last-Event-ID, in: header, schema: {type: string}}
      responses:
        "200":
          description: Newest first
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: "#/components/schemas/Event"}}}
            text/event-stream: {schema: {type: string}}
  /v1/metrics:
    get:
      summary: Figures of the last hours, for charts
      operationId: getMetrics
      parameters:
        - {name: range, in: query, description: "For example 15m, 1h or 24h, which is the most.", schema: {type: string, default: 1h}}
        - {name: here, in: query, description: What this node has seen itself., schema: {type: boolean}}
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
                    description: "writes and reads per second; p50 and p99: milliseconds for which commits waited for a majority; by node: transactions that it is behind."
                    additionalProperties: {type: array, items: {type: [number, "null"]}}
                  markers:
                    type: array
                    items:
                      type: object
                      required: [at, text]
                      properties: {at: {type: integer}, text: {type: string}}
  /v1/nodes/{node}/report:
    get:
      summary: What only this node knows, as the other nodes ask for it once a second
      operationId: getNodeReport
      parameters:
        - {name: node, in: path, required: true, schema: {type: string}}
        - {name: after, in: query, description: Id of the last event that the caller got from this node., schema: {type: string}}
      responses:
        "200":
          description: Its figures, events and operations
          content:
            application/json:
              schema:
                type: object
                required: [figures, leadership, events, operations]
                properties:
                  figures: {type: [object, "null"]}
                  leadership: {type: [object, "null"]}
                  events: {type: array, items: {$ref: "#/components/schemas/Event"}}
                  operations: {type: array, items: {$ref: "#/components/schemas/Operation"}}
components:
  schemas:
    Event:
      type: object
      required: [id, at, kind, level, node, text, detail]
      properties:
        id: {type: string}
        at: {type: string, format: date-time}
        kind: {type: string, description: "leader, node, disk, settings …"}
        level: {type: string, enum: [info, warn, error]}
        node: {type: [string, "null"]}
        seq: {$ref: "#/components/schemas/Seq"}
        text: {type: string}
        detail: {type: string}
        votes:
          type: array
          description: What each node knew when the leader changed.
          items:
            type: object
            required: [node, seq, note]
            properties: {node: {type: string}, seq: {type: [string, "null"]}, note: {type: string}}
