paths:
  /v1/outcomes/{token}:
    get:
      summary: Whether a commit happened
      description: A transaction that is still open is rolled back, so that the answer stays true.
      operationId: getOutcome
      parameters:
        - {name: token, in: path, required: true, description: From SELECT @@shareddb_transaction., schema: {type: string}}
      responses:
        "200": {description: The outcome, content: {application/json: {schema: {$ref: "#/components/schemas/CommitOutcome"}}}}
components:
  schemas:
    CommitOutcome:
      type: object
      required: [outcome, seq, reason]
      properties:
        outcome: {enum: [committed, rolled back, pending, unknown], description: Ask again while it is pending.}
        seq: {type: [string, "null"], description: Of the committed transaction.}
        reason: {type: string, description: Why it is pending or unknown.}
