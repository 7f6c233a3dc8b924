// The programs that the second tier of tests starts, and their installation on Debian.
import { spawnSync } from 'node:child_process'
import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { basename, isAbsolute } from 'node:path'
import { onStderr, say, which } from './process.mjs'

/** Programs, and the Debian packages that contain them. */
export const TOOLS = {
  'redis-server': 'redis-server',
  'chromium-headless-shell': 'chromium-headless-shell',
  nginx: 'nginx-light',
  nghttpd: 'nghttp2-server',
  wrk: 'wrk',
  curl: 'curl',
  openssl: 'openssl',
  jq: 'jq',
  prometheus: 'prometheus',
  'prometheus-node-exporter': 'prometheus-node-exporter',
  'prometheus-redis-exporter': 'prometheus-redis-exporter',
}

/** The same for the desktop app on Linux: a display, its window manager, two tools for it, and the library GTK. */
export const DESKTOP_TOOLS = {
  Xvfb: 'xvfb',
  openbox: 'openbox',
  xdotool: 'xdotool',
  xprop: 'x11-utils',
  'gtk-launch': 'libgtk-3-bin',
}

/** Debian's packages ask this program whether they may start a service. Exit code 101 forbids it. */
const SERVICE_POLICY = '/usr/sbin/policy-rc.d'

/**
 * Installs missing programs if this is Debian and the user is root; otherwise prints what to install. Returns whether
 * all are there.
 */
export function haveTestTools(tools) {
  const hasChromium = Boolean(process.env.CHROMIUM_PATH) || which('chromium') !== null
  const missing = Object.keys(tools).filter(
    (tool) =>
      !(isAbsolute(tool) ? existsSync(tool) : which(tool)) && !(tool === 'chromium-headless-shell' && hasChromium),
  )
  if (missing.length === 0) return true
  const packages = missing.map((tool) => tools[tool])
  if (process.getuid?.() === 0 && which('apt-get') !== null) return installWithoutServices(packages)
  say(
    `The tests need ${missing.join(', ')}. Debian, Ubuntu: sudo apt-get install ${packages.join(' ')}. macOS: brew install ${missing.join(' ')}.`,
  )
  return false
}

/** Debian starts and enables the service of each server that it installs. The tests start servers of their own. */
export function installWithoutServices(packages) {
  say(`Installing these Debian packages on this machine: ${packages.join(', ')}. Their services stay off.`)
  const before = new Set(installedPackages())
  const options = { ...onStderr, env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' } }
  const install = ['-o', 'DPkg::Lock::Timeout=300', 'install', '-y', '-qq', '--no-install-recommends', ...packages]
  const hasPolicy = existsSync(SERVICE_POLICY)
  // Ctrl-C must end only apt-get, so that the policy is removed.
  const ignore = () => {}
  process.on('SIGINT', ignore)
  try {
    if (!hasPolicy) writeFileSync(SERVICE_POLICY, '#!/bin/sh\nexit 101\n', { mode: 0o755 })
    const { signal } = spawnSync('apt-get', ['update', '-qq'], options)
    return signal === null && spawnSync('apt-get', install, options).status === 0
  } finally {
    if (!hasPolicy) rmSync(SERVICE_POLICY, { force: true })
    turnOffServices(installedPackages().filter((name) => !before.has(name)))
    process.off('SIGINT', ignore)
  }
}

/** Also stops them, because a policy that the machine already had may have let them start. */
function turnOffServices(packages) {
  if (packages.length === 0) return
  const files = outputLines('dpkg-query', ['--listfiles', ...packages])
  const named = (pattern) => files.filter((path) => pattern.test(path)).map((path) => basename(path))
  const hasSystemd = existsSync('/run/systemd/system')
  for (const unit of named(/\/systemd\/system\/[^/@]+\.(?:service|socket|timer|path)$/)) {
    if (hasSystemd) spawnSync('systemctl', ['disable', '--now', unit])
    else spawnSync('deb-systemd-helper', ['disable', unit], { env: { ...process.env, DPKG_MAINTSCRIPT_PACKAGE: unit } })
  }
  for (const script of named(/^\/etc\/init\.d\/[^/]+$/)) {
    spawnSync('invoke-rc.d', [script, 'stop'])
    spawnSync('update-rc.d', [script, 'disable'])
  }
}

function installedPackages() {
  return outputLines('dpkg-query', ['--show', '--showformat=${db:Status-Status} ${binary:Package}\n'])
    .map((line) => line.split(' '))
    .filter(([status]) => !['', 'not-installed', 'config-files'].includes(status))
    .map(([, name]) => name)
}

function outputLines(program, args) {
  return spawnSync(program, args, { encoding: 'utf8', maxBuffer: 2 ** 28 }).stdout?.split('\n') ?? []
}
