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
