import { which } from './process.mjs'

/**
 * The path of the browser for screenshots and benchmarks. If Chromium is not installed, this is its headless shell, which
 * `npm run test:system` installs.
 */
export function chromiumPath() {
  const path = process.env.CHROMIUM_PATH ?? which('chromium') ?? which('chromium-headless-shell')
  if (path === null) throw new Error('Chromium was not found. Install it, or set CHROMIUM_PATH.')
  return path
}
