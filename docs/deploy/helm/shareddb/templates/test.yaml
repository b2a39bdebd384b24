{{- if ne .Values.engine "mongodb" }}
{{- $name := include "shareddb.name" . }}
# The command "helm test" runs this pod. The pod remains afterwards, so that its log is available.
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  labels:
    {{- include "shareddb.podLabels" . | nindent 4 }}
    app.kubernetes.io/component: test
  annotations:
    helm.sh/hook: test
spec:
  {{- include "shareddb.pod" . | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: read-own-writes
      {{- include "shareddb.container" . | nindent 6 }}
      command:
        - bash
        - -c
        - | {{- .Files.Get "files/read-own-writes.sh" | trim | nindent 10 }}
      terminationMessagePolicy: FallbackToLogsOnError
      env:
        - {name: ENGINE, value: {{ .Values.engine }}}
        - {name: ACCOUNT, value: {{ include "shareddb.user" . | quote }}}
        - name: PASSWORD
          valueFrom:
            secretKeyRef: {name: {{ include "shareddb.authSecret" . | quote }}, key: password}
        - {name: PORT, value: {{ include "shareddb.servicePort" . | quote }}}
        - {name: WRITE_HOST, value: {{ quote $name }}}
        - {name: READ_HOSTS, value: "{{ $name }}{{ if gt (int .Values.replicas) 0 }} {{ $name }}-replica{{ end }}"}
      resources:
        requests: {cpu: 100m, memory: 256Mi}
        limits: {memory: 256Mi}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
  volumes:
    - name: tmp
      emptyDir: {}
{{- end }}
