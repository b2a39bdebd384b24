paths: {}
components:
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
