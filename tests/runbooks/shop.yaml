# The namespace of RestoreObjectsTest. Objects with the label "side: server" are applied server-side.
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {team: shop}}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: shop}, imagePullSecrets: [{name: registry}]}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: deployer, namespace: shop}}
- apiVersion: v1
  kind: Secret
  metadata: {name: deployer, namespace: shop, annotations: {kubernetes.io/service-account.name: deployer}}
  type: kubernetes.io/service-account-token
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: settings, namespace: shop, labels: {side: server}}
  data: {colour: old, text: "it's \\n\n 7312345678901234567"}
- {apiVersion: example.com/v1, kind: Widget, metadata: {name: blue, namespace: shop}, size: 7312345678901234567}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {name: uploads, namespace: shop}
  spec: {storageClassName: uploads, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: web, namespace: shop}
  spec:
    selector: {matchLabels: {app: web}}
    template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: nginx}]}}
- apiVersion: apps/v1
  kind: StatefulSet
  metadata: {name: db, namespace: shop, labels: {side: server}}
  spec:
    serviceName: db
    persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
    selector: {matchLabels: {app: db}}
    template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: postgres}]}}
    volumeClaimTemplates:
    - metadata: {name: data}
      spec: {storageClassName: data, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
- {apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {type: NodePort, selector: {app: web}, ports: [{port: 80}]}}
- {apiVersion: v1, kind: Service, metadata: {name: legacy, namespace: shop}, spec: {clusterIP: 100.64.0.77, ports: [{port: 5432}]}}
- {apiVersion: v1, kind: Endpoints, metadata: {name: legacy, namespace: shop}, subsets: [{addresses: [{ip: 192.0.2.7}], ports: [{port: 5432, protocol: TCP}]}]}
- {apiVersion: v1, kind: Pod, metadata: {name: toolbox, namespace: shop}, spec: {containers: [{name: shell, image: busybox}]}}
- apiVersion: batch/v1
  kind: Job
  metadata: {name: migrate, namespace: shop}
  spec: {template: {spec: {restartPolicy: Never, containers: [{name: migrate, image: busybox}]}}}
