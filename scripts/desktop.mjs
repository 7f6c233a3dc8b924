// Finds and starts the Electron binary, if it is available on this machine.
import { spawn, spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { finished } from 'node:stream/promises'
import { exitCodeOf, root, say } from './process.mjs'

/** `binary` is null if no window can be opened; `reason` then explains why. */
export function findDesktop() {
  const display = process.platform !== 'linux' || Boolean(process.env.DISPLAY || process.env.WAYLAND_DISPLAY)
  if (!display) return { binary: null, display, reason: 'This machine has no display.' }
  const binary = pinnedElectron() ?? downloadPinnedElectron()
  return {
    binary,
    display,
    reason:
      binary === null
        ? 'Electron could not be downloaded: github.com cannot be reached, or ELECTRON_MIRROR is wrong.'
        : undefined,
  }
}

/** An error within this time counts as a failed start, ms. */
const STARTS_WITHIN_MS = 30_000
/** Exit codes: the app was closed, has shown an error itself, or was interrupted (the last one on Windows). */
const INTENDED_ENDS = [0, 3, 129, 130, 143, 0xc000013a]

/** Runs the app until it ends. `reason` says why Electron could not start; it is null if it did start. */
export async function runDesktop(binary) {
  const deadline = performance.now() + STARTS_WITHIN_MS
  // Chromium refuses to run its sandbox as root.
  const args = [...(process.getuid?.() === 0 ? ['--no-sandbox'] : []), root]
  const running = spawn(binary, args, { stdio: ['inherit', 'inherit', 'pipe'] })
  let errors = ''
  running.stderr.on('data', (chunk) => {
    process.stderr.write(chunk)
    if (performance.now() < deadline) errors += chunk
  })
  const code = await exitCodeOf(running)
  // A browser that the app has opened can keep the pipe open.
  await finished(running.stderr, { signal: AbortSignal.timeout(1000) }).catch(() => running.stderr.destroy())
  if (INTENDED_ENDS.includes(code) || performance.now() > deadline) return { code, reason: null }
  const cause = causeIn(errors) ?? `it ended with ${running.signalCode ?? `exit code ${code}`}.`
  return { code, reason: `Electron could not start: ${cause}` }
}

function causeIn(errors) {
  if (/SUID sandbox helper|No usable sandbox/.test(errors))
    return 'this system does not allow its sandbox, as is usual since Ubuntu 24.04. To get the window, see docs/guide/troubleshooting.md#the-window-does-not-open.'
  if (errors.includes('Missing X server')) return 'the display cannot be opened.'
  const library = /error while loading shared libraries: ([^:]+)/.exec(errors)?.[1]
  return library === undefined ? null : `the library ${library} is missing.`
}

/** The binary of the Electron in package.json; null if it has not been downloaded. */
export function pinnedElectron() {
  const folder = join(root, 'node_modules', 'electron')
  const pathFile = join(folder, 'path.txt')
  const name = existsSync(pathFile) ? readFileSync(pathFile, 'utf8').trim() : 'electron'
  const binary = join(process.env.ELECTRON_OVERRIDE_DIST_PATH ?? join(folder, 'dist'), name)
  return existsSync(binary) ? binary : null
}

/**
 * The package of Electron does not contain its binary (100 MB from github.com or ELECTRON_MIRROR), so it is downloaded.
 */
export function downloadPinnedElectron() {
  say('Downloading Electron …')
  spawnSync(process.execPath, [join(root, 'node_modules', 'electron', 'install.js')], {
    stdio: 'ignore',
    timeout: 120_000,
  })
  return pinnedElectron()
}
