#!/usr/bin/env bash
# Installs a package as a user would, and checks its command and its window. The deb and the exe stay installed, so use
# a machine that is thrown away afterwards.
set -euo pipefail
redis=${2:?Usage: check-package.sh PACKAGE REDIS_URL}
package="$(cd "$(dirname "$1")" && pwd)/$(basename "$1")"
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

check_command() { node "$here/check-command.ts" "$1" "$redis"; }

check_window() {
  if [ "$(uname -s)" = Linux ]; then
    xvfb-run -a node "$here/check-window.ts" "$1"
  else
    node "$here/check-window.ts" "$1"
  fi
}

# The container has no libraries except those that the deb asks for. Node is only there to run the check.
check_in_container() {
  docker run --rm --init --network host --env DEBIAN_FRONTEND=noninteractive --env "REDIS=$redis" \
    --volume "$package:/stampede.deb:ro" --volume "$here:/check/scripts:ro" \
    --volume "$(node -p process.execPath):/check/node:ro" "$1" sh -ec '
      apt-get update -qq
      apt-get install -y -qq --no-install-recommends /stampede.deb
      /check/node /check/scripts/check-command.ts stampede "$REDIS"'
}

case "$package" in
  *.tgz)
    npm install --global --prefix "$work" "$package"
    if [ -f "$work/stampede.cmd" ]; then check_command "$work/stampede.cmd"; else check_command "$work/bin/stampede"; fi
    ;;
  */stampede-server-*.deb)
    check_in_container debian:12-slim
    check_in_container ubuntu:24.04
    ;;
  *.deb)
    check_in_container debian:12-slim
    check_in_container ubuntu:24.04
    sudo apt-get install -y -qq "$package"
    check_window stampede-app
    ;;
  *.AppImage)
    chmod +x "$package"
    check_command "$package"
    check_window "$package"
    ;;
  *.exe)
    folder="$(cygpath -w "$LOCALAPPDATA")\\Programs\\Stampede"
    # Git Bash would take /S for a path.
    MSYS2_ARG_CONV_EXCL='*' "$package" /S "/D=$folder"
    powershell -NoProfile -Command "[Environment]::GetEnvironmentVariable('Path', 'User')" | grep -F 'Stampede\resources\bin'
    check_command "$folder\\resources\\bin\\stampede.exe"
    check_window "$folder\\Stampede.exe"
    ;;
  *.dmg)
    hdiutil attach -nobrowse -readonly -mountpoint "$work/image" "$package"
    ditto "$work/image/Stampede.app" "$work/Stampede.app"
    hdiutil detach -force "$work/image"
    check_command "$work/Stampede.app/Contents/Resources/bin/stampede"
    check_window "$work/Stampede.app/Contents/MacOS/Stampede"
    ;;
  *)
    echo "$package is not a tgz, deb, AppImage, exe or dmg file." >&2
    exit 2
    ;;
esac
