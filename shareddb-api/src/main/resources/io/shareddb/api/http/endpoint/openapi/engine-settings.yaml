paths:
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
components:
  schemas:
    EngineSettings:
      type: object
      required: [items, missing, warnings]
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
        warnings: {type: array, items: {type: string}, description: The consequences of a change that may be unexpected.}
        missing: {type: array, items: {type: string}, description: "Nodes that did not answer, and receive each change when they return."}
