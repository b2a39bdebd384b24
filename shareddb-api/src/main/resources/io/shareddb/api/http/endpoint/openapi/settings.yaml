paths:
  /v1/settings:
    get:
      summary: List this node's settings and the values that differ on other nodes
      operationId: listSettings
      x-scope: read
      parameters:
        - {name: here, in: query, description: Do not query other nodes., schema: {type: boolean}}
      responses:
        "200":
          description: The settings by group
          content:
            application/json:
              schema:
                type: object
                required: [groups, missing]
                properties:
                  groups:
                    type: array
                    items:
                      type: object
                      required: [name, settings]
                      properties:
                        name: {type: string}
                        settings: {type: array, items: {$ref: "#/components/schemas/Setting"}}
                  missing: {type: array, items: {type: string}, description: Nodes that did not respond.}
    patch:
      summary: Change settings on all nodes, immediately and persistently
      operationId: changeSettings
      x-scope: admin
      parameters: [{$ref: "#/components/parameters/DryRun"}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              description: Values by name. Null or an empty text resets a setting to each node's startup value.
              additionalProperties: {type: [string, "null"]}
      responses:
        "200":
          description: The changed settings, or the preview for a dry run
          content:
            application/json:
              schema:
                anyOf:
                  - type: object
                    required: [changed, missing]
                    properties:
                      changed: {type: object, additionalProperties: {type: string}, description: All settings that override startup values.}
                      missing: {type: array, items: {type: string}, description: "Unreachable nodes, which receive the change when they return."}
                  - {$ref: "#/components/schemas/Preview"}
  /v1/engine/settings:
    get:
      summary: List the engine's settings and their state on each node
      operationId: listEngineSettings
      x-scope: read
      responses:
        "200":
          description: The settings that can be changed, ordered by name
          content: {application/json: {schema: {$ref: "#/components/schemas/EngineSettings"}}}
    patch:
      summary: Validate engine settings, and store them for all nodes or for one
      operationId: changeEngineSettings
      x-scope: admin
      parameters: [{$ref: "#/components/parameters/DryRun"}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [values]
              properties:
                values:
                  type: object
                  description: Values by name. Null resets a setting. An empty text is a value.
                  additionalProperties: {type: [string, number, boolean, "null"]}
                node: {type: [string, "null"], description: "The only node to change, for a resource such as memory."}
      responses:
        "200":
          description: The changed settings, or the preview for a dry run
          content:
            application/json:
              schema:
                anyOf:
                  - {$ref: "#/components/schemas/EngineSettings"}
                  - {$ref: "#/components/schemas/Preview"}
  /v1/access:
    get:
      summary: List the access rules and certificates
      operationId: getAccess
      x-scope: read
      responses:
        "200":
          description: The rules and certificates of this node
          content:
            application/json:
              schema:
                type: object
                required: [rules, certificates]
                properties:
                  rules:
                    type: array
                    items:
                      type: object
                      required: [address, ports, description]
                      properties: {address: {type: string}, ports: {type: string}, description: {type: string}}
                  certificates:
                    type: array
                    items:
                      type: object
                      required: [name, issuer, expires, state]
                      properties:
                        name: {type: string}
                        issuer: {type: string}
                        expires: {type: string, format: date-time}
                        state:
                          type: string
                          enum: [valid, expiring, expired, spare]
                          description: A spare authority is in the node's files, but has not issued its certificate.
  /v1/access/check:
    get:
      summary: Check whether clients can connect from an address
      operationId: checkAccess
      x-scope: read
      parameters: [{name: address, in: query, required: true, schema: {type: string}}]
      responses:
        "200":
          description: The matching rule and the allowed ports
          content:
            application/json:
              schema:
                type: object
                required: [rule, ports]
                properties: {rule: {type: [string, "null"]}, ports: {type: array, items: {type: string}}}
components:
  schemas:
    EngineSettings:
      type: object
      required: [items, missing]
      properties:
        items:
          type: array
          items:
            type: object
            required: [name, value, configured, description, effect, restart, nodeValues, nodes, pendingRestart, refused]
            properties:
              name: {type: string}
              value: {type: string, description: The value in effect on the leader.}
              configured: {type: [string, "null"], description: "The cluster's value, or null if it has none."}
              description: {type: string}
              effect:
                type: string
                enum: [results, resources, other]
                description: A node that differs in results serves no reads. A node can have its own value for resources.
              restart: {type: boolean, description: A change needs a restart of the engines.}
              nodeValues: {type: object, additionalProperties: {type: string}, description: The values stored for single nodes.}
              nodes:
                type: object
                additionalProperties: {type: string}
                description: The values in effect that differ from the leader's, if the setting is configured or affects results.
              pendingRestart: {type: array, items: {type: string}, description: The nodes on which a restart changes the value.}
              refused: {type: object, additionalProperties: {type: string}, description: The reason of each node that cannot take the value.}
        missing: {type: array, items: {type: string}, description: "Nodes that did not answer, and receive each change when they return."}
    Setting:
      type: object
      required: [name, value, default, source, description, restart]
      properties:
        name: {type: string}
        value: {type: [string, "null"], description: Null for a secret.}
        default: {type: string}
        configured: {type: [string, "null"], description: "The value with which this node was started, and to which a reset returns. Null for a secret."}
        source: {type: string, description: "command line, environment, a file, cluster (changed at run time) or default"}
        description: {type: string}
        restart: {type: boolean, description: A change requires a restart of each node.}
        options: {type: array, items: {type: string}}
        nodes: {type: object, additionalProperties: {type: string}, description: The values that differ on other nodes.}
