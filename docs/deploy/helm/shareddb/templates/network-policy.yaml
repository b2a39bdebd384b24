{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "shareddb.name" . }}
  labels: {{- include "shareddb.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "shareddb.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "shareddb.selector" . | nindent 14 }}
    - ports:
        - port: client
        - port: admin
      {{- with .Values.networkPolicy.clients }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
