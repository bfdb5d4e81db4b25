name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  # Each archive is built on its own architecture, so that it has the native node, and on the oldest glibc that is supported.
  archive:
    strategy:
      matrix:
        include:
          - { platform: linux-x64, runner: ubuntu-22.04 }
          - { platform: linux-arm64, runner: ubuntu-22.04-arm }
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - name: Check that the tag names the version
        run: test "$GITHUB_REF_NAME" = "v$(dotnet msbuild ControlPlane -getProperty:Version)"
      - run: deploy/build-release ${{ matrix.platform }}
      - uses: actions/upload-artifact@v4
        with:
          name: release-${{ matrix.platform }}
          path: artifacts/release/*.tar.gz

  publish:
    needs: [test, archive]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - uses: actions/download-artifact@v4
        with:
          pattern: release-*
          merge-multiple: true
          path: artifacts/assets
      - name: Build the package and the chart
        run: |
          dotnet pack ControlPlane -c Release -o artifacts/assets
          helm package deploy/helm/shardconsole -d artifacts/assets
          cp deploy/config.schema.json artifacts/assets
          (cd artifacts/assets && sha256sum -- * > ../SHA256SUMS && mv ../SHA256SUMS .)
      - name: Build the image
        run: |
          docker build -f deploy/Dockerfile -t "shardconsole:${GITHUB_REF_NAME#v}" .
          docker run --rm "shardconsole:${GITHUB_REF_NAME#v}" --version
      - name: Push the image, if the repository variable REGISTRY names a registry
        if: vars.REGISTRY != ''
        env:
          REGISTRY: ${{ vars.REGISTRY }}
          REGISTRY_USER: ${{ vars.REGISTRY_USER || github.actor }}
          REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN || github.token }}
        run: |
          image="$REGISTRY/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}"
          docker login "$REGISTRY" -u "$REGISTRY_USER" --password-stdin <<< "$REGISTRY_TOKEN"
          docker tag "shardconsole:${GITHUB_REF_NAME#v}" "$image"
          docker push "$image"
      - name: Create the release
        run: |
          awk -v version="${GITHUB_REF_NAME#v}" '/^## / { found = $2 == version; next } found' CHANGELOG.md > artifacts/notes.md
          gh release create "$GITHUB_REF_NAME" --notes-file artifacts/notes.md artifacts/assets/*
