paths:
  /v1/nodes/{node}/diagnostics:
    get:
      summary: What a bug report needs of a node
      description: The last messages of its operator and its engine, its threads and its versions. Without secrets.
      operationId: getDiagnostics
      parameters: [{name: node, in: path, required: true, schema: {type: string}, description: Its id or name.}]
      responses:
        "200": {description: Texts by file name, content: {application/json: {schema: {$ref: "#/components/schemas/Diagnostics"}}}}
components:
  schemas:
    Diagnostics:
      type: object
      required: [files]
      additionalProperties: false
      properties:
        files: {type: object, additionalProperties: {type: string}}
