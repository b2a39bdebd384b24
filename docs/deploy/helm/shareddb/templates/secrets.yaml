{{- $name := include "shareddb.name" . }}
{{- if not .Values.auth.existingSecret }}
{{- $old := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "shareddb.labels" . | nindent 4 }}
  annotations:
    # The volumes outlive the release, and they need the same secrets.
    helm.sh/resource-policy: keep
data:
  password: {{ get $old "password" | default (.Values.auth.password | default (randAlphaNum 24) | b64enc) }}
  cluster-secret: {{ get $old "cluster-secret" | default (randAlphaNum 48 | b64enc) }}
{{- end }}
{{- if not .Values.tls.existingSecret }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $name }}-tls
  labels: {{- include "shareddb.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- with (lookup "v1" "Secret" .Release.Namespace (printf "%s-tls" $name)).data }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  {{- $hosts := list (printf "*.%s" (include "shareddb.domain" .)) "localhost" }}
  {{- range $service := list $name (printf "%s-replica" $name) }}
  {{- $host := printf "%s.%s" $service $.Release.Namespace }}
  {{- $full := printf "%s.svc.%s" $host $.Values.clusterDomain }}
  {{- $hosts = concat $hosts (list $service $host (printf "%s.svc" $host) $full) }}
  {{- end }}
  {{- $ca := genCA (printf "%s CA" $name) 3650 }}
  {{- $certificate := genSignedCert $name (list "127.0.0.1") $hosts 3650 $ca }}
  ca.crt: {{ $ca.Cert | b64enc }}
  tls.crt: {{ $certificate.Cert | b64enc }}
  tls.key: {{ $certificate.Key | b64enc }}
  {{- end }}
{{- end }}
{{- with .Values.initSql }}
---
# The files are in a Secret because they often create accounts with passwords.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-init-sql
  labels: {{- include "shareddb.labels" $ | nindent 4 }}
data:
  {{- range $file, $sql := . }}
  {{ quote $file }}: {{ b64enc $sql | quote }}
  {{- end }}
{{- end }}
