{{- $name := printf "%s-worker" .Release.Name -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- include "stampede.labels" (list . "worker") | nindent 4 }}
spec:
  {{- /* An upgrade that dropped the field would scale to 1, so it repeats the present number. */}}
  {{- $replicas := dig "spec" "replicas" .Values.workers.initialReplicas (lookup "apps/v1" "Deployment" .Release.Namespace $name) }}
  {{- if not (kindIs "invalid" $replicas) }}
  replicas: {{ int $replicas }}
  {{- end }}
  selector:
    matchLabels: {{- include "stampede.selector" (list . "worker") | nindent 6 }}
  # A new worker is ready before an old one leaves, so a run keeps its rate when settings change.
  strategy: { type: RollingUpdate, rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }
  template:
    metadata:
      labels: {{- include "stampede.selector" (list . "worker") | nindent 8 }}
      annotations: {{ toJson .Values.workers.podAnnotations }}
    spec:
      {{- include "stampede.pod" (list . .Values.workers) | nindent 6 }}
      automountServiceAccountToken: false
      containers:
        - args: [worker, --may-lead]
          ports: [{ name: health, containerPort: 9465 }]
          {{- include "stampede.container" (list . .Values.workers) | nindent 10 }}
          {{- include "stampede.environment" . | nindent 10 }}
      # Not a shared volume: the identity of the node is stored in /data.
      volumes: [{ name: data, emptyDir: {} }, { name: tmp, emptyDir: {} }]
---
# While nodes of Kubernetes are drained, workers leave one by one, so that others can take their load.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "stampede.labels" (list . "worker") | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "stampede.selector" (list . "worker") | nindent 6 }}
