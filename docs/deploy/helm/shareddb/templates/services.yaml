{{- $name := include "shareddb.name" . }}
# The nodes find each other through this Service, so it must also list pods that are not ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels:
    {{- include "shareddb.labels" . | nindent 4 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "shareddb.selector" . | nindent 4 }}
    app.kubernetes.io/part-of: shareddb-nodes
  ports:
    - {name: {{ $.Values.engine }}, port: {{ include "shareddb.clientPort" $ }}, targetPort: client}
    - {name: cluster, port: 7071, targetPort: cluster}
    - {name: admin, port: 8008, targetPort: admin}
{{- range $component := ternary (list "voter" "replica") (list "voter") (gt (int .Values.replicas) 0) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}{{ if eq $component "replica" }}-replica{{ end }}
  labels:
    {{- include "shareddb.labels" $ | nindent 4 }}
    app.kubernetes.io/component: {{ $component }}
  {{- with $.Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $.Values.service.type }}
  {{- if eq $.Values.engine "mongodb" }}
  # A driver takes the Service for one server, so all its connections must reach the pod that has its cursors.
  sessionAffinity: ClientIP
  sessionAffinityConfig:
    clientIP: {timeoutSeconds: 86400}
  {{- end }}
  selector:
    {{- include "shareddb.selector" $ | nindent 4 }}
    app.kubernetes.io/component: {{ $component }}
  ports:
    - {name: {{ $.Values.engine }}, port: {{ include "shareddb.servicePort" $ }}, targetPort: client}
{{- end }}
