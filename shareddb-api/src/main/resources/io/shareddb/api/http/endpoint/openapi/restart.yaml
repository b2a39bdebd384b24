paths:
  /v1/cluster/restart:
    post:
      summary: Restart the engines one at a time, with the leader last
      operationId: restartCluster
      x-scope: operate
      parameters: [{$ref: "#/components/parameters/DryRun"}, {$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                pending: {type: boolean, description: Restart only the engines with a setting that waits for a restart.}
                force: {type: boolean, description: Abort the work that has not ended within SWITCHOVER_WAIT.}
      responses:
        "200": {$ref: "#/components/responses/Previewed"}
        "202": {$ref: "#/components/responses/Started"}
