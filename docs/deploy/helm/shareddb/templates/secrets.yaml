{{- /*
The fields that protect a generated Secret. The argument is a list of the context, the Secret's name and its usual type.

Without a connection to Kubernetes, as in "helm template", the chart cannot read an existing Secret and generates new
values. Kubernetes must then accept the result only as a new object. The special type prevents an update of a Secret
that Helm installed, and "immutable" prevents an update of one from an earlier rendering.
*/}}
{{- define "shareddb.generatedSecret" -}}
{{- $root := first . -}}
{{- $old := lookup "v1" "Secret" $root.Release.Namespace (index . 1) -}}
{{- /* With a connection, even an empty list has fields. */ -}}
{{- $connected := or $old (lookup "v1" "Secret" $root.Release.Namespace "") -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ index . 1 }}
  labels: {{- include "shareddb.labels" $root | nindent 4 }}
  annotations:
    # The volumes outlive the release, and they need the same secrets.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
type: {{ if $connected }}{{ $old.type | default (last .) }}{{ else }}shareddb.io/generated-once{{ end }}
{{- if or $old.immutable (not $connected) }}
immutable: true # If Kubernetes refuses an update, name this Secret in auth.existingSecret or tls.existingSecret.
{{- end }}
{{- end }}

{{- $name := include "shareddb.name" . }}
{{- if not .Values.auth.existingSecret }}
{{- $old := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
---
{{ include "shareddb.generatedSecret" (list . $name "Opaque") }}
data:
  password: {{ get $old "password" | default (.Values.auth.password | default (randAlphaNum 24) | b64enc) }}
  cluster-secret: {{ get $old "cluster-secret" | default (randAlphaNum 48 | b64enc) }}
{{- end }}
{{- if not .Values.tls.existingSecret }}
---
{{ include "shareddb.generatedSecret" (list . (printf "%s-tls" $name) "kubernetes.io/tls") }}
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
