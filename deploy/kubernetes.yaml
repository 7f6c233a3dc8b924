# Workers, three sentinels and the console. The image and the secret "stampede" with the join code come first: see docs/reference/fleet.md.
apiVersion: apps/v1
kind: Deployment
metadata: { name: stampede-worker, labels: { app: stampede, role: worker } }
spec:
  # Without "replicas", so that the number set with "kubectl scale" stays when you apply this file again.
  selector: { matchLabels: { app: stampede, role: worker } }
  # A new worker is ready before an old one leaves, so a run keeps its rate when settings change.
  strategy: { type: RollingUpdate, rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }
  template:
    metadata:
      labels: { app: stampede, role: worker }
      annotations: { prometheus.io/scrape: 'true', prometheus.io/port: '9465' }
    spec:
      terminationGracePeriodSeconds: 20
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: stampede
          image: stampede
          args: [worker, --may-lead]
          envFrom: [{ secretRef: { name: stampede } }]
          ports: [{ name: health, containerPort: 9465 }]
          livenessProbe: { httpGet: { path: /healthz, port: health }, periodSeconds: 10, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /readyz, port: health }, periodSeconds: 2 }
          # Without a limit of its own, a worker would share its cores with others, and requests could be late.
          resources: { requests: { cpu: '2', memory: 1Gi }, limits: { cpu: '2', memory: 1Gi } }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts: [{ name: data, mountPath: /data }, { name: tmp, mountPath: /tmp }]
      # Not a shared volume: the identity of the node is stored in /data.
      volumes: [{ name: data, emptyDir: {} }, { name: tmp, emptyDir: {} }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: stampede-sentinel, labels: { app: stampede, role: sentinel } }
spec:
  replicas: 3
  selector: { matchLabels: { app: stampede, role: sentinel } }
  template:
    metadata: { labels: { app: stampede, role: sentinel } }
    spec:
      terminationGracePeriodSeconds: 20
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: { matchLabels: { app: stampede, role: sentinel } }
      containers:
        - name: stampede
          image: stampede
          args: [sentinel]
          envFrom: [{ secretRef: { name: stampede } }]
          ports: [{ name: health, containerPort: 9465 }]
          livenessProbe: { httpGet: { path: /healthz, port: health }, periodSeconds: 10, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /readyz, port: health }, periodSeconds: 2 }
          resources: { requests: { cpu: 100m, memory: 128Mi }, limits: { memory: 256Mi } }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts: [{ name: data, mountPath: /data }, { name: tmp, mountPath: /tmp }]
      volumes: [{ name: data, emptyDir: {} }, { name: tmp, emptyDir: {} }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: stampede-console, labels: { app: stampede, role: console } }
spec:
  replicas: 1
  strategy: { type: Recreate }
  selector: { matchLabels: { app: stampede, role: console } }
  template:
    metadata:
      labels: { app: stampede, role: console }
      annotations: { prometheus.io/scrape: 'true', prometheus.io/port: '9465' }
    spec:
      terminationGracePeriodSeconds: 20
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: stampede
          image: stampede
          args: [serve, --host, 0.0.0.0, --no-local-load]
          envFrom: [{ secretRef: { name: stampede } }]
          ports: [{ name: console, containerPort: 7410 }, { name: health, containerPort: 9465 }]
          livenessProbe: { httpGet: { path: /healthz, port: health }, periodSeconds: 10, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /readyz, port: health }, periodSeconds: 2 }
          resources: { requests: { cpu: 250m, memory: 512Mi }, limits: { memory: 1Gi } }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts: [{ name: data, mountPath: /data }, { name: tmp, mountPath: /tmp }]
      volumes: [{ name: data, emptyDir: {} }, { name: tmp, emptyDir: {} }]
