{{- /* With one or two voters, the quorum needs every pod, and a budget would block each drain of a machine. */}}
{{- if ge (int .Values.voters) 3 }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "shareddb.name" . }}
  labels: {{- include "shareddb.labels" . | nindent 4 }}
spec:
  minAvailable: {{ div .Values.voters 2 | add1 }}
  selector:
    matchLabels:
      {{- include "shareddb.selector" . | nindent 6 }}
      app.kubernetes.io/component: voter
{{- end }}
