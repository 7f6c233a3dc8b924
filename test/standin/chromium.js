// Starts Chromium and controls it over the DevTools protocol.
import { spawn } from 'node:child_process'
import { CHROMIUM } from '../support/chromium.ts'

const FLAGS = [
  '--headless',
  '--no-first-run',
  '--no-startup-window',
  '--disable-gpu',
  '--disable-dev-shm-usage',
  // The page and its modules are files.
  '--allow-file-access-from-files',
  '--remote-debugging-port=0',
]

/** Resolves when Chromium is ready. `send` and `on` address the browser, or a single page with its session id. */
export async function startChromium() {
  const sandbox = process.getuid?.() === 0 ? ['--no-sandbox'] : []
  // Sets the system language for the page, like Electron's --lang.
  const locale =
    process.env.STANDIN_LOCALE === undefined
      ? []
      : [`--lang=${process.env.STANDIN_LOCALE}`, `--accept-lang=${process.env.STANDIN_LOCALE}`]
  const browser = spawn(CHROMIUM, [...FLAGS, ...sandbox, ...locale, `--user-data-dir=${process.env.STANDIN_PROFILE}`], {
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  const stop = () => browser.kill('SIGKILL')
  process.on('exit', stop)
  const url = await debuggerUrl(browser)
  return { url, stop, ...(await connect(url)) }
}

function debuggerUrl(browser) {
  return new Promise((resolve, reject) => {
    let output = ''
    browser.stderr.on('data', (chunk) => {
      output += chunk
      const found = /DevTools listening on (ws:\S+)/.exec(output)
      if (found) resolve(found[1])
    })
    browser.on('error', reject)
    browser.on('exit', (code) => reject(new Error(`Chromium ended with ${code}: ${output}`)))
  })
}

async function connect(url) {
  const socket = new WebSocket(url)
  await new Promise((resolve, reject) => {
    socket.onopen = resolve
    socket.onerror = reject
  })
  const waiting = new Map()
  const listeners = new Set()
  let last = 0
  socket.onmessage = ({ data }) => {
    const message = JSON.parse(data)
    if (message.id === undefined) for (const listener of [...listeners]) listener(message)
    else settle(waiting, message)
  }
  const send = async (method, params = {}, sessionId) => {
    // Playwright's `app.evaluate()` uses the inspector, which interrupts running code, even a write to this socket. A
    // command sent at that moment can get lost, so let the interrupted code finish first.
    await Promise.resolve()
    return new Promise((resolve, reject) => {
      const id = ++last
      waiting.set(id, { resolve, reject, method })
      socket.send(JSON.stringify({ id, method, params, sessionId }))
    })
  }
  const on = (listener) => {
    listeners.add(listener)
    return () => listeners.delete(listener)
  }
  return { send, on }
}

function settle(waiting, { id, error, result }) {
  const call = waiting.get(id)
  waiting.delete(id)
  if (error) call?.reject(new Error(`${call.method}: ${error.message}`))
  else call?.resolve(result)
}
