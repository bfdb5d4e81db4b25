# Three nodes, and two control plane instances on your PostgreSQL. Create the secrets of deploy/kubernetes and shardconsole-database first:
# see docs/operations/high-availability.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - nodes.yaml
  - control-plane.yaml
images:
  # Where you pushed the image of deploy/Dockerfile.
  - name: shardconsole
    newName: registry.example.com/shardconsole
    newTag: 0.6.0
