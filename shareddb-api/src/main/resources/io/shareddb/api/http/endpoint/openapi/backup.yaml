paths:
  /v1/backups:
    get:
      summary: List the backups on all nodes and in the bucket, and the range of point-in-time recovery
      operationId: listBackups
      x-scope: read
      responses:
        "200":
          description: The backups, newest first
          content:
            application/json:
              schema:
                type: object
                required: [items, schedule, storage, warnings]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/Backup"}}
                  status: {$ref: "#/components/schemas/BackupStatus"}
                  schedule: {$ref: "#/components/schemas/BackupSchedule"}
                  storage:
                    type: object
                    properties:
                      usedBytes: {type: integer, description: The total size of all backups.}
                      freeBytes: {type: integer, description: The free space on the responding node.}
                  coverage:
                    type: [object, "null"]
                    description: >-
                      The earliest transaction that can be restored. Null if the transaction history reaches no
                      backup.
                    properties: {from: {type: string}, fromSeq: {type: string}}
                  archive: {$ref: "#/components/schemas/Archive"}
                  warnings: {type: array, items: {type: string}, description: Nodes or buckets that did not respond.}
    post:
      summary: Create a backup, on a follower if one is ready
      operationId: createBackup
      x-scope: operate
      parameters: [{$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                name: {type: [string, "null"]}
                node: {type: [string, "null"], description: The node that creates and stores the backup.}
                verify: {type: boolean}
                format: {type: string, enum: [snapshot, sql], description: The default is the setting BACKUP_FORMAT.}
                scheduled: {type: boolean, description: "Treat the backup as scheduled, so that retention applies to it."}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
        "501": {$ref: "#/components/responses/NotSupported"}
  /v1/backups/schedule:
    put:
      summary: Change the backup schedule (BACKUP_AT, BACKUP_KEEP and BACKUP_VERIFY)
      operationId: setBackupSchedule
      x-scope: admin
      parameters: [{$ref: "#/components/parameters/DryRun"}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                at: {type: string, description: "Times of day in UTC, such as 3:00 or 3:00,15:00, or off."}
                keep: {type: integer}
                verify: {type: boolean}
      responses:
        "200": {description: The same response as for PATCH /v1/settings, content: {application/json: {schema: {type: object}}}}
  /v1/backups/upload:
    post:
      summary: Upload a dump as a backup and verify it in a scratch engine
      description: >-
        If the dump needs a database and has none, the operation fails with the code database-required. The file stays,
        and a verification with the parameter database completes the upload.
      operationId: uploadBackup
      x-scope: admin
      parameters:
        - {name: name, in: query, schema: {type: string}}
        - {name: database, in: query, description: The database for a dump without USE. Defaults to INIT_DB_NAME., schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
      requestBody: {content: {application/octet-stream: {schema: {type: string, format: binary}}}}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
        "501": {$ref: "#/components/responses/NotSupported"}
  /v1/backups/{id}:
    parameters: [{$ref: "#/components/parameters/BackupId"}]
    get:
      summary: Get the manifest of a backup, including its tables and its configuration
      operationId: getBackup
      x-scope: admin
      responses:
        "200": {description: The manifest, content: {application/json: {schema: {$ref: "#/components/schemas/Backup"}}}}
    delete:
      summary: Delete a backup from its node and from the bucket
      operationId: deleteBackup
      x-scope: admin
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {name: here, in: query, description: Delete the backup only from the node that receives the request., schema: {type: boolean}}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "204": {description: The backup was deleted}
  /v1/backups/{id}/file:
    parameters: [{$ref: "#/components/parameters/BackupId"}]
    get:
      summary: Download a backup through any node, with Range support
      operationId: downloadBackup
      x-scope: admin
      responses:
        "200": {description: The file, content: {application/octet-stream: {schema: {type: string, format: binary}}}}
        "206": {description: The requested range of the file, content: {application/octet-stream: {schema: {type: string, format: binary}}}}
  /v1/backups/{id}/verify:
    parameters: [{$ref: "#/components/parameters/BackupId"}]
    post:
      summary: Verify a backup by loading it into a scratch engine and comparing row counts and checksums
      operationId: verifyBackup
      x-scope: operate
      parameters:
        - {name: database, in: query, description: The database for an uploaded dump with needsDatabase. Needs the scope admin., schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
        "501": {$ref: "#/components/responses/NotSupported"}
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
          properties:
            cluster: {type: string}
            engine: {type: string}
            position: {type: string}
            mark: {type: string, description: The index and digest of the log that may continue the backup.}
            key: {type: string, description: "The ID of the key that encrypted the file, or plain."}
            variant: {type: [string, "null"], description: The platform or setting on which the files depend.}
            options: {type: array, items: {type: string}, description: The engine options that the data needs.}
            differences: {type: array, items: {type: string}, description: The objects that are not copied exactly.}
        database: {type: string, description: The default database of an uploaded dump.}
        file: {type: string, description: Ends with .gpg if the backup is encrypted.}
        bytes: {type: integer}
        sha256: {type: string}
        seconds: {type: number}
        node: {type: string}
        createdBy: {type: string}
        locations: {type: array, items: {type: string}, description: The nodes and buckets that store the backup.}
        verification:
          type: object
          required: [state]
          properties:
            state: {type: string, enum: [none, ok, failed]}
            at: {type: [string, "null"]}
            reason: {type: [string, "null"]}
            needsDatabase: {type: boolean, description: Present and true if an uploaded dump lacks the name of its database.}
        configuration:
          type: object
          description: The settings that were changed for all nodes. Absent in lists and for an uploaded dump.
          properties:
            node: {type: object, additionalProperties: {type: string}, description: The live settings of the nodes.}
            engine: {type: object, additionalProperties: {type: string}, description: The stored engine settings.}
            replicated: {type: object, additionalProperties: {type: string}, description: The engine settings in the data.}
            overridden: {type: object, additionalProperties: {type: string}, description: The startup values that they override.}
            withheld: {type: array, items: {type: string}, description: The settings that were omitted as secrets.}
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
