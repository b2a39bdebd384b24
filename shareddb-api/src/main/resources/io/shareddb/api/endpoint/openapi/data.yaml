paths:
  /v1/databases:
    get:
      summary: Databases with their tables, as the caller's account sees them
      operationId: getDatabases
      responses:
        "200": {description: By name, content: {application/json: {schema: {$ref: "#/components/schemas/Databases"}}}}
  /v1/databases/{database}/tables/{table}:
    get:
      summary: What a table is made of
      operationId: getTable
      parameters: [{$ref: "#/components/parameters/Database"}, {$ref: "#/components/parameters/Table"}]
      responses:
        "200": {description: Its structure, content: {application/json: {schema: {$ref: "#/components/schemas/TableStructure"}}}}
  /v1/databases/{database}/tables/{table}/rows:
    get:
      summary: Rows of a table
      operationId: getRows
      parameters:
        - {$ref: "#/components/parameters/Database"}
        - {$ref: "#/components/parameters/Table"}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 10000, default: 100}}
        - {name: offset, in: query, description: "Rows to pass over. Slow far down; use \"after\" there.", schema: {type: integer, minimum: 0, default: 0}}
        - {name: after, in: query, description: "\"next\" of the page before, in the same order. As quick at the end as at the beginning.", schema: {type: string}}
        - name: maxValueBytes
          in: query
          description: 'Longer TEXT, BLOB and JSON values come as {"beginning": …, "bytes": …}. 0 for whole values.'
          schema: {type: integer, minimum: 0, default: 0}
        - {name: sort, in: query, description: "A column, behind a minus for the last row first. Without it, the key.", schema: {type: string}, example: -id}
        - {name: filter, in: query, description: "column:operator:value with eq, ne, gt, ge, lt, le, contains, starts, null or notnull.", schema: {type: string}, example: "city:eq:Lyon"}
      responses:
        "200": {description: One page, content: {application/json: {schema: {$ref: "#/components/schemas/RowPage"}}}}
    post:
      summary: Inserts a row
      operationId: insertRow
      parameters: [{$ref: "#/components/parameters/Database"}, {$ref: "#/components/parameters/Table"}, {$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content: {application/json: {schema: {type: object, properties: {values: {$ref: "#/components/schemas/RowValues"}}}}}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "201": {description: Committed, content: {application/json: {schema: {$ref: "#/components/schemas/InsertedRow"}}}}
  /v1/databases/{database}/tables/{table}/rows/{row}:
    patch:
      summary: Changes a row
      operationId: updateRow
      parameters: [{$ref: "#/components/parameters/Database"}, {$ref: "#/components/parameters/Table"}, {$ref: "#/components/parameters/Row"}, {$ref: "#/components/parameters/DryRun"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [values]
              properties:
                values: {$ref: "#/components/schemas/RowValues"}
                expected: {$ref: "#/components/schemas/RowValues"}
      responses:
        "200": {$ref: "#/components/responses/RowChanged"}
        "409":
          description: The row has other values than "expected" by now, or a constraint stands against the change
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/RowConflict"}}}
    delete:
      summary: Deletes a row
      operationId: deleteRow
      parameters: [{$ref: "#/components/parameters/Database"}, {$ref: "#/components/parameters/Table"}, {$ref: "#/components/parameters/Row"}, {$ref: "#/components/parameters/DryRun"}]
      responses:
        "200": {$ref: "#/components/responses/RowChanged"}
  /v1/query:
    post:
      summary: Executes one statement
      description: >-
        Nothing can be changed unless "write" is true. "Accept" chooses the form: one JSON document, rows as they come
        (application/x-ndjson: columns, rows, and last what is known afterwards), or text/csv. An answer that breaks off
        is not complete.
      operationId: query
      parameters:
        - {$ref: "#/components/parameters/IdempotencyKey"}
        - {name: formulas, in: query, description: "In CSV, text that spreadsheets would take for a formula stays as it is. Without it, an apostrophe is put in front.", schema: {type: boolean, default: false}}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Query"}}}
      responses:
        "200":
          description: What it gave
          content:
            application/json: {schema: {$ref: "#/components/schemas/QueryResult"}}
            application/x-ndjson: {schema: {type: string}}
            text/csv: {schema: {type: string}}
components:
  responses:
    RowChanged:
      description: Committed; for a dry run, what would happen
      content:
        application/json:
          schema: {anyOf: [{$ref: "#/components/schemas/ChangedRow"}, {$ref: "#/components/schemas/Preview"}]}
  parameters:
    Database: {name: database, in: path, required: true, schema: {type: string}}
    Table: {name: table, in: path, required: true, schema: {type: string}}
    Row:
      name: row
      in: path
      required: true
      description: The values of its key, each percent-encoded by itself, with commas between them
      schema: {type: string}
  schemas:
    Value:
      description: >-
        Decimals, dates, times and integers beyond 2^53 are strings. Binary values are base64, as the column's type says.
        Text that is no valid UTF-8 comes as {"base64": "…"}, and any value may be given so.
    RowValues: {type: object, additionalProperties: {$ref: "#/components/schemas/Value"}}
    Column:
      type: object
      required: [name, type]
      properties: {name: {type: string}, type: {type: string}}
    Databases:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [name, bytes, tables]
            properties:
              name: {type: string}
              bytes: {type: integer}
              tables:
                type: array
                items:
                  type: object
                  required: [name, kind, rows, bytes, columns]
                  properties:
                    name: {type: string}
                    kind: {enum: [table, view, sequence]}
                    rows: {type: integer, description: Estimated}
                    bytes: {type: integer, description: "Estimated, with indexes"}
                    columns: {type: array, items: {type: string}}
    TableStructure:
      type: object
      required: [database, name, kind, engine, charset, created, rows, key, readOnly, columns, indexes, foreignKeys]
      properties:
        database: {type: string}
        name: {type: string}
        kind: {enum: [table, view, sequence]}
        engine: {type: [string, "null"]}
        charset: {type: [string, "null"]}
        created: {type: [string, "null"], format: date-time}
        rows: {type: integer, description: Estimated}
        key: {type: array, description: Columns that tell rows apart, items: {type: string}}
        readOnly: {type: [string, "null"], description: Why single rows cannot be changed}
        columns:
          type: array
          items:
            type: object
            required: [name, type, nullable, default]
            properties:
              name: {type: string}
              type: {type: string}
              nullable: {type: boolean}
              default: {type: [string, "null"]}
              extra: {type: string}
              comment: {type: string}
        indexes:
          type: array
          items:
            type: object
            required: [name, columns, unique]
            properties: {name: {type: string}, columns: {type: array, items: {type: string}}, unique: {type: boolean}}
        foreignKeys:
          type: array
          items:
            type: object
            required: [name, columns, references, onDelete, onUpdate]
            properties:
              name: {type: string}
              columns: {type: array, items: {type: string}}
              references: {type: string}
              onDelete: {type: string}
              onUpdate: {type: string}
    RowPage:
      type: object
      required: [columns, rows, total, estimated, more, next, seq]
      properties:
        columns: {type: array, items: {$ref: "#/components/schemas/Column"}}
        rows: {type: array, items: {type: array, items: {$ref: "#/components/schemas/Value"}}}
        total: {type: [integer, "null"], description: Rows of the table; null with a filter}
        estimated: {type: boolean, description: '"total" is the engine''s estimate'}
        more: {type: boolean, description: Rows follow. A page of long rows ends before its limit.}
        next: {type: [string, "null"], description: 'For "after"; null on the last page, and in an order without places'}
        seq: {$ref: "#/components/schemas/Seq"}
    InsertedRow:
      type: object
      required: [seq, id]
      properties:
        seq: {$ref: "#/components/schemas/Seq"}
        id: {type: [string, "null"], description: What the AUTO_INCREMENT column was given}
    ChangedRow:
      type: object
      required: [seq]
      properties: {seq: {$ref: "#/components/schemas/Seq"}}
    RowConflict:
      type: object
      required: [type, status, code, title, detail]
      properties:
        type: {type: string}
        status: {type: integer}
        code: {type: string}
        title: {type: string}
        detail: {type: string}
        remedy: {type: string}
        current: {$ref: "#/components/schemas/RowValues"}
    Query:
      type: object
      required: [sql]
      additionalProperties: false
      properties:
        sql: {type: string, example: "SELECT id, name FROM customers WHERE city = :city"}
        parameters:
          description: "By name for :name, or in order for ?. An array instead of a value makes a list, for IN (:ids)."
        database: {type: [string, "null"], description: The default one}
        consistency: {enum: [eventual, session, node, strong, "", null]}
        write: {type: boolean, default: false}
        limit: {type: integer, minimum: 0, description: "Rows at most, 0 for all. Without it 1000 in one document, else all."}
        timeoutSeconds: {type: integer, minimum: 1, maximum: 3600, default: 60}
        atSeq: {type: [string, "null"], description: Reads the state of this transaction (or time or backup) in a scratch engine. Needs the scope admin.}
    QueryResult:
      type: object
      required: [columns, rows, truncated, millis, node, role, seq]
      properties:
        columns: {type: array, items: {$ref: "#/components/schemas/Column"}}
        rows: {type: array, items: {type: array, items: {$ref: "#/components/schemas/Value"}}}
        truncated: {type: boolean, description: There are more rows}
        changedRows: {type: integer}
        insertId: {type: [string, "null"]}
        millis: {type: number}
        node: {type: string, description: Whose engine executed it}
        role: {enum: [leader, follower, branch]}
        seq: {$ref: "#/components/schemas/Seq"}
