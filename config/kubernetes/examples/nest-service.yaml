# A NestJS service that uses Corral through its platforms. docs/operations/kubernetes.md explains each part.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: pricing
---
# With this budget, "kubectl drain" evicts the next replica only when the replacement of the previous one gets calls.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: pricing
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector: { matchLabels: { app: pricing } }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: pricing
spec:
  replicas: 3
  strategy:
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  selector: { matchLabels: { app: pricing } }
  template:
    metadata:
      labels: { app: pricing }
    spec:
      serviceAccountName: pricing
      # The service needs only the token for Corral, and not the one for the Kubernetes API.
      automountServiceAccountToken: false
      # Kubernetes would otherwise add variables that begin with CORRAL_ for each of Corral's Services in this namespace.
      enableServiceLinks: false
      # The drain takes up to 5 s, and requests and jobs get 20 s more. The rest is for your own shutdown hooks.
      terminationGracePeriodSeconds: 45
      # NestJS ends its process by sending it the signal again, which process 1 would ignore.
      shareProcessNamespace: true
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: pricing } }
      containers:
        - name: pricing
          image: registry.example.net/pricing:1.0.0
          # Node.js is started directly, because npm and shells may not pass SIGTERM on.
          command: [node, dist/main.js]
          env:
            - { name: CORRAL_URL, value: 'https://corral-platform.default.svc:8181' }
            - { name: CORRAL_TOKEN_FILE, value: /var/run/secrets/corral/token }
            - { name: CORRAL_CA_FILE, value: /var/run/secrets/corral/ca.crt }
            - { name: CORRAL_HOST_NAME, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
          ports:
            - { name: http, containerPort: 3000 }
          # The server listens only when the configuration has arrived, and the start waits up to 30 s for that.
          startupProbe:
            httpGet: { path: /live, port: http }
            periodSeconds: 1
            failureThreshold: 60
          readinessProbe:
            httpGet: { path: /ready, port: http }
            periodSeconds: 2
          livenessProbe:
            httpGet: { path: /live, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
          resources:
            requests: { cpu: 100m, memory: 128Mi }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: corral, mountPath: /var/run/secrets/corral, readOnly: true }
      volumes:
        - name: corral
          projected:
            sources:
              - serviceAccountToken: { path: token, audience: corral, expirationSeconds: 3600 }
              - configMap: { name: corral-ca }
