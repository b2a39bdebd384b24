openapi: 3.1.0
info:
  title: Shared DB management API
  version: "1"
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: >-
    Any node answers for the whole cluster. Sequence numbers are strings, times are ISO 8601 in UTC, sizes are in bytes.
    Errors are problem details (RFC 9457).
servers: [{url: /}]
security: [{session: []}, {password: []}, {token: []}]
paths:
  /v1/openapi.json:
    get:
      summary: This document
      operationId: getOpenApi
      security: []
      responses:
        "200": {description: The document, content: {application/json: {schema: {type: object}}}}
  /v1/timings:
    get:
      summary: How long the stages of commits take on this node, in microseconds
      operationId: getTimings
      responses:
        "200": {description: By stage, content: {application/json: {schema: {type: object}}}}
  /metrics:
    get:
      summary: This node's metrics for Prometheus
      description: Needs a login only with METRICS_LOGIN.
      operationId: getPrometheusMetrics
      security: []
      responses:
        "200": {description: The text format of Prometheus, content: {text/plain: {schema: {type: string}}}}
  /livez:
    get:
      summary: Whether this node runs
      operationId: probeLive
      security: []
      responses:
        "200": {$ref: "#/components/responses/Probe"}
        "503": {$ref: "#/components/responses/Probe"}
  /readyz:
    get:
      summary: Whether this node serves clients
      operationId: probeReady
      security: []
      responses:
        "200": {$ref: "#/components/responses/Probe"}
        "503": {$ref: "#/components/responses/Probe"}
  /primary:
    get:
      summary: Whether this node takes writes
      operationId: probePrimary
      security: []
      responses:
        "200": {$ref: "#/components/responses/Probe"}
        "503": {$ref: "#/components/responses/Probe"}
components:
  securitySchemes:
    session: {type: apiKey, in: cookie, name: shareddb-session, description: "From POST /v1/login; changes need the header X-CSRF-Token as well."}
    password: {type: http, scheme: basic, description: A database account.}
    token: {type: http, scheme: bearer, description: An API token.}
  responses:
    Probe:
      description: 200 for yes, 503 for no
      content:
        application/json:
          schema:
            type: object
            required: [ok, state, reason]
            properties: {ok: {type: boolean}, state: {type: string}, reason: {type: string}}
    Problem:
      description: What went wrong, and what to do about it
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
  schemas:
    Problem:
      type: object
      required: [type, status, code, title, detail]
      additionalProperties: false
      properties:
        type: {type: string, description: "urn:shareddb:CODE"}
        status: {type: integer}
        code: {type: string, description: A name that programs can rely on.}
        title: {type: string}
        detail: {type: string}
        remedy: {type: string, description: What to do about it.}
    Seq: {type: string, pattern: "^[0-9]+$", description: "Sequence number of a transaction."}
