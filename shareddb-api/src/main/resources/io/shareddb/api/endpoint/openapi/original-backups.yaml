paths:
  /listbackups:
    get:
      deprecated: true
      summary: List backups; replaced by GET /v1/backups
      operationId: originalListBackups
      x-scope: read
      responses:
        "200":
          description: The backups, each with fileName, fileSize and createdDateTime
          content: {application/json: {schema: {type: array, items: {type: object}}}}
  /getbackupfile/{id}:
    get:
      deprecated: true
      summary: Download a backup; replaced by GET /v1/backups/{id}/file
      operationId: originalDownloadBackup
      x-scope: admin
      parameters: [{$ref: "#/components/parameters/BackupId"}]
      responses:
        "200": {description: The file, content: {application/octet-stream: {schema: {type: string, format: binary}}}}
  /upload-sql:
    post:
      deprecated: true
      summary: Upload a dump as the body or as the form field sqlFile; replaced by POST /v1/backups/upload
      operationId: originalUploadBackup
      x-scope: admin
      parameters: [{$ref: "#/components/parameters/DryRun"}, {name: name, in: query, schema: {type: string}}, {name: database, in: query, schema: {type: string}}]
      requestBody: {content: {application/octet-stream: {schema: {type: string, format: binary}}}}
      responses: {"200": {$ref: "#/components/responses/OriginalDone"}}
  /generatebackup:
    post:
      deprecated: true
      summary: Create a backup; replaced by POST /v1/backups
      operationId: originalCreateBackup
      x-scope: operate
      parameters: [{$ref: "#/components/parameters/DryRun"}]
      responses: {"200": {$ref: "#/components/responses/OriginalDone"}}
  /deletebackup:
    post:
      deprecated: true
      summary: Delete a backup; replaced by DELETE /v1/backups/{id}
      operationId: originalDeleteBackup
      x-scope: admin
      parameters: [{$ref: "#/components/parameters/DryRun"}]
      requestBody: {content: {application/json: {schema: {type: object, properties: {filename: {type: string}}}}}}
      responses: {"200": {$ref: "#/components/responses/OriginalDone"}}
  /executebackup:
    post:
      deprecated: true
      summary: Restore a backup; replaced by POST /v1/backups/{id}/restore
      operationId: originalRestoreBackup
      x-scope: admin
      parameters: [{$ref: "#/components/parameters/DryRun"}]
      requestBody: {content: {application/json: {schema: {type: object, properties: {filename: {type: string}}}}}}
      responses: {"200": {$ref: "#/components/responses/OriginalDone"}}
  /rollback:
    post:
      deprecated: true
      summary: Restore to a transaction; replaced by POST /v1/restore
      operationId: originalRollBack
      x-scope: admin
      parameters: [{$ref: "#/components/parameters/DryRun"}]
      requestBody: {content: {application/json: {schema: {type: object, properties: {seqNo: {type: integer}}}}}}
      responses: {"200": {$ref: "#/components/responses/OriginalDone"}}
components:
  responses:
    OriginalDone:
      description: The status OK, and the operation if one was started
      content: {application/json: {schema: {type: object}}}
