name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  # The native node is linked on its own architecture, and against glibc 2.34, the oldest that is supported.
  archive:
    strategy:
      matrix:
        platform: [linux-x64, linux-arm64, osx-x64, osx-arm64, win-x64, win-arm64]
    runs-on: ${{ matrix.platform == 'linux-arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    container: almalinux:9
    steps:
      - run: dnf install -y -q findutils gcc git gzip libicu tar zip zlib-devel
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - name: Check that the tag names the version
        run: test "$GITHUB_REF_NAME" = "v$(dotnet msbuild ControlPlane -getProperty:Version)"
      - run: deploy/build-release ${{ matrix.platform }}
      - uses: actions/upload-artifact@v4
        with:
          name: release-${{ matrix.platform }}
          path: artifacts/release/shardconsole-*
          if-no-files-found: error

  start-archive:
    needs: archive
    strategy:
      fail-fast: false
      matrix:
        include:
          - { platform: linux-x64, runner: ubuntu-24.04 }
          - { platform: linux-arm64, runner: ubuntu-24.04-arm }
          - { platform: osx-x64, runner: macos-15-intel }
          - { platform: osx-arm64, runner: macos-15 }
          - { platform: win-x64, runner: windows-2025 }
          - { platform: win-arm64, runner: windows-11-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - uses: actions/download-artifact@v4
        with:
          name: release-${{ matrix.platform }}
          path: artifacts/archive
      - name: Unpack the archive
        shell: bash
        working-directory: artifacts/archive
        run: |
          if [ "$RUNNER_OS" = Windows ]; then unzip -q ./*.zip; else tar -xzf ./*.tar.gz; fi
          mv shardconsole-*/ unpacked
          # Without its own runtime, it would find the runner's.
          test -f unpacked/System.Private.CoreLib.dll
      - name: Run its demo, with a migration and a restart
        env:
          SHARDCONSOLE_TEST_PROGRAM: ${{ github.workspace }}/artifacts/archive/unpacked/shardconsole${{ runner.os == 'Windows' && '.exe' || '' }}
        run: dotnet test --project tests/EndToEnd --filter DemoSmokeTests

  image:
    needs: [test, start-archive]
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v5
      - run: docker build -f deploy/Dockerfile -t shardconsole .
      - run: docker run --rm shardconsole --version
      - name: Push the image, if the repository variable REGISTRY names a registry
        if: vars.REGISTRY != ''
        env:
          REGISTRY: ${{ vars.REGISTRY }}
          REGISTRY_USER: ${{ vars.REGISTRY_USER || github.actor }}
          REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN || github.token }}
        run: |
          image="$REGISTRY/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}"
          docker login "$REGISTRY" -u "$REGISTRY_USER" --password-stdin <<< "$REGISTRY_TOKEN"
          docker tag shardconsole "$image-${{ matrix.architecture }}"
          docker push "$image-${{ matrix.architecture }}"

  publish:
    needs: image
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
          dotnet-version: 11.0.x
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
      - name: Join both images under one tag
        if: vars.REGISTRY != ''
        env:
          REGISTRY: ${{ vars.REGISTRY }}
          REGISTRY_USER: ${{ vars.REGISTRY_USER || github.actor }}
          REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN || github.token }}
        run: |
          image="$REGISTRY/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}"
          docker login "$REGISTRY" -u "$REGISTRY_USER" --password-stdin <<< "$REGISTRY_TOKEN"
          docker buildx imagetools create -t "$image" "$image-amd64" "$image-arm64"
      - name: Create the release
        run: |
          awk -v version="${GITHUB_REF_NAME#v}" '/^## / { found = $2 == version; next } found' CHANGELOG.md > artifacts/notes.md
          gh release create "$GITHUB_REF_NAME" --notes-file artifacts/notes.md artifacts/assets/*
