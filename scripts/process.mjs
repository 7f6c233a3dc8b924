// Starts other programs on every platform, also before any package is installed.
import { spawn, spawnSync } from 'node:child_process'
import { accessSync, constants } from 'node:fs'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const root = fileURLToPath(new URL('..', import.meta.url))

/** Prints to stderr, because stdout belongs to the started program (`npm start -- run --json`). */
export const say = (sentence) => process.stderr.write(`[stampede] ${sentence}\n`)

/**
 * Sends the output of installers and builds to stderr (2), because stdout belongs to the program that is started next.
 */
export const onStderr = { stdio: ['ignore', 2, 2], cwd: root }

/**
 * Installs the locked packages of this checkout, or of the folder in `flags`. Returns whether they are installed. Without
 * install scripts: the only one that matters is our own `prepare`, and the build follows anyway.
 */
export function npmCi(...flags) {
  // Overrides NODE_ENV=production and the flags of the npm that has started this script, such as `npm pack --dry-run`.
  const complete = ['--include=dev', '--include=optional', '--no-dry-run', '--no-global']
  const args = ['ci', ...complete, '--ignore-scripts', '--no-fund', '--no-audit', '--loglevel=error', ...flags]
  // npm passes its path to its scripts. A plain "npm" is a .cmd file on Windows, which needs a shell.
  const npm = process.env.npm_execpath
  const done = npm
    ? spawnSync(process.execPath, [npm, ...args], onStderr)
    : spawnSync('npm', args, { ...onStderr, shell: process.platform === 'win32' })
  return done.status === 0
}

/** The full path of a program, or null. Also searches /usr/sbin, because the tests need servers. */
export function which(name) {
  const folders = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin']
  const endings = process.platform === 'win32' ? ['.exe', '.cmd', '.bat'] : ['']
  for (const folder of folders) {
    for (const ending of endings) {
      const path = join(folder, name + ending)
      try {
        accessSync(path, constants.X_OK)
        return path
      } catch {
        // Not in this folder.
      }
    }
  }
  return null
}

/**
 * Runs a program in this terminal, and resolves with its exit code. SIGTERM and SIGHUP are forwarded. Ctrl-C reaches
 * the child directly, because it is in the same process group, so here it is only ignored.
 */
export function child(command, args, options = {}) {
  return exitCodeOf(spawn(command, args, { stdio: 'inherit', ...options }))
}

/** Like {@link child}, for a program that is already started. */
export function exitCodeOf(running) {
  return new Promise((resolve) => {
    const passOn = (signal) => running.kill(signal)
    process
      .on('SIGTERM', passOn)
      .on('SIGHUP', passOn)
      .on('SIGINT', () => {})
    running.on('error', (error) => {
      say(`${running.spawnfile} did not start: ${error.message}`)
      resolve(1)
    })
    running.on('exit', (code, signal) => resolve(code ?? { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 }[signal] ?? 1))
  })
}

/** Like {@link child}, but returns the output of the program at its end. Ends it if this process exits earlier. */
export function quietChild(command, args, options = {}) {
  return new Promise((resolve) => {
    const running = spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'], cwd: root, ...options })
    const output = []
    running.stdout.on('data', (chunk) => output.push(chunk))
    running.stderr.on('data', (chunk) => output.push(chunk))
    const end = () => running.kill()
    process.once('exit', end)
    running.on('error', (error) => resolve({ code: 1, output: error.message }))
    running.on('close', (code) => {
      process.off('exit', end)
      resolve({ code: code ?? 1, output: Buffer.concat(output).toString() })
    })
  })
}
