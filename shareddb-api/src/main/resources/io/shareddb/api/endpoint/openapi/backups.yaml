paths:
  /v1/backups:
    get:
      summary: The backups of all nodes and of the bucket, and how far back the database can be restored
      operationId: listBackups
      responses:
        "200":
          description: Newest first
          content:
            application/json:
              schema:
                type: object
                required: [items, schedule, storage, warnings]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/Backup"}}
                  schedule: {$ref: "#/components/schemas/BackupSchedule"}
                  storage:
                    type: object
                    properties:
                      usedBytes: {type: integer, description: Of all backups.}
                      freeBytes: {type: integer, description: On the node that answers.}
                  coverage:
                    type: [object, "null"]
                    description: Every transaction from this one on can be restored. Null if the log reaches no backup.
                    properties: {from: {type: string}, fromSeq: {type: string}}
                  warnings: {type: array, items: {type: string}, description: Nodes or buckets that did not answer.}
    post:
      summary: Make a backup, on a follower if one is ready; the result is the backup
      operationId: createBackup
      parameters: [{$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                name: {type: [string, "null"]}
                node: {type: [string, "null"], description: The node that makes and keeps it.}
                verify: {type: boolean}
                scheduled: {type: boolean, description: It counts as a backup of the schedule and is subject to retention.}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
  /v1/backups/schedule:
    put:
      summary: Change the settings BACKUP_AT, BACKUP_KEEP and BACKUP_VERIFY
      operationId: setBackupSchedule
      parameters: [{$ref: "#/components/parameters/DryRun"}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                at: {type: string, description: "Times of day in UTC, such as 03:00 or 03:00,15:00; or off."}
                keep: {type: integer}
                verify: {type: boolean}
      responses:
        "200": {description: The answer of PATCH /v1/settings, content: {application/json: {schema: {type: object}}}}
  /v1/backups/upload:
    post:
      summary: Store a dump and check it in a scratch engine; the result is the backup
      operationId: uploadBackup
      parameters:
        - {name: name, in: query, schema: {type: string}}
        - {name: database, in: query, description: "For a dump without USE. Default: INIT_DB_NAME.", schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
      requestBody: {content: {application/octet-stream: {schema: {type: string, format: binary}}}}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
  /v1/backups/{id}:
    parameters: [{$ref: "#/components/parameters/BackupId"}]
    get:
      summary: The manifest of a backup, with its tables
      operationId: getBackup
      responses:
        "200": {description: The manifest, content: {application/json: {schema: {$ref: "#/components/schemas/Backup"}}}}
    delete:
      summary: Delete a backup from its node and from the bucket
      operationId: deleteBackup
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {name: here, in: query, description: Only from the node that is asked., schema: {type: boolean}}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "204": {description: It is deleted}
  /v1/backups/{id}/file:
    parameters: [{$ref: "#/components/parameters/BackupId"}]
    get:
      summary: Download a backup through any node; the header Range resumes a download
      operationId: downloadBackup
      responses:
        "200": {description: The file, content: {application/octet-stream: {schema: {type: string, format: binary}}}}
        "206": {description: A part of it, content: {application/octet-stream: {schema: {type: string, format: binary}}}}
  /v1/backups/{id}/verify:
    parameters: [{$ref: "#/components/parameters/BackupId"}]
    post:
      summary: Load a backup into a scratch engine and compare row counts and checksums; the result is the backup
      operationId: verifyBackup
      parameters: [{$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
components:
  parameters:
    BackupId: {name: id, in: path, required: true, schema: {type: string}}
  schemas:
    BackupSchedule:
      type: object
      required: [at, keep, verify]
      properties:
        at: {type: string, description: "Times of day in UTC, or off."}
        keep: {type: integer}
        verify: {type: boolean}
        next: {type: [string, "null"]}
    Backup:
      type: object
      required: [id, name, kind, at, file, bytes, sha256, node, createdBy, verification, locations]
      properties:
        id: {type: string}
        name: {type: string}
        kind: {type: string, enum: [manual, scheduled, uploaded]}
        at: {type: string}
        seq: {type: [string, "null"], description: Null for an uploaded dump.}
        source:
          type: [object, "null"]
          properties: {cluster: {type: string}, engine: {type: string}, position: {type: string}}
        database: {type: string, description: The default database of an uploaded dump.}
        file: {type: string, description: Ends with .gpg if it is encrypted.}
        bytes: {type: integer}
        sha256: {type: string}
        seconds: {type: number}
        node: {type: string}
        createdBy: {type: string}
        locations: {type: array, items: {type: string}, description: Nodes and buckets that have it.}
        verification:
          type: object
          required: [state]
          properties:
            state: {type: string, enum: [none, ok, failed]}
            at: {type: [string, "null"]}
            reason: {type: [string, "null"]}
        tables:
          type: array
          description: Empty in lists.
          items:
            type: object
            properties:
              database: {type: string}
              name: {type: string}
              rows: {type: integer}
              checksum: {type: string}
              engine:
                type: [object, "null"]
                description: The engine's own count and checksum of the same snapshot.
                properties: {rows: {type: integer}, sum: {type: string}}
