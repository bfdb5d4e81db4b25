# A control plane that watches the Valkey or Redis Cluster at valkey:6379. For other settings, use the chart in deploy/helm.
# Create the secret shardconsole-tls first: see docs/operations/install.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - control-plane.yaml
images:
  # Where you pushed the image of deploy/Dockerfile.
  - name: shardconsole
    newName: registry.example.com/shardconsole
    newTag: 0.6.0
