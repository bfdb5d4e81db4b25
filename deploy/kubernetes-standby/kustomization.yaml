# deploy/kubernetes with two control plane instances on your PostgreSQL. Create the secret shardconsole-database first: see
# docs/operations/high-availability.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../kubernetes
  - disruption-budget.yaml
patches:
  - path: control-plane.patch.yaml
    target:
      kind: StatefulSet
      name: shardconsole-control-plane
    options:
      allowKindChange: true
