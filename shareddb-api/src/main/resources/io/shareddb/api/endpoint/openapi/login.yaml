paths:
  /v1/login:
    get:
      summary: Who the caller is
      operationId: getIdentity
      responses:
        "200": {description: The caller, content: {application/json: {schema: {$ref: "#/components/schemas/Identity"}}}}
    post:
      summary: Log in with a database account
      description: >-
        Sets the cookie shareddb-session, which holds on every node for twelve hours, and shareddb-csrf, whose value
        requests that change something send as X-CSRF-Token. Answers to wrong passwords take longer each time.
      operationId: login
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [user, password]
              properties: {user: {type: string}, password: {type: string, format: password}}
      responses:
        "200": {description: Logged in, content: {application/json: {schema: {$ref: "#/components/schemas/Identity"}}}}
    delete:
      summary: Log out, on all nodes
      operationId: logout
      security: []
      parameters:
        - {name: cookie, in: query, schema: {type: string}, description: Nodes tell each other with it which session has ended.}
      responses:
        "204": {description: Logged out}
components:
  schemas:
    Identity:
      type: object
      required: [user, scope]
      additionalProperties: false
      properties:
        user: {type: string, description: "Database account, name of a token, or local for who can read the node's directory."}
        scope: {type: string, enum: [read, write, operate, admin]}
