{{- $name := include "shareddb.name" . }}
# The hook runs before Helm updates the ConfigMap, so it reads the current sizes from there.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-scale-down
  labels: {{- include "shareddb.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    metadata:
      labels:
        {{- include "shareddb.podLabels" . | nindent 8 }}
        app.kubernetes.io/component: scale-down
    spec:
      {{- include "shareddb.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: remove-nodes
          {{- include "shareddb.container" . | nindent 10 }}
          command:
            - bash
            - -c
            - | {{- .Files.Get "files/remove-nodes.sh" | trim | nindent 14 }}
          terminationMessagePolicy: FallbackToLogsOnError
          env:
            - {name: NAME, value: {{ quote $name }}}
            - {name: DOMAIN, value: {{ include "shareddb.domain" . | quote }}}
            - {name: SHAREDDB_USER, value: {{ include "shareddb.user" . | quote }}}
            {{- range $size := list "voters" "replicas" }}
            - {name: {{ upper $size }}, value: {{ get $.Values $size | quote }}}
            - name: CURRENT_{{ upper $size }}
              valueFrom:
                configMapKeyRef:
                  {{- include "shareddb.size" (list $ $size) | nindent 18 }}
                  optional: true
            {{- end }}
          resources:
            requests: {cpu: 250m, memory: 256Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: auth, mountPath: /etc/shareddb/auth, readOnly: true}
            - {name: tls, mountPath: /etc/shareddb/tls, readOnly: true}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: auth
          secret:
            secretName: {{ include "shareddb.authSecret" . | quote }}
            items: [{key: password, path: password}]
            optional: true
        - name: tls
          secret:
            secretName: {{ include "shareddb.tlsSecret" . | quote }}
            items: [{key: ca.crt, path: ca.crt}]
            optional: true
