# A program in any language under "corral run", which uses Corral through its platforms. docs/operations/kubernetes.md explains each part.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: billing
---
# With this budget, "kubectl drain" evicts the next replica only when the replacement of the previous one is ready.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: billing
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector: { matchLabels: { app: billing } }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: billing
spec:
  replicas: 3
  # The probe asks the program, which is registered a moment after it first answers.
  minReadySeconds: 5
  strategy:
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  selector: { matchLabels: { app: billing } }
  template:
    metadata:
      labels: { app: billing }
    spec:
      serviceAccountName: billing
      # The program needs only the token for Corral, and not the one for the Kubernetes API.
      automountServiceAccountToken: false
      # Kubernetes would otherwise add variables that begin with CORRAL_ for each of Corral's Services in this namespace.
      enableServiceLinks: false
      # The drain takes up to 20 s, and the program then has 30 s to exit.
      terminationGracePeriodSeconds: 60
      # The pod's own process 1 then reaps the processes that the program leaves behind.
      shareProcessNamespace: true
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: billing } }
      containers:
        - name: billing
          # The image contains the program and the corral command.
          image: registry.example.net/billing:1.0.0
          command:
            - corral
            - run
            - --token-file=/var/run/secrets/corral/token
            - --service=billing
            - --id=$(POD_NAME)
            - --address=$(POD_IP)
            - --port=8000
            - --check=/health
            - --config=shop/billing
            - --env
            - --
          args: [python3, app.py]
          env:
            - { name: CORRAL_URL, value: 'https://corral-platform.default.svc:8181' }
            - { name: CORRAL_CA_FILE, value: /var/run/secrets/corral/ca.crt }
            - { name: CORRAL_HOST_NAME, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
          ports:
            - { name: http, containerPort: 8000 }
          readinessProbe:
            httpGet: { path: /health, port: http }
            periodSeconds: 2
          # "corral run" restarts the program for a release, and again if it fails on that, so this probe must outlast both starts.
          livenessProbe:
            httpGet: { path: /health, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 18
          resources:
            requests: { cpu: 100m, memory: 192Mi }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: corral, mountPath: /var/run/secrets/corral, readOnly: true }
      volumes:
        - name: corral
          projected:
            sources:
              - serviceAccountToken: { path: token, audience: corral, expirationSeconds: 3600 }
              - configMap: { name: corral-ca }
