paths:
  /v1/nodes/{node}/origins:
    get:
      summary: Who made transactions that one node committed as the leader
      description: /v1/transactions asks all nodes.
      operationId: getOriginsOfNode
      parameters:
        - {$ref: "#/components/parameters/OriginNode"}
        - {name: seqs, in: query, description: "Up to 1000 sequence numbers, joined by commas.", schema: {type: string}}
        - {name: statements, in: query, description: With the statements; for one transaction only., schema: {type: boolean}}
      responses:
        "200":
          description: By sequence number
          content:
            application/json:
              schema:
                type: object
                required: [origins]
                properties:
                  origins: {type: object, additionalProperties: {$ref: "#/components/schemas/TransactionOrigin"}}
  /v1/nodes/{node}/commits:
    get:
      summary: Transactions of an account that one node committed as the leader
      description: /v1/transactions asks all nodes.
      operationId: getCommitsOfNode
      parameters:
        - {$ref: "#/components/parameters/OriginNode"}
        - {name: account, in: query, schema: {type: string}}
        - {name: before, in: query, schema: {$ref: "#/components/schemas/Seq"}}
      responses:
        "200":
          description: The newest first
          content:
            application/json:
              schema:
                type: object
                required: [seqs, before]
                properties:
                  seqs: {type: array, items: {type: integer}}
                  before: {type: integer, description: Where the next page begins; 0 at the end.}
components:
  parameters:
    OriginNode: {name: node, in: path, required: true, description: Name or id., schema: {type: string}}
  schemas:
    TransactionOrigin:
      type: object
      required: [account, address, program, node, statements]
      properties:
        account: {type: string}
        address: {type: string, description: The client's address.}
        program: {type: string, description: The program name that the client reported.}
        node: {type: string, description: The leader that committed the transaction.}
        statements: {type: array, items: {type: string}, description: Empty in lists and if HISTORY_STATEMENTS is off.}
