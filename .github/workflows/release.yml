# The packages of a tagged version, each installed and checked on its own system, with checksums and provenance.
# If it is started by hand on a branch, it does everything except publishing.
name: release
on: { push: { tags: ['v*'] }, workflow_dispatch: {} }
permissions: { contents: read }
defaults: { run: { shell: bash } }
jobs:
  ci:
    uses: ./.github/workflows/ci.yml
  tarball:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - name: Check that the tag is the version in package.json
        if: github.ref_type == 'tag'
        run: test "$GITHUB_REF_NAME" = "v$(jq -r .version package.json)"
      - run: npm pack
      - uses: actions/upload-artifact@v7
        with: { name: package-node, path: '*.tgz', if-no-files-found: error }
  installers:
    needs: tarball
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-24.04, flags: --linux --x64, files: 'dist/*.AppImage dist/*.deb' }
          - { os: ubuntu-24.04-arm, flags: --linux --arm64, files: 'dist/*.AppImage dist/*.deb' }
          - { os: windows-2025, flags: --win --x64, files: 'dist/*.exe' }
          - { os: macos-15, flags: --mac --arm64, files: 'dist/*.dmg' }
          - { os: macos-15-intel, flags: --mac --x64, files: 'dist/*.dmg' }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci && npx install-electron
      - name: Build, and sign if the repository has certificates
        env:
          CSC_LINK: ${{ secrets[format('{0}_CSC_LINK', runner.os)] }}
          CSC_KEY_PASSWORD: ${{ secrets[format('{0}_CSC_KEY_PASSWORD', runner.os)] }}
          APPLE_ID: ${{ secrets.APPLE_ID }}
          APPLE_APP_SPECIFIC_PASSWORD: ${{ secrets.APPLE_APP_SPECIFIC_PASSWORD }}
          APPLE_TEAM_ID: ${{ secrets.APPLE_TEAM_ID }}
        run: |
          # electron-builder would take an empty value for a path.
          if [ -z "$CSC_LINK" ]; then unset CSC_LINK CSC_KEY_PASSWORD; fi
          npm run dist -- ${{ matrix.flags }} --publish never --config electron-builder.release.yml
      - uses: actions/upload-artifact@v7
        with: { name: 'package-${{ matrix.os }}', path: "dist/*.AppImage\ndist/*.deb\ndist/*.exe\ndist/*.dmg", if-no-files-found: error }
      - uses: actions/download-artifact@v8
        with: { name: package-node, path: dist }
      # Redis for the worker. Linux also gets what a desktop has.
      - if: runner.os == 'Linux'
        run: |
          sudo apt-get update -qq
          sudo apt-get install -y -qq redis-server xvfb fuse3 libgtk-3-0t64 libnss3 libgbm1 libasound2t64
          sudo systemctl start redis-server
      - if: runner.os == 'macOS'
        run: brew install redis && redis-server --bind 127.0.0.1 --daemonize yes
      - if: runner.os == 'Windows'
        run: choco install memurai-developer --yes --no-progress
      - name: Install and check each package
        run: |
          for package in dist/*.tgz ${{ matrix.files }}; do
            bash scripts/release/check-package.sh "$package" redis://127.0.0.1:6379
          done
  server:
    strategy: { fail-fast: false, matrix: { os: [ubuntu-24.04, ubuntu-24.04-arm] } }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      # The package contains this Node, the newest build of nodejs.org with this major version.
      - uses: actions/setup-node@v7
        with: { node-version: 26, check-latest: true, cache: npm }
      - run: npm run dist -- server
      - uses: actions/upload-artifact@v7
        with: { name: 'package-server-${{ matrix.os }}', path: 'dist/*.deb', if-no-files-found: error }
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq redis-server && sudo systemctl start redis-server
      - run: bash scripts/release/check-package.sh dist/*.deb redis://127.0.0.1:6379
  image:
    strategy:
      fail-fast: false
      matrix: { include: [{ os: ubuntu-24.04, arch: amd64 }, { os: ubuntu-24.04-arm, arch: arm64 }] }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - run: >-
          docker build --file deploy/Containerfile --tag stampede:${{ matrix.arch }}
          --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
      - name: Check the command and the first host, with the restrictions of the chart
        run: |
          restricted=(--read-only --cap-drop ALL --tmpfs /tmp --volume /data stampede:${{ matrix.arch }})
          docker run --rm "${restricted[@]}" doctor --self-test
          docker run --detach --name first --publish 127.0.0.1:9465:9465 "${restricted[@]}" cluster host
          curl --fail --silent --retry 30 --retry-delay 1 --retry-all-errors http://127.0.0.1:9465/readyz
          docker stop first
          test "$(docker wait first)" = 0
      - run: docker save --output image-${{ matrix.arch }}.tar stampede:${{ matrix.arch }}
      - uses: actions/upload-artifact@v7
        with: { name: 'image-${{ matrix.arch }}', path: 'image-*.tar', if-no-files-found: error }
  chart:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - uses: azure/setup-helm@v5
      # The names in a registry have no capitals.
      - run: bash scripts/release/pack-chart.sh "ghcr.io/${GITHUB_REPOSITORY,,}" dist
      - uses: actions/upload-artifact@v7
        with: { name: package-chart, path: 'dist/*.tgz', if-no-files-found: error }
  registry:
    needs: [ci, installers, server, image, chart]
    if: github.ref_type == 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions: { packages: write, id-token: write, attestations: write }
    steps:
      - uses: actions/download-artifact@v8
        with: { pattern: '{image-*,package-chart}', merge-multiple: true }
      - uses: azure/setup-helm@v5
      - id: pushed
        name: Push the image and the chart
        env: { TOKEN: '${{ github.token }}' }
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          image=ghcr.io/${GITHUB_REPOSITORY,,} version=${GITHUB_REF_NAME#v}
          for arch in amd64 arm64; do
            docker load --input "image-$arch.tar"
            docker tag "stampede:$arch" "$image:$version-$arch"
            docker push "$image:$version-$arch"
          done
          docker buildx imagetools create --tag "$image:$version" "$image:$version"-{amd64,arm64}
          digest=$(docker buildx imagetools inspect "$image:$version" --format '{{json .Manifest}}' | jq -r .digest)
          printf 'image=%s\ndigest=%s\n' "$image" "$digest" >> "$GITHUB_OUTPUT"
          helm push "stampede-chart-$version.tgz" "oci://ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"
      - uses: actions/attest-build-provenance@v4
        with: { subject-name: '${{ steps.pushed.outputs.image }}', subject-digest: '${{ steps.pushed.outputs.digest }}' }
  publish:
    needs: registry
    if: github.ref_type == 'tag'
    runs-on: ubuntu-24.04
    permissions: { contents: write, id-token: write, attestations: write }
    steps:
      - uses: actions/download-artifact@v8
        with: { pattern: 'package-*', path: dist, merge-multiple: true }
      - run: sha256sum stampede-* > SHA256SUMS
        working-directory: dist
      - uses: actions/attest-build-provenance@v4
        with: { subject-path: 'dist/stampede-*' }
      - run: gh release create "$GITHUB_REF_NAME" dist/* --repo "$GITHUB_REPOSITORY" --draft --generate-notes
        env: { GH_TOKEN: '${{ github.token }}' }
