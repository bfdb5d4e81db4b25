# Create the secrets shardconsole-cluster-key, shardconsole-client-password and shardconsole-tls first: see docs/operations/install.md.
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
