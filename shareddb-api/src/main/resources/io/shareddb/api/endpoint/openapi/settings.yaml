paths:
  /v1/settings:
    get:
      summary: The settings of this node, and where other nodes have other values
      operationId: getConfig
      parameters:
        - {name: here, in: query, description: Asks no other node., schema: {type: boolean}}
      responses:
        "200":
          description: Settings that belong together, group by group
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
                  missing: {type: array, items: {type: string}, description: Nodes that did not answer.}
    patch:
      summary: Change settings on all nodes, at once and for good
      operationId: changeConfig
      parameters: [{$ref: "#/components/parameters/DryRun"}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              description: Values by name; null goes back to what each node was started with.
              additionalProperties: {type: [string, "null"]}
      responses:
        "200":
          description: Done; for a dry run, what would happen
          content:
            application/json:
              schema:
                anyOf:
                  - type: object
                    required: [changed, missing]
                    properties:
                      changed: {type: object, additionalProperties: {type: string}, description: All settings that differ from what nodes were started with.}
                      missing: {type: array, items: {type: string}, description: Nodes that get it when they are back.}
                  - {$ref: "#/components/schemas/Preview"}
  /v1/access:
    get:
      summary: Who may connect, and the certificates
      operationId: getAccess
      responses:
        "200":
          description: By the settings of this node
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
                      required: [name, issuer, expires]
                      properties: {name: {type: string}, issuer: {type: string}, expires: {type: string, format: date-time}}
  /v1/access/check:
    get:
      summary: Whether clients may connect from an address
      operationId: checkAccess
      parameters: [{name: address, in: query, required: true, schema: {type: string}}]
      responses:
        "200":
          description: By which rule, and where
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
        source: {type: string, description: "command line, environment, a file, cluster (changed while nodes ran) or default"}
        description: {type: string}
        restart: {type: boolean, description: Can be changed only where each node is started.}
        options: {type: array, items: {type: string}}
        nodes: {type: object, additionalProperties: {type: string}, description: "Other nodes that have another value."}
