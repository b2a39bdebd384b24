paths:
  /v1/nodes/{node}/diagnostics:
    get:
      summary: Get a node's diagnostics for a bug report
      description: >-
        Contains the recent log messages of the operator and the engine, a thread dump and version numbers, but no
        secrets.
      operationId: getDiagnostics
      x-scope: admin
      parameters: [{name: node, in: path, required: true, schema: {type: string}, description: The node's id or name.}]
      responses:
        "200": {description: File contents by file name, content: {application/json: {schema: {$ref: "#/components/schemas/Diagnostics"}}}}
components:
  schemas:
    Diagnostics:
      type: object
      required: [files]
      additionalProperties: false
      properties:
        files: {type: object, additionalProperties: {type: string}}
