{{- $name := include "shareddb.name" . }}

{{- /* The volume of a removed node cannot join again, so a scale-up must not reuse it. */}}
{{- with $sizes := (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-size" $name)).data }}
{{- if ne ($sizes.engine | default "mysql") $.Values.engine }}
{{- fail (printf "The engine cannot change to %s. Use --reuse-values, or install another release." $.Values.engine) }}
{{- end }}
{{- $stale := list }}
{{- range $key, $set := dict "voters" $name "replicas" (printf "%s-replica" $name) }}
{{- range $i := untilStep (int (get $sizes $key)) (int (get $.Values $key)) 1 }}
{{- $claim := printf "data-%s-%d" $set $i }}
{{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim }}
{{- $stale = append $stale $claim }}
{{- end }}
{{- end }}
{{- end }}
{{- if $stale }}
{{- $command := printf "kubectl delete pvc --namespace %s %s" $.Release.Namespace (join " " $stale) }}
{{- fail (printf "A scale-up cannot reuse the volumes of removed nodes. Delete them first: %s" $command) }}
{{- end }}
{{- end }}
# The sizes are not part of the pod template, so scaling does not restart the other pods.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-size
  labels: {{- include "shareddb.labels" . | nindent 4 }}
data:
  engine: {{ .Values.engine }}
  voters: {{ .Values.voters | quote }}
  replicas: {{ .Values.replicas | quote }}
